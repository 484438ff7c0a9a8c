# shellcheck shell=bash
# The routes of the proxies on this host, as their route tables describe them.
#
# A PROXY is the name of a container. A SERVER is written as PROXY/BACKEND/HOST, or as PROXY/BACKEND/TARGET:HOST for a
# replica or in a route with `targets`. A ROUTE is PROXY/BACKEND, or one of its servers.
#
# The present table is that of the running proxy. The next one is what the proxy receives later in the deployment, after
# the service has been updated.
import common/lists common/paths common/this_host proxy/drain_files proxy/route_table

readonly default_check_seconds=2 # HAProxy's `inter`

# locate_present_table PROXY|ROUTE: returns its path in REPLY.
locate_present_table() {
  local proxy=${1%%/*}
  REPLY=${path_of[config]/<service>/$proxy}/$proxy.routes
}

# locate_next_table PROXY|ROUTE: returns its path in REPLY, or that of the present one if the proxy does not change.
locate_next_table() {
  local proxy=${1%%/*}
  REPLY=$next_routes/$proxy.routes
  if [[ ! -f $REPLY ]]; then
    locate_present_table "$proxy"
  fi
}

# keep_next_table PROXY TABLE: makes TABLE the next one until discard_next_tables, if it exists.
keep_next_table() {
  local proxy=$1 table=$2
  locate_next_table "$proxy"
  if [[ -f $table ]] && ! are_tables_equal "$table" "$REPLY"; then
    install -d -m 0700 -- "$next_routes" || return
    cp -- "$table" "$next_routes/$proxy.routes" || return
    forget_route_tables
  fi
}

discard_next_tables() {
  if [[ -e $next_routes ]]; then
    rm -rf -- "$next_routes"
  fi
}

# find_backend ROUTE: returns the name of its backend in REPLY.
find_backend() {
  REPLY=${1#*/}
  REPLY=${REPLY%%/*}
}

# find_route_field present|next ROUTE FIELD: returns a field of its row `route` in REPLY.
find_route_field() {
  local version=$1 route=$2 field=$3 backend
  find_backend "$route"
  backend=$REPLY
  locate_table "$version" "$route"
  find_field "$REPLY" route "$backend" "$field"
}

# find_server_field present|next SERVER FIELD: returns a field of its row `server` in REPLY.
find_server_field() {
  local version=$1 server=$2 field=$3
  locate_table "$version" "$server"
  find_field "$REPLY" server "${server#*/}" "$field"
}

# locate_table present|next PROXY|ROUTE
locate_table() {
  case $1 in
    present) locate_present_table "$2" ;;
    next) locate_next_table "$2" ;;
  esac
}

# has_route_flag ROUTE FIELD: tests a Boolean of the present route.
has_route_flag() {
  find_route_field present "$1" "$2"
  [[ -n $REPLY ]]
}

# find_check_address SERVER: returns the ADDRESS:PORT of its next health check in REPLY. That is empty if the next route
# has no such server.
find_check_address() {
  local server=$1 port
  find_server_field next "$server" check_port
  port=$REPLY
  find_server_field next "$server" address
  if [[ -n $port ]]; then
    REPLY=${REPLY%:*}:$port
  fi
}

# find_drain_seconds SERVER: returns the `timeouts.drain` of its route in REPLY, or the empty string if that is not set.
# If the deployment changes it, the longer time applies.
find_drain_seconds() {
  local server=$1 present
  find_route_field present "$server" drain
  present=$REPLY
  find_route_field next "$server" drain
  if ((${present:--1} > ${REPLY:--1})); then
    REPLY=$present
  fi
}

# find_check_period PROXY [BACKEND...]: returns in REPLY a number of seconds that exceeds each interval between two
# health checks of the backends, by default of all.
find_check_period() {
  local table backend longest=$default_check_seconds
  local -a backends=("${@:2}")
  locate_present_table "$1"
  table=$REPLY
  if ((${#backends[@]} == 0)); then
    list_rows "$table" route backends
  fi
  for backend in "${backends[@]}"; do
    find_field "$table" route "$backend" interval
    if ((${REPLY:-0} > longest)); then
      longest=$REPLY
    fi
  done
  REPLY=$((longest + 1))
}

# --- Comparing the present route with the next one ---

# is_route_changing SERVER: tests whether the next table has another row for the server, or another health check.
is_route_changing() {
  local server=$1 present
  find_server_rows present "$server"
  present=$REPLY
  find_server_rows next "$server"
  [[ $REPLY != "$present" ]]
}

# find_server_rows present|next SERVER: returns the fields of its row and of its backend's check in REPLY.
find_server_rows() {
  local server=$2 table check
  locate_table "$1" "$server"
  table=$REPLY
  find_backend "$server"
  find_row "$table" check "$REPLY"
  check=$REPLY
  find_row "$table" server "${server#*/}"
  REPLY="$REPLY; $check"
}

# is_route_moving SERVER: tests whether its backend leads to none of the services that it has in the next table. The
# server then has the name of one of those, but belongs to another service until the proxy is reloaded.
is_route_moving() {
  local server=$1 target
  local -a present next
  [[ -f $next_routes/${server%%/*}.routes ]] || return 1
  list_targets present "$server" present || return 1
  list_targets next "$server" next || return 0
  for target in "${next[@]}"; do
    if is_listed "$target" "${present[@]}"; then
      return 1
    fi
  done
}

# list_targets present|next ROUTE ARRAY_NAME: fills an array with the services and apps behind a route. Fails if the
# table lacks that route.
list_targets() {
  local version=$1 route=$2 label
  find_route_field "$version" "$route" label
  label=$REPLY
  [[ -n $label ]] || return 1
  locate_table "$version" "$route"
  find_field "$REPLY" pattern "$label" targets
  IFS=, read -r -a "$3" <<<"$REPLY"
}

# --- Names for messages ---

# describe_route ROUTE: prints "route LABEL of proxy PROXY", with the label that the source has.
describe_route() {
  local route=$1
  find_route_field present "$route" label
  if [[ -z $REPLY ]]; then
    find_backend "$route"
  fi
  echo "route $REPLY of proxy ${route%%/*}"
}

# describe_server SERVER: prints its host, or "SERVICE on HOST" if the route has several services or replicas. A server
# that is not on a host of the cluster keeps its name.
describe_server() {
  local server=${1%.surge} place
  find_server_field present "$server" host
  place=${REPLY:-${server##*/}}
  find_server_field present "$server" private
  if [[ -n $REPLY ]]; then
    place=$host
  fi
  find_server_field present "$server" service
  echo "${REPLY:+$REPLY on }$place"
}
