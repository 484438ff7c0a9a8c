<<< embedded: stdlib/kea/hook.sh >>>
