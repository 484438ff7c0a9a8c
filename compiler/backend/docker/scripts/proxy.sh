# shellcheck shell=bash
# --- Proxies ---
#
# Checks the certificates of the proxies on this host, and drains servers through HAProxy's runtime API. A server is
# written as PROXY/BACKEND/HOST, or as PROXY/BACKEND/TARGET:HOST in a route with `targets`.
# Source: HAProxy's management guide, sections 9.1 (statistics) and 9.3 (commands).

# Lists the servers that a deployment has drained, so that the next one can restore them after an interruption.
readonly drained_file=/run/herd/$deployment.drained
# Lists those of them whose route is about to change, so that the proxy's current health check does not apply to them.
# Each line is "SERVER ADDRESS:PORT", with the address that the route will have.
readonly outdated_file=$drained_file.outdated
# Lists the servers that were not drained because they are the only ones, but must still pass their health checks.
readonly watched_file=$drained_file.watched
readonly drain_seconds=30

# Sends a command to a proxy. stdlib/haproxy/start.sh creates the socket.
haproxy_command() { timeout 10 docker exec --interactive "$1" socat -t 5 - UNIX-CONNECT:/run/haproxy/admin.sock <<<"$2"; } # PROXY COMMAND

is_running() { [[ $(docker container inspect --format '{{.State.Status}}' "$1" 2>/dev/null) == running ]]; } # PROXY

set_server() { haproxy_command "${1%%/*}" "set server ${1#*/} $2" >/dev/null; } # SERVER SETTING

# Prints "SERVER SESSIONS STATUS" for each server in the backend of SERVER.
list_servers() {
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  haproxy_command "$proxy" "show stat $backend 4 -1" |
    awk -F , -v proxy="$proxy" -v backend="$backend" '$1 == backend { print proxy "/" $1 "/" $2, $5, $18 }'
}

# state_of SERVER: prints "SESSIONS STATUS", or nothing if the proxy does not have that server.
state_of() { list_servers "$1" | awk -v server="$1" '$1 == server { print $2, $3 }'; }

is_idle() { [[ $(state_of "$1") != [1-9]* ]]; }

new_address_of() { awk -v server="$1" '$1 == server { print $2; found = 1 } END { exit !found }' "$outdated_file" 2>/dev/null; } # SERVER

# passes_check SERVER PATTERN: fails if the status of SERVER matches PATTERN. If its route is about to change, it only has
# to accept connections at the new address, unless that is the name of a container.
passes_check() {
  local address
  if address=$(new_address_of "$1"); then
    [[ ! $address =~ ^[0-9.]+:[0-9]+$ ]] || any_accepts "$address"
  elif list_servers "$1" | grep -qE "^$1 [0-9]* ($2)"; then
    return 1
  fi
}

# route_of SERVER DIRECTORY: prints the address and the health check of SERVER, from the configuration in DIRECTORY.
route_of() {
  local proxy backend host
  IFS=/ read -r proxy backend host <<<"$1"
  awk -v backend="$backend" -v host="$host" '/^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && ($1 == "http-check" || $1 == "server" && $2 == host)' "$2/$proxy.cfg"
}

route_is_current() { [[ $(route_of "$1" "/var/lib/herd/config/${1%%/*}") == "$(route_of "$1" "$work/haproxy")" ]]; }

is_sticky() { # SERVER
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  awk -v backend="$backend" '/^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && $1 == "cookie" { found = 1 } END { exit !found }' "/var/lib/herd/config/$proxy/$proxy.cfg"
}

wait_until() { # SECONDS COMMAND...
  local deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.5
  done
}

postpone() { # PROXY REASON
  report_string waiting "$2"
  print_report service "$1"
  die "$waiting" "update postponed: $2"
}

list_drained() { cat "$drained_file" 2>/dev/null || true; }

