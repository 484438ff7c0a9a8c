# shellcheck shell=bash
# Diverting the requests for a server to its surge container, which runs the new version during an update. The proxy
# gets a temporary server, SERVER.surge.
#
# ENDPOINTS lists where the surge container has each port of the service, as KIND:PORT=ADDRESS:PORT with commas between
# them. KIND is `host` for a published port, and `local` for a port of the container. See service/surge.sh.
import common/messages common/waiting proxy/checks proxy/drain_files proxy/haproxy_api proxy/routes

# divert_to_surge SECONDS SERVER ENDPOINTS: adds the temporary server, once the surge container passes the check of the
# next route, and reads its backend again. Does nothing if that container lacks the route's ports.
divert_to_surge() {
  local seconds=$1 server=$2 endpoints=$3 surge=$2.surge target commands
  find_server_field next "$server" address
  find_surge_address "$REPLY" "$endpoints" || return 0
  target=$REPLY
  find_check_address "$server"
  find_surge_address "$REPLY" "$endpoints" || return 0
  wait_until "$seconds" passes_next_check "$server" "$REPLY" ||
    die "$failed" "the new version fails the health check of $(describe_route "$server");" \
      "the existing container was not changed"

  echo "$surge" >>"$surge_list"
  find_server_field next "$server" options
  commands="add server %s $target${REPLY:+ ${REPLY//,/ }}"
  # The server already exists if it had idle connections at the end of the last update.
  commands+=";set server %s addr ${target/:/ port };set server %s state ready"
  if ! read_backend "$surge" "$commands" || ! has_server_status "$surge" UP; then
    die "$failed" "cannot add a server to $(describe_route "$server")"
  fi
}

# find_surge_address ADDRESS:PORT ENDPOINTS: returns in REPLY where the surge container has that port. Fails if it has
# none.
find_surge_address() {
  local target=$1 endpoints=$2 kind=local
  if [[ $target =~ ^[0-9.]+: ]]; then
    kind=host
  fi
  [[ ,$endpoints, =~ ,$kind:${target##*:}=([0-9.]+:[0-9]+), ]] || return 1
  REPLY=${BASH_REMATCH[1]}
}
