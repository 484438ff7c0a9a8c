# shellcheck shell=bash
# Whether a container is healthy.
#
# There are three kinds of checks. Docker runs a `command` check and knows its result. This host sends a `request` over
# HTTP or TCP, which needs no program in the image, and which the label org.herdc.check describes. With `none`, the
# container only has to keep running, or to complete; see completion.sh.
import common/messages common/this_host common/waiting docker/answers docker/containers docker/images
import service/completion service/containers service/create service/definition service/image service/options
import service/peers service/secrets service/settings

readonly max_image_start_period=1800 # in seconds; an image must not be able to delay a deployment for good
readonly brief_trial_seconds=10

# The results of check_health.
health=''       # healthy, unhealthy, starting, or none if there is no check
check_output='' # why the last request has failed

# The next two functions tell the kind of the check from the definition and the image.
has_request_check() { [[ " ${flags[*]}" == *' --label=org.herdc.check='* ]]; }

has_command_check() {
  [[ -z ${flag_value['no-healthcheck']-} ]] &&
    [[ -n $health_command${flag_value['health-cmd']-}${image_details[$image_id.has_check]-} ]]
}

# request_check_of ID: returns in REPLY "PROTOCOL PORT TIMEOUT_MS START_PERIOD RETRIES HOST PATH" for an inspected
# container. Fails if its check is of another kind, or if it has only inherited the label from its image.
request_check_of() {
  local description=${container[$1.label.org.herdc.definition]-}
  [[ -z $description || $description == *--label=org.herdc.check=* ]] || return 1 # a very long one is left out
  REPLY=${container[$1.label.org.herdc.check]-}
  [[ -n $REPLY && ${container[$1.health]} == none ]]
}

