#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Who belongs to the ensemble zookeeper of cluster small: run on one of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=small
service=zookeeper
image=small/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
hosts=(box1)
ready_port=2181
members=(
  /usr/local/bin/zookeeper-members
  1@box1
)

# What differs from host to host.
at_host() {
  case $1 in
    box1) address=192.168.1.10 ;;
    *) return 1 ;;
  esac
}

members_main "$@"
