#!/usr/bin/env bash
# Images on real engines: which one a machine runs when tags move, the registry is away, bundles are damaged or of somebody
# else, bases and packages are refreshed, and two people build one source. images_machine.sh has the steps.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_herdc
need "$docker" dockerd docker-registry skopeo ip ldd
contained "$@"

mkdir -p "$WORK/here" "$WORK/there"
"$here/machine.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" \
  --bind "$WORK/here:/var/lib/docker" --bind "$WORK/there:/var/lib/docker-there" -- \
  env HERDC="$HERDC" "$here/images_machine.sh" "$WORK"
say "fine"
