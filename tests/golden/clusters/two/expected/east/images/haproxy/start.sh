<<< embedded: stdlib/haproxy/start.sh >>>
