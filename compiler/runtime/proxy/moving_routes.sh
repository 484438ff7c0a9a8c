# shellcheck shell=bash
# Routes that move from one service to another. The caller compares the route table of each proxy with the new one. If
# no order of the updates lets a container serve a route at all times, the proxy holds it, and answers with status 503.
#
# /var/lib/herd/data/PROXY/held has a regular expression for each held route. The proxy reads it when it starts or
# reloads, so a route stays held after an interruption and a reboot.
import common/messages common/paths common/report common/waiting docker/containers host/volume_files
import proxy/haproxy_api

readonly held_list=/var/lib/haproxy/held # that file in the container, which is also HAProxy's name for the list
readonly held_pattern='\^[[:graph:]]+'

# This exceeds `timeout http-keep-alive`, after which a previous process receives no further request.
readonly reload_seconds=30

# report_route_table PROXY CONFIG
report_route_table() {
  local proxy=$1 config=$2 next_config=$generated_directory/haproxy/$1.cfg
  local -a table held changed=()
  mapfile -t table < <(sed -n 's/^# route //p' "${config%.cfg}.map")
  mapfile -t held < <(print_held_routes "$proxy")
  if [[ -f $next_config ]]; then
    mapfile -t changed < <(awk "${runtime_files['proxy/changed_backends.awk']}" "$config" "$next_config")
  fi
  report_list routes "${table[@]}"
  report_list changes "${changed[@]}"
  report_list held "${held[@]}"
  if ((${#held[@]} > 0)); then
    report_needs_planner 'an unfinished deployment has left routes that answer 503'
  fi
  if [[ -z $is_run_by_herdc && -f ${next_config%.cfg}.map ]]; then # the planner compares the tables itself
    report_changed_targets "${config%.cfg}.map" "${next_config%.cfg}.map"
  fi
  print_report route_table "$proxy"
}

# report_changed_targets MAP NEXT_MAP: adds the services and apps that lose requests, and those that gain some.
report_changed_targets() {
  local program=${runtime_files['proxy/lost_targets.awk']}
  local -a losers gainers
  mapfile -t losers < <(awk "$program" "$1" "$2" | sort)
  mapfile -t gainers < <(awk "$program" "$2" "$1" | sort)
  report_list losers "${losers[@]}"
  report_list gainers "${gainers[@]}"
}

# print_held_routes PROXY: prints nothing if the proxy has replaced the file with something else.
print_held_routes() {
  local storage=$state_root/data/$1
  [[ -s $storage/held ]] || return 0
  read_volume_file "$storage" held "$held_pattern" || true
}

# hold_routes PROXY PATTERN...: adds to the held routes. The running proxy comes first, because it could not start with
# a pattern that it rejects.
hold_routes() {
  local proxy=$1 pattern list
  if is_running_now "$proxy"; then
    for pattern in "${@:2}"; do
      haproxy_command "$proxy" "add acl $held_list $pattern; show acl $held_list" "0x[0-9a-f]+ $held_pattern" |
        cut -d ' ' -f 2 | grep -xF -- "$pattern" >/dev/null || die "$failed" "proxy $proxy cannot hold a route"
    done
  fi
  list=$({ print_held_routes "$proxy" && printf '%s\n' "${@:2}"; } | sort -u)
  write_volume_file "$state_root/data/$proxy" held "$list"
}

# end_holds PROXY: resumes all held routes. The file comes last, so that the next deployment retries after a failure.
end_holds() {
  local proxy=$1 remaining
  if is_running_now "$proxy"; then
    remaining=$(haproxy_command "$proxy" "clear acl $held_list; show acl $held_list" '0x.*') || remaining=unknown
    [[ -z $remaining ]] || die "$failed" "proxy $proxy cannot resume its held routes"
  fi
  write_volume_file "$state_root/data/$proxy" held '' # a reload needs the file
}

# await_reload PROXY: waits for the processes that a reload has replaced, because their connections still use the
# previous routes. A timeout is only logged.
await_reload() {
  local proxy=$1
  if is_running_now "$proxy" && ! wait_until "$reload_seconds" has_one_worker "$proxy"; then
    echo "$proxy still has connections from before its reload after $reload_seconds s"
  fi
}
