# shellcheck shell=bash
# Routes that move from one service to another. The caller compares the route table of each proxy with the new one. If
# no order of the updates lets a container serve a route at all times, the proxy holds it, and answers with status 503.
#
# /var/lib/herd/data/PROXY/held has a regular expression for each held route. The proxy reads it when it starts or
# reloads, so a route stays held after an interruption and a reboot.
import common/messages common/paths common/report common/waiting host/volume_files
import proxy/haproxy_api proxy/route_table

readonly held_list=/var/lib/haproxy/held # that file in the container, which is also HAProxy's name for the list
readonly held_pattern='\^[[:graph:]]+'

# This exceeds `timeout http-keep-alive`, after which a previous process receives no further request.
readonly reload_seconds=30

# report_route_table PROXY TABLE
report_route_table() {
  local proxy=$1 table=$2 next_table=$generated_directory/haproxy/$1.routes
  local -a routes held=() changed=()
  list_routes "$table" routes
  if [[ -s ${path_of[storage]/<service>/$proxy}/held ]]; then
    mapfile -t held < <(print_held_routes "$proxy")
  fi
  if are_tables_equal "$table" "$next_table" || [[ ! -f $next_table ]]; then
    next_table=''
  else
    list_changed_backends "$table" "$next_table" changed
  fi

  report_list routes "${routes[@]}"
  report_list changes "${changed[@]}"
  report_list held "${held[@]}"
  if ((${#held[@]} > 0)); then
    report_needs_planner 'an unfinished deployment has left routes that answer 503'
  fi
  if [[ -z $is_run_by_herdc && -n $next_table ]]; then # the planner compares the tables itself
    report_changed_targets "$table" "$next_table"
    report_new_app_addresses "$table" "$next_table"
  fi
  print_report route_table "$proxy"
}

# list_routes TABLE ARRAY_NAME: fills an array with "PATTERN BACKEND TARGET..." for each pattern.
list_routes() {
  local table=$1 pattern backend
  local -n listed_routes=$2
  local -a patterns
  list_rows "$table" pattern patterns
  listed_routes=()
  for pattern in "${patterns[@]}"; do
    find_field "$table" pattern "$pattern" backend
    backend=$REPLY
    find_field "$table" pattern "$pattern" targets
    listed_routes+=("$pattern $backend${REPLY:+ ${REPLY//,/ }}")
  done
}

# list_changed_backends TABLE NEXT_TABLE ARRAY_NAME: fills an array with each backend that has fixed servers or an HTTP
# check in NEXT_TABLE, and other ones in TABLE.
list_changed_backends() {
  local table=$1 next_table=$2 backend
  local -n changed_backends=$3
  local -a backends
  local -A before=() after=()
  collect_backend_rows "$table" before
  collect_backend_rows "$next_table" after
  list_rows "$next_table" route backends
  changed_backends=()
  for backend in "${backends[@]}"; do
    if [[ -n ${after[$backend]-} && ${after[$backend]} != "${before[$backend]-}" ]]; then
      changed_backends+=("$backend")
    fi
  done
}

# collect_backend_rows TABLE ARRAY_NAME: adds the rows of each backend's check and servers to an associative array.
collect_backend_rows() {
  local table=$1 kind key
  local -n rows_of=$2
  local -a keys
  for kind in check server; do
    list_rows "$table" "$kind" keys
    for key in "${keys[@]}"; do
      find_row "$table" "$kind" "$key"
      # shellcheck disable=SC2004 # the array is associative
      rows_of[${key%%/*}]+="$kind $key $REPLY; "
    done
  done
}

# report_changed_targets TABLE NEXT_TABLE: adds the services and apps that lose requests, and those that gain some.
report_changed_targets() {
  local -a losers gainers
  mapfile -t losers < <(print_lost_targets "$1" "$2")
  mapfile -t gainers < <(print_lost_targets "$2" "$1")
  report_list losers "${losers[@]}"
  report_list gainers "${gainers[@]}"
}

# report_new_app_addresses TABLE NEXT_TABLE: only the planner updates a running proxy before the apps.
report_new_app_addresses() {
  local table=$1 next_table=$2 pattern
  local -a patterns
  list_rows "$next_table" address patterns
  for pattern in "${patterns[@]}"; do
    find_row "$table" pattern "$pattern"
    if [[ -z $REPLY ]]; then
      report_needs_planner "the clients of an app need its new port ${pattern#:}; deploy the port before its clients"
    fi
  done
}

# print_lost_targets TABLE NEXT_TABLE: prints each target to which TABLE sends a request that NEXT_TABLE does not.
print_lost_targets() {
  local -a before after
  list_routes "$1" before
  list_routes "$2" after
  printf '%s\n' "${before[@]/#/before }" "${after[@]/#/after }" |
    awk "${runtime_files['proxy/lost_targets.awk']}" | sort
}

# print_held_routes PROXY: prints nothing if the proxy has replaced the file with something else.
print_held_routes() {
  local storage=${path_of[storage]/<service>/$1}
  [[ -s $storage/held ]] || return 0
  read_volume_file "$storage" held "$held_pattern" || true
}

# hold_routes PROXY PATTERN...: adds to the held routes. The running proxy comes first, because it could not start with
# a pattern that it rejects.
hold_routes() {
  local proxy=$1 pattern list
  if is_proxy_up "$proxy"; then
    local -a patterns=("${@:2}")
    ask_proxy "$proxy" admin "0x[0-9a-f]+ $held_pattern" "${patterns[@]/#/add acl $held_list }" "show acl $held_list" ||
      REPLY=''
    for pattern in "${patterns[@]}"; do
      [[ $REPLY$'\n' == *" $pattern"$'\n'* ]] || die "$failed" "proxy $proxy cannot hold a route"
    done
  fi
  list=$({ print_held_routes "$proxy" && printf '%s\n' "${@:2}"; } | sort -u)
  write_volume_file "${path_of[storage]/<service>/$proxy}" held "$list"
}

# end_holds PROXY: resumes all held routes. The file comes last, so that the next deployment retries after a failure.
end_holds() {
  local proxy=$1
  if is_proxy_up "$proxy"; then
    if ! ask_proxy "$proxy" admin '0x.*' "clear acl $held_list" "show acl $held_list" || [[ -n $REPLY ]]; then
      die "$failed" "proxy $proxy cannot resume its held routes"
    fi
  fi
  write_volume_file "${path_of[storage]/<service>/$proxy}" held '' # a reload needs the file
}

# await_reload PROXY: waits for the processes that a reload has replaced, because their connections still use the
# previous routes. A timeout is only logged.
await_reload() {
  local proxy=$1
  if is_proxy_up "$proxy" && ! wait_until "$reload_seconds" has_one_worker "$proxy"; then
    echo "$proxy still has connections from before its reload after $reload_seconds s"
  fi
}
