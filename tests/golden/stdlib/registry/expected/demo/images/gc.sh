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
  ops1:5000/debian:fa83319a5631ba424d5fe9644dbe37f5
  ops1:5000/registry:22f7d48f921003ff6392bc3bbe304b78
)

gc_main "$@"
