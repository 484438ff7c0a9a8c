# shellcheck shell=bash
# Draining the servers of a service while it is updated. The caller runs these operations on each host with a proxy:
#
#   1. drain_servers   before the update
#   2. end_draining    after it, to wait for new results of the health checks, and to send requests again
import common/files common/messages common/waiting docker/containers
import proxy/checks proxy/diversion proxy/drain_files proxy/drain_lease proxy/haproxy_api proxy/health
import proxy/routes

readonly default_drain_seconds=30 # how long the requests in progress may take, unless their route has `timeouts.drain`
readonly stop_seconds=60          # what the lease allows for an update, besides the wait for its health

busy_servers=() # those whose requests in progress drain_servers waits for

# --- Before the update ---

# drain_servers DIRECTORY [--wait=SECONDS] PEERS SERVER[=ENDPOINTS]...: stops sending requests to the SERVERs, and waits
# for those in progress. The surge container at ENDPOINTS takes over first. Exits with status 3 if a SERVER is up while
# one of the PEERS, a comma-separated list of hosts, is not. DIRECTORY may hold the next configurations and maps.
# Without end_draining, the servers return after SECONDS and `stop_seconds`.
drain_servers() {
  local directory=$1 seconds=60 peers entry proxy server
  shift
  if [[ $1 == --wait=* ]]; then
    seconds=${1#*=}
    shift
  fi
  peers=$1

  lock_drain
  resume_servers 0 || true # those of an interrupted deployment
  start_drain_lease "$((seconds + stop_seconds))"
  install -d -m 0700 -- "$next_routes"
  for entry in "${@:2}"; do
    proxy=${entry%%/*}
    if [[ -f $directory/$proxy.cfg ]]; then
      cp -- "$directory/$proxy.cfg" "$next_routes/"
    fi
    if ! is_route_moving "${entry%%=*}" "$directory/$proxy.map"; then
      drain_server "$seconds" "$peers" "$entry"
    fi
  done
  unlock_drain

  # The only healthy server keeps receiving requests and may never be idle, so only a time from the user applies.
  for server in $(print_files "$watched_list"); do
    if [[ -n $(print_drain_seconds "$server") ]]; then
      busy_servers+=("$server")
    fi
  done
  await_idle_servers "${busy_servers[@]}"
}

# drain_server SECONDS PEERS SERVER[=ENDPOINTS]: drains one server and adds it to `drained_list`. The only healthy
# server of a backend is added to `watched_list` instead.
drain_server() {
  local seconds=$1 peers=$2 entry=$3 server table
  if ! table=$(print_backend_table "${entry%%=*}"); then
    is_running_now "${entry%%/*}" || return 0
    die "$failed" "cannot reach the runtime API of proxy ${entry%%/*}"
  fi
  server=$(print_server_name "$table" "${entry%%=*}")
  if ! has_server_status "$table" "$server" UP && ! has_server_status "$table" "$server" DOWN; then
    return 0 # it is unknown to this proxy, or disabled
  fi

  if [[ $entry == *=* ]]; then
    divert_to_surge "$seconds" "$server" "${entry#*=}"
    table=$(print_backend_table "$server")
  elif has_server_status "$table" "$server" UP; then
    require_healthy_peers "$table" "$server" "$peers"
  fi

  if is_only_healthy_server "$table" "$server"; then
    echo "$server" >>"$watched_list"
    return 0
  fi
  echo "$server" >>"$drained_list"
  # The requests to a server that is down only hang, and waiting for them would delay its repair.
  if ! has_server_status "$table" "$server" DOWN; then
    busy_servers+=("$server")
  fi
  # In the state `drain`, a server still receives the clients whose cookie names it. Neither state closes connections.
  if is_sticky_server "$server"; then
    set_server "$server" 'state maint'
  else
    set_server "$server" 'state drain'
  fi
}

# require_healthy_peers TABLE SERVER PEERS: postpones the update if the same server on one of the PEERS is down, unless
# that one is only waiting for the proxy's next port or check.
require_healthy_peers() {
  local table=$1 server=$2 peers=$3 peer
  local without_host=${server%"${server##*[/:]}"}
  for peer in ${peers//,/ }; do
    if has_server_status "$table" "$without_host$peer" DOWN && ! is_route_changing "$without_host$peer"; then
      postpone_for_proxy "${server%%/*}" "$peer fails the health check of $(describe_route "$server")"
    fi
  done
}

# await_idle_servers SERVER...: waits for the requests in progress. A timeout is only logged.
await_idle_servers() {
  local server seconds began=$SECONDS
  for server in "$@"; do
    seconds=$(print_drain_seconds "$server")
    seconds=${seconds:-$default_drain_seconds}
    if ! wait_until "$((began + seconds - SECONDS))" is_server_idle "$server"; then
      echo "$(describe_server "$server") still has connections from $(describe_route "$server") after $seconds s;" \
        "\`timeouts { drain = … }\` in the route sets that time"
    fi
  done
}

# --- After the update ---

# end_draining SECONDS [updated|failed]: works like resume_servers. With the result of an update, it first discards the
# results of earlier health checks.
end_draining() {
  local seconds=$1 result=${2-}
  lock_drain
  # The servers must be enabled again even if this fails.
  case $result in
    updated) recheck_servers '' || true ;;
    failed) recheck_servers failed || true ;;
  esac
  resume_servers "$seconds"
}

# recheck_servers [failed]: marks the drained servers as down, because their last successful check may have reached the
# previous container. After a failed update, they keep their present routes.
recheck_servers() {
  local has_failed=${1-} server
  if [[ -n $has_failed ]]; then
    rm -rf -- "$next_routes"
  fi
  for server in $(print_files "$drained_list"); do
    if is_route_changing "$server"; then
      restore_routes "$server"
    fi
    set_server "$server" 'state drain' 'health down' # there are no checks in the state `maint`
  done
}

# resume_servers SECONDS: waits for the drained servers to pass their health checks, and enables them again in any case.
resume_servers() {
  local seconds=$1 server status=0
  for server in $(print_files "$drained_list"); do
    await_server_check "$seconds" "$server" 'DOWN$' || status=1
    set_server "$server" 'state ready' || true # a proxy that is not running has forgotten the state
  done
  # A server that was not drained stays up during its first failed checks, with a status such as "UP 2/3".
  for server in $(print_files "$watched_list"); do
    await_server_check "$seconds" "$server" 'DOWN|UP [0-9]' || status=1
  done

  remove_surge_servers
  rm -rf -- "$drained_list" "$watched_list" "$surge_list" "$next_routes" "$drain_lease"
  return "$status"
}

# await_server_check SECONDS SERVER PATTERN: waits until the status of a server no longer matches PATTERN, and its name
# has been resolved. If its route changes, waits until it passes the new check instead.
await_server_check() {
  local seconds=$1 server=$2 pattern=$3
  if is_route_changing "$server"; then
    use_next_route "$seconds" "$server"
  elif ! wait_until "$seconds" has_recovered "$server" "$pattern|resolution"; then
    echo "$(describe_server "$server") fails the health check of $(describe_route "$server")"
    return 1
  fi
}

# has_recovered SERVER PATTERN: tests whether a server passes its check now, or its status no longer matches PATTERN.
has_recovered() { confirm_server "$1" || lacks_server_status "$@"; }

# lacks_server_status SERVER PATTERN: fails if the proxy is running and does not respond, because the status is then
# unknown.
lacks_server_status() {
  local server=$1 pattern=$2 state
  if ! state=$(print_server_state "$server") && is_running_now "${server%%/*}"; then
    return 1
  fi
  [[ ! $state =~ $pattern ]]
}

# Removes the temporary servers of diversion.sh, after their requests have finished.
remove_surge_servers() {
  local server
  local -a servers
  mapfile -t servers < <(print_files "$surge_list")
  for server in "${servers[@]}"; do
    set_server "$server" 'state maint' || true
  done
  await_idle_servers "${servers[@]}"
  for server in "${servers[@]}"; do
    server_commands "$server" 'del server %s' || true
  done
}

# --- Updates that change the port or the health check ---

# use_next_route SECONDS SERVER: lets an updated server work before its proxy is reloaded with the next route.
use_next_route() {
  local seconds=$1 server=$2 route target check_target
  route=$(print_next_route "$server")
  target=$(print_route_address "$route")
  [[ -n $target ]] || return 0
  check_target=$(print_check_address "$route")
  if ! wait_until "$seconds" passes_route_check "${server%%/*}" "$route" "$check_target"; then
    echo "$(describe_server "$server") fails the new health check of $(describe_route "$server") at $check_target"
    return 1
  fi

  point_server "$server" "$target"
  server_commands "$server" 'disable health %s' 'set server %s health up' # the proxy still has the previous check
}

# restore_routes SERVER...: undoes use_next_route, for a service that returns to its previous version.
restore_routes() {
  local server target
  for server in "$@"; do
    is_running_now "${server%%/*}" || continue
    server=$(print_server_name "$(print_backend_table "$server")" "$server")
    target=$(print_route_address "$(print_present_route "$server")")
    if [[ -n $target ]]; then
      point_server "$server" "$target" && server_commands "$server" 'enable health %s'
    fi
  done
}
