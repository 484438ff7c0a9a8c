#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines ops for the containers of cluster east. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=east

# The machines of the cluster, for /etc/hosts.
names=(
  '10.1.0.1 east-ops1.east.example.com east-ops1'
  '10.1.0.2 east-ops2.east.example.com east-ops2'
  '10.1.0.3 east-ops3.east.example.com east-ops3'
)

directories=(
)

at_host() {
  case $1 in
    east-ops1) address=10.1.0.1 ;;
    east-ops2) address=10.1.0.2 ;;
    east-ops3) address=10.1.0.3 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-east-ops.service

prepare_main "$@"
