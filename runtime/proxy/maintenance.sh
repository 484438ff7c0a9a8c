# shellcheck shell=bash
# Draining whole hosts, for `herdc drain` and `herdc undrain`.
#
# A drained host has a marker file. Each proxy has a list of the drained hosts, /var/lib/herd/data/PROXY/drained, which
# it also applies when it starts or reloads, and which keepalived reads.
import common/lists common/messages common/paths common/report common/this_host
import common/waiting docker/answers host/volume_files
import proxy/drain proxy/drain_files proxy/haproxy_api proxy/health proxy/route_table proxy/routes

# exclude_hosts SECONDS PROXY VIRTUAL_ADDRESS HOST...: makes the HOSTs the drained ones of a proxy. The others return
# once they pass its health checks. VIRTUAL_ADDRESS may be empty.
exclude_hosts() {
  local seconds=$1 proxy=$2 virtual_address=$3 server server_host
  local -a excluded=("${@:4}") excluded_before servers leaving=() notes=()
  [[ -d ${path_of[storage]/<service>/$proxy} ]] || return 0
  read_excluded_hosts "$proxy" excluded_before || true
  if [[ -n $virtual_address ]] && is_listed "$host" "${excluded[@]}" && holds_virtual_address "$virtual_address"; then
    release_virtual_address "$proxy" "$virtual_address" "${excluded[@]}"
  fi
  write_excluded_hosts "$proxy" "${excluded[@]}"
  is_proxy_up "$proxy" || return 0

  list_drainable_servers "$proxy" servers
  resume_servers 0 || true # those of an interrupted deployment
  for server in "${servers[@]}"; do
    find_server_field present "$server" host
    server_host=$REPLY
    is_listed "$server_host" "${excluded[@]}" "${excluded_before[@]}" || continue
    read_backend "$server" || die "$failed" "cannot reach the runtime API of proxy $proxy"
    has_server_status "$server" '' || continue # the proxy has not loaded it
    if ! is_listed "$server_host" "${excluded[@]}"; then
      if has_server_status "$server" MAINT; then
        echo "$server" >>"$drained_list" # it returns like a server that has been updated
      fi
    elif is_only_healthy_server "$server"; then
      notes+=("$(describe_route "$server") still uses $server_host, because it has no other healthy server")
    else
      set_servers 'state maint' "$server"
      leaving+=("$server")
    fi
  done
  await_idle_servers "${leaving[@]}"

  recheck_servers ''
  report_list notes "${notes[@]}"
  print_report routes "$proxy"
  resume_servers "$seconds"
}

# write_excluded_hosts PROXY HOST...
write_excluded_hosts() {
  local proxy=$1 IFS=$'\n'
  local -a previous
  if ! read_excluded_hosts "$proxy" previous; then
    rm -rf -- "${path_of[storage]/<service>/$proxy}/drained" # the proxy may have made it a directory
  fi
  write_volume_file "${path_of[storage]/<service>/$proxy}" drained "${*:2}"
}

# list_drainable_servers PROXY ARRAY_NAME: fills an array with the servers that the draining of their host affects. No
# other host could take the requests for a private port, whose server has no `host`. In a route with `only`, any member
# may become the leader meanwhile, and one in the other role would never pass the check for its return.
list_drainable_servers() {
  local proxy=$1 table key
  local -n drainable=$2
  local -a keys
  locate_present_table "$proxy"
  table=$REPLY
  [[ -f $table ]] || die "$failed" "the route table of proxy $proxy is missing; deploy $proxy first"
  list_rows "$table" server keys
  drainable=()
  for key in "${keys[@]}"; do
    if has_field "$table" server "$key" host && ! has_route_flag "$proxy/$key" selects_role; then
      drainable+=("$proxy/$key")
    fi
  done
}

# --- The virtual IP address ---

# holds_virtual_address ADDRESS: tests whether this host has the address at this moment.
holds_virtual_address() { [[ -n $(ip -o address show to "$1/32") ]]; }

# lacks_virtual_address ADDRESS
lacks_virtual_address() { ! holds_virtual_address "$1"; }

# release_virtual_address PROXY ADDRESS HOST...: moves the address to another host without breaking a request. The HOSTs
# are the drained ones.
release_virtual_address() (
  local proxy=$1 virtual_address=$2
  # New connections are ignored, so that their clients try again and reach the next host.
  local -a rule=(PREROUTING --table mangle --destination "$virtual_address" --protocol tcp --syn --jump DROP)
  if is_proxy_up "$proxy" && iptables --wait --insert "${rule[@]}"; then
    # shellcheck disable=SC2064 # expand the variable now, because it is local
    trap "iptables --wait --delete ${rule[*]@Q}" EXIT
    # A reload ends the existing connections after their last response.
    container_message 30 exec "$proxy" /bin/sh -c 'kill -s USR2 1' | cat -v
    sleep 0.5
    wait_until 3 has_one_worker "$proxy" || true
  fi

  write_excluded_hosts "$proxy" "${@:3}"
  container_message 30 exec "$proxy-address" keepalived-start check | cat -v || true
  wait_until 15 lacks_virtual_address "$virtual_address" ||
    die "$failed" "this host still holds $virtual_address; deploy $proxy-address first"
)
