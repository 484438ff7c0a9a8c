# shellcheck shell=bash
# Draining the servers of a service while it is updated. The caller runs these operations on each host with a proxy:
#
#   1. drain_servers   before the update
#   2. end_draining    after it, to wait for new results of the health checks, and to send requests again
import common/messages common/waiting
import proxy/checks proxy/diversion proxy/drain_files proxy/drain_lease proxy/haproxy_api proxy/health proxy/routes

readonly default_drain_seconds=30 # how long the requests in progress may take, unless their route has `timeouts.drain`
readonly stop_seconds=60          # what the lease allows for an update, besides the wait for its health

busy_servers=() # those whose requests in progress drain_servers waits for

# --- Before the update ---

# drain_servers DIRECTORY [--wait=SECONDS] PEERS SERVER[=ENDPOINTS]...: stops sending requests to the SERVERs, and waits
# for those in progress. The surge container at ENDPOINTS takes over first. Exits with status 3 if a SERVER is up while
# one of the PEERS, a comma-separated list of hosts, is not. DIRECTORY may hold the next route tables.
# Without end_draining, the servers return after SECONDS and `stop_seconds`.
drain_servers() {
  local directory=$1 seconds=60 peers entry proxy server
  local -a watched active
  shift
  if [[ $1 == --wait=* ]]; then
    seconds=${1#*=}
    shift
  fi
  peers=$1

  lock_drain
  resume_servers 0 || true # those of an interrupted deployment
  start_drain_lease "$((seconds + stop_seconds))"
  for entry in "${@:2}"; do
    proxy=${entry%%/*}
    keep_next_table "$proxy" "$directory/$proxy.routes"
    if ! is_route_moving "${entry%%=*}"; then
      drain_server "$seconds" "$peers" "$entry"
    fi
  done
  unlock_drain
  active=("${busy_servers[@]}")

  # The only healthy server keeps receiving requests and may never be idle, so only a time from the user applies.
  read_servers "$watched_list" watched
  for server in "${watched[@]}"; do
    find_drain_seconds "$server"
    if [[ -n $REPLY ]]; then
      busy_servers+=("$server")
    fi
  done
  await_idle_servers "${busy_servers[@]}"

  # This stops the health checks. One that is sent to a removed container hangs, and delays that of its successor.
  set_servers 'state maint' "${active[@]}" || true
}

# drain_server SECONDS PEERS SERVER[=ENDPOINTS]: drains one server and adds it to `drained_list`. The only healthy
# server of a backend is added to `watched_list` instead.
drain_server() {
  local seconds=$1 peers=$2 entry=$3 server=${3%%=*}
  if ! read_backend "$server"; then
    is_proxy_up "${server%%/*}" || return 0
    die "$failed" "cannot reach the runtime API of proxy ${server%%/*}"
  fi
  find_server_name "$server"
  server=$REPLY
  if ! has_server_status "$server" UP && ! has_server_status "$server" DOWN; then
    return 0 # it is unknown to this proxy, or disabled
  fi

  if [[ $entry == *=* ]]; then
    divert_to_surge "$seconds" "$server" "${entry#*=}"
  elif has_server_status "$server" UP; then
    require_healthy_peers "$server" "$peers"
  fi

  if is_only_healthy_server "$server"; then
    echo "$server" >>"$watched_list"
    return 0
  fi
  echo "$server" >>"$drained_list"
  # The requests to a server that is down only hang, and waiting for them would delay its repair.
  if ! has_server_status "$server" DOWN; then
    busy_servers+=("$server")
  fi
  # In the state `drain`, a server still receives the clients whose cookie names it. Neither state closes connections.
  if has_route_flag "$server" sticky; then
    set_servers 'state maint' "$server"
  else
    set_servers 'state drain' "$server"
  fi
}

# require_healthy_peers SERVER PEERS: postpones the update if read_backend has found the same server on one of the PEERS
# down, unless that one is only waiting for the proxy's next port or check.
require_healthy_peers() {
  local server=$1 peers=$2 peer
  local without_host=${server%"${server##*[/:]}"}
  for peer in ${peers//,/ }; do
    if has_server_status "$without_host$peer" DOWN && ! is_route_changing "$without_host$peer"; then
      postpone_for_proxy "${server%%/*}" "$peer fails the health check of $(describe_route "$server")"
    fi
  done
}

# await_idle_servers SERVER...: waits for the requests in progress. A timeout is only logged.
await_idle_servers() {
  local server seconds began=$SECONDS
  for server in "$@"; do
    find_drain_seconds "$server"
    seconds=${REPLY:-$default_drain_seconds}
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
  local -a drained
  if [[ -n $has_failed ]]; then
    discard_next_tables
  fi
  read_servers "$drained_list" drained
  for server in "${drained[@]}"; do
    if is_route_changing "$server"; then
      restore_routes "$server"
    else
      follow_container "$server"
    fi
  done
  require_new_checks "${drained[@]}"
}

# follow_container SERVER: gives the server of a private port the address of the present container. HAProxy would learn
# it only a second later, and would check the removed container meanwhile.
follow_container() {
  local server=$1
  find_server_field present "$server" private
  [[ -n $REPLY ]] || return 0
  find_server_field present "$server" address
  point_server "$server" "$REPLY"
}

# resume_servers SECONDS: waits for the drained servers to pass their health checks, and enables them again in any case.
resume_servers() {
  local seconds=$1 server status=0
  local -a drained watched
  read_servers "$drained_list" drained
  for server in "${drained[@]}"; do
    await_server_check "$seconds" "$server" 'DOWN$' || status=1
    set_servers 'state ready' "$server" || true # a proxy that is not running has forgotten the state
  done
  # A server that was not drained stays up during its first failed checks, with a status such as "UP 2/3".
  read_servers "$watched_list" watched
  for server in "${watched[@]}"; do
    await_server_check "$seconds" "$server" 'DOWN|UP [0-9]' || status=1
  done

  remove_surge_servers
  discard_next_tables
  if [[ -e $drained_list || -e $watched_list || -e $surge_list || -e $drain_lease ]]; then
    rm -f -- "$drained_list" "$watched_list" "$surge_list" "$drain_lease"
  fi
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
# Fails if the proxy is running and does not respond, because the status is then unknown.
has_recovered() {
  local server=$1 pattern=$2
  if read_backend "$server"; then
    confirm_server "$server" || [[ ! ${server_status[$server]-} =~ $pattern ]]
  else
    ! is_proxy_up "${server%%/*}"
  fi
}

# Removes the temporary servers of diversion.sh, after their requests have finished.
remove_surge_servers() {
  local -a servers
  read_servers "$surge_list" servers
  set_servers 'state maint' "${servers[@]}" || true
  await_idle_servers "${servers[@]}"
  command_servers 'del server %s' "${servers[@]}" || true
}

# --- Updates that change the port or the health check ---

# use_next_route SECONDS SERVER: lets an updated server work before its proxy is reloaded with the next route.
use_next_route() {
  local seconds=$1 server=$2 target check_target
  find_server_field next "$server" address
  target=$REPLY
  [[ -n $target ]] || return 0
  find_check_address "$server"
  check_target=$REPLY
  if ! wait_until "$seconds" passes_next_check "$server" "$check_target"; then
    echo "$(describe_server "$server") fails the new health check of $(describe_route "$server") at $check_target"
    return 1
  fi

  point_server "$server" "$target"
  command_servers 'disable health %s' "$server" # the proxy still has the previous check
  # A check that has already begun would mark the server as down again, and no later one would correct that.
  wait_until "$seconds" has_no_running_check "$server" || true
  set_servers 'health up' "$server"
}

# has_no_running_check SERVER: an odd srv_check_state means that a check is running.
has_no_running_check() {
  local server=$1 check_state
  read_backend "$server" || return 0
  read -r _ _ _ _ _ _ _ _ _ _ _ _ _ check_state _ <<<"${server_record[$server]-}"
  [[ $check_state != *[13579] ]]
}

# restore_routes SERVER...: undoes use_next_route, for a service that returns to its previous version.
restore_routes() {
  local server status=0
  for server in "$@"; do
    is_proxy_up "${server%%/*}" || continue
    if ! read_backend "$server"; then
      status=1
      continue
    fi
    find_server_name "$server"
    server=$REPLY
    find_server_field present "$server" address
    [[ -n $REPLY ]] || continue
    if ! point_server "$server" "$REPLY" || ! command_servers 'enable health %s' "$server"; then
      status=1
    fi
  done
  return "$status"
}
