#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines cattle for the containers of cluster demo. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail

cluster=demo

# The machines of the cluster, for /etc/hosts.
names=(
  '10.0.0.1 ops1.example.com ops1'
  '10.0.0.2 ops2.example.com ops2'
  '10.0.0.3 ops3.example.com ops3'
)

directories=(
)

at_host() {
  case $1 in
    cow001) address='' ;;
    cow002) address='' ;;
    cow003) address='' ;;
    cow004) address='' ;;
    cow005) address='' ;;
    cow006) address='' ;;
    cow007) address='' ;;
    cow008) address='' ;;
    cow009) address='' ;;
    cow010) address='' ;;
    cow011) address='' ;;
    cow012) address='' ;;
    cow013) address='' ;;
    cow014) address='' ;;
    cow015) address='' ;;
    cow016) address='' ;;
    cow017) address='' ;;
    cow018) address='' ;;
    cow019) address='' ;;
    cow020) address='' ;;
    cow021) address='' ;;
    cow022) address='' ;;
    cow023) address='' ;;
    cow024) address='' ;;
    cow025) address='' ;;
    cow026) address='' ;;
    cow027) address='' ;;
    cow028) address='' ;;
    cow029) address='' ;;
    cow030) address='' ;;
    cow031) address='' ;;
    cow032) address='' ;;
    cow033) address='' ;;
    cow034) address='' ;;
    cow035) address='' ;;
    cow036) address='' ;;
    cow037) address='' ;;
    cow038) address='' ;;
    cow039) address='' ;;
    cow040) address='' ;;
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
