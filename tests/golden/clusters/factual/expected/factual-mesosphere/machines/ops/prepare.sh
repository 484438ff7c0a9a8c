#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines ops for the containers of cluster factual-mesosphere. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=factual-mesosphere

# The machines of the cluster, for /etc/hosts.
names=(
  '10.0.0.100 ops100.prod.example.com ops100'
  '10.0.0.110 ops110.prod.example.com ops110'
  '10.0.0.120 ops120.prod.example.com ops120'
)

directories=(
)

at_host() {
  case $1 in
    ops100) address=10.0.0.100 ;;
    ops110) address=10.0.0.110 ;;
    ops120) address=10.0.0.120 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-factual-mesosphere-ops.service

prepare_main "$@"
