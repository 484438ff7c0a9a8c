#!/bin/bash
# Entry point of the Mesos image. Rejects settings that the master accepts but cannot work with, and executes it. The
# master itself reads each variable MESOS_FLAG.
#
#   MESOS_ZK              ZooKeeper URL for leader election: zk://host:port,.../path
#   MESOS_QUORUM          Quorum size; more than half of the masters
#   MESOS_WORK_DIR        Directory of the replicated log; must be a volume
#   MESOS_IP, MESOS_PORT  Listening address and port
#   MESOS_ADVERTISE_IP, MESOS_ADVERTISE_PORT
#                         Address at which others reach this master: the host's, not the container's
#   MESOS_HOSTNAME        Name of the host
#   AGENT_PASSWORD_FILE   File with the password of the principal `agent`; optional. It needs the next three
#   FRAMEWORK_PASSWORD_FILE, FRAMEWORK_PRINCIPALS
#                         File with the password of the frameworks, and their principals, separated by spaces
#   API_LOGIN_FILE        File with `user:password` for the HTTP API
set -euo pipefail
export LC_ALL=C

die() {
  printf 'mesos-master: %s\n' "$*" >&2
  exit 1
}

require_number() { # NAME VALUE MIN MAX
  if [[ ! $2 =~ ^[1-9][0-9]{0,4}$ ]] || (($2 < $3 || $2 > $4)); then
    die "$1 is $(printf %q "$2"); it must be a number from $3 to $4"
  fi
}

# Rejects loopback and wildcard addresses, which agents could not connect to.
require_address() { # NAME VALUE
  [[ $2 =~ ^([0-9]{1,3}\.){3}[0-9]{1,3}$ ]] || die "$1 is $(printf %q "$2"); it must be an IPv4 address"
  case $2 in
    0.* | 127.*) die "$1 is $2, which no other machine can reach" ;;
  esac
}

# Requires a mount. Otherwise the registry is lost with the container, and losing it on a quorum loses the cluster
# state.
require_volume() {
  local mount_point
  [[ $1 == /* ]] || die "MESOS_WORK_DIR is $(printf %q "$1"); it must be an absolute path"
  while read -r _ _ _ _ mount_point _; do
    if [[ $mount_point == "$1" ]]; then
      [[ -w $1 ]] || die "$1 is not writable by $(id -u):$(id -g)"
      return 0
    fi
  done </proc/self/mountinfo
  die "nothing is mounted at $1: the replicated log needs a volume"
}

# Prints the file of --credentials. The master keeps one password for a principal, and uses it for all protocols. Its
# HTTP API refuses a password with a colon (ClusterD 1.11.0-0.9.0, 3rdparty/libprocess/src/authenticator.cpp).
print_credentials() {
  local agent framework operator
  agent=$(<"$AGENT_PASSWORD_FILE") framework=$(<"$FRAMEWORK_PASSWORD_FILE") operator=$(<"$API_LOGIN_FILE")
  [[ $agent != *:* ]] || die "the password in $AGENT_PASSWORD_FILE must not contain a colon"
  [[ $framework != *:* ]] || die "the password in $FRAMEWORK_PASSWORD_FILE must not contain a colon"
  [[ $operator =~ ^[^:]+:[^:]+$ ]] || die "$API_LOGIN_FILE must contain user:password, with no further colon"
  [[ " agent $FRAMEWORK_PRINCIPALS " != *" ${operator%:*} "* ]] ||
    die "the user in $API_LOGIN_FILE must not be the principal of the agents or of a framework"

  AGENT=$agent FRAMEWORK=$framework OPERATOR=$operator jq --null-input '{credentials: [
    {principal: "agent", secret: $ENV.AGENT},
    {principal: ($ENV.FRAMEWORK_PRINCIPALS | splits(" ")), secret: $ENV.FRAMEWORK},
    ($ENV.OPERATOR | split(":") | {principal: .[0], secret: .[1]})
  ]}'
}

: "${MESOS_ZK:?must be set}" "${MESOS_QUORUM:?must be set}" "${MESOS_WORK_DIR:?must be set}"
: "${MESOS_ADVERTISE_IP:?must be set}" "${MESOS_HOSTNAME:?must be set}"
[[ $MESOS_ZK == zk://*/?* || $MESOS_ZK == file:///* ]] ||
  die "MESOS_ZK is $(printf %q "$MESOS_ZK"); it must be zk://host:port,.../path"
require_number MESOS_QUORUM "$MESOS_QUORUM" 1 99
require_number MESOS_PORT "${MESOS_PORT:-5050}" 1 65535
require_number MESOS_ADVERTISE_PORT "${MESOS_ADVERTISE_PORT:-5050}" 1 65535
require_address MESOS_ADVERTISE_IP "$MESOS_ADVERTISE_IP"
require_volume "${MESOS_WORK_DIR%/}"

if [[ -n ${AGENT_PASSWORD_FILE-} ]]; then
  MESOS_CREDENTIALS=$(mktemp --tmpdir=/dev/shm) # in memory, and readable only by this user
  export MESOS_CREDENTIALS
  print_credentials >"$MESOS_CREDENTIALS"
fi

# Each agent keeps connections open. The master does not raise its soft limit, which is 1,024 with Docker 29.
ulimit -Sn hard

exec mesos-master
