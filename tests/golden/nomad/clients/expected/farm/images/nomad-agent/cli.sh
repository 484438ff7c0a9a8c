<<< embedded: stdlib/nomad/cli.sh >>>
