#!/usr/bin/env bash
# Runs on the virtual host of dhcp_engine.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
# shellcheck source=tests/integration/provisioning/dhcp/client.sh
source "$integration/provisioning/dhcp/client.sh"
trap 'exit 143' TERM

# expect_kea STATUS VARIANT: runs the server's script, which must exit with STATUS.
expect_kea() {
  expect "$1" "$WORK/$2/core/kea.sh"
  show_output
}

# Prints a fingerprint that changes when the container is replaced or restarted.
container() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' kea; }

ip netns add client
ip link add lan up type veth peer name eth0 netns client
ip address add 10.79.0.1/24 dev lan
ip -n client link set eth0 up
start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "Kea starts as an unprivileged user, and listens only in the declared network"
expect_kea 0 first
before=$(container)
[[ $(ps -o uid= -C kea-dhcp4) -eq 6767 ]] || fail "Kea does not run as its own user"
[[ $(ss -Hlun 'sport = 67' | awk '{ print $4 }') == 10.79.0.1:67 ]] || fail "sockets: $(ss -Hlun)"
lease 52:54:00:aa:00:11
assert_fields ip=10.79.0.11
lease 52:54:00:ff:00:01
assert_fields ip=10.79.0.100

log "a changed MAC address is reloaded, and a bad configuration is rejected"
expect_kea 0 replaced
expect_kea 1 bad
assert_output no-such-option
lease 52:54:00:bb:00:11
assert_fields ip=10.79.0.11
[[ $(container) == "$before" ]] || fail "the container changed"

log "a new container keeps the leases"
expect_kea 0 smaller
[[ $(container) != "$before" ]] || fail "the container was not replaced"
lease 52:54:00:aa:00:11
assert_fields ip=10.79.0.11
! tries=2 lease 52:54:00:ff:00:02 || fail "$(field ip) was leased twice"
