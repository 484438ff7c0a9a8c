# shellcheck shell=bash
# --- Health checks ---

# Sets `now` to the uptime in hundredths of a second. SECONDS follows the wall clock, which may jump shortly after boot,
# and counting whole seconds would shorten a wait by up to one second.
now=0
read_uptime() {
  read -r now _ </proc/uptime
  now=$((10#${now/./}))
}

# await [CONTAINER]: waits for the container. Returns 0 if it is healthy, 1 if it is unhealthy, and 3 if it is waiting for other hosts.
await() {
  local up_since restarts start_period waited=0
  read_uptime
  up_since=$now
  list_containers
  inspect "${1:-$service}"
  check_health once
  restarts=$live_restarts start_period=${check_start_period:-$(starting_seconds)}
  while :; do
    if [[ $live_state != running || $live_restarts != "$restarts" ]]; then
      return "$failed"
    elif ((waited < wait_seconds)) && is_crashing; then
      : # it has been healthy between its crashes before
    elif [[ $live_health == healthy ]]; then
      return "$converged"
    elif [[ $live_health == none ]] && { was_healthy || ((waited >= settle_seconds)); }; then
      return "$converged"
    elif ((waited >= wait_seconds)) &&
      { [[ $live_health != starting ]] || ((waited >= start_period)) || some_host_is_missing; }; then
      break
    fi
    sleep 1
    read_uptime # first, so that the inspection is at least this recent
    waited=$(((now - up_since) / 100))
    inspect "${1:-$service}"
    check_health once
  done
  some_host_is_missing || return "$failed"
  return "$waiting"
}

# Prints how many seconds Docker reports a container as `starting` while its health check fails.
starting_seconds() {
  local period interval format='{{with .Config.Healthcheck}}{{printf "%d %d" .StartPeriod .Interval}}{{end}}'
  read -r period interval < <(docker container inspect --format "$format" "$live_id") || true
  ((interval > 0)) || interval=30000000000 # Docker's default, in nanoseconds
  echo $(((period + interval) / 1000000000))
}

# Tests whether Docker has restarted the inspected container at least three times, the last within five minutes.
is_crashing() { ((live_restarts >= 3)) && (($(seconds_since_start) < 300)); }

seconds_since_start() { echo $(($(date +%s) - $(date --utc --date="$live_started" +%s))); }

# Tests whether this run has left the container as it was, so that it needs no time to settle.
was_healthy() { [[ $action == keep && -z $stopped_old$adopted ]]; }

# Tests whether another host of the service is unreachable, and sets `reachable_count` and `missing`. During a
# replacement or restart, only a gated service may wait for its peers; any other unhealthy container is rolled back.
reachable_count=0
missing=()

some_host_is_missing() {
  local peer
  reachable_count=0 missing=()
  [[ -n $ready_port ]] && { ((${#gate[@]} > 0)) || [[ -z $stopped_old$adopted$was_running ]]; } || return 1
  for peer in "${hosts[@]}"; do
    if is_reachable "$peer"; then
      reachable_count=$((reachable_count + 1))
    elif [[ $peer != "$host" ]]; then
      missing+=("$peer")
    fi
  done
  ((${#missing[@]} > 0))
}

is_reachable() (
  at_host "$1"
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$address" "$ready_port" 2>/dev/null
)

# --- HTTP and TCP checks ---
#
# They need no program in the image, because this host sends the request. Docker does not know their result.

check_start_period='' # in seconds
check_output=''       # why the last check failed

# check_health [once]: runs the check in the label of the inspected container, if it has one, and sets `live_health`.
check_health() {
  local ip protocol port timeout retries name path attempt format='[ ]([0-9]+ ){4}[[:graph:]]+ /[[:graph:]]*$'
  [[ $live_health == unchecked && $live_state == running ]] || return 0
  live_health=unhealthy
  check_output=$(docker container inspect "$live_id" \
    --format '{{range .NetworkSettings.Networks}}{{.IPAddress}},{{end}}; {{index .Config.Labels "org.herdc.check"}}') || return 0
  [[ $check_output =~ ^[^\ ]*\ (HTTP|TCP)$format ]] || return 0
  read -r ip protocol port timeout check_start_period retries name path <<<"$check_output"
  ip=${ip%%[,;]*}
  [[ $ip =~ ^[0-9.]+$ ]] || ip=$address # host networking
  [[ -z ${1-} ]] || retries=1
  for ((attempt = 1; attempt <= retries; ++attempt)); do
    ((attempt == 1)) || sleep 1
    if check_output=$(timeout "${timeout}e-3" bash -c "$(declare -f send_request); send_request \"\$@\"" - \
      "$protocol" "$ip" "$port" "$name" "$path" 2>&1); then
      live_health=healthy
      return
    fi
  done
  check_output="$protocol check of $ip:$port: ${check_output:-no response within $timeout ms}"
  (($(seconds_since_start) >= check_start_period)) || live_health=starting
}

send_request() { # PROTOCOL ADDRESS PORT HOST PATH
  local status
  { exec 3<>"/dev/tcp/$2/$3"; } 2>/dev/null || { echo 'cannot connect' && return 1; }
  [[ $1 == HTTP ]] || return 0
  printf 'GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: herdc\r\nConnection: close\r\n\r\n' "$5" "$4" >&3
  read -r -n 200 status <&3 2>/dev/null
  [[ $status =~ ^HTTP/1\.[01]\ [23][0-9][0-9] ]] || { echo "GET $5 returned \"${status%$'\r'}\"" && return 1; }
}

# --- Commands without a shell ---
#
# The Docker client passes --health-cmd to /bin/sh, which an image may lack. Only the Engine API accepts the exec form.

# copy_with_exec_check TEMPLATE NAME: creates a container like TEMPLATE, whose --health-cmd is a JSON array.
copy_with_exec_check() {
  local LC_ALL=C body response version
  local -a parts
  response=$(docker container inspect "$1" --format '{{.Id}}
{{json .Config}}
{{json .Config.Healthcheck.Test}}
{{json .HostConfig}}
{{json .NetworkSettings.Networks}}') && version=$(docker version --format '{{.Client.APIVersion}}') || return
  mapfile -t parts <<<"$response"
  body=${parts[1]/"\"Test\":${parts[2]}"/"\"Test\":$(flag_value health-cmd)"}
  body=${body/"\"Hostname\":\"${parts[0]:0:12}\""/'"Hostname":""'}
  body="${body%\}},\"HostConfig\":${parts[3]},\"NetworkingConfig\":{\"EndpointsConfig\":${parts[4]}}}"
  # The engine cancels a request when its input ends, so `tail` keeps that open.
  response=$(docker system dial-stdio < <(
    printf 'POST /v%s/containers/create?name=%s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s' \
      "$version" "$2" "${#body}" "$body"
    exec tail --pid=$$ --sleep-interval=0.1 --follow /dev/null 2>/dev/null
  )) || true
  [[ $response == 'HTTP/1.'[01]' 201 '* ]] || { hide_secrets <<<"${response##*$'\r\n'}" >&2 && return 1; }
}
