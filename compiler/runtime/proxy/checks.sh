# shellcheck shell=bash
# Sending the health checks of routes from the container of a proxy. HAProxy has no command that starts a check, so its
# next result can be a whole `interval` away, and it knows only the checks of its running configuration.
#
# A CHECK is the line "NAME ADDRESS:PORT", which only opens a connection, or
# "NAME ADDRESS:PORT SCHEME PATH HOST_HEADER STATUSES". SCHEME is http, https or h2c.
import proxy/haproxy_api proxy/routes docker/answers

# passes_checks PROXY CHECK...: tests whether all of the checks succeed.
passes_checks() {
  local proxy=$1 script answer check statuses index=0
  local -a codes
  script=${runtime_files['proxy/send_checks.sh']}
  answer=$(printf '%s\n' "${@:2}" | container_lines 20 '[0-9]{3}' exec --interactive "$proxy" /bin/sh -c "$script") ||
    return 1
  mapfile -t codes <<<"$answer"
  [[ -n $answer ]] && ((${#codes[@]} == $# - 1)) || return 1

  for check in "${@:2}"; do
    read -r _ _ _ _ _ statuses <<<"$check"
    is_expected_status "${codes[index++]}" "${statuses:-200}" || return 1
  done
}

# is_expected_status CODE STATUSES: tests whether an HTTP status is in a list such as `200-299,404`.
is_expected_status() {
  local code=$1 statuses=$2 range
  for range in ${statuses//,/ }; do
    if ((10#${range%-*} <= 10#$code && 10#$code <= 10#${range#*-})); then
      return 0
    fi
  done
  return 1
}

# passes_route_check PROXY ROUTE ADDRESS:PORT: sends the check of a route that the proxy may not have loaded yet.
passes_route_check() {
  local proxy=$1 route=$2 target=$3 scheme=http request
  request=$(awk "${runtime_files['proxy/http_check.awk']}" <<<"$route")
  if [[ $route == *' check-ssl'* ]]; then
    scheme=https
  elif [[ $route == *' check-proto h2'* ]]; then
    scheme=h2c
  fi
  passes_checks "$proxy" "next $target${request:+ $scheme $request}"
}

# --- In place of HAProxy's next check ---

# print_checks PROXY up|down [BACKEND]: prints the CHECK that HAProxy will send to each server in that state, with
# BACKEND/SERVER as its name. Omits those that cannot be reproduced; see server_checks.awk.
print_checks() {
  local proxy=$1 state=$2 backend=${3-}
  locate_proxy_config "$proxy"
  print_server_records "$proxy" "$backend" |
    awk -v state="$state" "${runtime_files['proxy/server_checks.awk']}" "$REPLY" -
}

# confirm_server SERVER: marks a server that is down as up if it passes its check. Fails otherwise.
confirm_server() {
  local server=$1 proxy backend check
  IFS=/ read -r proxy backend _ <<<"$server"
  check=$(print_checks "$proxy" down "$backend" | awk -v name="${server#*/}" '$1 == name && !seen++')
  [[ -n $check ]] && passes_checks "$proxy" "$check" && set_server "$server" 'health up'
}

# confirm_routes PROXY BACKEND...: tests whether each backend has a server that is up, and still passes its check.
confirm_routes() {
  local proxy=$1
  local -a checks
  mapfile -t checks < <(print_checks "$proxy" up | awk -F / -v backends=" ${*:2} " \
    'index(backends, " " $1 " ") && !seen[$1]++')
  ((${#checks[@]} == $# - 1)) && passes_checks "$proxy" "${checks[@]}"
}
