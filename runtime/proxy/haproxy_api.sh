# shellcheck shell=bash
# HAProxy's runtime API. Source: HAProxy's management guide, sections 9.1 (statistics) and 9.3 (commands).
#
# Each request costs one process, so a caller sends its commands together. routes.sh defines PROXY and SERVER.
import common/session_cache common/this_host common/untrusted docker/answers docker/processes

socket_directory=run/haproxy # in the container; stdlib/haproxy/start.sh creates the sockets
readonly answer_seconds=10
readonly max_old_workers=16

socket_constants='' # see ask_proxy.pl

# The patterns of a line of `show stat`, which starts with the names of a backend and a server, and of a RECORD, which
# is a line of `show servers state`.
readonly haproxy_name='[A-Za-z0-9_.:-]+'
readonly statistics_line="$haproxy_name,$haproxy_name,.*"
readonly record_line="[0-9]+ $haproxy_name [0-9]+ $haproxy_name [^,]*"

# The results of read_backend, by SERVER. A status is a string such as `UP`, `UP 2/3` (it has begun to fail its checks),
# `DOWN`, `DRAIN` or `MAINT`.
declare -gA server_status=()
declare -gA server_record=()

# ask_proxy PROXY admin|master PATTERN COMMAND...: returns the lines of the responses that match PATTERN in REPLY. A
# command that the proxy refuses does not stop the next one. Fails if the proxy is not running, does not respond, or
# exceeds a limit.
ask_proxy() {
  local proxy=$1 socket=$socket_directory/$2.sock program
  program=${runtime_files['proxy/ask_proxy.pl']}
  read_socket_constants && find_main_process "$proxy" || return 1
  REPLY=$(SOCKET_CONSTANTS=$socket_constants LC_ALL=C perl -e "$program" -- \
    "$REPLY/root" "$socket" "$answer_seconds" "$max_answer_bytes" "${@:3}")
}

# Sets `socket_constants`. Perl is asked once in a session.
read_socket_constants() {
  [[ -z $socket_constants ]] || return 0
  if ! find_cached socket-constants; then
    REPLY=$(LC_ALL=C perl -MSocket -e 'print join " ", AF_UNIX, SOCK_STREAM, SHUT_WR') || return 1
    set_cached socket-constants "$REPLY"
  fi
  socket_constants=$REPLY
}

# is_proxy_up PROXY: tests whether its container is running.
is_proxy_up() { find_main_process "$1"; }

# list_workers PROXY ARRAY_NAME: fills an array with the ID of the process that accepts connections, and then those of
# the processes that reloads have replaced, which run until their last request has finished.
list_workers() {
  local -n worker_ids=$2
  worker_ids=()
  if ask_proxy "$1" master '[0-9]{1,9} +worker.*' 'show proc' && [[ -n $REPLY ]]; then
    mapfile -t -n "$((max_old_workers + 1))" worker_ids <<<"$REPLY"
    worker_ids=("${worker_ids[@]%% *}")
  fi
}

