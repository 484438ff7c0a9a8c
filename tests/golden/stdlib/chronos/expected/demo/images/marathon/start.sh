<<< embedded: stdlib/marathon/image/start.sh >>>
