#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# The files, the keys and the stages of the tunnel. light/encryption tests what WireGuard and the kernel do with them.
load harness

files=$HERD_ROOT/etc/herd/wireguard
rules=$HERD_ROOT/etc/herd/firewall/shop.encryption.host.rules
without_kernel='activate_firewall() { :; }; firewall_is_active() { :; }; start_tunnel() { :; }
  load_project; use_hosts_of ops; find_host; require_ownership'

# key CHARACTER: prints a key.
key() { printf "$1%.0s" {1..43} && echo =; }

# write_settings [LINE…]
write_settings() {
  write_file "$GENERATED/machines/ops/encryption.conf" tunnel_port=51820 key_generation=1 \
    "cleartext_servers+=('tcp 22:22 10.0.0.0/30')" "$@"
}

prepare() { run_bash prepare/encryption "$without_kernel"'; is_encrypted=yes; '"${1-}"'
  prepare_encryption ops'; }

# operate OPERATION [ARG…]
operate() { run_bash deploy/encryption "$without_kernel"'; start_reports; "$@"' "$@"; }

connect() { operate set_peers "ops1 10.0.0.1 $(key "${1:-A}")" "ops2 10.0.0.2 $(key X)" "ops3 10.0.0.3 $(key Y)"; }

# shake_hands CHARACTER…: those peers have just had a handshake.
shake_hands() { for character in "$@"; do echo "$(key "$character") $EPOCHSECONDS"; done >"$FAKE/handshakes"; }

setup() {
  new_host
  # A public key is its private key in capitals.
  stub wg 'case $1 in genkey) cat "$FAKE/next-key" ;; pubkey) tr a-z A-Z ;; show) cat "$FAKE/handshakes" ;; esac'
  stub wireguard-go
  stub perl
  stub nft 'return 127'
  stub sshd 'cat "$FAKE/sshd"'
  stub conntrack '[[ $1 != --dump ]] || cat "$FAKE/connections"'
  key a >"$FAKE/next-key"
  touch "$FAKE"/{handshakes,sshd,connections}
  mkdir -p "$HERD_ROOT/proc/sys/net/netfilter" "$HERD_ROOT/run/systemd/system"
  write_settings
  prepare
  assert_status 0
}

@test "a new tunnel only listens, and says so" {
  assert_output 'traffic is not encrypted until'
  assert_file "$files/shop.stage" listening
  assert_file "$files/shop.routes" ''
  assert_equal 600 "$(stat --format=%a "$files/private.key")"
  assert_equal 0 "$(grep -c DROP "$rules")"
}

@test "cleartext is dropped only after all handshakes" {
  connect
  shake_hands X
  operate await_handshakes ops1 ops2 ops3
  assert_status 1
  assert_output 'no WireGuard handshake with ops3. Open UDP port 51820'
  operate drop_cleartext
  assert_file "$files/shop.stage" listening

  shake_hands X Y
  write_file "$FAKE/connections" \
    'tcp 6 9 ESTABLISHED src=172.18.0.2 dst=10.0.0.2 sport=1 dport=80 src=10.0.0.2 dst=10.0.0.1 sport=80 dport=2' \
    'tcp 6 9 ESTABLISHED src=172.18.0.2 dst=10.9.9.9 sport=1 dport=80 src=10.9.9.9 dst=10.0.0.1 sport=80 dport=3'
  operate await_handshakes ops1 ops2 ops3
  assert_status 0
  operate route_peers
  assert_called 'conntrack --create * --dst 10.0.0.2 --sport 1 --dport 80 --src-nat 10.0.0.1:2 *'
  refute_called 'conntrack *10.9.9.9*'
  grep -qx 'route 10.0.0.2/31' "$files/shop.routes"
  assert_equal 0 "$(grep -c DROP "$rules")"
  operate drop_cleartext
  grep -qF -- '-s 10.0.0.2/31 ! -i wg-herd -j HERD-ENC-FROM' "$rules"

  operate accept_cleartext
  operate unroute_peers
  assert_file "$files/shop.stage" listening
}

check_peers() { # MESSAGE ENTRY
  operate set_peers "ops3 10.0.0.3 $(key Y)" "${2/KEY/$(key Y)}"
  assert_output "$1"
  assert_file "$files/public.keys" ''
}

@test "a list with a bad entry changes nothing" {
  each_row check_peers <<'END'
    ops3 and ops2 have the same key | ops2 10.0.0.2 KEY
    invalid peer                    | ops2 10.0.0.2 short
    invalid peer                    | ops2 10.0.0.0/8 KEY
END
}

@test "a peer without a key stays as it is, and one that is not listed is removed" {
  connect
  operate set_peers 'ops2 10.0.0.2' 'former 10.0.0.9'
  assert_file "$files/shop.peers" 'ops2 10.0.0.2'
  assert_file "$files/public.keys" "10.0.0.2 $(key X)"
}

@test "a peer that the source lacks is removed, unless it is retired" {
  connect
  write_file "$GENERATED/hosts.conf" 'hosts_of ops ops1 at 10.0.0.1' 'retired_addresses+=(10.0.0.2 10.0.0.4)'
  prepare
  assert_file "$files/shop.peers" 'ops2 10.0.0.2'
  echo "10.0.0.9 $(key Z)" >>"$files/public.keys"
  prepare
  assert_output 'the peers of the tunnel'
  assert_file "$files/public.keys" "10.0.0.2 $(key X)"
}

@test "a path that loses large packets stops the switch, and fails the status" {
  connect
  shake_hands X Y
  stub ip 'if [[ $2 == link ]]; then echo "7: wg-herd: <UP> mtu 1420"; else echo "2: eth0 inet 10.0.0.1/24"; fi'
  stub perl '[[ $5 != 1420 ]] || echo 10.0.0.3 1312'
  operate await_handshakes ops1 ops2 ops3
  assert_status 1
  assert_output 'the path to ops3 loses the large packets' 'mtu = 1312'

  echo enforced >"$files/shop.stage"
  operate await_handshakes ops1 ops2 ops3
  assert_status 0
  operate report_tunnel --checks
  assert_output '"name":"mtu","subject":"ops3","failed":true'
}

check_unanswered() { # NEW_BYTES SETTING STATUS
  write_settings "$2"
  prepare
  connect
  shake_hands X Y
  stub ip 'if [[ $2 == link ]]; then echo "7: wg-herd: <UP> mtu 1420"; else echo "2: eth0 inet 10.0.0.1/24"; fi'
  stub wg 'case ${3-} in transfer) cat "$FAKE/transfer" ;; *) cat "$FAKE/handshakes" ;; esac'
  echo "$(key Y) 100 0" >"$FAKE/transfer"
  stub perl "echo 10.0.0.3 0; echo '$(key Y) $((100 + $1)) 0' >'$FAKE/transfer'"
  operate await_handshakes ops1 ops2 ops3
  assert_status "$3"
  if (($3 != 0)); then
    assert_output 'ops3 answers no ICMP echo request'
  fi
}

@test "a running peer that drops ICMP needs a declared MTU" {
  save_host listening
  check_unanswered 32 '' 1
  restore_host listening
  check_unanswered 32 tunnel_mtu=1280 0
  restore_host listening
  check_unanswered 0 '' 0 # it has stopped since its handshake
}

@test "an idle link may renew its handshake after its keys have expired" {
  connect
  printf '%s\n' "$(key X) $((EPOCHSECONDS - 205))" "$(key Y) $((EPOCHSECONDS - 300))" >"$FAKE/handshakes"
  operate report_tunnel --checks
  assert_output 'no handshake with ops3'
  refute_output 'no handshake with ops2'
}

@test "a new key is used only once the peers get it" {
  key b >"$FAKE/next-key"
  write_settings key_generation=2
  prepare
  assert_file "$files/private.key" "$(key a)"
  operate report_tunnel --checks
  assert_output "\"key\":\"$(key B)\"" 'no handshake with ops2'
  refute_output generation
  connect A
  assert_output 'the key of this host has just changed'
  connect B
  assert_file "$files/private.key" "$(key b)"
}

@test "another deployment keeps its peers, its port and the key" {
  connect
  write_file "$files/blog.stage" enforced
  write_file "$files/blog.peers" 'ops2 10.0.0.2' 'other 10.0.0.7'
  write_settings key_generation=2
  prepare
  assert_output 'another deployment shares the tunnel, and also has other'
  write_settings tunnel_port=51821
  prepare
  assert_output 'has its tunnel on 10.0.0.1:51820'
  operate delete_tunnel
  assert_file "$files/public.keys" "10.0.0.2 $(key X)"
  assert_file "$files/private.key" "$(key a)"
  refute_file "$files/shop.stage"
  refute_file "$rules"
}

@test "an SSH server on an undeclared port stops the script" {
  write_file "$FAKE/sshd" 'listenaddress 0.0.0.0:2222'
  prepare
  assert_status 2
  assert_output 'ssh { port = 2222 }'
}

check_blocker() { # ROUTE RULES MESSAGE
  stub ip "if [[ \$2 == route ]]; then echo '$1'; else echo '2: eth1 inet 10.0.0.1/24'; fi"
  stub iptables "printf '%s -j ACCEPT\n' $2"
  prepare
  assert_output "$3"
}

@test "a peer as the router, or a firewall that admits only the link, stops the script" {
  each_row check_blocker <<'END'
    default via 10.0.0.2  | '-A INPUT'                                | routes through 10.0.0.2
    default via 10.0.0.20 | '-A INPUT -i eth1'                        | ufw allow in on wg-herd
    default via 10.0.0.20 | '-A INPUT -i eth1' '-A INPUT -i wg-herd'  | not encrypted until
    default via 10.0.0.20 | '-A INPUT -i eth10'                       | not encrypted until
END
}

check_translation() { # HOLDERS TARGETS
  write_settings "virtual_addresses+=('10.0.0.50 $1')"
  prepare
  assert_equal "$2" "$(grep -oE 'to-destination .*' "$rules" | cut -d ' ' -f 2 | sort | xargs)"
}

@test "a virtual address leads to the local proxy, or else to all others" {
  each_row check_translation <<'END'
    10.0.0.1 10.0.0.2 | 10.0.0.1
    10.0.0.2 10.0.0.3 | 10.0.0.2 10.0.0.3
END
}