# has_one_worker PROXY: tests whether the process that a reload has replaced has exited.
has_one_worker() {
  local -a workers
  list_workers "$1" workers
  ((${#workers[@]} == 1))
}

# --- Changing servers ---

# command_servers COMMANDS SERVER...: sends commands such as `del server %s` for each server, for which %s stands, and
# discards the responses. Semicolons separate the commands. Fails if a proxy does not respond.
command_servers() {
  local template=$1 server proxy status=0
  local -a commands
  local -A proxies=()
  for server in "${@:2}"; do
    proxies[${server%%/*}]=yes
  done
  for proxy in "${!proxies[@]}"; do
    commands=()
    for server in "${@:2}"; do
      if [[ $server == "$proxy"/* ]]; then
        commands+=("${template//%s/"${server#*/}"}")
      fi
    done
    ask_proxy "$proxy" admin '' "${commands[@]}" || status=1
  done
  return "$status"
}

# set_servers SETTING SERVER...
set_servers() { command_servers "set server %s $1" "${@:2}"; }

# require_new_checks SERVER...: marks drained servers as down until they pass a health check. There are no checks in
# the state `maint`, and a server that leaves it would count as up.
require_new_checks() { command_servers 'set server %s state drain;set server %s health down' "$@"; }

# point_server SERVER ADDRESS:PORT: changes the address of a server. ADDRESS may be the name of a container; nothing
# changes if the proxy cannot resolve it.
point_server() {
  local server=$1 target=$2
  resolve_in_proxy "${server%%/*}" "$target" || return 0
  set_servers "addr ${REPLY/:/ port }" "$server"
}

# resolve_in_proxy PROXY ADDRESS:PORT: returns IP:PORT in REPLY. Fails if the proxy cannot resolve that name.
resolve_in_proxy() {
  local proxy=$1 ip=${2%:*} port=${2##*:}
  if [[ ! $ip =~ ^[0-9.]+$ ]]; then
    read -r ip _ < <(container_lines 30 '[0-9.]{7,15}( .*)?' exec "$proxy" getent ahostsv4 "$ip") || return 1
  fi
  REPLY=$ip:$port
}

# --- The state of servers ---

# read_backend SERVER [COMMANDS]: sets `server_status` and `server_record` to the servers in the same backend, after
# sending COMMANDS like command_servers. Fails if the proxy does not respond.
read_backend() {
  local server=$1 template=${2-} proxy backend first name status
  IFS=/ read -r proxy backend _ <<<"$server"
  server_status=() server_record=()
  ask_proxy "$proxy" admin "$statistics_line|$record_line" ${template:+"${template//%s/"${server#*/}"}"} \
    "show stat $backend 4 -1" "show servers state $backend" || return 1

  while IFS=, read -r first name _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ status _; do
    if [[ $first == "$backend" ]]; then
      server_status["$proxy/$backend/$name"]=${status/#no check/UP}
    elif [[ $first =~ ^[0-9]+\ "$backend"\ [0-9]+\ ([^ ]+) ]]; then
      server_record["$proxy/$backend/${BASH_REMATCH[1]}"]=$first
    fi
  done <<<"$REPLY"
}

# has_server_status SERVER WORD: tests whether the status from read_backend starts with WORD.
has_server_status() { [[ -n ${server_status[$1]+set} && ${server_status[$1]} == "$2"* ]]; }

# is_only_healthy_server SERVER: tests whether read_backend has found a server up, and no other one.
is_only_healthy_server() {
  local server=$1 other
  has_server_status "$server" UP || return 1
  for other in "${!server_status[@]}"; do
    if [[ $other != "$server" ]] && has_server_status "$other" UP; then
      return 1
    fi
  done
}

# find_server_name SERVER: returns the proxy's name for a server in REPLY, after read_backend. A private port is
# reachable only from its own host, where its server is called `local`.
find_server_name() {
  local server=$1
  REPLY=$server
  if [[ ${server##*[/:]} == "$host" ]] && ! has_server_status "$server" ''; then
    REPLY=${server%"$host"}local
  fi
}

# is_server_idle SERVER: tests whether a server has no sessions, including those from before a reload. A proxy that does
# not respond has none.
is_server_idle() {
  local server=$1 worker
  local -a workers
  ! has_sessions "$server" || return 1
  list_workers "${server%%/*}" workers
  for worker in "${workers[@]:1}"; do
    ! has_sessions "$server" "$worker" || return 1
  done
}

# has_sessions SERVER [WORKER]: tests whether a server has sessions in the present process, or in an earlier one.
has_sessions() {
  local worker=${2-} socket=admin proxy backend name
  IFS=/ read -r proxy backend name <<<"$1"
  local command="show stat $backend 4 -1"
  local busy_line="${backend//./[.]},${name//./[.]},[^,]*,[^,]*,[1-9].*" # the fifth column counts the sessions
  if [[ -n $worker ]]; then
    socket=master
    command="@!$worker $command"
  fi
  ask_proxy "$proxy" "$socket" "$busy_line" "$command" && [[ -n $REPLY ]]
}
