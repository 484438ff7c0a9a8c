<<< embedded: stdlib/nomad/api.sh >>>
