#!/usr/bin/env bash
# Drives machines/deploy.sh on a real engine: reports, the lock, ownership, take-overs and the data guard.
# An argument names another script to run on the virtual host.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd busybox ip iptables jq
isolate "$@"

cp "$HERDC" "$WORK/herdc"
mkdir "$WORK/docker-data"
"$harness/virtual_host.sh" --name box1 --address 10.82.0.1/24 --work "$WORK" \
  --bind "$WORK/docker-data:/var/lib/docker" -- \
  "${1:-$integration/services/ownership/machine.sh}" "$WORK"
log passed
