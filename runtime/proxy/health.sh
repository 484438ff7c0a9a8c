# shellcheck shell=bash
# Checking the routes of the proxies on this host, before and after a reload.
import common/lists common/messages common/paths common/report common/waiting docker/answers docker/containers
import host/connections host/inventory host/volume_files proxy/checks proxy/haproxy_api proxy/route_table proxy/routes

readonly max_route_list_bytes=$((256 << 10)) # a longer list would fail the report of the whole host
readonly max_reported_servers=100            # for each proxy, and as many routes

# The results of read_failures.
dead_routes=()  # the backends without a healthy server
down_servers=() # "BACKEND/SERVER REASON" for the first servers that are down in other backends, unless by design

# postpone_for_proxy PROXY REASON: reports that a route is not ready for the update, and exits with status 3.
postpone_for_proxy() {
  local proxy=$1 reason=$2
  report_string waiting "$reason"
  print_report service "$proxy"
  die "$waiting" "update postponed: $reason"
}

# read_excluded_hosts PROXY ARRAY_NAME: fills an array with the drained hosts; see maintenance.sh. Fails if the proxy,
# which can write to that file, has replaced it with something else.
read_excluded_hosts() {
  local storage=${path_of[storage]/<service>/$1} list
  local -n excluded_hosts=$2
  excluded_hosts=()
  has_entry "$storage/drained" || return 0
  list=$(read_volume_file "$storage" drained '[A-Za-z0-9.-]+') || return 1
  if [[ -n $list ]]; then
    mapfile -t excluded_hosts <<<"$list"
  fi
}

# --- Reloads ---

# require_new_servers PROXY TABLE: exits with status 3 if TABLE would move a working route to servers of which none
# works. HAProxy would use a static server before its first health check, and forget the previous ones.
require_new_servers() {
  local proxy=$1 table=$2 backend targets listening failure route hint
  hint="to reload anyway, pass $(quoted "--skip-route-check=$proxy")"
  while read -r backend targets; do
    listening=$(print_listening "$targets")
    if [[ -z $listening ]]; then
      failure='no new one accepts connections'
    elif ! may_pass_check "$table" "$backend" "$listening"; then
      failure='no new one passes its health check'
    else
      continue
    fi
    route=$(describe_route "$proxy/$backend")
    postpone_for_proxy "$proxy" "$route keeps its servers, because $failure: $targets ($hint)"
  done < <(print_moved_routes "$proxy" "$table")
}

