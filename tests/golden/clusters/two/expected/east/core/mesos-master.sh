#!/usr/bin/env bash
# Made by herdc: an edit here stops the next build. Change the source instead.
#
# Service mesos-master of cluster east: the same script on each of its hosts. See --help.
# shellcheck disable=SC2034 # set here, read by what is the same in every script
# shellcheck disable=SC2016 # a `$` in quoted text is meant as it stands
set -euo pipefail
# shellcheck source=/dev/null # lib.sh is checked by itself
. "$(dirname -- "${BASH_SOURCE[0]}")/lib.sh"

cluster=east
service=mesos-master
image=registry.east.example.com:5000/mesos:ba865017db45f25abfb2d3075339891b
hosts=(east-ops1 east-ops2 east-ops3)
ready_port=5050

# Says when a running container may be replaced.
gate_image=registry.east.example.com:5000/zookeeper:8ea63233606b1ac7edd2ee8520bee1ae
gate=(
  /usr/local/bin/zookeeper-roll
  --quorum
  'east-ops1:2181,east-ops2:2181,east-ops3:2181'
)

# What differs from host to host.
at_host() {
  case $1 in
    east-ops1) address=10.1.0.1 env_MESOS_ADVERTISE_IP=10.1.0.1 env_MESOS_HOSTNAME=east-ops1 ;;
    east-ops2) address=10.1.0.2 env_MESOS_ADVERTISE_IP=10.1.0.2 env_MESOS_HOSTNAME=east-ops2 ;;
    east-ops3) address=10.1.0.3 env_MESOS_ADVERTISE_IP=10.1.0.3 env_MESOS_HOSTNAME=east-ops3 ;;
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
    --user=5050:5050
    --security-opt=no-new-privileges
    --log-opt=max-size=10m
    --log-opt=max-file=3
    --add-host=east-ops1:10.1.0.1
    --add-host=east-ops2:10.1.0.2
    --add-host=east-ops3:10.1.0.3
    --publish="$address":5050:5050/tcp
    --env=MESOS_ADVERTISE_IP="$env_MESOS_ADVERTISE_IP"
    --env=MESOS_ADVERTISE_PORT=5050
    --env=MESOS_CLUSTER=east
    --env=MESOS_HOSTNAME="$env_MESOS_HOSTNAME"
    --env=MESOS_IP=0.0.0.0
    --env=MESOS_PORT=5050
    --env=MESOS_QUORUM=2
    --env=MESOS_WORK_DIR=/workdir
    --env=MESOS_ZK='zk://east-ops1:2181,east-ops2:2181,east-ops3:2181/mesos'
    --health-cmd='/bin/bash /usr/local/bin/mesos-master-health'
    --health-interval=10s
    --health-timeout=5s
    --health-start-period=60s
    --health-retries=3
  )
}

service_main "$@"
