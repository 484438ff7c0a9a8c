# shellcheck shell=bash
# HAProxy's runtime API. Source: HAProxy's management guide, sections 9.1 (statistics) and 9.3 (commands).
#
# A PROXY is the name of a container on this host. A SERVER is written as PROXY/BACKEND/HOST, or as
# PROXY/BACKEND/TARGET:HOST for a replica or in a route with `targets`.
import common/this_host docker/answers

# A line of the response to `show stat`: the header, or the names of a backend and a server, and further columns.
readonly statistics_line='# pxname,.*|[A-Za-z0-9_.:-]+,[A-Za-z0-9_.:-]+,.*'

# haproxy_command PROXY COMMAND PATTERN [admin|master]: prints the lines of the response that match PATTERN.
# stdlib/haproxy/start.sh creates the sockets.
haproxy_command() {
  local proxy=$1 command=$2 pattern=$3 socket=/run/haproxy/${4:-admin}.sock
  container_lines 10 "$pattern" exec --interactive "$proxy" socat -t 5 - "UNIX-CONNECT:$socket" <<<"$command"
}

# has_one_worker PROXY: tests whether the process that a reload has replaced has exited.
has_one_worker() { [[ $(haproxy_command "$1" 'show proc' '[0-9]+ +worker.*' master | wc -l) == 1 ]]; }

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

# server_command VERB SERVER [ARGUMENTS]: sends a command such as `del server`, and discards the response.
server_command() {
  local verb=$1 server=$2 arguments=${3-}
  haproxy_command "${server%%/*}" "$verb ${server#*/}${arguments:+ $arguments}" '' >/dev/null
}

# set_server SERVER SETTING
set_server() { server_command 'set server' "$@"; }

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

# print_backend_table SERVER: prints "SERVER SESSIONS STATUS" for each server in the same backend. STATUS is a string
# such as `UP`, `UP 2/3` (it has begun to fail its checks), `DOWN`, `DRAIN` or `MAINT`. Fails if the proxy does not
# respond.
print_backend_table() {
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  haproxy_command "$proxy" "show stat $backend 4 -1" "$statistics_line" |
    awk -F , -v proxy="$proxy" -v backend="$backend" \
      '$1 == backend { print proxy "/" $1 "/" $2, $5, ($18 == "no check" ? "UP" : $18) }'
}

# print_server_state SERVER: prints "SESSIONS STATUS", or nothing if the proxy does not have that server. Fails if the
# proxy does not respond.
print_server_state() { print_backend_table "$1" | awk -v server="$1" '$1 == server { sub(/^[^ ]* /, ""); print }'; }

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

# is_server_idle SERVER: tests whether a server has no sessions. A proxy that does not respond has none.
is_server_idle() { [[ $(print_server_state "$1") != [1-9]* ]]; }

# print_server_name SERVER: prints the proxy's name for a server. A private port is reachable only from its own host,
# where its server is called `local`.
print_server_name() {
  local server=$1
  if [[ ${server##*[/:]} == "$host" && -z $(print_server_state "$server") ]]; then
    echo "${server%"$host"}local"
  else
    echo "$server"
  fi
}
