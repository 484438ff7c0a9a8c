<<< embedded: stdlib/registry/start.sh >>>
