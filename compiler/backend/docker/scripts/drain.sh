# shellcheck shell=bash
# --- Draining servers during an update ---
#
# A server is written as PROXY/BACKEND/HOST, or as PROXY/BACKEND/TARGET:HOST for a replica or in a route with `targets`.

# Lists the servers that a deployment has drained, so that the next one can restore them after an interruption.
readonly drained_file=/run/herd/$deployment.drained
# Lists the servers that were not drained because they are the only ones, but must still pass their health checks.
readonly watched_file=$drained_file.watched
# Lists the temporary servers for surge containers.
readonly surge_file=$drained_file.surge
# Holds the configurations that the proxies receive later in the deployment.
readonly next_routes=$drained_file.next
readonly drain_seconds=30

list_of() { cat -- "$@" 2>/dev/null || true; } # FILE...

server_command() { haproxy_command "${2%%/*}" "$1 ${2#*/}${3:+ $3}" >/dev/null; } # VERB SERVER [SETTING]

set_server() { server_command 'set server' "$@"; } # SERVER SETTING

# Prints "SERVER SESSIONS STATUS" for each server in the backend of SERVER.
list_servers() {
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  haproxy_command "$proxy" "show stat $backend 4 -1" |
    awk -F , -v proxy="$proxy" -v backend="$backend" '$1 == backend { print proxy "/" $1 "/" $2, $5, $18 == "no check" ? "UP" : $18 }'
}

# state_of SERVER: prints "SESSIONS STATUS", or nothing if the proxy does not have that server.
state_of() { list_servers "$1" | awk -v server="$1" '$1 == server { print $2, $3, $4 }'; }

await_idle() { # SERVER...
  local server
  for server in "$@"; do wait_until "$drain_seconds" is_idle "$server" || echo "$server still has connections after $drain_seconds s"; done
}

is_idle() { [[ $(state_of "$1") != [1-9]* ]]; }

