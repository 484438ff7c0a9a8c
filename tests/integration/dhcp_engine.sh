#!/usr/bin/env bash
# Builds std.kea.image and runs it through core/kea.sh on a real engine. A changed MAC address must take effect without
# a new container, a bad configuration must change nothing, and leases must outlive the container.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables udhcpc
isolate "$@"

data=$WORK/docker-data
mkdir -p "$WORK/cluster" "$data" "$WORK/client"
cat >"$WORK/cluster/cluster.herd" <<'END'
cluster lab { domain = "lab.example.com", registry = "registry.example.com:5000" }
network lan { subnet = "10.79.0.0/24", dynamic { first = "10.79.0.100", last = "10.79.0.100" } }
machines ops { hosts = "ops1", address = "10.79.0.1" }
machines workers { hosts = "worker", address = "10.79.0.11", mac = "52:54:00:aa:00:11" }
dhcp kea { on = ops, memory = 128MiB }
END
export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client

log "start a private registry and dockerd, and create a base image"
registry "$WORK/registry"
engine building
base "$registry/library/debian:bookworm-20260824-slim"
"$docker" push --quiet "$registry/library/debian:bookworm-20260824-slim" >/dev/null
mirror_for_skopeo "$WORK/home"
HOME=$WORK/home "$HERDC" lock "$WORK/cluster/cluster.herd"

# tree NAME SED: builds an edited copy of the source.
tree() {
  cp -r "$WORK/cluster" "$WORK/$1-source"
  sed -i "$2" "$WORK/$1-source/cluster.herd"
  "$HERDC" build "$WORK/$1-source/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$1: $(cat "$WORK/build.out")"
  cp -r "$WORK/$1-source/generated/lab" "$WORK/$1"
}
tree first ''
tree replaced 's/00:aa:/00:bb:/'
tree bad 's/128MiB/&, kea { option-data = [{ name = "no-such-option", data = "1" }] }/'
tree larger 's/128MiB/160MiB, kea { interfaces-config = { interfaces = ["lan"] } }/'

log "images/build.sh builds the images"
"$WORK/first/images/build.sh" --network host >"$WORK/build.log" 2>&1 || fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"
stop "$dockerd"
stop "$registry_pid"

"$here/machine.sh" --name ops1 --address 10.80.0.1/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$here/dhcp/machine.sh" "$WORK"
log passed
