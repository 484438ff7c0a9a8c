#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service inside of cluster demo: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=demo
service=inside
image=demo/haproxy:0618c8930bace971d6e96e9eb82d7294
hosts=(edge1 edge2 edge3)
ready_port=8000

# Configuration: a change of it never replaces the container.
config_files=(haproxy/inside.cfg)
config_directory=/etc/haproxy/herd
config_validate=(/usr/local/bin/haproxy-start check)
config_verify=(/usr/local/bin/haproxy-start check --running)
config_reload=SIGUSR2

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
  directory /var/lib/herd/data/inside 0:0 0755
}

# What docker is told when it creates the container.
definition() {
  flags=(
    --restart=always
    --memory=256m
    --memory-swap=256m
    --cpus=1
    --pids-limit=4096
    --stop-timeout=60
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --network=host
    --mount='type=bind,source=/var/lib/herd/data/inside,target=/var/lib/haproxy'
    --mount='type=bind,source=/var/lib/herd/config/inside,target=/etc/haproxy/herd,readonly'
    --mount='type=bind,source=/var/lib/herd/secrets/inside,target=/run/secrets,readonly'
  )
}

service_main "$@"