# drain PEERS SERVER...: stops sending requests to the SERVERs, and waits for those in progress. Exits with status 3 if
# a SERVER is up while one of the PEERS, a comma-separated list of hosts, is not. haproxy/ in the working directory
# holds the desired configurations.
drain() {
  local peers=$1 server table peer prefix
  resume 0 || true
  for server in "${@:2}"; do
    is_running "${server%%/*}" || continue
    table=$(list_servers "$server") || die "$failed" "cannot reach the runtime API of proxy ${server%%/*}"
    # A private port is reachable only from its own host, where its server is named `local`.
    if [[ ${server##*[/:]} == "$host" ]] && ! grep -q "^$server " <<<"$table"; then server=${server%"$host"}local; fi
    mkdir -p "${drained_file%/*}"
    route_is_current "$server" ||
      echo "$server $(route_of "$server" "$work/haproxy" | awk '$1 == "server" { print $3 }')" >>"$outdated_file"
    if grep -q "^$server [0-9]* UP" <<<"$table"; then
      prefix=${server%"${server##*[/:]}"}
      for peer in ${peers//,/ }; do
        route_is_current "$prefix$peer" || continue
        ! grep -q "^$prefix$peer [0-9]* DOWN" <<<"$table" || postpone "${server%%/*}" "$peer fails the health check of route ${server%/*}"
      done
      grep -v "^$server " <<<"$table" | grep -q ' UP' || { echo "$server" >>"$watched_file" && continue; }
    elif ! grep -q "^$server [0-9]* DOWN" <<<"$table"; then
      continue # unknown to this proxy, or an operator has disabled it
    fi
    echo "$server" >>"$drained_file"
    # A draining server still receives the clients whose cookie names it. Neither state closes connections.
    if is_sticky "$server"; then set_server "$server" 'state maint'; else set_server "$server" 'state drain'; fi
  done
  for server in $(list_drained); do
    wait_until "$drain_seconds" is_idle "$server" || echo "$server still has connections after $drain_seconds s"
  done
}

# Marks the drained servers as down, because their last successful check may have reached the previous container.
recheck() {
  local server
  for server in $(list_drained); do
    set_server "$server" 'state drain' # there are no checks during maintenance
    set_server "$server" 'health down'
  done
}

await_check() { # SECONDS SERVER PATTERN
  local address
  ! wait_until "$1" passes_check "${@:2}" || return 0
  if address=$(new_address_of "$2"); then
    echo "${2##*/} accepts no connection at $address, the new address of route ${2%/*}"
  else
    echo "${2##*/} fails the health check of route ${2%/*}"
  fi
  return 1
}

# resume SECONDS: waits for the drained servers to pass their health checks, and enables them again in any case.
resume() {
  local server status=0
  local -a watched=()
  for server in $(list_drained); do
    await_check "$1" "$server" 'DOWN$' || status=1
    set_server "$server" 'state ready' || true # a proxy that is not running has forgotten the state
  done
  [[ ! -f $watched_file ]] || mapfile -t watched <"$watched_file"
  # A server that was not drained stays up during its first failed checks, with a status such as "UP 2/3".
  for server in "${watched[@]}"; do await_check "$1" "$server" 'DOWN|UP ' || status=1; done
  rm -f "$drained_file" "$outdated_file" "$watched_file"
  return "$status"
}

# moved_routes PROXY CONFIG: prints "BACKEND ADDRESS:PORT..." for each working route that keeps none of its healthy
# servers in CONFIG, and gets static servers instead. In `show servers state`, field 6 is 2 for a server that is up.
moved_routes() {
  awk '$1 ~ /^[0-9]+$/ {
      if ($6 == 2) { works[$2]; healthy[$2, $4, $5 ":" $19]; sub(/[0-9]+$/, "", $4); healthy[$2, $4] }
      next
    }
    /^[a-z]/ { backend = $1 == "backend" ? $2 : "" }
    !(backend in works) || / weight 0( |$)/ { next }
    $1 == "server-template" && (backend, $2) in healthy { kept[backend] }
    $1 == "server" && ((backend, $2, $3) in healthy || $3 !~ /^[0-9.]+:[0-9]+$/) { kept[backend] }
    $1 == "server" { servers[backend] = servers[backend] " " $3 }
    END { for (backend in servers) if (!(backend in kept)) print backend servers[backend] }
  ' <(haproxy_command "$1" 'show servers state') "$2" | sort
}

# shellcheck disable=SC2016 # the inner shell expands these
any_accepts() { # ADDRESS:PORT...
  [[ -n $(printf '%s\n' "$@" | xargs -n 1 -P 32 timeout 3 bash -c ': <>"/dev/tcp/${0/://}" && echo "$0"' 2>/dev/null) ]]
}

# require_new_servers PROXY CONFIG: exits with status 3 if CONFIG would move a working route to servers of which none
# accepts a connection. HAProxy would use a static server before its first health check, and forget the previous ones.
require_new_servers() {
  local -a route
  is_running "$1" || return 0
  while read -ra route; do
    any_accepts "${route[@]:1}" ||
      postpone "$1" "route ${route[0]} keeps its servers, because no new one accepts connections: ${route[*]:1} (to reload anyway, pass --service-option=--force)"
  done < <(moved_routes "$1" "$2")
}

# hand_over SECONDS PROXY...: waits until no route needs the servers that it had before the last reload. A proxy that is
# not running needs none, and neither does one whose image lacks the command (status 126 or 127).
hand_over() {
  local proxy
  for proxy in "${@:2}"; do
    is_running "$proxy" || continue
    timeout "$(($1 + 60))" docker exec "$proxy" /usr/local/bin/haproxy-start handover "$1" || (($? == 126 || $? == 127)) || return 1
  done
}

# dead_routes PROXY [settled]: prints each backend whose enabled servers all failed their last check, which is field 37,
# or whose slots for tasks are all empty.
# While a check runs, that field has the previous result after `* `, which does not count if `settled` is given.
dead_routes() {
  haproxy_command "$1" 'show stat -1 4 -1' | awk -F , -v settled="${2-}" '$2 ~ /\.task[0-9]+$/ { checked[$1] }
    !/^#/ && $37 != "" && $18 !~ /^MAINT/ {
      checked[$1]
      if ($18 !~ /^DOWN/ && ($37 ~ /^L.OK/ || settled == "" && $37 ~ /^\* L.OK/)) alive[$1]
    }
    END { for (backend in checked) if (!(backend in alive)) print backend }' | sort
}

routes_work() { ! grep -qxFf <(printf '%s\n' "${@:2}") <<<"$(dead_routes "$1" settled)"; } # PROXY BACKEND...

# Prints the longest interval between two health checks of a proxy, in whole seconds. Source: HAProxy's manual, 2.5.
check_interval() {
  awk 'BEGIN { longest = 2; unit["ms"] = unit[""] = 0.001; unit["s"] = 1; unit["m"] = 60; unit["h"] = 3600 }
    { for (i = 1; i < NF; ++i) if ($i == "inter") {
        name = $(i + 1); sub(/^[0-9]+/, "", name)
        if ($(i + 1) * unit[name] > longest) longest = $(i + 1) * unit[name] } }
    END { print int(longest) + 1 }' "/var/lib/herd/config/$1/$1.cfg"
}

# routes PROXY [SECONDS BACKEND...]: reports the routes of a running proxy that have no healthy server, after waiting up
# to SECONDS for the BACKENDs to pass a new check. A reload carries over the previous results.
routes() {
  local interval
  local -a dead
  is_running "$1" || return 0
  if (($# > 2)); then
    interval=$(check_interval "$1")
    sleep "$((interval < $2 ? interval : $2))"
    wait_until "$2" routes_work "$1" "${@:3}" || true
  fi
  mapfile -t dead < <(dead_routes "$1")
  report_list notes "${dead[@]}"
  print_report routes "$1"
}

# certificates PROXY SECONDS: reports the problems with the certificates of a running proxy, after waiting
# up to SECONDS for its first ACME orders. Fails if the proxy is not running, or if its image has no such check.
certificates() {
  local -a problems=()
  collect as_log list_certificate_problems "$@" || return
  [[ -z $captured_log ]] || mapfile -t problems <<<"${captured_log%$'\n'}"
  report_list notes "${problems[@]}"
  print_report certificates "$1"
}

list_certificate_problems() { timeout "$(($2 + 60))" docker exec "$1" /usr/local/bin/haproxy-certificates report "$2" 2>/dev/null; }
