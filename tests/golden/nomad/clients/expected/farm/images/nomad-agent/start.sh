<<< embedded: stdlib/nomad/start.sh >>>
