#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service zookeeper of cluster factual-mesosphere: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=factual-mesosphere
service=zookeeper
image=registry.prod.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
hosts=(ops100 ops110 ops120)
ready_port=2181

# What differs from host to host.
at_host() {
  case $1 in
    ops100) address=10.0.0.100 env_HOSTNAME=ops100 env_ZK_SERVER_ID=1 ;;
    ops110) address=10.0.0.110 env_HOSTNAME=ops110 env_ZK_SERVER_ID=2 ;;
    ops120) address=10.0.0.120 env_HOSTNAME=ops120 env_ZK_SERVER_ID=3 ;;
    *) return 1 ;;
  esac
}

# Made when missing; one that exists stays as it is.
directories() {
  directory /disk/ssd/data/zookeeper/data 2181:2181 0750
  directory /disk/ssd/log/zookeeper 2181:2181 0750
}

# What docker is told when it creates the container.
definition() {
  flags=(
    --restart=always
    --memory=2g
    --memory-swap=2g
    --cpus=1
    --pids-limit=4096
    --stop-timeout=30
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --add-host=ops100:10.0.0.100
    --add-host=ops110:10.0.0.110
    --add-host=ops120:10.0.0.120
    --publish="$address":2181:2181/tcp
    --publish="$address":3888:3888/tcp
    --publish="$address":2888:2888/tcp
    --mount='type=bind,source=/disk/ssd/data/zookeeper/data,target=/data'
    --mount='type=bind,source=/disk/ssd/log/zookeeper,target=/data-log'
    --env=HOSTNAME="$env_HOSTNAME"
    --env=HOSTS='ops100,ops110,ops120'
    --env=PORT_CLIENT=2181
    --env=PORT_ELECTION=3888
    --env=PORT_PEER=2888
    --env=ZK_HEAP_MIB=1024
    --env=ZK_SERVER_ID="$env_ZK_SERVER_ID"
  )
}

service_main "$@"
