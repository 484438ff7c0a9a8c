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
  registry.example.com:5000/mesos-java:f00b4dde9fb05d59cbb7aaa0d070c302
  registry.example.com:5000/chronos:c8c0d6d6ed444e3c382cd5e42e27c5c7
  registry.example.com:5000/debian:fa83319a5631ba424d5fe9644dbe37f5
  registry.example.com:5000/marathon:f4d10bdd91c629dc091d25cc400a25ec
  registry.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
)

gc_main "$@"
