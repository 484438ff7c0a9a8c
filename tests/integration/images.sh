#!/usr/bin/env bash
# Tests on real engines which image a host runs when tags move, the registry is down, bundles are corrupt or wrong,
# bases and packages are refreshed, and two users build the same source. The steps are in images_machine.sh.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo ip jq ldd
isolate "$@"

mkdir -p "$WORK/here" "$WORK/there"
"$here/machine.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" \
  --bind "$WORK/here:/var/lib/docker" --bind "$WORK/there:/var/lib/docker-there" -- \
  env HERDC="$HERDC" "$here/images_machine.sh" "$WORK"
log passed
