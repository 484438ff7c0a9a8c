#!/usr/bin/env bash
# Makes handcrafted images ("pets") and honest images with a real dockerd and buildah, and checks what `herdc lock` and
# `herdc audit` report for them. The expected results are the table in docs/concepts/dockerfile-only.md.
#
#   pets.sh [pets|classic|buildah|buildah_layers|buildkit]     Run only the pets, or one builder of honest images
#
# When run as root, $HERDC_BUILDAH may name the installation prefix of a newer buildah, which adds here-documents.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo buildah jq python3 ip ldd
isolate "$@"

mkdir -p "$WORK/engine" "$WORK/containers"
"$harness/virtual_host.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" \
  --bind "$WORK/engine:/var/lib/docker" --bind "$WORK/containers:/var/lib/containers" \
  ${HERDC_BUILDAH:+--bind "$HERDC_BUILDAH:$HERDC_BUILDAH"} -- \
  env HERDC="$HERDC" HERDC_BUILDAH="${HERDC_BUILDAH-}" "$integration/images/pets/machine.sh" "$WORK" "$@"
log passed
