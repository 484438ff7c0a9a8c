# shellcheck shell=bash
# The rolling-update gate.
#
# Before a running container is stopped, the `gate` command must confirm that all other members are healthy and that
# none is being replaced. The gate takes a cluster-wide lock that outlives this script. A container that has stopped is
# started without the gate. For a broken one, the gate skips the health of the others, because the update may be the
# repair of all of them. docs/concepts/rolling-updates.md describes the operations of the command.
import common/files common/messages common/paths common/report common/this_host common/waiting docker/answers
import docker/containers docker/fetch service/container/containers service/container/definition
import service/container/options service/container/peers service/container/settings service/health
import service/network/isolation

# One file per service records this host's progress: `waits` from just before the lock is taken, and afterwards the
# digest of the running definition. A later run can thus tell without the gate whether it has a lock to release. A host
# without the file has never run the service.
roll_digest='' # identifies the desired definition; the same on all hosts

is_repair='' # `yes` if enter_gate has found the container broken

# write_roll_state STATE
write_roll_state() { write_durably "${path_of[roll]/<service>/$service}" 0644 "$1"; }

# Returns the state in REPLY, which is empty if there is none.
read_roll_state() {
  REPLY=''
  if [[ -r ${path_of[roll]/<service>/$service} ]]; then
    REPLY=$(<"${path_of[roll]/<service>/$service}")
  fi
}

# Sets `roll_digest`. The gate uses it to update the leader last. It covers the image's reference and recorded ID,
# because images that are built on each host have different IDs. Its first word is a version: changing that makes every
# host report its definition to the gate again.
find_roll_digest() {
  local member
  has_gate || return 0
  roll_digest=$(
    for member in "${hosts[@]}"; do
      at_host "$member"
      definition
      printf '%s\0' herd-roll-3 "$member" "${recorded_ids:-$recorded_id}" "$health_command" "${secret_env[@]}" \
        "${run_command[@]}"
    done | sha256sum
  )
  roll_digest=${roll_digest%% *}
}

# Tests whether the gate has yet to learn that this host runs the desired definition.
is_outcome_unreported() { has_gate && read_roll_state && [[ $REPLY != "$roll_digest" ]]; }

# Returns the status of the leader check, or 1 if there is none.
is_leader() {
  ((${#leader_check[@]} > 0)) && container_message 15 exec "$service" "${leader_check[@]}" >/dev/null
}

# is_gated ID: tests whether stopping an inspected container needs the gate's approval.
is_gated() { has_gate && is_in_service "$1"; }

# report_waiting REASON [SERVICE]
report_waiting() {
  report_string waiting "$1"
  print_report service "${2:-$service}"
}

# --- Running the command ---

# Prints HOST@ADDRESS:PORT for each member, separated by commas.
print_members() (
  local member list=''
  [[ -n $ready_port ]] || return 0
  for member in "${hosts[@]}"; do
    at_host "$member"
    list+=,$member@$address:$ready_port
  done
  printf '%s' "${list#,}"
)

# run_gate OPERATION SERVICE DEFINITION SECONDS [FLAG...]: runs the gate in a temporary container with the FLAGs and the
# service's installed secrets, and prints its output. This works even if the service's own container is broken.
run_gate() {
  local operation=$1 name=$2 digest=$3 seconds=$4 gate_image_id
  local -a words=(--rm --pull=never --memory=64m --pids-limit=64 --security-opt=no-new-privileges --log-driver=none)
  words+=("${@:5}")
  if [[ -d ${path_of[secrets]/<service>/$name} ]]; then
    words+=("--mount=type=bind,source=${path_of[secrets]/<service>/$name},target=/run/secrets,readonly")
  fi
  # The image may belong to a service that does not run on this host.
  fetch_image "$gate_image" "$gate_id" "$gate_digest" "$architecture" >/dev/null || return
  gate_image_id=$REPLY
  container_message "$((seconds + command_seconds))" run "${words[@]}" --entrypoint="${gate[0]}" "$gate_image_id" \
    "${gate[@]:1}" "$operation" "$name" "$host" "$digest" "$seconds" "$(print_members)" | cat -v |
    adapt_gate_advice "$name"
}

# adapt_gate_advice SERVICE: copies the output of a gate. Its advice, which follows a semicolon, is meant for those who
# run the scripts.
adapt_gate_advice() {
  sed -E "${is_run_by_herdc:+
    s/; [^;]*--break-lock.*/; if that host is permanently lost, pass --skip-gate=$1/
    s/; [^;]*\\.sh\\b.*//
    s/this script/the source/
  }"
}

# gate_network_flags ARRAY_NAME: fills an array with the flags that give the gate the service's view of the network.
gate_network_flags() {
  local -n network_flags=$1
  network_flags=("${host_entries[@]/#/--add-host=}" ${flag_value[network]:+"--network=${flag_value[network]}"})
  helper_flags "$1"
}

# ask_gate OPERATION DEFINITION SECONDS [FLAG...]: runs the gate of this script's service.
ask_gate() {
  local status=0
  local -a network
  gate_network_flags network
  show_activity "checking the other members of $service"
  run_gate "$1" "$service" "$2" "$3" "${network[@]}" "${@:4}" || status=$?
  end_activity
  return "$status"
}

# --- Operations ---

# Exits if the gate reports that the data on this host belongs to another member. Other errors of the gate are ignored.
require_own_member() {
  local flag reason status=0
  local -a data_flags=()
  has_gate || return 0
  for flag in "${flags[@]}"; do
    case $flag in
      --env=* | --user=*) data_flags+=("$flag") ;;
      --mount=*"source=$state_root/"*) ;; # configuration and secrets, which may not exist yet
      --mount=*) data_flags+=("$flag,readonly") ;;
    esac
  done
  reason=$(ask_gate data "$roll_digest" 0 "${data_flags[@]}") || status=$?
  ((status != waiting)) || die "$could_not_run" "nothing was changed: $reason"
}

