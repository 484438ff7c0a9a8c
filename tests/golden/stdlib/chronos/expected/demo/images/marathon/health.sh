<<< embedded: stdlib/marathon/image/health.sh >>>
