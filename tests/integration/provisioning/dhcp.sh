#!/usr/bin/env bash
# Runs three Kea servers on the generated dhcp/, with the scripts of std.kea but without Docker, and real DHCP clients.
# It checks reservations, boot files and relays, and that no address is leased twice when a server is killed.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/provisioning/dhcp/client.sh
source "$integration/provisioning/dhcp/client.sh"

require_herdc
require kea-dhcp4 udhcpc ip jq socat setpriv python3
isolate "$@"

# deliver SED: compiles an edited copy of the source into $WORK/delivered.
deliver() {
  sed -i "$1" "$WORK/source/cluster.herd"
  "$HERDC" build "$WORK/source/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
  cp "$WORK"/source/generated/lab/dhcp/* "$WORK/delivered/"
}

attach() { # NAMESPACE ADDRESS
  ip netns add "$1"
  ip -n switch link add "$1" type veth peer name eth0 netns "$1"
  ip -n switch link set "$1" master lan up
  ip -n "$1" link set eth0 up
  ip -n "$1" address add "$2/24" dev eth0
}

# Replaces the shell with herd-pull on the server ops$1.
herd_pull() { # NUMBER COMMAND
  exec ip netns exec "ops$1" env HOST_NAME="ops$1" HOST_ADDRESS="10.79.0.$1" PULL_FOLDER=dhcp \
    PULL_HOOK="$root/stdlib/kea/hook.sh" \
    PULL_DELIVERED="$WORK/delivered" PULL_STATE="$WORK/state$1" "$root/stdlib/pull/pull.sh" "$2"
}
on() { (herd_pull "$@"); }

declare -A pids
start_servers() { # NUMBER…
  local number
  for number in "$@"; do
    start "ops$number" herd_pull "$number" run
    pids[$number]=$started
  done
  for number in "$@"; do wait_for 60 "Kea on ops$number" on "$number" health; done
}

kill_server() { # NUMBER
  ip netns pids "ops$1" | xargs kill -KILL || true
  wait "${pids[$1]}" || true
} 2>/dev/null

reload() { # NUMBER
  rm -f "$WORK/state$1/pull/handled"
  kill -HUP "${pids[$1]}"
  on "$1" verify
}

# Leases a dynamic address for each number, and fails if another client already has it.
declare -A clients
lease_unknown() { # NUMBER…
  local number address
  for number in "$@"; do
    lease "52:54:00:ff:00:$number" -x 0x5d:0000 || fail "client $number got no address"
    address=$(field ip)
    [[ $address == 10.79.0.10[0-5] ]] || fail "$address is not in the dynamic range"
    [[ -z ${clients[$address]-} ]] || fail "$address was leased to the clients ${clients[$address]} and $number"
    clients[$address]=$number
    assert_fields boot_file= siaddr=
  done
}

probe() { ip netns exec client "$integration/provisioning/dhcp/probe.py" "$@" | sort | paste -sd ,; }

mkdir "$WORK/source" "$WORK/delivered"
cp "$integration/provisioning/dhcp/cluster.herd" "$integration/provisioning/dhcp/herd.lock" "$WORK/source/"
deliver ''
mount -t tmpfs tmpfs /run # for the names of the network namespaces
ip netns add switch
ip -n switch link add lan up type bridge
for number in 1 2 3; do attach "ops$number" "10.79.0.$number"; done
attach client 10.79.0.254

log "Kea accepts the shared file of each golden case"
for file in "$root"/tests/golden/*/*/expected/{,*/}dhcp/kea-dhcp4.json; do
  [[ ! -e $file ]] || ip netns exec ops1 kea-dhcp4 -t "$file" >"$WORK/check.out" 2>&1 ||
    fail "$file: $(cat "$WORK/check.out")"
done

log "a declared host gets its address and options, and hostile data arrives unchanged"
start_servers 1 2 3
lease 52:54:00:aa:00:11 -O rootpath
assert_fields ip=10.79.0.11 mask=24 hostname=worker11 router=10.79.0.254 domain=lab.example.com ntpsrv=10.79.0.253 \
  'dns=10.79.0.1 10.79.0.2 10.79.0.3' lease=3600 boot_file=
# shellcheck disable=SC2016 # the literal string of cluster.herd
assert_fields 'rootpath=x";evil\z<?include "/etc/shadow"?> /* # $(id)'

log "each stage of a boot gets the same address and its own file, whatever its client identifier"
lease 52:54:00:aa:00:11 -C -x 0x5d:0000
assert_fields ip=10.79.0.11 boot_file=undionly.kpxe "siaddr=$(field serverid)"
lease 52:54:00:aa:00:11 -x 0x5d:0000 -x '0x4d:"iPXE"' -x 0x3d:ff0102030405
assert_fields ip=10.79.0.11 "boot_file=http://$(field serverid):8069/boot.ipxe" "siaddr=$(field serverid)"
lease 52:54:00:aa:00:12 -x 0x5d:0007
assert_fields ip=10.79.0.12 boot_file=snponly.efi
lease 52:54:00:aa:00:12 -x 0x5d:0000 # not the declared firmware
assert_fields ip=10.79.0.12 boot_file=
lease 52:54:00:00:00:20 -x 0x5d:0000 # no `os`
assert_fields ip=10.79.0.20 boot_file=

log "each server offers a relayed client another address"
ip -n client address add 192.168.79.1/32 dev eth0
for number in 1 2 3; do ip -n "ops$number" route add default via 10.79.0.254; done
offers=$(probe relay 52:54:00:ff:01:01 192.168.79.1 10.79.0.{1,2,3})
[[ $offers == "$(printf 'OFFER 192.168.79.%s 192.168.79.1\n' 100 101 102 | paste -sd ,)" ]] || fail "offers: $offers"

log "no server rejects the lease of another"
lease_unknown 01
first=$(field ip) victim=$(field serverid)
victim=${victim##*.}
responses=$(probe reboot 52:54:00:ff:00:01 "$first")
[[ $responses == "ACK $first 10.79.0.254" ]] || fail "responses: $responses"

log "with one server killed, the others lease all of their addresses and none of its"
kill_server "$victim"
lease_unknown 02 03 04 05
! tries=1 lease 52:54:00:ff:00:06 -r "$first" || fail "$(field ip) was leased from the pool of the dead server"
lease 52:54:00:aa:00:11
assert_fields ip=10.79.0.11

log "the server remembers its leases when it returns"
start_servers "$victim"
lease_unknown 06
! tries=1 lease 52:54:00:ff:00:07 || fail "$(field ip) was leased twice"

log "a replacement machine gets the address while the old lease is valid, after a reload and after a restart"
kill_server 2
kill_server 3
lease 52:54:00:aa:00:11
deliver 's/00:AA:/00:BB:/'
reload 1
lease 52:54:00:bb:00:11
assert_fields ip=10.79.0.11
kill_server 1
deliver 's/00:BB:/00:CC:/'
start_servers 1
lease 52:54:00:cc:00:11
assert_fields ip=10.79.0.11

log "a bad configuration changes nothing, and the log says why"
deliver 's/"root-path"/"no-such-option"/'
! reload 1 2>/dev/null || fail "the configuration was accepted"
grep -q no-such-option "$WORK/ops1.log" || fail "the log does not name the option"
lease 52:54:00:cc:00:12
assert_fields ip=10.79.0.12

log "a server that is removed from \`on\` stops leasing dynamic addresses"
deliver 's/"no-such-option"/"root-path"/; s/10.79.0.105/10.79.0.200/
  s/^dhcp kea { on = ops/dhcp kea { on = ["ops2", "ops3"]/'
reload 1
! tries=1 lease 52:54:00:ff:00:08 || fail "$(field ip) was leased"
log passed
