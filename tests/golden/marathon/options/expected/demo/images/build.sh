#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Builds the images of cluster demo. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=demo
registry=registry.example.com:5000

# Images of others, by digest.
bases=(
  docker.io/library/debian@sha256:88200866dfff7ea7f5cbcb6ec7c8a701889efe6fe859fe64d6990e4b07ea4171
)

# Directory and name of each image, and its Dockerfile when that has another name.
# In the order in which they are built.
images=(
  'zookeeper registry.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae'
)

build_main "$@"
