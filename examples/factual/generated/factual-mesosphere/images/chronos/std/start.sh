#!/bin/bash
# Entry point of the Chronos image, which runs as a Marathon task on assigned ports.
#
#   HOST, PORT0, PORT1     Set by Marathon: the agent's name, the HTTP port and the port for Mesos
#   MESOS_ZK               Address of the masters: zk://host:port,.../mesos
#   CHRONOS_ZK             ZooKeeper servers that store the jobs: host:port,...
#   CHRONOS_CLUSTER_NAME   Cluster name; optional
#   CHRONOS_JAVA_OPTIONS   JVM options; optional
#   CHRONOS_MESOS_PASSWORD Password with which Chronos logs in to the masters; optional
#   SETTING_NAME           The flag --NAME. `true` passes a switch, and `false` omits it
set -euo pipefail
export LC_ALL=C

die() {
  printf 'chronos: %s\n' "$*" >&2
  exit 1
}

require_port() { # NAME VALUE
  if [[ ! $2 =~ ^[1-9][0-9]{0,4}$ ]] || (($2 > 65535)); then
    die "$1 is $(printf %q "$2"); the app must declare two ports"
  fi
}

: "${HOST:?must be set}" "${MESOS_ZK:?must be set}" "${CHRONOS_ZK:?must be set}"
require_port PORT0 "${PORT0-}"
require_port PORT1 "${PORT1-}"
[[ $MESOS_ZK == zk://*/?* ]] || die "MESOS_ZK is $(printf %q "$MESOS_ZK"); it must be zk://host:port,.../path"
[[ $CHRONOS_ZK != *://* ]] || die "CHRONOS_ZK is $(printf %q "$CHRONOS_ZK"); it must be host:port,..."

# Prints the address from which this machine reaches HOST:PORT. A UDP socket gets one without sending anything.
source_address() {
  local socket local_address inode
  exec 3<>"/dev/udp/${1%:*}/${1##*:}" || return
  socket=$(readlink /proc/self/fd/3)
  while read -r _ local_address _ _ _ _ _ _ _ inode _; do
    if [[ $socket == "socket:[$inode]" ]]; then
      printf '%d.%d.%d.%d\n' "0x${local_address:6:2}" "0x${local_address:4:2}" "0x${local_address:2:2}" \
        "0x${local_address:0:2}"
    fi
  done </proc/net/udp
}

# Advertise the agent's address, because the master cannot reach the address of a bridged container.
if ! address=$(getent ahostsv4 "$HOST"); then
  die "cannot resolve the name of this agent, $HOST"
fi
address=${address%% *}
# With host networking, the name can come from Debian's line "127.0.1.1 NAME" in the agent's /etc/hosts.
if [[ $address == 127.* ]]; then
  for server in ${CHRONOS_ZK//,/ }; do
    if address=$(source_address "$server") && [[ -n $address ]]; then break; fi
  done
fi
[[ -n $address && $address != 127.* ]] || die "$HOST resolves to a loopback address, which the masters cannot reach"
export LIBPROCESS_IP=0.0.0.0 LIBPROCESS_PORT=$PORT1 LIBPROCESS_ADVERTISE_IP=$address LIBPROCESS_ADVERTISE_PORT=$PORT1

options=()
read -ra options <<<"${CHRONOS_JAVA_OPTIONS-}"
flags=(--master "$MESOS_ZK" --zk_hosts "$CHRONOS_ZK" --http_port "$PORT0" --hostname "$HOST")
if [[ -n ${CHRONOS_CLUSTER_NAME-} ]]; then flags+=(--cluster_name "$CHRONOS_CLUSTER_NAME"); fi
# Chronos also reads these two passwords from its environment, which keeps them out of the process list.
if [[ -n ${SETTING_http_credentials-} ]]; then
  export MESOSPHERE_HTTP_CREDENTIALS=$SETTING_http_credentials
fi
if [[ -n ${SETTING_ssl_keystore_password-} ]]; then
  export MESOSPHERE_KEYSTORE_PASS=$SETTING_ssl_keystore_password
fi
unset SETTING_http_credentials SETTING_ssl_keystore_password
# With a malformed login, Chronos would log an error and then admit everyone (mesosphere/chaos, HttpModule.scala).
[[ ${MESOSPHERE_HTTP_CREDENTIALS-user:password} =~ ^[^:]+:[^:]+$ ]] ||
  die "the login for the HTTP API must be user:password, with no further colon"
# Chronos reads this password only from a file, and would take a final newline for a part of it.
if [[ -n ${CHRONOS_MESOS_PASSWORD-} ]]; then
  SETTING_mesos_authentication_secret_file=$(mktemp --tmpdir=/dev/shm)
  printf %s "$CHRONOS_MESOS_PASSWORD" >"$SETTING_mesos_authentication_secret_file"
fi
# A new leader knows no running task until it reconciles, and would start a second run. Chronos's default is 600
# seconds.
: "${SETTING_reconciliation_interval:=1}"
for name in "${!SETTING_@}"; do
  # herdc reports the other flags that do not fit into the file below, but it does not know the value of a secret.
  if [[ $name =~ _(password|credentials|auth)$ && ${!name} =~ [[:space:]] ]]; then
    die "the setting ${name#SETTING_} contains white space, so the process list would show it; choose another value"
  fi
  case ${!name} in
    true) flags+=("--${name#SETTING_}") ;;
    false) ;;
    *) flags+=("--${name#SETTING_}" "${!name}") ;;
  esac
done

# Other passwords can only be flags. Scallop, the parser, also reads flags from @FILE, but splits them at spaces.
if ! grep -qzE '^$|[[:space:]]' < <(printf '%s\0' "${flags[@]}"); then
  file=$(mktemp)
  printf '%s\n' "${flags[@]}" >"$file"
  flags=("@$file")
fi

# This Java aborts unless it can allocate an entry for each possible descriptor, and Debian 13 allows a billion.
if (($(ulimit -Hn) > 1048576)); then
  ulimit -n 65536
fi

# Run Java as PID 1, so that it receives the stop signal. The base has bash 4.3, where an empty array counts as unset.
exec java ${options[@]+"${options[@]}"} -jar /chronos/chronos.jar "${flags[@]}"
