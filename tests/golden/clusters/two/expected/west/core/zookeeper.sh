#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service zookeeper of cluster west: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=west
service=zookeeper
image=registry.west.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
hosts=(west-ops1 west-ops2 west-ops3)
ready_port=2181

# Says when a running container may be replaced.
gate_image=registry.west.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
gate=(
  /usr/local/bin/zookeeper-roll
  --member
  'west-ops1:2181,west-ops2:2181,west-ops3:2181'
)

# What differs from host to host.
at_host() {
  case $1 in
    west-ops1) address=10.2.0.1 env_HOSTNAME=west-ops1 env_ZK_SERVER_ID=1 ;;
    west-ops2) address=10.2.0.2 env_HOSTNAME=west-ops2 env_ZK_SERVER_ID=2 ;;
    west-ops3) address=10.2.0.3 env_HOSTNAME=west-ops3 env_ZK_SERVER_ID=3 ;;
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
    --memory=1g
    --memory-swap=1g
    --cpus=1
    --pids-limit=4096
    --stop-timeout=30
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --add-host=west-ops1:10.2.0.1
    --add-host=west-ops2:10.2.0.2
    --add-host=west-ops3:10.2.0.3
    --publish="$address":2181:2181/tcp
    --publish="$address":3888:3888/tcp
    --publish="$address":2888:2888/tcp
    --env=HOSTNAME="$env_HOSTNAME"
    --env=HOSTS='1@west-ops1,2@west-ops2,3@west-ops3'
    --env=PORT_CLIENT=2181
    --env=PORT_ELECTION=3888
    --env=PORT_PEER=2888
    --env=ZK_HEAP_MIB=512
    --env=ZK_SERVER_ID="$env_ZK_SERVER_ID"
  )
}

service_main "$@"
