<<< embedded: stdlib/nomad/roll.sh >>>
