<<< embedded: stdlib/haproxy/nomad.jq >>>
