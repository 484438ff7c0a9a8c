#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Who belongs to the ensemble zookeeper of cluster west: run on one of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=west
service=zookeeper
image=registry.west.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
hosts=(west-ops1 west-ops2 west-ops3)
ready_port=2181
members=(
  /usr/local/bin/zookeeper-members
  '1@west-ops1,2@west-ops2,3@west-ops3'
)

# What differs from host to host.
at_host() {
  case $1 in
    west-ops1) address=10.2.0.1 env_HOSTNAME=west-ops1 env_ZK_SERVER_ID=1 ;;
    west-ops2) address=10.2.0.2 env_HOSTNAME=west-ops2 env_ZK_SERVER_ID=2 ;;
    west-ops3) address=10.2.0.3 env_HOSTNAME=west-ops3 env_ZK_SERVER_ID=3 ;;
    *) return 1 ;;
  esac
}

members_main "$@"
