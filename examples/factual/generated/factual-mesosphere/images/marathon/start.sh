#!/bin/bash
# Entry point of the Marathon image. Rejects settings that Marathon accepts but cannot work with, and executes Marathon.
# Each variable MARATHON_FLAG is passed as --flag, with its value as a single argument.
#
#   MARATHON_MASTER     Address of the Mesos masters: zk://host:port,.../path
#   MARATHON_ZK         Location of Marathon's state: zk://host:port,.../path
#   MARATHON_HOSTNAME   Host name at which other Marathon instances reach this one
#   MARATHON_HTTP_PORT  Listening port
#   LIBPROCESS_ADVERTISE_IP, LIBPROCESS_ADVERTISE_PORT
#                       Address at which Mesos reaches this instance: the host's, not the container's
set -euo pipefail
export LC_ALL=C

die() {
  printf 'marathon: %s\n' "$*" >&2
  exit 1
}

require_zk() { # NAME VALUE
  [[ $2 == zk://*/?* ]] || die "$1 is $(printf %q "$2"); it must be zk://host:port,.../path"
}

require_port() { # NAME VALUE
  if [[ ! $2 =~ ^[1-9][0-9]{0,4}$ ]] || (($2 > 65535)); then
    die "$1 is $(printf %q "$2"); it must be a port"
  fi
}

# Rejects loopback and wildcard addresses, which the master could not connect to.
require_address() { # NAME VALUE
  [[ $2 =~ ^([0-9]{1,3}\.){3}[0-9]{1,3}$ ]] || die "$1 is $(printf %q "$2"); it must be an IPv4 address"
  case $2 in
    0.* | 127.*) die "$1 is $2, which no other machine can reach" ;;
  esac
}

: "${MARATHON_MASTER:?must be set}" "${MARATHON_ZK:?must be set}" "${MARATHON_HOSTNAME:?must be set}"
: "${LIBPROCESS_ADVERTISE_IP:?must be set}" "${LIBPROCESS_PORT:?must be set}"
require_zk MARATHON_MASTER "$MARATHON_MASTER"
require_zk MARATHON_ZK "$MARATHON_ZK"
require_port MARATHON_HTTP_PORT "${MARATHON_HTTP_PORT:-8080}"
require_port LIBPROCESS_PORT "$LIBPROCESS_PORT"
require_address LIBPROCESS_ADVERTISE_IP "$LIBPROCESS_ADVERTISE_IP"

flags=()
while IFS= read -r name; do
  flag=${name#MARATHON_}
  flags+=("--${flag,,}" "${!name}")
  unset "$name" # otherwise Marathon would receive the setting twice
done < <(compgen -e MARATHON_ | LC_ALL=C sort)

# Run Marathon as PID 1, so that it receives Docker's SIGTERM.
exec /opt/marathon/bin/marathon "${flags[@]}"
