#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service registry of cluster demo: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=demo
service=registry
image=ops1:5000/registry:22f7d48f921003ff6392bc3bbe304b78
hosts=(ops1)
ready_port=5000

# What differs from host to host.
at_host() {
  case $1 in
    ops1) address=10.0.0.1 ;;
    *) return 1 ;;
  esac
}

# Made when missing; one that exists stays as it is.
directories() {
  directory /disk/registry 5000:5000 0750
}

# What docker is told when it creates the container.
definition() {
  flags=(
    --restart=always
    --memory=256m
    --memory-swap=256m
    --cpus=0.5
    --pids-limit=4096
    --stop-timeout=30
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --add-host=ops1:10.0.0.1
    --publish="$address":5000:5000/tcp
    --mount='type=bind,source=/disk/registry,target=/data'
    --env=GOMAXPROCS=1
  )
}

service_main "$@"
