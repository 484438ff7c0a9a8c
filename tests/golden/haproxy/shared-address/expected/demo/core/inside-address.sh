#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service inside-address of cluster demo: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=demo
service=inside-address
image=demo/keepalived:828ae31bd041d04f4cfae26e25998728
hosts=(edge1 edge2 edge3)

# What differs from host to host.
at_host() {
  case $1 in
    edge1) address=10.0.0.1 ;;
    edge2) address=10.0.0.2 ;;
    edge3) address=10.0.0.3 ;;
    *) return 1 ;;
  esac
}

# Made when missing; one that exists stays as it is.
directories() {
  return 0
}

# What docker is told when it creates the container.
definition() {
  flags=(
    --restart=always
    --memory=64m
    --memory-swap=64m
    --cpus=0.1
    --pids-limit=64
    --stop-timeout=10
    --security-opt=no-new-privileges
    --cap-add=NET_ADMIN
    --cap-add=NET_RAW
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --network=host
    --env=ADDRESS=10.0.0.101
    --env=CHECKS=8000
    --env=GROUP_ID=7
    --env=MACHINES='10.0.0.1,10.0.0.2,10.0.0.3'
  )
}

service_main "$@"
