# shellcheck shell=bash
# Sending the health checks of routes from the network namespace of a proxy. HAProxy has no command that starts a check,
# so its next result can be a whole `interval` away, and it knows only the checks of its running configuration.
#
# A CHECK is the string "IP:PORT", which only opens a connection, or "IP:PORT PATH HOST_HEADER STATUSES".
import common/lists docker/answers docker/processes proxy/haproxy_api proxy/route_table proxy/routes

# passes_checks PROXY CHECK...: tests whether all of the checks succeed.
passes_checks() {
  local proxy=$1 program answer check statuses index=0
  local -a codes
  program=${runtime_files['proxy/send_checks.pl']}
  find_main_process "$proxy" || return 1
  answer=$(LC_ALL=C nsenter "--net=$REPLY/ns/net" perl -e "$program" -- "${@:2}") || return 1
  mapfile -t codes <<<"$answer"

  for check in "${@:2}"; do
    read -r _ _ _ statuses <<<"$check"
    is_expected_status "${codes[index++]-}" "${statuses:-200}" || return 1
  done
}

# passes_curl_check PROXY https|h2c CHECK: sends a check whose protocol send_checks.pl lacks, with the image's curl.
passes_curl_check() {
  local proxy=$1 scheme=$2 target path host_header statuses code
  local -a words=(--silent --insecure --globoff --path-as-is --noproxy '*' --connect-timeout 3 --max-time 10)
  read -r target path host_header statuses <<<"$3"
  words+=(--header User-Agent: --header Accept: --header "Host: $host_header")
  words+=(--output /dev/null --write-out '%{http_code}')
  if [[ $scheme == h2c ]]; then
    scheme=http
    words+=(--http2-prior-knowledge)
  fi
  code=$(container_lines 20 '[0-9]{3}' exec "$proxy" curl "${words[@]}" "$scheme://$target$path" </dev/null) || return 1
  is_expected_status "$code" "$statuses"
}

# is_expected_status CODE STATUSES: tests whether an HTTP status is in a list such as `200-299,404`.
is_expected_status() {
  local code=$1 statuses=$2 range
  [[ $code =~ ^[0-9]{3}$ ]] || return 1
  for range in ${statuses//,/ }; do
    if ((10#${range%-*} <= 10#$code && 10#$code <= 10#${range#*-})); then
      return 0
    fi
  done
  return 1
}

# find_request present|next ROUTE: returns " PATH HOST_HEADER STATUSES" in REPLY, or the empty string if the check of
# the route only opens a connection.
find_request() {
  local route=$2 table
  locate_table "$1" "$route"
  table=$REPLY
  find_backend "$route"
  find_request_in "$table" "$REPLY"
}

# find_request_in TABLE BACKEND: works like find_request for any route table.
find_request_in() {
  local table=$1 backend=$2 field request=''
  for field in path host status; do
    find_field "$table" check "$backend" "$field"
    request+=${REPLY:+ $REPLY}
  done
  REPLY=$request
}

# passes_next_check SERVER ADDRESS:PORT: sends the check of the next route, which the proxy has not loaded yet.
passes_next_check() {
  local server=$1 target=$2 proxy=${1%%/*} request
  find_request next "$server"
  request=$REPLY
  find_server_field next "$server" scheme
  if [[ -n $request && -n $REPLY ]]; then
    passes_curl_check "$proxy" "$REPLY" "$target$request"
  else
    resolve_in_proxy "$proxy" "$target" && passes_checks "$proxy" "$REPLY$request"
  fi
}

# may_pass_check TABLE BACKEND ADDRESSES: tests whether a server of a route at one of ADDRESSES, which has one on each
# line, passes the HTTP check. Also succeeds if that check cannot be reproduced. The host sends it, because an isolated
# proxy may reach these servers only after its update.
may_pass_check() {
  local table=$1 backend=$2 request key target code
  local -a addresses keys
  mapfile -t addresses <<<"$3"
  find_request_in "$table" "$backend"
  request=$REPLY
  [[ -n $request ]] && has_field "$table" route "$backend" reproducible || return 0

  list_rows "$table" server keys
  for key in "${keys[@]}"; do
    find_field "$table" server "$key" address
    target=$REPLY
    [[ $key == "$backend"/* ]] || continue
    is_listed "$target" "${addresses[@]}" || continue
    [[ $target =~ ^[0-9.:]+$ ]] || return 0 # the proxy may resolve a name differently
    find_field "$table" server "$key" check_port
    target=${target%:*}:${REPLY:-${target##*:}}
    code=$(LC_ALL=C perl -e "${runtime_files['proxy/send_checks.pl']}" -- "$target$request") || continue
    if is_expected_status "$code" "${request##* }"; then
      return 0
    fi
  done
  return 1
}

# --- In place of HAProxy's next check ---

# find_present_check ROUTE up|down RECORD: returns in REPLY the CHECK that HAProxy will send to the server of a record.
# Fails if the server is in another state. The result replaces that of HAProxy, so this also fails unless the check is
# reproducible.
find_present_check() {
  local route=$1 state=$2 ip operation admin result check_state port check_port
  has_route_flag "$route" reproducible || return 1
  read -r _ _ _ _ ip operation admin _ _ _ _ result _ check_state _ _ _ _ port _ _ check_port _ <<<"$3"

  local running=2 passed=3
  local ready='[04]' draining=8 # 4 only records that the configuration has `disabled`
  if [[ $state == up ]]; then
    [[ $operation == "$running" && $admin =~ ^$ready$ && $result == "$passed" ]] || return 1
  else
    [[ $operation != "$running" && $admin == "$draining" ]] || return 1
    # An odd state means that a check is running. It may have reached the previous container, and would end after ours.
    [[ $check_state != *[13579] ]] || return 1
  fi

  if [[ $check_port == [1-9]* ]]; then
    port=$check_port
  fi
  [[ $ip:$port =~ ^[0-9a-f.:]+:[0-9]+$ ]] || return 1
  find_request present "$route"
  REPLY=$ip:$port$REPLY
}

# confirm_server SERVER: marks a server that read_backend has found down as up, if it passes its check. Fails otherwise.
confirm_server() {
  local server=$1
  find_present_check "$server" down "${server_record[$server]-}" || return 1
  passes_checks "${server%%/*}" "$REPLY" || return 1
  set_servers 'health up' "$server"
}

# confirm_routes PROXY BACKEND...: tests whether each backend has a server that is up, and still passes its check.
confirm_routes() {
  local proxy=$1 backend record
  local -a checks=()
  local -A lacks_check=()
  for backend in "${@:2}"; do
    has_route_flag "$proxy/$backend" reproducible || return 1
    lacks_check[$backend]=yes
  done

  ask_proxy "$proxy" admin "$record_line" 'show servers state' || return 1
  while read -r record; do
    backend=${record#* }
    backend=${backend%% *}
    if [[ -n $backend && -n ${lacks_check[$backend]-} ]] && find_present_check "$proxy/$backend" up "$record"; then
      checks+=("$REPLY")
      lacks_check[$backend]=''
    fi
  done <<<"$REPLY"
  ((${#checks[@]} == ${#lacks_check[@]})) && passes_checks "$proxy" "${checks[@]}"
}