# check_health ID [ATTEMPTS]: sets the variables above for an inspected container. By default, a request is sent as
# often as its check allows.
check_health() {
  local id=$1 protocol port timeout start_period retries name path attempt
  local ip=${container[$id.ip]:-$address} # a container with host networking has no address of its own
  health=${container[$id.health]} check_output=''
  is_running "$id" && request_check_of "$id" || return 0

  health=unhealthy
  [[ $REPLY =~ ^(HTTP|TCP)\ ([0-9]+\ ){4}[[:graph:]]+\ /[[:graph:]]*$ ]] || return 0
  read -r protocol port timeout start_period retries name path <<<"$REPLY"
  for ((attempt = 1; attempt <= ${2:-10#$retries}; ++attempt)); do
    if ((attempt > 1)); then
      sleep 1
    fi
    if check_output=$(exec timeout "${timeout}e-3" bash --norc -c "${runtime_files['service/send_request.sh']}" \
      service/send_request.sh "$protocol" "$ip" "$port" "$name" "$path" 2>&1); then
      health=healthy
      return 0
    fi
  done

  check_output="$protocol check of $ip:$port: ${check_output:-no response within $timeout ms}"
  seconds_since "${container[$id.started]}"
  if ((REPLY < 10#$start_period)); then
    health=starting
  fi
}

# passes_check ID
passes_check() { check_health "$1" 1 && [[ $health == healthy ]]; }

# start_period_of ID: returns in REPLY for how many seconds a container counts as `starting` while its check fails.
start_period_of() {
  local id=$1 period=0 interval=0
  if request_check_of "$id" && [[ $REPLY =~ ^[A-Z]+\ [0-9]+\ [0-9]+\ ([0-9]+)\  ]]; then
    REPLY=$((10#${BASH_REMATCH[1]}))
    return 0
  fi
  read -r period interval <<<"${container[$id.check_timing]:-0 0}" # in nanoseconds
  if ((interval <= 0)); then
    interval=30000000000 # Docker's default
  fi
  REPLY=$(((period + interval) / 1000000000))
  if [[ -z ${flag_value['health-start-period']-} ]] && ((REPLY > max_image_start_period)); then
    REPLY=$max_image_start_period
  fi
}

# --- Waiting ---

# Returns in REPLY for how many seconds this run waits for a container.
time_limit() {
  REPLY=${options[wait]}
  if [[ ${options[trial]} == brief ]] && ((REPLY > brief_trial_seconds)); then
    REPLY=$brief_trial_seconds
  fi
}

# await_health ROLE started|touched|untouched: waits for a container. The second argument tells whether this run has
# just started it, has changed it or resumed its replacement, or has left it alone. Returns 0 if it is healthy or has
# completed, 1 if it is unhealthy, and 3 if it is waiting for other hosts or stays on trial.
await_health() {
  local status=0
  show_activity "waiting until $service is healthy"
  poll_health "$@" || status=$?
  end_activity
  return "$status"
}

# poll_health ROLE TREATMENT: implements await_health.
poll_health() {
  local role=$1 treatment=$2 id=${id_of[$1]} began waited=0 crashed_at=0 restarts=0
  read_uptime
  began=$REPLY
  if [[ $treatment == started ]]; then
    pause_after_start "$id" # `docker start` has reset the count of restarts
  else
    inspect_role "$role"
    restarts=${container[$id.restarts]}
  fi

  while :; do
    read_uptime # first, so that the inspection is at least this recent
    waited=$(((REPLY - began) / 100))
    inspect_role "$role"
    check_health "$id" 1
    if has_completed "$id"; then
      record_completion "$id"
      return "$converged"
    elif ! is_running "$id" || [[ ${container[$id.restarts]} != "$restarts" ]]; then
      may_crash "$id" || return "$failed"
      crashed_at=$waited restarts=${container[$id.restarts]}
    elif has_become_healthy "$id" "$treatment" "$waited" "$((waited - crashed_at))"; then
      return "$converged"
    fi

    if is_out_of_time "$id" "$waited"; then
      break
    elif [[ ${options[trial]} == judge ]] && is_crashing "$id" && ! may_complete; then
      # It may only have lacked the other services. A start resets Docker's count of the crashes, and its delay.
      { change_container stop "$role" && start_container "$role"; } || return "$failed"
      crashed_at=$waited restarts=0
    fi
    pause_between_checks "$id" "$waited"
    forget_details "$id"
  done

  if [[ ${options[trial]} == brief ]] || { is_running "$id" && is_waiting_for_peers; }; then
    return "$waiting"
  fi
  return "$failed"
}

# may_crash ID: tests whether Docker restarts an inspected container, and that is no failure yet. A container on trial
# may lack other services, and one that runs once may need several attempts.
may_crash() {
  is_running_state "${container[$1.state]}" || return 1
  [[ -z ${options[trial]} ]] || return 0
  may_complete
}

# has_become_healthy ID TREATMENT SECONDS_WAITED SECONDS_WITHOUT_CRASH
has_become_healthy() {
  local id=$1 treatment=$2 waited=$3 steady=$4
  if ((waited < options[wait])) && is_crashing "$id"; then
    return 1 # it has been healthy between its crashes before
  elif ((waited < options[wait])) && has_previous_completed; then
    return 1 # its exit status is worth waiting for
  elif [[ $health == none ]]; then
    [[ $treatment == untouched && $steady == "$waited" ]] || ((steady >= settle_seconds))
  else
    [[ $health == healthy ]]
  fi
}

# is_out_of_time ID SECONDS_WAITED: a container gets its whole start period, even if that is longer than --wait,
# unless it stays on trial.
is_out_of_time() {
  local id=$1 waited=$2
  time_limit
  ((waited >= REPLY)) || return 1
  [[ $health == starting && ${options[trial]} != brief ]] || return 0
  start_period_of "$id"
  ((waited >= REPLY)) || is_waiting_for_peers
}

# The next two functions wait until another inspection is likely to be the last one, because each costs a process.

# pause_after_start ID: the container has not been inspected yet, so the definition tells the kind of its check.
pause_after_start() {
  local id=$1 seconds=$((settle_seconds < options[wait] ? settle_seconds : options[wait]))
  if has_request_check; then
    return 0 # a request needs the container's address
  elif has_command_check; then
    time_limit
    await_container_event "$id" "$REPLY"
  else
    sleep "$((seconds < 5 ? seconds : 5))"
  fi
}

# pause_between_checks ID SECONDS_WAITED
pause_between_checks() {
  time_limit
  local id=$1 seconds_left=$((REPLY - $2))
  if [[ $health != healthy ]] && ((seconds_left > 5)) && request_check_of "$id"; then
    wait_until 5 passes_check "$id" || true
  else
    sleep 1
  fi
}

# --- Explaining a failure ---

# show_log NAME: prints the last output of a container and of its health check, without the secrets.
show_log() {
  local name=$1 output=$check_output
  log_error "last log lines of container $name:"
  container_message 30 logs --tail 30 "$name" | hide_secrets | log_quoted
  if [[ -z $output ]]; then
    output=$(print_health_log "$name")
  fi
  if [[ -n $output ]]; then
    log_error "last health check output:"
    hide_secrets <<<"$output" | grep . | tail -n 5 | log_quoted
  fi
}
