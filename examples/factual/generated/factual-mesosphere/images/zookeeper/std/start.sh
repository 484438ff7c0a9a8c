#!/bin/bash
# Entry point of the ZooKeeper image. Writes zoo.cfg from the environment and executes the server.
#
#   ZK_SERVER_ID           ID of this server, 1 to 255. Must match /data/myid if that file exists
#   HOSTS                  All servers, comma-separated: `zk1,zk2,zk3`. A server's ID is its position in the list,
#                          unless it is given explicitly: `1@zk1,4@zk2,5@zk3`. Used only to bootstrap a new
#                          ensemble; zookeeper-members makes later changes
#   HOSTNAME               Name of this server in HOSTS
#   PORT_CLIENT, PORT_PEER, PORT_ELECTION
#                          Listening ports (default: 2181, 2888, 3888)
#   ZK_HEAP_MIB            Java heap size in MiB (default: chosen by the JVM)
#   ZK_AUTOPURGE_INTERVAL  Hours between purges of old snapshots (default: 24). The last three are always kept
#   SETTING_NAME           The key NAME of zoo.cfg. `srvr` and `mntr` are added to 4lw.commands.whitelist
#
# /data contains the snapshots and myid, and /data-log the transaction log. Both are volumes.
set -euo pipefail
export LC_ALL=C

# ZooKeeper writes the dynamic membership configuration to this directory after every change.
readonly config=/data/conf/zoo.cfg

die() {
  printf 'zookeeper: %s\n' "$*" >&2
  exit 1
}

require_number() { # NAME VALUE MIN MAX
  if [[ ! $2 =~ ^[1-9][0-9]{0,5}$|^0$ ]] || (($2 < $3 || $2 > $4)); then
    die "$1 is $(printf %q "$2"); it must be a number from $3 to $4"
  fi
}

# Prints `ID NAME` for each server in HOSTS.
servers() {
  local -a entries
  local entry position=0
  IFS=, read -r -a entries <<<"$HOSTS"
  for entry in "${entries[@]}"; do
    position=$((position + 1))
    if [[ $entry == *@* ]]; then
      printf '%s %s\n' "${entry%%@*}" "${entry#*@}"
    else
      printf '%s %s\n' "$position" "$entry"
    fi
  done
}

check_servers() {
  local number name mine=''
  local -A names=()
  while read -r number name; do
    require_number "a server ID in HOSTS" "$number" 1 255
    [[ $name =~ ^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$ ]] ||
      die "$(printf %q "$name") in HOSTS is not a valid host name"
    [[ -z ${names[$number]-} ]] || die "HOSTS assigns ID $number to both ${names[$number]} and $name"
    names[$number]=$name
    if [[ $name == "$HOSTNAME" ]]; then
      mine=$number
    fi
  done < <(servers)
  [[ -n $mine ]] || die "HOSTS does not contain this server, $(printf %q "$HOSTNAME")"
  # The other servers take this server's ID from their own HOSTS, and inconsistent IDs would split the ensemble.
  ((mine == ZK_SERVER_ID)) ||
    die "ZK_SERVER_ID is $ZK_SERVER_ID, but HOSTS assigns ID $mine to $HOSTNAME;" \
      "use explicit IDs in HOSTS: 1@${names[$mine]},..."
}

# Checks or writes /data/myid. Running existing data under another ID would let it vote twice.
claim_data() {
  local id
  if [[ -e /data/myid ]]; then
    read -r id </data/myid || [[ -n $id ]] || die "/data/myid is empty"
    [[ $id == "$ZK_SERVER_ID" ]] ||
      die "/data belongs to server $(printf %q "$id") (see /data/myid), but this is server $ZK_SERVER_ID"
  elif [[ -e /data/version-2 ]]; then
    die "/data contains a database but no myid file; write the ID of the server that owns the data to /data/myid"
  else
    printf '%s\n' "$ZK_SERVER_ID" >/data/.myid.new
    mv /data/.myid.new /data/myid
  fi
}

# Prints the path of the dynamic configuration. The membership that the ensemble agreed on is stored with the data, and
# HOSTS is used only on an empty disk. If the list followed every edit, two halves of an ensemble could each reach a
# quorum with different lists.
find_members() {
  local file='' how=first
  if [[ -e $config ]]; then file=$(sed -n 's/^dynamicConfigFile=//p' "$config"); fi
  if [[ -s $file ]]; then
    if grep -q "^server\.$ZK_SERVER_ID=" "$file"; then
      printf '%s\n' "$file"
      return
    fi
    how=again # this server was removed, or never became a voter
  elif [[ -e /data/version-2 ]]; then
    how=earlier # the data predates dynamic configuration
  fi
  mkdir -p "${config%/*}"
  /usr/local/bin/zookeeper-members "$(servers | sed 's/ /@/' | paste -sd,)" "$how" \
    "$ZK_SERVER_ID" >"$config.members.new"
  rm -f "$config".dynamic*
  mv "$config.members.new" "$config.dynamic"
  printf '%s\n' "$config.dynamic"
}

