#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines cattle for the containers of cluster farm. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=farm

# The machines of the cluster, for /etc/hosts.
names=(
  '10.66.0.1 ops1.example.com ops1'
  '10.66.0.2 ops2.example.com ops2'
  '10.66.0.3 ops3.example.com ops3'
)

directories=(
)

at_host() {
  case $1 in
    cow1) address='' ;;
    cow2) address='' ;;
    cow3) address='' ;;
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
