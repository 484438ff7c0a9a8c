#!/usr/bin/env bash
# Runs a service with every container option on a real engine. Tests that the options take effect, that configuration is
# reloaded and rolled back, and that an unmounted, empty or foreign data disk is detected. Then tests delivered secrets.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd debootstrap ip iptables mountpoint
isolate "$@"

cp -r "$integration/services/service_engine" "$WORK/project"
cp "$root/examples/factual/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
"$harness/debian.sh" >"$WORK/debian"
mkdir "$WORK/docker-data"
"$harness/virtual_host.sh" --name box7 --address 10.79.0.7/24 --work "$WORK" \
  --bind "$WORK/docker-data:/var/lib/docker" -- \
  "$integration/services/service_engine/machine.sh" "$WORK"
log passed
