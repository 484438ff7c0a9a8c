# shellcheck shell=bash
# Diverting the requests for a server to its surge container, which runs the new version during an update. The proxy
# gets a temporary server, SERVER.surge.
#
# ENDPOINTS lists where the surge container has each port of the service, as KIND:PORT=ADDRESS:PORT with commas between
# them. KIND is `host` for a published port, and `local` for a port of the container. See service/surge.sh.
import common/messages common/waiting proxy/checks proxy/drain_files proxy/haproxy_api proxy/routes

# divert_to_surge SECONDS SERVER ENDPOINTS: adds the temporary server, once the surge container passes the check of the
# next route. Does nothing if that container lacks the route's ports.
divert_to_surge() {
  local seconds=$1 server=$2 endpoints=$3 route target check_target settings
  local proxy=${server%%/*} surge=$server.surge
  route=$(print_next_route "$server")
  target=$(print_surge_address "$(print_route_address "$route")" "$endpoints") || return 0
  check_target=$(print_surge_address "$(print_check_address "$route")" "$endpoints") || return 0
  wait_until "$seconds" passes_route_check "$proxy" "$route" "$check_target" ||
    die "$failed" "the new version fails the health check of $(describe_route "$server");" \
      "the existing container was not changed"

  settings=$(print_connection_settings "$route")
  echo "$surge" >>"$surge_list"
  # The server already exists if it had idle connections at the end of the last update.
  server_commands "$surge" "add server %s $target$settings" "set server %s addr ${target/:/ port }" \
    'set server %s state ready'
  [[ $(print_server_state "$surge") == *UP* ]] || die "$failed" "cannot add a server to $(describe_route "$server")"
}

# print_surge_address ADDRESS:PORT ENDPOINTS: prints where the surge container has that port. Fails if it has none.
print_surge_address() {
  local target=$1 endpoints=$2 kind=local
  if [[ $target =~ ^[0-9.]+: ]]; then
    kind=host
  fi
  [[ ,$endpoints, =~ ,$kind:${target##*:}=([0-9.]+:[0-9]+), ]] || return 1
  echo "${BASH_REMATCH[1]}"
}

# print_connection_settings ROUTE: prints the weight and the TLS settings of its server, each after a space.
print_connection_settings() {
  local server_line=${1##*$'\n'}
  grep -oE ' (weight|verify|verifyhost|ca-file|sni) [^ ]+| ssl\b' <<<"$server_line" | tr -d "\n'" || true
}
