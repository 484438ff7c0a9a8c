<<< embedded: stdlib/bind/hook.sh >>>
