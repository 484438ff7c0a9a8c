# No request fails and no connection ends, neither while a firewall blocks the tunnel nor when it takes over.
start_clients
set_encryption true
refused 'would cut off ops120; add ops120 to --limit' herdc deploy --yes --limit '!ops120'
on ops120 iptables -I INPUT -s "$(address_of ops100)" -p udp -j DROP
refused 'no WireGuard handshake with ops120. Open UDP port 51820' herdc deploy --yes
refused 'it still accepts cleartext' herdc status
assert_equal "the stage of a host with all handshakes" listening "$(on ops110 cat /etc/herd/wireguard/e2e.stage)"
on ops120 iptables -D INPUT -s "$(address_of ops100)" -p udp -j DROP

log "a host that drops ICMP cannot be tested"
on ops120 iptables -I INPUT -p icmp -j DROP
refused 'answers no ICMP echo request' herdc deploy --yes
on ops120 iptables -D INPUT -p icmp -j DROP

log "a path with an MTU of 1400 is noticed before the tunnel carries traffic, and afterwards"
narrow_path() { on ops120 iptables -t raw "$1" PREROUTING -i herd0 -p udp -m length --length 1401: -j DROP; } # -I|-D
narrow_path -I
refused 'encryption { mtu = 1328 }' herdc deploy --yes
assert_equal "the stage" listening "$(on ops110 cat /etc/herd/wireguard/e2e.stage)"
narrow_path -D
deploy
stop_clients
narrow_path -I
refused 'the path to ops120 loses' herdc status
refused 'the path to ops120 loses' herdc deploy --yes
set_encryption '{ mtu = 1328 }'
deploy
narrow_path -D
set_encryption true
deploy

log "nothing is in the clear, and 50 MB arrive although the path drops ICMP"
start_capture
assert_connected "${machines[@]}"
for host in ops100 ops110; do on "$host" iptables -I OUTPUT -p icmp -j DROP; done
began=$SECONDS
assert_equal "the large file" "$(on ops110 docker exec peer md5sum /www/large | cut -c -32)" \
  "$(fetch ops100 ops110 large 120 | md5sum | cut -c -32)"
report "50 MB between two containers took $((SECONDS - began)) s"
for host in ops100 ops110; do on "$host" iptables -D OUTPUT -p icmp -j DROP; done
assert_no_marker

deploy --locked
assert_matches '^No changes\.'
expect 0 workstation herdc status
assert_equal "the mode of the key" 600 "$(on ops100 stat --format %a /etc/herd/wireguard/private.key)"
! grep -rqF "$(on ops100 cat /etc/herd/wireguard/private.key)" "$source" "$home" || fail "a key has left its host"
