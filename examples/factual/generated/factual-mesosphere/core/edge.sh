#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service edge of cluster factual-mesosphere: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=factual-mesosphere
service=edge
image=registry.prod.example.com:5000/haproxy:468371674b22d2d575a3b69594f75d18
hosts=(ops100 ops110 ops120)
ready_port=80

# Configuration: a change of it never replaces the container.
config_files=(haproxy/edge.cfg haproxy/edge.apps)
config_directory=/etc/haproxy/herd
config_validate=(/usr/local/bin/haproxy-start check)
config_verify=(/usr/local/bin/haproxy-start check --running)
config_reload=SIGUSR2

# What differs from host to host.
at_host() {
  case $1 in
    ops100) address=10.0.0.100 ;;
    ops110) address=10.0.0.110 ;;
    ops120) address=10.0.0.120 ;;
    *) return 1 ;;
  esac
}

# Made when missing; one that exists stays as it is.
directories() {
  directory /var/lib/herd/data/edge 0:0 0755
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
    --add-host=ops100:10.0.0.100
    --add-host=ops110:10.0.0.110
    --add-host=ops120:10.0.0.120
    --publish="$address":80:80/tcp
    --mount='type=bind,source=/var/lib/herd/data/edge,target=/var/lib/haproxy'
    --mount='type=bind,source=/var/lib/herd/config/edge,target=/etc/haproxy/herd,readonly'
    --mount='type=bind,source=/var/lib/herd/secrets/edge,target=/run/secrets,readonly'
  )
}

service_main "$@"
