# The addresses and ports at which a host can be reached. Each section deploys its own source.
machines=(ops100)
start_machines

sections ipv6 firewall
