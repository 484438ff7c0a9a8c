#!/usr/bin/env bash
# Builds std.kea.image and runs it through core/kea.sh on a real engine. A changed MAC address must take effect without
# a new container, a bad configuration must change nothing, and leases must outlive the container.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables udhcpc
isolate "$@"

data=$WORK/docker-data
mkdir -p "$WORK/cluster"
cat >"$WORK/cluster/cluster.herd" <<'END'
cluster lab { domain = "lab.example.com", registry = "registry.example.com:5000" }
network lan { subnet = "10.79.0.0/24", dynamic { first = "10.79.0.100", last = "10.79.0.100" } }
machines ops { hosts = "ops1", address = "10.79.0.1" }
machines workers { hosts = "worker", address = "10.79.0.11", mac = "52:54:00:aa:00:11" }
dhcp kea { on = ops, memory = 128MiB }
END
pin_to_mirror "$WORK/cluster"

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
tree smaller 's/128MiB/112MiB, kea { interfaces-config = { interfaces = ["lan"] } }/'

cached_images "$WORK/first-source"
cp -a "$images/docker" "$data"

"$harness/virtual_host.sh" --name ops1 --address 10.80.0.1/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/provisioning/dhcp/machine.sh" "$WORK"
log passed
