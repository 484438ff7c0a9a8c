<<< embedded: stdlib/haproxy/refresh.sh >>>
