#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines edges for the containers of cluster edge-test. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=edge-test

# The machines of the cluster, for /etc/hosts.
names=(
  '10.88.0.1 edge1.example.com edge1'
  '127.0.2.1 l1.example.com l1'
  '127.0.2.2 l2.example.com l2'
  '127.0.1.1 m1.example.com m1'
  '127.0.1.2 m2.example.com m2'
  '127.0.1.3 m3.example.com m3'
  '127.0.3.1 cow1.example.com cow1'
  '127.0.3.2 cow2.example.com cow2'
  '127.0.3.3 cow3.example.com cow3'
  '127.0.3.4 cow4.example.com cow4'
)

directories=(
)

at_host() {
  case $1 in
    edge1) address=10.88.0.1 ;;
    *) return 1 ;;
  esac
}

<<< embedded: compiler/backend/docker/scripts/talk.sh >>>

<<< embedded: compiler/backend/docker/scripts/host.sh >>>

<<< embedded: compiler/backend/docker/scripts/daemon.sh >>>

<<< embedded: compiler/backend/docker/scripts/clock.sh >>>

<<< embedded: compiler/backend/docker/scripts/boot.sh >>>

<<< embedded: compiler/backend/docker/scripts/prepare.sh >>>

boot_unit=herd-edge-test-edges.service

prepare_main "$@"
