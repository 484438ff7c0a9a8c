#!/usr/bin/env bash
# Tests on real engines which image a host runs when tags move, the registry is down, bundles are corrupt or wrong,
# bases and packages are refreshed, and two users build the same source. The steps are in images/machine.sh.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo ip jq ldd
isolate "$@"

mkdir -p "$WORK/here" "$WORK/there"
"$harness/virtual_host.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" \
  --bind "$WORK/here:/var/lib/docker" --bind "$WORK/there:/var/lib/docker-there" -- \
  env HERDC="$HERDC" "$integration/images/images/machine.sh" "$WORK"
log passed
