#!/usr/bin/env bash
# Runs the real image of a `pxe` block on a real engine. core/boot.sh must deliver the boot scripts quickly.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap python3 ip iptables curl jq
isolate "$@"

cluster=$WORK/cluster
data=$WORK/docker-data
mkdir -p "$cluster" "$data" "$WORK/client"
cp "$here/tftp_engine/cluster.herd" "$cluster/"
export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client

log "start a private registry and dockerd, and create a base image"
registry "$WORK/registry"
engine building
base "$registry/library/debian:bookworm-20260824-slim"
"$docker" push --quiet "$registry/library/debian:bookworm-20260824-slim" >/dev/null
mirror_for_skopeo "$WORK/home"
HOME=$WORK/home "$HERDC" lock "$cluster/cluster.herd"

# tree NAME SED: builds an edited copy of the source.
tree() {
  cp -r "$cluster" "$WORK/$1-source"
  sed -i "$2" "$WORK/$1-source/cluster.herd"
  "$HERDC" build "$WORK/$1-source/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$1: $(cat "$WORK/build.out")"
  cp -r "$WORK/$1-source/generated/boot-engine" "$WORK/$1"
}
tree first ''
tree replaced 's/52:54:00:ab:00:21/52:54:00:cd:00:21/'

log "images/build.sh builds the images"
"$WORK/first/images/build.sh" --network host >"$WORK/build.log" 2>&1 || fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"
stop "$dockerd"
stop "$registry_pid"

"$here/machine.sh" --name boot7 --address 10.78.0.7/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$here/tftp_engine/machine.sh" "$WORK"
log passed
