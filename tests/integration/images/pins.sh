#!/usr/bin/env bash
# Tests the verdicts of `herdc lock` on images that a real engine built, committed and imported, and that the generated
# scripts refuse only what lacks a pin. The steps are in pins/machine.sh.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo curl jq ip ldd
isolate "$@"

mkdir -p "$WORK/docker"
"$harness/virtual_host.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" --bind "$WORK/docker:/var/lib/docker" -- \
  env HERDC="$HERDC" "$integration/images/pins/machine.sh" "$WORK"
log passed
