<<< embedded: stdlib/chronos/image/health.sh >>>
