<<< embedded: stdlib/haproxy/tasks.jq >>>