# Prints the proxy's name for SERVER. A private port is reachable only from its own host, where its server is `local`.
own_server() {
  if [[ ${1##*[/:]} == "$host" && -z $(state_of "$1") ]]; then echo "${1%"$host"}local"; else echo "$1"; fi
}

# --- Routes ---

# route_of SERVER [DIRECTORY]: prints the health check and the line of SERVER, by default from the running configuration.
route_of() {
  local proxy backend name
  IFS=/ read -r proxy backend name <<<"$1"
  awk -v backend="$backend" -v name="$name" '/^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && ($1 == "http-check" || $1 == "server" && $2 == name)' "${2:-$state_root/config/$proxy}/$proxy.cfg"
}

next_route_of() { if [[ -f $next_routes/${1%%/*}.cfg ]]; then route_of "$1" "$next_routes"; else route_of "$1"; fi; }

route_is_current() { [[ $(route_of "$1") == "$(next_route_of "$1")" ]]; }

address_in() { awk '$1 == "server" { print $3 }' <<<"$1"; } # ROUTE

# check_address_in ROUTE: prints the ADDRESS:PORT of the health check, whose `port` option overrides the server's port.
check_address_in() { awk '$1 == "server" { for (i = 4; i < NF; ++i) if ($i == "port") sub(/[0-9]+$/, $(i + 1), $3); print $3 }' <<<"$1"; }

is_sticky() { # SERVER
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  awk -v backend="$backend" '/^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && $1 == "cookie" { found = 1 } END { exit !found }' "$state_root/config/$proxy/$proxy.cfg"
}

# passes_route_check PROXY ROUTE ADDRESS: sends the health check of ROUTE from the proxy's container. HAProxy itself
# knows only the checks of its running configuration.
passes_route_check() {
  local path='' name statuses scheme=http code range
  read -r path name statuses < <(tr -d "'" <<<"$2" | awk '$2 == "send" && !/Authorization/ { request = $6 " " $11 }
    $3 == "status" && request != "" { print request, $4 }') || true
  if [[ -z $path ]]; then
    docker exec "$1" socat -u /dev/null "TCP:$3,connect-timeout=3" 2>/dev/null
    return
  fi
  [[ $2 != *' check-ssl'* ]] || scheme=https
  code=$(docker exec "$1" curl --silent --insecure --globoff --noproxy '*' --max-time 10 --output /dev/null \
    --write-out '%{http_code}' --header "Host: $name" "$scheme://$3$path") || return 1
  for range in ${statuses//,/ }; do ((10#$code < 10#${range%-*} || 10#$code > 10#${range#*-})) || return 0; done
  return 1
}

# point_server SERVER ADDRESS:PORT: ADDRESS may be the name of a container.
point_server() {
  local ip=${2%:*}
  [[ $ip =~ ^[0-9.]+$ ]] || read -r ip _ < <(docker exec "${1%%/*}" getent ahostsv4 "$ip") || return 0
  set_server "$1" "addr $ip port ${2##*:}"
}

# restore_routes SERVER...: undoes `use_next_route`, for a service that returns to its previous version.
restore_routes() {
  local server address
  for server in "$@"; do
    is_running "${server%%/*}" || continue
    server=$(own_server "$server")
    address=$(address_in "$(route_of "$server")")
    [[ -z $address ]] || { point_server "$server" "$address" && server_command 'enable health' "$server"; }
  done
}

# use_next_route SECONDS SERVER: lets an updated server work before its proxy is reloaded with another port or check.
use_next_route() {
  local route
  route=$(next_route_of "$2")
  [[ -n $(address_in "$route") ]] || return 0
  if ! wait_until "$1" passes_route_check "${2%%/*}" "$route" "$(check_address_in "$route")"; then
    echo "${2##*/} fails the new health check of route ${2%/*} at $(check_address_in "$route")"
    return 1
  fi
  point_server "$2" "$(address_in "$route")"
  server_command 'disable health' "$2"
  set_server "$2" 'health up'
}

# --- Surge containers ---

# surge_address ADDRESS:PORT ENDPOINTS: prints the same port of the surge container; see report_endpoints in surge.sh.
surge_address() {
  local kind=local
  [[ ! $1 =~ ^[0-9.]+: ]] || kind=host
  [[ ,$2, =~ ,$kind:${1##*:}=([0-9.]+:[0-9]+), ]] && echo "${BASH_REMATCH[1]}"
}

# divert SECONDS SERVER ENDPOINTS: adds a server for the surge container of SERVER, once that passes the route's check.
divert() {
  local route address checked options
  route=$(next_route_of "$2")
  address=$(surge_address "$(address_in "$route")" "$3") && checked=$(surge_address "$(check_address_in "$route")" "$3") || return 0
  wait_until "$1" passes_route_check "${2%%/*}" "$route" "$checked" ||
    die "$failed" "the new version fails the health check of route ${2%/*}; the existing container was not changed"
  options=$(grep -oE ' (weight|verify|verifyhost|ca-file|sni) [^ ]+| ssl\b' <<<"${route##*$'\n'}" | tr -d "\n'") || true
  echo "$2.surge" >>"$surge_file"
  server_command 'add server' "$2.surge" "$address$options" # it still exists if it had idle connections last time
  point_server "$2.surge" "$address"
  set_server "$2.surge" 'state ready'
  [[ $(state_of "$2.surge") == *UP* ]] || die "$failed" "proxy ${2%%/*} cannot add a server to route ${2%/*}"
}

end_diversion() {
  local server
  local -a servers
  mapfile -t servers < <(list_of "$surge_file")
  for server in "${servers[@]}"; do set_server "$server" 'state maint' || true; done
  await_idle "${servers[@]}"
  for server in "${servers[@]}"; do server_command 'del server' "$server" || true; done
}

# --- Operations ---

# drain [--wait=SECONDS] PEERS SERVER[=ENDPOINTS]...: stops sending requests to the SERVERs, and waits for those in
# progress. The surge container at ENDPOINTS takes over first. Exits with status 3 if a SERVER is up while one of the
# PEERS, a comma-separated list of hosts, is not. haproxy/ in the working directory may hold the next configurations.
drain() {
  local seconds=60 entry server table peer prefix
  [[ $1 != --wait=* ]] || { seconds=${1#*=} && shift; }
  resume 0 || true
  mkdir -p "$next_routes"
  for entry in "${@:2}"; do
    is_running "${entry%%/*}" || continue
    [[ ! -f $work/haproxy/${entry%%/*}.cfg ]] || cp -- "$work/haproxy/${entry%%/*}.cfg" "$next_routes/"
    server=$(own_server "${entry%%=*}")
    table=$(list_servers "$server") || die "$failed" "cannot reach the runtime API of proxy ${server%%/*}"
    grep -qE "^$server [0-9]* (UP|DOWN)" <<<"$table" || continue # unknown to this proxy, or disabled
    prefix=${server%"${server##*[/:]}"}
    # A peer that is down postpones the update, unless it is only waiting for the proxy's next port or check.
    for peer in ${1//,/ }; do
      if ! grep -q "^$server [0-9]* UP" <<<"$table" || ! grep -q "^$prefix$peer [0-9]* DOWN" <<<"$table"; then continue; fi
      [[ $entry == *=* ]] || ! route_is_current "$prefix$peer" || postpone "${server%%/*}" "$peer fails the health check of route ${server%/*}"
    done
    [[ $entry != *=* ]] || divert "$seconds" "$server" "${entry#*=}"
    table=$(list_servers "$server")
    if [[ $(grep ' UP' <<<"$table" | cut -d ' ' -f 1) == "$server" ]]; then # it is the only healthy server
      echo "$server" >>"$watched_file"
      continue
    fi
    echo "$server" >>"$drained_file"
    # A draining server still receives the clients whose cookie names it. Neither state closes connections.
    if is_sticky "$server"; then set_server "$server" 'state maint'; else set_server "$server" 'state drain'; fi
  done
  for server in $(list_of "$drained_file"); do await_idle "$server"; done
}

# recheck [failed]: marks the drained servers as down, because their last successful check may have reached the previous
# container. After a failed update, they keep their present routes.
recheck() {
  local server
  [[ -z ${1-} ]] || rm -rf -- "$next_routes"
  for server in $(list_of "$drained_file"); do
    route_is_current "$server" || restore_routes "$server"
    set_server "$server" 'state drain' # there are no checks during maintenance
    set_server "$server" 'health down'
  done
}

# lacks_status SERVER PATTERN: fails if the proxy is running and does not respond, because the status is then unknown.
lacks_status() {
  local state
  state=$(state_of "$1") || ! is_running "${1%%/*}" || return 1
  [[ ! $state =~ $2 ]]
}

# Waits until the status of SERVER no longer matches PATTERN, or until it passes the check of its next route.
await_check() { # SECONDS SERVER PATTERN
  if ! route_is_current "$2"; then
    use_next_route "$1" "$2"
  elif ! wait_until "$1" lacks_status "$2" "$3|resolution"; then
    echo "${2##*/} fails the health check of route ${2%/*}"
    return 1
  fi
}

# resume SECONDS: waits for the drained servers to pass their health checks, and enables them again in any case.
resume() {
  local server status=0
  for server in $(list_of "$drained_file"); do
    await_check "$1" "$server" 'DOWN $' || status=1
    set_server "$server" 'state ready' || true # a proxy that is not running has forgotten the state
  done
  # A server that was not drained stays up during its first failed checks, with a status such as "UP 2/3".
  for server in $(list_of "$watched_file"); do await_check "$1" "$server" 'DOWN|UP [0-9]' || status=1; done
  end_diversion
  rm -rf -- "$drained_file" "$watched_file" "$surge_file" "$next_routes"
  return "$status"
}
