<<< embedded: stdlib/haproxy/state.awk >>>
