<<< embedded: stdlib/chronos/image/start.sh >>>
