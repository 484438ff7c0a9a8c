#!/usr/bin/env bash
# Builds an application from its checkout with a real dockerd and buildah: edits, rollouts, rollbacks, hermetic builds
# and builders that are too old. The steps are in checkout/machine.sh. $HERDC_BUILDAH selects another buildah.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo buildah runc git ip ldd
isolate "$@"

mkdir -p "$WORK/docker" "$WORK/bin"
ln -s "${HERDC_BUILDAH:-$(command -v buildah)}" "$WORK/bin/buildah"
prefix=$(dirname "$(dirname "$(realpath "$WORK/bin/buildah")")")
"$harness/virtual_host.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" --bind "$WORK/docker:/var/lib/docker" \
  --bind "$prefix:$prefix" -- env HERDC="$HERDC" "$integration/images/checkout/machine.sh" "$WORK"
log passed
