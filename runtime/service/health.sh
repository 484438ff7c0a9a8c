# shellcheck shell=bash
# Whether a container is healthy.
#
# There are three kinds of checks. A `command` runs in the container. This host sends a `request` over HTTP or TCP,
# which needs no program in the image, and which the label org.herdc.check describes. With `none`, the container only
# has to keep running, or to complete; see completion.sh.
#
# This module runs a check whenever its result is needed. Docker runs a command too, but its result can be minutes old.
import common/messages common/this_host common/waiting docker/answers docker/checks docker/containers docker/images
import service/container/completion service/container/containers service/container/definition service/container/image
import service/container/options service/container/peers service/container/settings service/inputs/secrets
import service/create

# These are in seconds. An image must not be able to delay a deployment for good.
readonly max_image_start_period=1800
readonly max_image_check_timeout=60
readonly max_retry_seconds=10 # after this time, a `command` that has failed is not tried again

readonly default_check_timeout=30 default_check_retries=3 # those of Docker
readonly default_image_start_period=30                    # by default, Docker runs its first check after this time
readonly brief_trial_seconds=10
readonly election_seconds=20 # for how long a member that works may fail its check
readonly max_check_delay=3   # a longer `ready` would only keep a healthy container waiting

# The results of check_health.
health=''       # healthy, unhealthy, starting, or none if there is no check
check_output='' # why the last check has failed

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

# check_health ID [ATTEMPTS]: runs the check of an inspected container, and sets the variables above. By default, a
# check that fails is repeated as often as its `retries` allow.
check_health() {
  local id=$1 attempts=${2-} has_failed=''
  health=${container[$id.health]} check_output=''
  is_running "$id" || return 0
  if request_check_of "$id"; then
    send_requests "$id" "$REPLY" "$attempts" || has_failed=yes
  elif [[ $health != none ]]; then
    run_health_command "$id" "$attempts" || has_failed=yes
  else
    return 0
  fi

  if [[ -z $has_failed ]]; then
    health=healthy
  elif is_starting "$id"; then
    health=starting
  else
    health=unhealthy
  fi
}

