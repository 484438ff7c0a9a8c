# shellcheck shell=bash
# Routes as the configuration files of the proxies describe them.
#
# A ROUTE is the part of a configuration that concerns one server: the `http-check` lines of its backend, and then its
# own line. The present route is that of the running proxy. The next one is what the proxy receives later in the
# deployment, after the service has been updated.
import common/files common/paths proxy/drain_files

# locate_proxy_config PROXY: returns the file with the running configuration in REPLY.
locate_proxy_config() { REPLY=$state_root/config/$1/$1.cfg; }

# print_route_from FILE SERVER
print_route_from() {
  local file=$1 backend name
  IFS=/ read -r _ backend name <<<"$2"
  awk -v backend="$backend" -v name="$name" '
    /^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && ($1 == "http-check" || $1 == "server" && $2 == name)' "$file"
}

# print_present_route SERVER
print_present_route() {
  local server=$1
  locate_proxy_config "${server%%/*}"
  print_route_from "$REPLY" "$server"
}

# print_next_route SERVER: prints the present route if the deployment does not change the proxy.
print_next_route() {
  local server=$1
  local file=$next_routes/${server%%/*}.cfg
  if [[ -f $file ]]; then
    print_route_from "$file" "$server"
  else
    print_present_route "$server"
  fi
}

# is_route_changing SERVER: tests whether the next route differs from the present one.
is_route_changing() { [[ $(print_present_route "$1") != "$(print_next_route "$1")" ]]; }

# is_route_moving SERVER NEXT_MAP: tests whether its backend leads to none of the services that it has in NEXT_MAP. The
# server then has the name of one of those, but belongs to another service until the proxy is reloaded.
is_route_moving() {
  local next_map=$2 proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  locate_proxy_config "$proxy"
  [[ -f $next_map && -f ${REPLY%.cfg}.map ]] || return 1
  awk -v backend="$backend" "${runtime_files['proxy/moving_backend.awk']}" "${REPLY%.cfg}.map" "$next_map"
}

# is_sticky_server SERVER: tests whether its backend uses a cookie to keep each client on one server.
is_sticky_server() {
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  locate_proxy_config "$proxy"
  awk -v backend="$backend" '
    /^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && $1 == "cookie" { found = 1 }
    END { exit !found }' "$REPLY"
}

# print_drain_seconds SERVER: prints the `timeouts.drain` of its route, or nothing if that is not set. If the deployment
# changes it, the longer time applies.
print_drain_seconds() {
  local proxy backend
  IFS=/ read -r proxy backend _ <<<"$1"
  locate_proxy_config "$proxy"
  print_files "$REPLY" "$next_routes/$proxy.cfg" | awk -v backend="$backend" '
    /^[a-z]/ { inside = $1 == "backend" && $2 == backend }
    inside && /^  # drain-seconds [0-9]+$/ && (longest == "" || $3 > longest) { longest = $3 }
    END { print longest }'
}

# print_route_address ROUTE: prints the server's ADDRESS:PORT, or nothing if the route has no such server.
print_route_address() { awk '$1 == "server" { print $3 }' <<<"$1"; }

# print_check_address ROUTE: prints the ADDRESS:PORT of the health check. The option `port` overrides the server's port.
print_check_address() {
  awk '$1 == "server" {
    for (i = 4; i < NF; ++i) if ($i == "port") sub(/[0-9]+$/, $(i + 1), $3)
    print $3
  }' <<<"$1"
}
