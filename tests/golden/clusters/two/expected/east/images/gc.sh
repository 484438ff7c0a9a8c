#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Removes images of cluster east that nobody needs from this machine. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=east

# What the images of this cluster are called, and what they are now.
images=(
  registry.east.example.com:5000/haproxy:0618c8930bace971d6e96e9eb82d7294
  registry.east.example.com:5000/mesos-java:f00b4dde9fb05d59cbb7aaa0d070c302
  registry.east.example.com:5000/marathon:58ce46a55c784cbf2164f70dab6fddef
  registry.east.example.com:5000/mesos:ba865017db45f25abfb2d3075339891b
  registry.east.example.com:5000/mirror-image:304958a1d4b307346b763fb74e660bb4
  registry.east.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
)

gc_main "$@"
