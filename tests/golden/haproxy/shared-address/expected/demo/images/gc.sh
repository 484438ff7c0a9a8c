#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Removes images of cluster demo that nobody needs from this machine. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=demo

# What the images of this cluster are called, and what they are now.
images=(
  demo/haproxy:468371674b22d2d575a3b69594f75d18
  demo/keepalived:b43a84e89ced9d07df90660e5dfbbc55
)

gc_main "$@"