# The defaults that a setting can override. The admin server is unused and would occupy port 8080.
declare -A settings=(
  [tickTime]=2000 [initLimit]=10 [syncLimit]=5 [autopurge.snapRetainCount]=3 [admin.enableServer]=false
)
# Works around ZOOKEEPER-4925. In 3.9.3, a member that has caught up from a diff omits those writes from its own diffs.
settings[forceSnapshotSync]=true

# Reads the SETTING_ variables into `settings`. Bash has no variables for names that contain a dot.
read_settings() {
  local entry words=4lw.commands.whitelist
  while IFS= read -r -d '' entry; do
    entry=${entry#SETTING_}
    [[ $entry != *[$'\n\r']* ]] || die "the setting ${entry%%=*} has more than one line"
    settings[${entry%%=*}]=${entry#*=}
  done < <(env -0 | grep -z '^SETTING_')
  # The health check sends `srvr`. The gate and the exporter send `mntr`.
  settings[$words]=srvr,mntr${settings[$words]:+,${settings[$words]}}
  # ZooKeeper overwrites the first property with the value in zoo.cfg, and never reads the second.
  [[ ! "${JAVA_TOOL_OPTIONS-} ${JDK_JAVA_OPTIONS-}" =~ -Dzookeeper\.(4lw\.commands\.whitelist|maxClientCnxns)= ]] ||
    die "the JVM option -Dzookeeper.${BASH_REMATCH[1]} has no effect;" \
      "set \"${BASH_REMATCH[1]}\" in the service's settings"
}

# Prints the settings as Java properties, in which a backslash is an escape character.
print_settings() {
  local name
  for name in "${!settings[@]}"; do printf '%s=%s\n' "$name" "${settings[$name]//\\/\\\\}"; done | sort
}

write_config() {
  local members
  members=$(find_members)
  # A bridged container cannot bind the host address from the member list, so the server listens on all addresses.
  printf '%s\n' \
    'dataDir=/data' \
    'dataLogDir=/data-log' \
    "$(print_settings)" \
    "autopurge.purgeInterval=$ZK_AUTOPURGE_INTERVAL" \
    'quorumListenOnAllIPs=true' \
    'reconfigEnabled=true' \
    'standaloneEnabled=false' \
    "dynamicConfigFile=$members" >"$config.new"
  mv "$config.new" "$config"
}

# Creates the superuser password and prints its digest for ZooKeeper. Only a process that can read the file in a
# member's container can change the membership. Each server can have its own password, because a follower forwards the
# authenticated identity to the leader.
make_password() {
  local password
  password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  (umask 077 && printf '%s\n' "$password" >/run/zookeeper/password)
  # shellcheck disable=SC2059 # the format string contains the bytes of the hash
  printf 'super:%s' \
    "$(printf "$(printf 'super:%s' "$password" | sha1sum | cut -d ' ' -f 1 | sed 's/../\\x&/g')" | base64)"
}

: "${ZK_SERVER_ID:?must be set}" "${HOSTS:?must be set}" "${HOSTNAME:?must be set}"
ZK_AUTOPURGE_INTERVAL=${ZK_AUTOPURGE_INTERVAL:-24}
require_number ZK_SERVER_ID "$ZK_SERVER_ID" 1 255
require_number ZK_AUTOPURGE_INTERVAL "$ZK_AUTOPURGE_INTERVAL" 0 999999
heap=()
if [[ -n ${ZK_HEAP_MIB-} ]]; then
  require_number ZK_HEAP_MIB "$ZK_HEAP_MIB" 16 999999
  heap=("-Xms${ZK_HEAP_MIB}m" "-Xmx${ZK_HEAP_MIB}m")
fi
read_settings
check_servers
claim_data
write_config
digest=$(make_password)

# Works around ZOOKEEPER-4685. A new leader synchronizes a follower and waits for its acknowledgement. If the
# acknowledgement of a write arrives first, Debian's ZooKeeper treats it as an error and serves no clients for initLimit
# (20 s). This happens on very fast disks, so consecutive writes are batched for 5 ms before they are acknowledged.
in_order=(-Dzookeeper.flushDelay=100 -Dzookeeper.maxWriteQueuePollTime=5)

# Run Java as PID 1, so that it receives Docker's SIGTERM.
exec java "${heap[@]}" "${in_order[@]}" -XX:+ExitOnOutOfMemoryError \
  -Dzookeeper.DigestAuthenticationProvider.superDigest="$digest" \
  -Dorg.slf4j.simpleLogger.defaultLogLevel=info -Dorg.slf4j.simpleLogger.showDateTime=true \
  -Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd\'T\'HH:mm:ssZ \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$config"
