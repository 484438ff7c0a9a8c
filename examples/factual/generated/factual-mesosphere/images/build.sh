#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Builds the images of cluster factual-mesosphere. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=factual-mesosphere
registry=registry.prod.example.com:5000

# Images of others, by digest.
bases=(
  docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
)

# Directory and name of each image, and its Dockerfile when that has another name.
# In the order in which they are built.
images=(
  'mesos-java registry.prod.example.com:5000/mesos-java:9531dc962905f89c3ce9fe6ed382f158'
  'chronos registry.prod.example.com:5000/chronos:a7058e98762cc3c2c711c9feee38643e'
  'haproxy registry.prod.example.com:5000/haproxy:468371674b22d2d575a3b69594f75d18'
  'marathon registry.prod.example.com:5000/marathon:46972439a7f86aeeeced67476fe1b51b'
  'mesos registry.prod.example.com:5000/mesos:374001d0b89f330f610606c950d60b9e'
  'zookeeper registry.prod.example.com:5000/zookeeper:2d0b9e534392610b2ad7e140c1a93511'
)

build_main "$@"
