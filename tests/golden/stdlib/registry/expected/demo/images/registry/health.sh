<<< embedded: stdlib/registry/health.sh >>>
