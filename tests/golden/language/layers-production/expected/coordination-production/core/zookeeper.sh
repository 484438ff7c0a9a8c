#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service zookeeper of cluster coordination: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=coordination
service=zookeeper
image=registry.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
hosts=(zk1 zk2 zk3 zk4 zk5)
ready_port=2181

# What differs from host to host.
at_host() {
  case $1 in
    zk1) address=10.1.0.11 env_HOSTNAME=zk1 env_ZK_SERVER_ID=1 ;;
    zk2) address=10.1.0.12 env_HOSTNAME=zk2 env_ZK_SERVER_ID=2 ;;
    zk3) address=10.1.0.13 env_HOSTNAME=zk3 env_ZK_SERVER_ID=3 ;;
    zk4) address=10.1.0.14 env_HOSTNAME=zk4 env_ZK_SERVER_ID=4 ;;
    zk5) address=10.1.0.15 env_HOSTNAME=zk5 env_ZK_SERVER_ID=5 ;;
    *) return 1 ;;
  esac
}

# Made when missing; one that exists stays as it is.
directories() {
  directory /disk/ssd/zookeeper/data 2181:2181 0750
  directory /disk/nvme/zookeeper/log 2181:2181 0750
}

# What docker is told when it creates the container.
definition() {
  flags=(
    --restart=unless-stopped
    --memory=8g
    --memory-swap=8g
    --cpus=2
    --pids-limit=4096
    --stop-timeout=30
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --add-host=zk1:10.1.0.11
    --add-host=zk2:10.1.0.12
    --add-host=zk3:10.1.0.13
    --add-host=zk4:10.1.0.14
    --add-host=zk5:10.1.0.15
    --publish="$address":2181:2181/tcp
    --publish="$address":3888:3888/tcp
    --publish="$address":2888:2888/tcp
    --mount='type=bind,source=/disk/ssd/zookeeper/data,target=/data'
    --mount='type=bind,source=/disk/nvme/zookeeper/log,target=/data-log'
    --env=HOSTNAME="$env_HOSTNAME"
    --env=HOSTS='zk1,zk2,zk3,zk4,zk5'
    --env=PORT_CLIENT=2181
    --env=PORT_ELECTION=3888
    --env=PORT_PEER=2888
    --env=ZK_AUTOPURGE_INTERVAL=24
    --env=ZK_HEAP_MIB=4096
    --env=ZK_SERVER_ID="$env_ZK_SERVER_ID"
    --label=racks=3
  )
}

service_main "$@"
