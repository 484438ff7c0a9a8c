#!/usr/bin/env bash
# Runs the real image of a `pxe` block on a real engine. core/boot.sh must deliver the boot scripts quickly.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap python3 ip iptables curl jq
isolate "$@"

cluster=$WORK/cluster
data=$WORK/docker-data
mkdir -p "$cluster"
cp "$integration/provisioning/tftp_engine/cluster.herd" "$cluster/"
pin_to_mirror "$cluster"

# tree NAME SED: builds an edited copy of the source.
tree() {
  cp -r "$cluster" "$WORK/$1-source"
  sed -i "$2" "$WORK/$1-source/cluster.herd"
  "$HERDC" build "$WORK/$1-source/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$1: $(cat "$WORK/build.out")"
  cp -r "$WORK/$1-source/generated/boot-engine" "$WORK/$1"
}
tree first ''
tree replaced 's/52:54:00:ab:00:21/52:54:00:cd:00:21/'

cached_images "$WORK/first-source"
cp -a "$images/docker" "$data"

"$harness/virtual_host.sh" --name boot7 --address 10.78.0.7/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/provisioning/tftp_engine/machine.sh" "$WORK"
log passed
