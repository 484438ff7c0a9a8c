#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines ops for the containers of cluster demo. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=demo

# The machines of the cluster, for /etc/hosts.
names=(
  '10.0.0.1 ops1.example.com ops1'
  '10.0.0.2 ops2.example.com ops2'
)

directories=(
)

at_host() {
  case $1 in
    ops1) address=10.0.0.1 ;;
    ops2) address=10.0.0.2 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-demo-ops.service

prepare_main "$@"
