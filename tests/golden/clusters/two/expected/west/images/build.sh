#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Builds the images of cluster west. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=west
registry=registry.west.example.com:5000

# Images of others, by digest.
bases=(
  docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
  docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
)

# Directory and name of each image, and its Dockerfile when that has another name.
# In the order in which they are built.
images=(
  'haproxy registry.west.example.com:5000/haproxy:468371674b22d2d575a3b69594f75d18'
  'mesos-java registry.west.example.com:5000/mesos-java:9531dc962905f89c3ce9fe6ed382f158'
  'marathon registry.west.example.com:5000/marathon:40223b5beacb6477d6f4a7f21391116c'
  'mesos registry.west.example.com:5000/mesos:374001d0b89f330f610606c950d60b9e'
  'mirror-image registry.west.example.com:5000/mirror-image:304958a1d4b307346b763fb74e660bb4'
  'zookeeper registry.west.example.com:5000/zookeeper:2d0b9e534392610b2ad7e140c1a93511'
)

build_main "$@"
