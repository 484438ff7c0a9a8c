#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Prepares each of the machines cattle for the containers of cluster east. See --help.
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
    east-cow001) address='' ;;
    east-cow002) address='' ;;
    east-cow003) address='' ;;
    east-cow004) address='' ;;
    east-cow005) address='' ;;
    east-cow006) address='' ;;
    east-cow007) address='' ;;
    east-cow008) address='' ;;
    east-cow009) address='' ;;
    east-cow010) address='' ;;
    east-cow011) address='' ;;
    east-cow012) address='' ;;
    east-cow013) address='' ;;
    east-cow014) address='' ;;
    east-cow015) address='' ;;
    east-cow016) address='' ;;
    east-cow017) address='' ;;
    east-cow018) address='' ;;
    east-cow019) address='' ;;
    east-cow020) address='' ;;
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
