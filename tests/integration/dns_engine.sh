#!/usr/bin/env bash
# Builds std.bind and runs it through core/bind.sh on a real engine: a new record is a reload, an invalid zone changes
# nothing, and a container on the same host may recurse.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables dig
isolate "$@"

data=$WORK/docker-data
mkdir -p "$data" "$WORK"/{cluster,client}
cp "$here/dns_engine/cluster.herd" "$WORK/cluster/"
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
  cp -r "$WORK/$1-source/generated/dns-engine" "$WORK/$1"
}
tree first ''
tree changed 's|192.0.2.1|192.0.2.2|'
tree invalid 's|^  record.*|  bind { zone = ["mail A nowhere"] }|'

log "images/build.sh builds the images"
"$WORK/first/images/build.sh" --network host >"$WORK/build.log" 2>&1 || fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"
stop "$dockerd"
stop "$registry_pid"

"$here/machine.sh" --name ns7 --address 10.78.0.7/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$here/dns_engine/machine.sh" "$WORK"
log passed
