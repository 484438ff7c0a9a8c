#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines east-ops for the containers of cluster demo. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=demo

# The machines of the cluster, for /etc/hosts.
names=(
  '10.1.0.1 east1.example.com east1'
  '10.1.0.2 east2.example.com east2'
  '10.1.0.3 east3.example.com east3'
  '10.2.0.1 west1.example.com west1'
  '10.2.0.2 west2.example.com west2'
  '10.2.0.3 west3.example.com west3'
)

directories=(
)

at_host() {
  case $1 in
    east1) address=10.1.0.1 ;;
    east2) address=10.1.0.2 ;;
    east3) address=10.1.0.3 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-demo-east-ops.service

prepare_main "$@"