# may_join: passes the gate before the first start on this host, or returns 3. The gate allows it if no ensemble exists
# yet. An error of the gate blocks the start, because an extra member could create a second quorum.
may_join() {
  local reason status=0
  read_roll_state
  has_gate && [[ -z $REPLY ]] && ! is_gate_skipped "$service" || return 0
  reason=$(ask_gate join "$roll_digest" 0) || status=$?
  ((status != 0)) || return 0

  reason=${reason:-${gate[0]} exited with status $status}
  log_error "not started: $reason; use $(quoted "--skip-gate=$service") to start it anyway"
  report_waiting "$reason"
  return "$waiting"
}

# enter_gate ID: passes the gate and takes the rolling-update lock before a container is stopped, or returns 3.
enter_gate() {
  local id=$1
  is_in_service "$id" && { has_gate || [[ -n ${options[require_peers]} ]]; } || return 0
  if is_gate_skipped "$service"; then
    log "not waiting for the other members (--skip-gate)"
    return 0
  fi

  check_health "$id" 1
  if is_broken "$id" || keeps_failing_requests "$id"; then
    is_repair=yes
  fi
  if has_gate; then
    take_rolling_lock
  elif [[ -z $is_repair ]] && is_waiting_for_peers; then
    postpone_update "port $ready_port is unreachable on ${missing_peers[*]}"
  fi
}

# keeps_failing_requests ID: Docker has no result for a check by request, so this tries for longer than an election.
keeps_failing_requests() {
  local id=$1
  [[ $health == unhealthy ]] && request_check_of "$id" && ! wait_until "$election_seconds" passes_check "$id"
}

take_rolling_lock() {
  local reason status=0
  local -a member_flags=()
  if ! write_roll_state waits; then
    postpone_update "cannot write to ${path_of[roll]%/*}"
    return "$waiting"
  fi
  if [[ -n $is_repair ]]; then
    member_flags=(--env=HERD_IS_BROKEN=true)
  elif is_leader; then
    member_flags=(--env=HERD_IS_LEADER=true)
  fi
  reason=$(ask_gate take "$roll_digest" "${options[gate_wait]:-${options[wait]}}" "${member_flags[@]}") || status=$?
  ((status != 0)) || return 0

  postpone_update "${reason:-${gate[0]} exited with status $status}" || true
  log_error "the running container was not changed; try again later," \
    "or use $(quoted "--skip-gate=$service") if the other members are permanently lost"
  return "$waiting"
}

# postpone_update REASON: reports the reason, and returns 3.
postpone_update() {
  log_error "update postponed: $1"
  report_waiting "$1"
  return "$waiting"
}

# leave_gate OUTCOME: reports the outcome and releases the lock. OUTCOME is `works` (the new container is healthy),
# `failed` (rolled back) or `back` (rolled back without a health check). Returns 3 if the lock is kept because a member
# is still missing.
leave_gate() {
  local outcome=$1 state reason status=0 seconds=0
  is_outcome_unreported || return 0
  read_roll_state
  state=$REPLY
  if [[ $state == waits ]]; then
    seconds=${options[wait]}
  fi

  reason=$(ask_gate "$outcome" "$roll_digest" "$seconds") || status=$?
  if ((status != 0)); then
    [[ $state == waits ]] || return 0 # this host holds no lock, and the next run reports the outcome again
    log_error "still holding the rolling-update lock: ${reason:-${gate[0]} exited with status $status};" \
      "$run_again"
    report_waiting "still holding the rolling-update lock: $reason"
    return "$waiting"
  fi

  if [[ $outcome == works ]]; then
    state=$roll_digest
  elif [[ -n $state ]]; then
    state=$outcome
  else
    return 0 # the first start has failed, so the next one must pass may_join again
  fi
  write_roll_state "$state" ||
    log_error "cannot write to ${path_of[roll]%/*}: the next run will report this outcome again"
}

# Releases the lock after a repair that has to wait for other members, because those may need it for their own.
yield_gate() {
  if has_gate && [[ -n $is_repair ]]; then
    ask_gate back "$roll_digest" 0 >/dev/null || true
  fi
}

# may_leave ID SERVICE [FLAG...]: checks with the gate that the other members can continue without this host, or returns
# 3. The FLAGs are those of run_gate.
may_leave() {
  local id=$1 name=$2 reason status=0
  local container_name=${container[$id.name]}
  if [[ ${container[$id.state]} == paused ]]; then
    log_error "container $container_name is paused; run \`docker unpause $(quoted "$container_name")\` first"
    return "$could_not_run"
  fi
  has_gate || return 0
  reason=$(run_gate leave "$name" - 0 "${@:3}") || status=$? # even if it is skipped, so that it forgets this host
  ((status != 0)) && ! is_gate_skipped "$name" || return 0

  reason=${reason:-${gate[0]} exited with status $status}
  log_error "$container_name was not removed: $reason; use $(quoted "--skip-gate=$name") to remove it anyway"
  report_waiting "$reason" "$name"
  return "$waiting"
}

# Implements --break-lock.
break_rolling_lock() {
  local reason
  if ! has_gate; then
    log "the service has no upgrade.gate, so there is no lock"
    return 0
  fi
  reason=$(ask_gate break - 0) || die "$failed" "failed to release the rolling-update lock: $reason"
  log "the rolling-update lock is released${reason:+; $reason}"
}
