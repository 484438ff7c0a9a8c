<<< embedded: stdlib/haproxy/certificates.sh >>>
