# shellcheck shell=bash
# Draining whole hosts, for `herdc drain` and `herdc undrain`.
#
# A drained host has a marker file. Each proxy has a list of the drained hosts, /var/lib/herd/data/PROXY/drained, which
# it also applies when it starts or reloads, and which keepalived reads.
import common/lists common/messages common/paths common/report common/this_host
import common/waiting docker/answers docker/containers host/volume_files
import proxy/drain proxy/drain_files proxy/haproxy_api proxy/health proxy/routes

# exclude_hosts SECONDS PROXY VIRTUAL_ADDRESS HOST...: makes the HOSTs the drained ones of a proxy. The others return
# once they pass its health checks. VIRTUAL_ADDRESS may be empty.
exclude_hosts() {
  local seconds=$1 proxy=$2 virtual_address=$3 server server_host
  local -a excluded=("${@:4}") excluded_before leaving=() notes=()
  [[ -d $state_root/data/$proxy ]] || return 0
  mapfile -t excluded_before < <(print_excluded_hosts "$proxy")
  if [[ -n $virtual_address ]] && is_listed "$host" "${excluded[@]}" && holds_virtual_address "$virtual_address"; then
    release_virtual_address "$proxy" "$virtual_address" "${excluded[@]}"
  fi
  write_excluded_hosts "$proxy" "${excluded[@]}"
  is_running_now "$proxy" || return 0

  resume_servers 0 || true # those of an interrupted deployment
  for server in $(print_drainable_servers "$proxy"); do
    server_host=${server##*[/:]}
    if ! is_listed "$server_host" "${excluded[@]}"; then
      if is_listed "$server_host" "${excluded_before[@]}" && [[ $(print_server_state "$server") == *MAINT* ]]; then
        echo "$server" >>"$drained_list" # it returns like a server that has been updated
      fi
    elif is_only_healthy_server "$(print_backend_table "$server")" "$server"; then
      notes+=("$(describe_route "$server") still uses $server_host, because it has no other healthy server")
    else
      set_server "$server" 'state maint'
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
  if ! print_excluded_hosts "$proxy" >/dev/null; then
    rm -rf -- "$state_root/data/$proxy/drained" # the proxy may have made it a directory
  fi
  write_volume_file "$state_root/data/$proxy" drained "${*:2}"
}

# print_drainable_servers PROXY
print_drainable_servers() {
  local proxy=$1
  locate_proxy_config "$proxy"
  awk -v proxy="$proxy" "${runtime_files['proxy/drainable_servers.awk']}" "$REPLY"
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
  if is_running_now "$proxy" && iptables --wait --insert "${rule[@]}"; then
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
