#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Removes images of cluster factual-mesosphere that nobody needs from this machine. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=factual-mesosphere

# What the images of this cluster are called, and what they are now.
images=(
  registry.prod.example.com:5000/mesos-java:9531dc962905f89c3ce9fe6ed382f158
  registry.prod.example.com:5000/chronos:a7058e98762cc3c2c711c9feee38643e
  registry.prod.example.com:5000/haproxy:468371674b22d2d575a3b69594f75d18
  registry.prod.example.com:5000/marathon:46972439a7f86aeeeced67476fe1b51b
  registry.prod.example.com:5000/mesos:374001d0b89f330f610606c950d60b9e
  registry.prod.example.com:5000/zookeeper:2d0b9e534392610b2ad7e140c1a93511
)

gc_main "$@"
