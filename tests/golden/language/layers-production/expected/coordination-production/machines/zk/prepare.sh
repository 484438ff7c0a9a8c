#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines zk for the containers of cluster coordination. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=coordination

# The machines of the cluster, for /etc/hosts.
names=(
  '10.1.0.11 zk1.production.example.com zk1'
  '10.1.0.12 zk2.production.example.com zk2'
  '10.1.0.13 zk3.production.example.com zk3'
  '10.1.0.14 zk4.production.example.com zk4'
  '10.1.0.15 zk5.production.example.com zk5'
)

directories=(
)

at_host() {
  case $1 in
    zk1) address=10.1.0.11 ;;
    zk2) address=10.1.0.12 ;;
    zk3) address=10.1.0.13 ;;
    zk4) address=10.1.0.14 ;;
    zk5) address=10.1.0.15 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-coordination-zk.service

prepare_main "$@"
