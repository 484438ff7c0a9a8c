<<< embedded: stdlib/postgres/image/start.sh >>>
