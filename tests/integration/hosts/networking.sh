#!/usr/bin/env bash
# Sends real traffic to containers on a real engine: service names, private ports, `allow_from` and port ranges.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd debootstrap ip iptables ip6tables perl
isolate "$@"

cp -r "$integration/hosts/networking" "$WORK/project"
cp "$root/examples/factual/herd.lock" "$WORK/project/"
cp "$HERDC" "$WORK/herdc"
"$harness/debian.sh" >"$WORK/debian"
mkdir "$WORK/docker-data"
"$harness/virtual_host.sh" --name box1 --address 10.79.0.7/24 --work "$WORK" \
  --bind "$WORK/docker-data:/var/lib/docker" -- \
  "$integration/hosts/networking/machine.sh" "$WORK"
log passed
