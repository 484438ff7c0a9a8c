# shellcheck shell=bash
# Checking the routes of the proxies on this host, before and after a reload.
import common/lists common/messages common/paths common/report common/waiting
import proxy/checks host/connections proxy/haproxy_api proxy/routes docker/answers docker/containers
import host/inventory host/volume_files

readonly max_route_list_bytes=$((256 << 10)) # a longer list would fail the report of the whole host

# postpone_for_proxy PROXY REASON: reports that a route is not ready for the update, and exits with status 3.
postpone_for_proxy() {
  local proxy=$1 reason=$2
  report_string waiting "$reason"
  print_report service "$proxy"
  die "$waiting" "update postponed: $reason"
}

# print_excluded_hosts PROXY: prints the drained hosts; see maintenance.sh. Fails if the proxy, which can write to that
# file, has replaced it with something else.
print_excluded_hosts() {
  local storage=$state_root/data/$1
  has_entry "$storage/drained" || return 0
  read_volume_file "$storage" drained '[A-Za-z0-9.-]+'
}

# --- Reloads ---

# require_new_servers PROXY CONFIG: exits with status 3 if CONFIG would move a working route to servers of which none
# accepts a connection. HAProxy would use a static server before its first health check, and forget the previous ones.
require_new_servers() {
  local proxy=$1 config=$2 backend targets route
  local hint="to reload anyway, pass --skip-route-check=$proxy"
  is_running_now "$proxy" || return 0
  while read -r backend targets; do
    if [[ -z $(print_listening "$targets") ]]; then
      route=$(describe_route "$proxy/$backend")
      postpone_for_proxy "$proxy" \
        "$route keeps its servers, because no new one accepts connections: $targets ($hint)"
    fi
  done < <(print_moved_routes "$proxy" "$config")
}

# print_moved_routes PROXY CONFIG: prints "BACKEND ADDRESS:PORT..." for each route that CONFIG moves to other servers.
print_moved_routes() {
  local proxy=$1 config=$2
  awk "${runtime_files['proxy/moved_routes.awk']}" <(print_server_records "$proxy") "$config" | sort
}

# hand_over SECONDS PROXY...: waits until no route needs the servers that it had before the last reload.
hand_over() {
  local seconds=$1 proxy status
  for proxy in "${@:2}"; do
    is_running_now "$proxy" || continue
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
  local proxy=$1 list
  local -a dead=() excluded=()
  was_proxy_running "$proxy" || return 0
  if (($# > 2)); then
    await_new_checks "$@"
  fi
  wait_until 5 find_dead_routes "$proxy" || return 0
  if [[ -n $REPLY ]]; then
    mapfile -t dead <<<"$REPLY"
  fi
  if list=$(print_excluded_hosts "$proxy") && [[ -n $list ]]; then
    mapfile -t excluded <<<"$list"
  fi
  report_list notes "${dead[@]}"
  report_list drained "${excluded[@]}"
  print_report routes "$proxy"
}

# was_proxy_running PROXY: like is_running_now, but uses the table of containers if this run has filled it.
was_proxy_running() {
  local proxy=$1
  if [[ -n $has_inventory ]]; then
    [[ ${container[${container_named[$proxy]-}.state]-} == running ]]
  else
    is_running_now "$proxy"
  fi
}

# await_new_checks PROXY SECONDS BACKEND...: waits until the backends work, or until the timeout.
await_new_checks() {
  local proxy=$1 seconds=$2 interval
  # The results of HAProxy may predate an update or a reload, so they count only after it has checked each server again.
  locate_proxy_config "$proxy"
  interval=$(awk "${runtime_files['proxy/check_interval.awk']}" "$REPLY")
  # SECONDS may be about to advance, so one more keeps the wait from being shorter than the interval.
  wait_until "$((interval < seconds ? interval + 1 : seconds))" confirm_routes "$proxy" "${@:3}" ||
    wait_until "$seconds" are_routes_working "$proxy" "${@:3}" || true
}

# are_routes_working PROXY BACKEND...
are_routes_working() {
  local proxy=$1 backend
  local -a dead
  find_dead_routes "$proxy" settled || return 1
  mapfile -t dead <<<"$REPLY"
  for backend in "${@:2}"; do
    if is_listed "$backend" "${dead[@]}"; then
      return 1
    fi
  done
}

# find_dead_routes PROXY [settled]: returns the backends without a healthy server in REPLY, one on each line. With
# `settled`, a server that is being checked does not count as healthy. Fails if the proxy does not respond.
find_dead_routes() {
  local proxy=$1 settled=${2-}
  REPLY=$(haproxy_command "$proxy" 'show stat -1 4 -1' "$statistics_line" |
    awk -v settled="$settled" "${runtime_files['proxy/dead_routes.awk']}" | sort) &&
    ((${#REPLY} <= max_route_list_bytes))
}
