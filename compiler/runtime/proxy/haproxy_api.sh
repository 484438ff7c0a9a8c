# shellcheck shell=bash
# HAProxy's runtime API. Source: HAProxy's management guide, sections 9.1 (statistics) and 9.3 (commands).
#
# A PROXY is the name of a container on this host. A SERVER is written as PROXY/BACKEND/HOST, or as
# PROXY/BACKEND/TARGET:HOST for a replica or in a route with `targets`.
import common/this_host docker/answers

# A line of the response to `show stat`: the header, or the names of a backend and a server, and further columns.
readonly statistics_line='# pxname,.*|[A-Za-z0-9_.:-]+,[A-Za-z0-9_.:-]+,.*'
readonly max_old_workers=16

# haproxy_command PROXY COMMAND PATTERN [admin|master]: prints the lines of the response that match PATTERN. Each call
# costs a `docker exec`, so COMMAND may be several commands with semicolons between them. stdlib/haproxy/start.sh
# creates the sockets.
haproxy_command() {
  local proxy=$1 command=$2 pattern=$3 socket=/run/haproxy/${4:-admin}.sock
  container_lines 10 "$pattern" exec --interactive "$proxy" socat -t 5 - "UNIX-CONNECT:$socket" <<<"$command"
}

# print_workers PROXY: prints the ID of the process that accepts connections, and then those of the processes that
# reloads have replaced, which run until their last request has finished.
print_workers() { haproxy_command "$1" 'show proc' '[0-9]{1,9} +worker.*' master | cut -d ' ' -f 1; }

# has_one_worker PROXY: tests whether the process that a reload has replaced has exited.
has_one_worker() { [[ $(print_workers "$1" | wc -l) == 1 ]]; }

# --- Names for messages ---

# describe_route PROXY/BACKEND[/...]: prints "route LABEL of proxy PROXY", with the label that the source has. It
# reverses `topology::backend_name`.
describe_route() {
  local proxy label path=''
  IFS=/ read -r proxy label _ <<<"$1"
  label=${label//_::7e/\~}
  label=${label//_::40/@}
  if [[ $label == path:*:* ]]; then
    path=:${label#path:*:}
    label=${label%"$path"}
    label=${label#path:}
  elif [[ $label == port:* ]]; then
    label=${label#port}
  fi
  echo "route ${label//_/*}${path//://} of proxy $proxy"
}

# describe_server SERVER: prints its host, or "SERVICE on HOST" if the route has several services or replicas.
describe_server() {
  local name=${1##*/}
  local place=${name##*:}
  if [[ $place == local ]]; then
    place=$host
  fi
  if [[ $name == *:* ]]; then
    place="${name%.*:*} on $place"
  fi
  echo "$place"
}

# --- Changing servers ---

# server_commands SERVER COMMAND...: sends commands such as `del server %s`, in which %s stands for the server, and
# discards the responses. A command that the proxy refuses does not stop the next one.
server_commands() {
  local server=$1 commands
  printf -v commands '%s;' "${@:2}"
  commands=${commands%;}
  haproxy_command "${server%%/*}" "${commands//%s/"${server#*/}"}" '' >/dev/null
}

# set_server SERVER SETTING...
set_server() {
  local -a settings=("${@:2}")
  server_commands "$1" "${settings[@]/#/set server %s }"
}

# point_server SERVER ADDRESS:PORT: changes the address of a server. ADDRESS may be the name of a container; nothing
# changes if the proxy cannot resolve it.
point_server() {
  local server=$1 ip=${2%:*} port=${2##*:}
  if [[ ! $ip =~ ^[0-9.]+$ ]]; then
    read -r ip _ < <(container_lines 30 '[0-9.]{7,15}( .*)?' exec "${server%%/*}" getent ahostsv4 "$ip") || return 0
  fi
  set_server "$server" "addr $ip port $port"
}

# --- The state of servers ---

# print_server_records PROXY [BACKEND]: prints a line of `show servers state` for each server.
print_server_records() { haproxy_command "$1" "show servers state${2:+ $2}" '[0-9]+ [[:print:]]*'; }

# print_backend_table SERVER [WORKER]: prints "SERVER SESSIONS STATUS" for each server in the same backend. STATUS is a
# string such as `UP`, `UP 2/3` (it has begun to fail its checks), `DOWN`, `DRAIN` or `MAINT`. WORKER selects an earlier
# process. Fails if the proxy does not respond.
print_backend_table() {
  local worker=${2-} proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  haproxy_command "$proxy" "${worker:+@!$worker }show stat $backend 4 -1" "$statistics_line" "${worker:+master}" |
    awk -F , -v proxy="$proxy" -v backend="$backend" \
      '$1 == backend { print proxy "/" $1 "/" $2, $5, ($18 == "no check" ? "UP" : $18) }'
}

# print_server_state SERVER [WORKER]: prints "SESSIONS STATUS", or nothing if the proxy does not have that server. Fails
# if the proxy does not respond.
print_server_state() { print_backend_table "$@" | awk -v server="$1" '$1 == server { sub(/^[^ ]* /, ""); print }'; }

# has_server_status TABLE SERVER WORD: tests whether the status of a server in a backend's table starts with WORD.
has_server_status() {
  local table=$1 wanted=$2 word=$3 server status
  while read -r server _ status; do
    [[ $server != "$wanted" || $status != "$word"* ]] || return 0
  done <<<"$table"
  return 1
}

# is_only_healthy_server TABLE SERVER: tests whether a server is up, and no other one in its backend's table is.
is_only_healthy_server() {
  local table=$1 server=$2
  [[ $(awk '$3 == "UP" { print $1 }' <<<"$table") == "$server" ]]
}

# is_server_idle SERVER: tests whether a server has no sessions, including those from before a reload. A proxy that does
# not respond has none.
is_server_idle() {
  local server=$1 worker
  local -a workers
  [[ $(print_server_state "$server") != [1-9]* ]] || return 1
  mapfile -t workers < <(print_workers "${server%%/*}")
  for worker in "${workers[@]:1:max_old_workers}"; do
    [[ $(print_server_state "$server" "$worker") != [1-9]* ]] || return 1
  done
}

# print_server_name TABLE SERVER: prints the proxy's name for a server. A private port is reachable only from its own
# host, where its server is called `local`.
print_server_name() {
  local table=$1 server=$2
  if [[ ${server##*[/:]} == "$host" ]] && ! has_server_status "$table" "$server" ''; then
    echo "${server%"$host"}local"
  else
    echo "$server"
  fi
}
