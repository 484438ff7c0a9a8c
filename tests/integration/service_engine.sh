#!/usr/bin/env bash
# A real engine and a service with all options of a container: what holds inside, configuration that is read again and put
# back when it does not work, and data on a disk that is not mounted, is another one, or somebody else's.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_herdc
need "$docker" dockerd debootstrap ip iptables mountpoint
contained "$@"

cp -r "$here/service_engine" "$WORK/project"
cp "$root/examples/factual/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
"$root/tests/debian.sh" >"$WORK/debian"
mkdir "$WORK/docker-data"
"$here/machine.sh" --name box7 --address 10.79.0.7/24 --work "$WORK" --bind "$WORK/docker-data:/var/lib/docker" -- \
  "$here/service_engine/machine.sh" "$WORK"
say "fine"