# send_requests ID DESCRIPTION ATTEMPTS: tests whether a request succeeds, and otherwise sets `check_output`.
# DESCRIPTION is the result of request_check_of. ATTEMPTS may be empty.
send_requests() {
  local id=$1 description=$2 attempts=$3 protocol port timeout retries name path attempt
  local ip=${container[$id.ip]:-$address} # a container with host networking has no address of its own
  [[ $description =~ ^(HTTP|TCP)\ ([0-9]+\ ){4}[[:graph:]]+\ /[[:graph:]]*$ ]] || return 1
  read -r protocol port timeout _ retries name path <<<"$description"
  for ((attempt = 1; attempt <= ${attempts:-10#$retries}; ++attempt)); do
    if ((attempt > 1)); then
      sleep 1
    fi
    if check_output=$(LC_ALL=C exec perl -e "${runtime_files['service/send_request.pl']}" -- \
      "$protocol" "$ip" "$port" "$timeout" "$name" "$path" 2>&1); then
      return 0
    fi
  done
  check_output="$protocol check of $ip:$port: $check_output"
  return 1
}

# run_health_command ID ATTEMPTS: works like send_requests for a `command`.
run_health_command() {
  local id=$1 attempts=$2 deadline=$((SECONDS + max_retry_seconds)) retries seconds attempt status
  local -a command
  health_command_of "$id" command
  read -r _ _ retries <<<"${container[$id.check_timing]}"
  attempts=${attempts:-$((retries > 0 ? retries : default_check_retries))}
  command_timeout_of "$id"
  seconds=$REPLY

  for ((attempt = 1; attempt <= attempts && SECONDS <= deadline; ++attempt)); do
    if ((attempt > 1)); then
      sleep 1
    fi
    status=0
    run_in_container container_message "$id" "$seconds" "${command[@]}" || status=$?
    if ((status == 0)); then
      check_output=''
      return 0
    fi
    check_output=${REPLY:-the command exited with status $status, and printed nothing}
  done
  return 1
}

# command_timeout_of ID: returns in REPLY the time limit of a `command`, in whole seconds. It includes one second for
# the start of the Docker client.
command_timeout_of() {
  local nanoseconds
  read -r _ nanoseconds _ <<<"${container[$1.check_timing]}"
  REPLY=$((nanoseconds > 0 ? (nanoseconds - 1) / 1000000000 + 1 : default_check_timeout))
  if [[ -z ${flag_value['health-timeout']-} ]] && ((REPLY > max_image_check_timeout)); then
    REPLY=$max_image_check_timeout
  fi
  REPLY=$((REPLY + 1))
}

# passes_check ID
passes_check() { check_health "$1" 1 && [[ $health == healthy ]]; }

# is_broken ID: tests whether an inspected container will hardly recover by itself, after check_health. One that Docker
# still calls healthy may only be waiting for an election. A stopped one is not broken, although Docker calls it
# unhealthy: stopped members must start together, because each may wait for the others.
is_broken() {
  local id=$1
  is_in_service "$id" || return 1
  if is_crashing "$id"; then
    ! is_running "$id" || [[ $health != healthy ]]
  elif [[ $health == starting ]]; then
    # A program that starts slowly would take longer than --wait to show a crash loop.
    ((${container[$id.restarts]} > 0)) && seconds_since "${container[$id.started]}" && ((REPLY >= election_seconds))
  else
    [[ $health == unhealthy && ${container[$id.health]} == unhealthy ]]
  fi
}

# is_starting ID: tests whether a container is in its start period. That ends when it has passed a check of Docker.
is_starting() {
  local id=$1 start_period
  [[ ${container[$id.health]} == none || ${container[$id.health]} == starting ]] || return 1
  start_period_of "$id"
  start_period=$REPLY
  seconds_since "${container[$id.started]}"
  ((REPLY < start_period))
}

# start_period_of ID: returns in REPLY for how many seconds a container counts as `starting` while its check fails.
start_period_of() {
  local id=$1 nanoseconds
  if request_check_of "$id" && [[ $REPLY =~ ^[A-Z]+\ [0-9]+\ [0-9]+\ ([0-9]+)\  ]]; then
    REPLY=$((10#${BASH_REMATCH[1]}))
    return 0
  fi
  read -r nanoseconds _ <<<"${container[$id.check_timing]}"
  REPLY=$((nanoseconds / 1000000000))
  if [[ -n ${flag_value['health-start-period']-} ]]; then
    return 0
  elif ((REPLY == 0)); then
    REPLY=$default_image_start_period
  elif ((REPLY > max_image_start_period)); then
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

  if [[ ${options[trial]} == brief ]] || { is_running "$id" && may_lack_peers; }; then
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
    # If `ready` is longer than --wait, the caller watches the container afterwards.
    [[ $treatment == untouched && $steady == "$waited" ]] || ((steady >= settle_seconds || steady >= options[wait]))
  else
    [[ $health == healthy ]] && has_settled "$id" "$steady"
  fi
}

# has_settled ID SECONDS_WITHOUT_CRASH: unlike a request, a command may pass before the program has really started. So
# it counts only after a delay, or once Docker has a result too.
has_settled() {
  local id=$1 steady=$2 delay
  settle_time
  delay=$REPLY
  [[ ${container[$id.health]} == starting ]] && ((steady < delay)) || return 0
  seconds_since "${container[$id.started]}"
  ((REPLY > delay)) # both times are rounded down
}

# Returns in REPLY how long a program gets to start before its first check.
settle_time() {
  REPLY=$((settle_seconds < max_check_delay ? settle_seconds : max_check_delay))
  REPLY=$((options[wait] < REPLY ? options[wait] : REPLY))
}

# is_out_of_time ID SECONDS_WAITED: a container gets its whole start period, even if that is longer than --wait,
# unless it stays on trial.
is_out_of_time() {
  local id=$1 waited=$2
  time_limit
  ((waited >= REPLY)) || return 1
  [[ $health == starting && ${options[trial]} != brief ]] || return 0
  start_period_of "$id"
  ((waited >= REPLY)) || may_lack_peers
}

# The next two functions wait until another inspection is likely to be the last one, because each costs a process.

# pause_after_start ID: the container has not been inspected yet, so the definition tells the kind of its check.
pause_after_start() {
  local id=$1
  settle_time
  local seconds=$REPLY
  if has_request_check; then
    return 0 # a request needs the container's address
  elif has_command_check; then
    await_container_event "$id" "$seconds"
  else
    sleep "$seconds"
  fi
}

# pause_between_checks ID SECONDS_WAITED
pause_between_checks() {
  time_limit
  local id=$1 seconds_left=$((REPLY - $2))
  if [[ $health != healthy ]] && ((seconds_left > 5)) && request_check_of "$id"; then
    wait_until 5 passes_check "$id" || true
  elif [[ $health != none ]] && (($2 >= 10 && seconds_left > 5)); then
    sleep 2 # a command takes CPU time from a program that starts slowly
  else
    sleep 1
  fi
}

# --- Explaining a failure ---

readonly shown_log_lines=30

# show_log NAME: prints the last output of a container and of its health check, without the secrets.
show_log() {
  local name=$1 text errors
  text=$(container_message 30 logs --tail 300 "$name" | hide_secrets) || true
  errors=$(head -n "-$shown_log_lines" <<<"$text" | select_errors)
  if [[ -n $errors ]]; then
    log_error "earlier errors of container $name:"
    log_quoted <<<"$errors"
  fi
  log_error "last log lines of container $name:"
  if [[ -n $text ]]; then
    tail -n "$shown_log_lines" <<<"$text" | log_quoted
  fi
  show_check_output
}

# Copies the last ten lines that state an error, because a supervisor such as Gunicorn buries the cause under its own
# stack trace. Leaves out the indented frames, and the lines that differ from an earlier one only in their numbers.
select_errors() {
  awk '/^[^ \t]/ && tolower($0) ~ /error|exception|fatal|panic/ {
    shape = $0
    gsub(/[0-9]+/, "", shape)
    if (!seen[shape]++) print
  }' | tail -n 10
}

# Prints why the last check has failed, if it has.
show_check_output() {
  if [[ -n $check_output ]]; then
    log_error "last health check output:"
    hide_secrets <<<"$check_output" | { grep . || true; } | tail -n 5 | log_quoted
  fi
}
