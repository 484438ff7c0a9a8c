# `encryption` on links with an MTU of 1450 and a strict reverse-path filter. A capture on the switch is the judge.
# It has no marker, also with the tunnel stopped. Switching on and off and new keys fail no request. The sections also
# cover forged addresses, hosts that join and leave, the playbook, and an eviction.
require wg wireguard-go conntrack socat ansible-playbook
start_light_hosts ops100 ops110 ops120 ops130
machines=(ops100 ops110 ops120)
# shellcheck source=tests/harness/rigs/capture.sh
source "$harness/rigs/capture.sh"
cp "$light/cases/encryption/peer.sh" "$source/web/serve.sh"
change cluster.herd 100..130 100..120
change cluster.herd 'cluster e2e {' 'cluster e2e { encryption = false,'
declare_in_project <<END
service peer from small {
  on      = ops
  memory  = 128MiB
  restart = "always"
  env { MARKER = "$marker" }
  ports { http = { listen = 8080, allow_from = "cluster" }, stream = { listen = 7000, allow_from = "cluster" } }
}
END

set_encryption() { sed -i -E "s/encryption = (true|false|\{[^}]*\}),/encryption = $1,/" "$source/cluster.herd"; }

configure_link() { # HOST
  on "$1" ip link set herd0 mtu 1450
  on "$1" sysctl -qw net.ipv4.conf.all.rp_filter=1
}

# fetch FROM TO [PATH SECONDS]: requests a file from the container of one host to that of another.
fetch() { on "$1" docker exec peer timeout "${4:-10}" wget -qO- "http://$(address_of "$2"):8080/${3-}"; }

assert_connected() { # HOST…
  local from to
  for from in "$@"; do
    for to in "$@"; do
      assert_equal "the page of $to on $from" "$marker" "$(fetch "$from" "$to")"
    done
  done
}

# send_datagram FROM TO [SOURCE_PORT]: the marker would be in the first packet, which needs no answer.
send_datagram() {
  on "$1" nsenter --net --target "$(on "$1" docker inspect --format '{{.State.Pid}}' peer)" \
    socat - "UDP-SENDTO:$(address_of "$2"):9,sourceport=${3:-40000}" <<<"$marker" || true
}

# Starts requests and a stream from each container to the next host. Each writes a line per event to $WORK/NAME.log.
start_clients() {
  local i target
  clients=()
  for i in 0 1 2; do
    target=$(address_of "${machines[(i + 1) % 3]}")
    start "requests-$i" on "${machines[i]}" docker exec peer sh -c \
      "rm -f /stop; while [ ! -e /stop ]; do timeout 20 wget -qO- http://$target:8080/ || echo failed; sleep 0.1; done"
    clients+=("$started")
    start "stream-$i" on "${machines[i]}" docker exec peer sh -c "sleep 9999 | { nc $target 7000; echo closed; }"
  done
}

has_more_lines() { (($(wc -l <"$1") > $2)); }
stop_clients() {
  local i
  for i in 0 1 2; do
    wait_for 20 "the stream on ${machines[i]}" has_more_lines "$WORK/stream-$i.log" "$(wc -l <"$WORK/stream-$i.log")"
    on "${machines[i]}" docker exec peer touch /stop
  done
  wait "${clients[@]}"
  assert_equal "the answers" "$marker" "$(sort -u "$WORK"/{requests,stream}-?.log)"
  report "none of $(cat "$WORK"/requests-?.log | wc -l) requests and 3 streams failed"
  for i in 0 1 2; do
    on "${machines[i]}" pkill -f '^(nc [0-9.]* 7000|sleep 9999)'
  done
}

assert_no_tunnel() { # HOST…
  local host
  for host in "$@"; do
    assert_equal "the remains on $host" "" "$(on "$host" sh -c \
      'iptables-save | grep HERD-ENC; ip rule | grep ^5.:; ip -o link | grep wg-herd; ls /etc/herd | grep wire; true')"
  done
}

playbook=(env ANSIBLE_SSH_TRANSFER_METHOD=piped ansible-playbook site.yml --extra-vars ansible_user=root)
play() { # STATUS [OPTION…]
  expect 0 workstation herdc build
  expect "$1" workstation env --chdir=generated/e2e/ansible "${playbook[@]}" "${@:2}" </dev/null
}

public_keys() { for host in "${machines[@]}"; do on "$host" wg show wg-herd public-key; done; }

for host in "${machines[@]}" ops130; do configure_link "$host"; done
deploy
start_capture
assert_connected "${machines[@]}"
assert_marker

sections switching-on failing-closed hosts-and-keys switching-off playbook eviction
