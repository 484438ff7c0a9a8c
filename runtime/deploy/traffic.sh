# shellcheck shell=bash
# The operations about proxies and drained hosts that need the caller's files or the releases. proxy/ has the others.
import common/paths deploy/session docker/answers docker/containers host/inventory host/ownership host/records
import proxy/drain proxy/haproxy_api proxy/moving_routes proxy/routes

# drain_for_caller ARG...: runs drain_servers with the next routes that the caller has sent.
drain_for_caller() { drain_servers "$work/haproxy" "$@"; }

# give_login PROXY SECRET: makes a running proxy use the caller's new password for Marathon, and changes nothing else.
# This lasts until the proxy is updated. A failure is no reason to stop, because that update has the password too.
give_login() {
  local proxy=$1 secret=$2
  is_proxy_up "$proxy" || return 0
  docker_within 30 exec --interactive "$proxy" haproxy-start login <"$work/secrets/$secret" &>/dev/null ||
    echo "proxy $proxy has not accepted the new password, so it finds no new tasks until its update" >&2
}

# Reports the routes of each proxy of this deployment that runs or starts at boot, even if it is no longer declared.
report_route_tables() {
  local id name
  for id in "${!service_of[@]}"; do
    name=${service_of[$id]}
    locate_present_table "$name"
    [[ ${container[$id.name]} == "$name" && -f $REPLY ]] || continue
    if is_running_state "${container[$id.state]}" || [[ -e ${path_of[deployed]/<service>/$name} ]]; then
      report_route_table "$name" "$REPLY"
    fi
  done
}

# mark_host drained|temporary|serving: `temporary` drains a host that is expected back, as for a reboot.
mark_host() {
  if [[ $1 == serving ]]; then
    rm -f -- "$drained_marker" && sync -- "${drained_marker%/*}"
  elif [[ $1 == drained ]]; then
    claim && write_record "${path_of[drained_host]}"
  elif [[ ! -e $drained_marker ]]; then
    claim && write_record "${path_of[drained_host]}" temporary
  fi
}
