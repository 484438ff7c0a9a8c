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
  registry.example.com:5000/postgres:bbbaeee0dd55d11ecfc0cb94c083504a
  registry.example.com:5000/ruby:49857bfe0a359712b20ed45d538a7543
  registry.example.com:5000/zookeeper:2d0b9e534392610b2ad7e140c1a93511
  registry.example.com:5000/zookeeper-exporter:d64a96f0cf8920eb1cf2f103163601d3
)

gc_main "$@"
