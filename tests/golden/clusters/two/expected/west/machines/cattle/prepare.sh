#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines cattle for the containers of cluster west. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=west

# The machines of the cluster, for /etc/hosts.
names=(
  '10.2.0.1 west-ops1.west.example.com west-ops1'
  '10.2.0.2 west-ops2.west.example.com west-ops2'
  '10.2.0.3 west-ops3.west.example.com west-ops3'
)

directories=(
)

at_host() {
  case $1 in
    west-cow001) address='' ;;
    west-cow002) address='' ;;
    west-cow003) address='' ;;
    west-cow004) address='' ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

prepare_main "$@"
