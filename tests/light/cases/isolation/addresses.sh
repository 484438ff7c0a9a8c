# Name resolution with the name servers of the host, and a host that reports addresses which are not its own.
resolves_with() { # SERVER
  write_file ops110 /etc/resolv.conf <<<"nameserver $1"
  expect 0 workstation herdc exec --rm web -- nslookup -type=a example.org
  assert_output 192.0.2.7
}

log "a link-local name server needs no reference"
resolver=10.88.0.53
for server in 169.254.169.253 "$resolver"; do
  at_switch ip address add "$server/32" dev switch
  start "dns-$server" nsenter --net="$switch" perl "$light/cases/isolation/dns.pl" "$server"
done
resolves_with 169.254.169.253

log "the status reports a new address of a host, and a deployment refuses it on the others"
write_file ops110 /etc/resolv.conf <<<"nameserver $resolver"
deploy
cache_address=$(on ops110 docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' cache)
claimed=("$resolver" "$cache_address" "$metadata" "$network.122" fd00:77::120)
on ops120 sysctl -qw net.ipv6.conf.lo.disable_ipv6=0
for claim in "${claimed[@]}"; do
  on ops120 ip address add "$claim" dev lo
done
refused "the further addresses of the other hosts (ops120: " herdc status
deploy
assert_equal "the new address" refused "$(result_of ops110 "$network.122:2222" docker exec web)"
on ops110 ip6tables -t mangle -S | grep -- '-d fd00:77::120/128 .*-DENY$' >/dev/null || fail "IPv6 is open"

log "a host takes no access away with the address of the name server, of a container or of the metadata service"
resolves_with "$resolver"
assert_equal "a linked container" open "$(result_of ops110 "$cache_address:6379" docker exec cleaner)"
assert_equal "the metadata service" open "$(result_of ops110 "$metadata:80" docker exec cleaner)"
for claim in "${claimed[@]}"; do
  on ops120 ip address flush dev lo to "$claim"
done
deploy
