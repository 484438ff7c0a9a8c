# Nothing is sent or accepted in the clear, except for SSH.
set_encryption true
deploy
start sshd on ops100 socat TCP-LISTEN:22,fork,reuseaddr 'SYSTEM:echo SSH-2.0'
sshd=$started

log "the tunnel stops"
start_capture
on ops110 pkill -KILL -x wireguard-go
! fetch ops110 ops100 || fail "a container has reached another host"
! fetch ops100 ops110 || fail "another host has reached a container"
send_datagram ops110 ops100
send_datagram ops110 ops100 51820
on ops110 socat - "UDP-SENDTO:$(address_of ops100):9,so-bindtodevice=herd0" <<<"$marker" 2>/dev/null || true
for host in ops100 ops110; do on "$host" ip neighbor flush all; done
assert_equal "SSH from a host without a tunnel" SSH-2.0 "$(on ops110 socat -T 5 -u "TCP:$(address_of ops100):22" -)"
refused 'no handshake with ops100; it is down, or UDP port 51820 is blocked' herdc status --limit ops110
deploy
assert_connected "${machines[@]}"

log "another machine takes the address of a host"
power_off ops110
at_switch ip address add "$(address_of ops110)/32" dev switch
forge() { at_switch socat -T 3 -u "TCP:$(address_of ops100):$1,bind=$(address_of ops110):$2,connect-timeout=3" -; }
on ops100 ip neighbor flush all
assert_equal "SSH from that machine" SSH-2.0 "$(forge 22 40000)"
for port in 40001 22 51820; do
  ! forge 7000 "$port" || fail "a forged address with source port $port is admitted"
done
send_datagram ops100 ops110
at_switch ip address delete "$(address_of ops110)/32" dev switch
on ops100 ip neighbor flush all

log "the host returns"
power_on ops110
configure_link ops110
wait_for 60 "the page" fetch ops100 ops110
assert_connected "${machines[@]}"
assert_no_marker

log "the status reports a rule that precedes the firewall, and a lost route"
on ops100 iptables -t mangle -I PREROUTING -j ACCEPT
on ops120 ip rule delete pref 51
for host in ops100 ops120; do refused 'load its routes and rules' herdc status --limit "$host"; done
deploy
expect 0 workstation herdc status
stop "$sshd"
