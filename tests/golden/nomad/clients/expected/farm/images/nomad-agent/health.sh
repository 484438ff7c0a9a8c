<<< embedded: stdlib/nomad/health.sh >>>