# print_moved_routes PROXY TABLE: prints "BACKEND ADDRESS:PORT..." for each working route that keeps none of its healthy
# servers in TABLE, and gets static servers instead.
print_moved_routes() {
  local proxy=$1 table=$2 backend name ip operation port key running=2
  local -a keys
  local -A works=() healthy_address=() has_healthy_slot=() is_kept=() addresses=()
  ask_proxy "$proxy" admin "$record_line" 'show servers state' || return 0
  while read -r _ backend _ name ip operation _ _ _ _ _ _ _ _ _ _ _ _ port _; do
    [[ $operation == "$running" ]] || continue
    works[$backend]=yes
    healthy_address["$backend/$name"]=$ip:$port
    if [[ $name =~ ^(.*[^0-9])[0-9]+$ ]]; then
      has_healthy_slot["$backend/${BASH_REMATCH[1]}"]=yes
    fi
  done <<<"$REPLY"

  list_rows "$table" slots keys
  for key in "${keys[@]}"; do
    if [[ -n ${has_healthy_slot[$key]-} ]] && has_weight "$table" slots "$key"; then
      is_kept[${key%%/*}]=yes
    fi
  done

  list_rows "$table" server keys
  for key in "${keys[@]}"; do
    has_weight "$table" server "$key" || continue
    find_field "$table" server "$key" address
    addresses[${key%%/*}]+=" $REPLY"
    if keeps_address "$table" "$key" "${healthy_address[$key]-}"; then
      is_kept[${key%%/*}]=yes
    fi
  done

  list_rows "$table" route keys
  for backend in "${keys[@]}"; do
    if [[ -n ${works[$backend]-} && -n ${addresses[$backend]-} && -z ${is_kept[$backend]-} ]]; then
      echo "$backend${addresses[$backend]}"
    fi
  done
}

# keeps_address TABLE KEY SERVING_ADDRESS: tests whether the row of a server still leads to where the proxy has a
# healthy one of that name. SERVING_ADDRESS is empty if it has none.
keeps_address() {
  local table=$1 key=$2 serving_address=$3
  if has_field "$table" server "$key" follows_dns; then
    [[ -n $serving_address ]] # the DNS name and the port are the server's name
    return
  fi
  find_field "$table" server "$key" address
  # The name of a container cannot be compared with the address that it has resolved to.
  [[ $REPLY == "$serving_address" || ! $REPLY =~ ^[0-9.]+:[0-9]+$ ]]
}

# has_weight TABLE server|slots KEY: tests whether the servers of a row receive requests.
has_weight() {
  find_field "$@" weight
  [[ $REPLY != 0 ]]
}

# hand_over SECONDS PROXY...: waits until no route needs the servers that it had before the last reload.
hand_over() {
  local seconds=$1 proxy status
  for proxy in "${@:2}"; do
    is_proxy_up "$proxy" || continue
    status=0
    container_message "$((seconds + 60))" exec "$proxy" /usr/local/bin/haproxy-start handover "$seconds" | cat -v |
      name_pending_routes "$proxy" || status=$?
    # 126 and 127 mean that the image lacks the command, and therefore keeps no previous servers.
    ((status == 0 || status == 126 || status == 127)) || return 1
  done
}

# name_pending_routes PROXY: copies the output of `haproxy-start handover`, with routes in place of its backends.
name_pending_routes() {
  local proxy=$1 line entry
  local -a entries
  while IFS= read -r line; do
    if [[ $line =~ health\ check\ of\ ([^\;]*)\; ]]; then
      IFS=', ' read -ra entries <<<"${BASH_REMATCH[1]}"
      for entry in "${entries[@]}"; do
        echo "no new server has passed the health check of $(describe_route "$proxy/$entry")"
      done | sort -u
    else
      printf '%s\n' "$line"
    fi
  done
}

# --- Routes without a healthy server ---

# report_routes PROXY [SECONDS BACKEND...]: reports the routes that have no healthy server, after waiting up to SECONDS
# for the BACKENDs to pass a new check. Reports nothing for a proxy that is stopped or does not respond.
report_routes() {
  local proxy=$1
  local -a excluded
  is_proxy_up "$proxy" || return 0
  if (($# > 2)); then
    await_new_checks "$@"
  fi
  wait_until 5 read_failures "$proxy" || return 0
  read_excluded_hosts "$proxy" excluded || true
  report_list notes "${dead_routes[@]}"
  report_list drained "${excluded[@]}"
  print_report routes "$proxy"
}

# was_proxy_running PROXY: like is_proxy_up, but uses the table of containers if this run has filled it.
was_proxy_running() {
  local proxy=$1
  if [[ -n $has_inventory ]]; then
    [[ ${container[${container_named[$proxy]-}.state]-} == running ]]
  else
    is_proxy_up "$proxy"
  fi
}

# await_new_checks PROXY SECONDS BACKEND...: waits until the backends work, or until the timeout.
await_new_checks() {
  local proxy=$1 seconds=$2 interval
  # The results of HAProxy may predate an update or a reload, so they count only after it has checked each server again.
  find_check_period "$proxy" "${@:3}"
  interval=$REPLY
  # SECONDS may be about to advance, so one more keeps the wait from being shorter than the interval.
  wait_until "$((interval < seconds ? interval + 1 : seconds))" confirm_routes "$proxy" "${@:3}" ||
    wait_until "$seconds" are_routes_working "$proxy" "${@:3}" || true
}

# are_routes_working PROXY BACKEND...
are_routes_working() {
  local proxy=$1 backend
  read_failures "$proxy" settled || return 1
  for backend in "${@:2}"; do
    if is_listed "$backend" "${dead_routes[@]}"; then
      return 1
    fi
  done
}

# read_failures PROXY [settled]: sets `dead_routes` and `down_servers`. With `settled`, a server that is being checked
# does not count as healthy. Fails if the proxy does not respond.
read_failures() {
  local proxy=$1 settled=${2-} failures backends line
  dead_routes=() down_servers=()
  ask_proxy "$proxy" admin "$record_line|# pxname,.*|$statistics_line" 'show servers state' 'show stat -1 4 -1' ||
    return 1
  [[ $REPLY == *,* ]] || return 1 # only the statistics have commas
  { failures=$(awk -v settled="$settled" "${runtime_files['proxy/failures.awk']}"); } <<<"$REPLY" || return 1

  {
    read -r backends
    ((${#backends} <= max_route_list_bytes)) || return 1
    read -r -a dead_routes <<<"$backends"
    while ((${#down_servers[@]} < max_reported_servers)) && read -r line; do
      if ! has_route_flag "$proxy/$line" selects_role; then
        down_servers+=("$line")
      fi
    done
  } <<<"$failures"
}
