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
  'haproxy registry.west.example.com:5000/haproxy:0618c8930bace971d6e96e9eb82d7294'
  'mesos-java registry.west.example.com:5000/mesos-java:f00b4dde9fb05d59cbb7aaa0d070c302'
  'marathon registry.west.example.com:5000/marathon:0be5b0f46b0e7bec5482e373b6a9febc'
  'mesos registry.west.example.com:5000/mesos:ba865017db45f25abfb2d3075339891b'
  'mirror-image registry.west.example.com:5000/mirror-image:304958a1d4b307346b763fb74e660bb4'
  'zookeeper registry.west.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae'
)

build_main "$@"
