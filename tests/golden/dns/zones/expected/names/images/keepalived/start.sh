<<< embedded: stdlib/keepalived/start.sh >>>
