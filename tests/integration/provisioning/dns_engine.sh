#!/usr/bin/env bash
# Builds std.bind and runs it through core/bind.sh on a real engine: a new record is a reload, an invalid zone changes
# nothing, and a container on the same host may recurse.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables dig
isolate "$@"

data=$WORK/docker-data
mkdir -p "$WORK/cluster"
cp "$integration/provisioning/dns_engine/cluster.herd" "$WORK/cluster/"
pin_to_mirror "$WORK/cluster"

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

cached_images "$WORK/first-source"
cp -a "$images/docker" "$data"

"$harness/virtual_host.sh" --name ns7 --address 10.78.0.7/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/provisioning/dns_engine/machine.sh" "$WORK"
log passed
