<<< embedded: stdlib/haproxy/slots.awk >>>
