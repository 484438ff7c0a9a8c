# shellcheck shell=bash
# --- Rolling updates ---
#
# Before a running container is stopped, the `gate` command must confirm that all other members are healthy and that
# none is being replaced. The gate takes a cluster-wide lock that outlives this script. A container that is not running
# is started without the gate.

gate_image='' # image that contains the gate command
gate_id='' gate_digest='' # its ID and digest from herd.lock; may be empty
gate=()       # gate command and its first arguments; empty if the service has no gate
leader_check=() # command that succeeds in the container of the leader; may be empty
force=''    # set by --force
gate_seconds='' # set by --gate-wait
require_peers='' # set by --require-peers
roll_digest=''

# One file per service records this host's progress: `waits` from just before the lock is taken, and afterwards the
# digest of the running definition. A later run can thus tell without the gate whether it has a lock to release. A host
# without the file has never run the service.
readonly roll_state_dir=/var/lib/herd/roll

write_roll_state() {
  mkdir -p -- "$roll_state_dir" &&
    printf '%s\n' "$1" >"$roll_state_dir/.$service.herd-new" &&
    mv -T -- "$roll_state_dir/.$service.herd-new" "$roll_state_dir/$service"
}

read_roll_state() { cat -- "$roll_state_dir/$service" 2>/dev/null || true; }

# Tests whether this host runs the desired definition but has not reported that to the gate.
has_unreported_outcome() {
  ((${#gate[@]} > 0)) && exists "$service" && [[ $(read_roll_state) != "$roll_digest" ]] || return 1
  inspect "$service"
  is_current
}

# Sets `roll_digest`, a hash of the definition that is equal on all hosts. The gate uses it to update the leader last.
# It covers the image's reference and recorded ID, because images that are built on each host have different IDs.
# Changing the version in `herd-roll-2` makes every host report its definition to the gate again.
find_roll_digest() {
  ((${#gate[@]} > 0)) || return 0
  roll_digest=$(
    for member in "${hosts[@]}"; do
      at_host "$member"
      load_definition
      printf '%s\0' herd-roll-2 "$member" "$image${recorded_ids:-$recorded_id}" "${flags[@]}" "${secret_env[@]}" -- "${args[@]}"
    done | sha256sum
  )
  roll_digest=${roll_digest%% *}
}

# Prints HOST@ADDRESS:PORT for each member, separated by commas.
members() (
  list=''
  for member in "${hosts[@]}"; do
    at_host "$member"
    list+=,$member@$address:$ready_port
  done
  [[ -z $ready_port ]] || printf '%s' "${list#,}"
)

is_leader() { ((${#leader_check[@]} > 0)) && timeout 15 docker exec "$service" "${leader_check[@]}" &>/dev/null </dev/null; }

# run_gate OPERATION SERVICE [ARG...]: runs the gate in a temporary container with the service's network, host entries
# and installed secrets. This works even if the service's own container is broken or predates the gate command.
run_gate() {
  local flag
  local -a words=(run --rm --pull=never --memory=64m --pids-limit=64 --security-opt=no-new-privileges --log-driver=none "${host_entries[@]}")
  for flag in "${flags[@]}"; do
    case $1:$flag in
      *:--network=* | data:--env=* | data:--user=*) words+=("$flag") ;;
      data:--mount=*"source=$state_root/"*) ;; # skip configuration and secrets, which may not exist yet
      data:--mount=*) words+=("$flag,readonly") ;;
    esac
  done
  [[ ! -d $state_root/secrets/$2 ]] || words+=("--mount=type=bind,source=$state_root/secrets/$2,target=/run/secrets,readonly")
  if [[ $1 == take ]] && is_leader; then words+=(--env=HERD_IS_LEADER=true); fi
  [[ -z ${joined[*]} ]] || words+=("--network=${joined[0]}")
  get_image "$gate_image" "$gate_id" "$gate_digest" >/dev/null || return # the image may belong to a service that does not run on this host
  docker "${words[@]}" --entrypoint="${gate[0]}" "$found_id" "${gate[@]:1}" "$@" "$(members)" 2>&1 </dev/null | cat -v
}

# Exits if the gate reports that the data on this host belongs to another member. Other gate errors are ignored.
require_own_member() {
  local reason code=0
  ((${#gate[@]} > 0)) || return 0
  reason=$(run_gate data "$service" "$host" "$roll_digest" 0) || code=$?
  ((code != waiting)) || die "$could_not_run" "nothing was changed: $reason"
}

is_gated() { ((${#gate[@]} > 0)) && [[ $live_state == running ]]; }

log_postponed() { # REASON
  log_error "update postponed: $1"
  report_waiting "$1"
}

# Passes the gate and takes the rolling-update lock before a running container is stopped. Returns 3 if the gate
# refuses.
enter_gate() {
  local reason code=0
  if [[ -n $require_peers && -z $force && $live_state == running ]] && ! is_gated && some_host_is_missing; then
    log_postponed "port $ready_port is unreachable on ${missing[*]}"
    return "$waiting"
  fi
  is_gated || return 0
  if [[ -n $force ]]; then
    log "bypassing the rolling-update gate (--force)"
    return 0
  fi
  if ! write_roll_state waits; then
    log_postponed "cannot write to $roll_state_dir"
    return "$waiting"
  fi
  reason=$(run_gate take "$service" "$host" "$roll_digest" "${gate_seconds:-$wait_seconds}") || code=$?
  ((code != 0)) || return 0
  log_postponed "${reason:-${gate[0]} exited with status $code}"
  log_error "the running container was not changed; try again later, or use --force if the other members are permanently lost"
  return "$waiting"
}

# Passes the gate before the first start on this host. The gate allows it if no ensemble exists yet. A gate error blocks
# the start, because an extra member could create a second quorum.
may_join() {
  local reason code=0
  ((${#gate[@]} > 0)) && [[ -z $force && -z $(read_roll_state) ]] || return 0
  reason=$(run_gate join "$service" "$host" "$roll_digest" 0) || code=$?
  ((code != 0)) || return 0
  log_error "not started: ${reason:-the gate exited with status $code}; use --force to start it anyway"
  report_waiting "${reason:-the gate exited with status $code}"
  return "$waiting"
}

# may_leave CONTAINER SERVICE: checks with the gate that the other members can continue without this host.
may_leave() {
  local reason code=0
  if [[ $live_state == paused ]]; then
    log_error "container $1 is paused; run \`docker unpause $1\` first"
    return "$could_not_run"
  fi
  ((${#gate[@]} > 0)) || return 0
  reason=$(run_gate leave "$2" "$host" - 0) || code=$? # also with --force, so that the gate deletes this host's record
  ((code != 0)) && [[ -z $force ]] || return 0
  log_error "$1 was not removed: ${reason:-the gate exited with status $code}; use --force to remove it anyway"
  report_waiting "${reason:-the gate exited with status $code}" "$2"
  return "$waiting"
}

# leave_gate OUTCOME: reports the outcome and releases the lock. OUTCOME is `works` (the new container is healthy),
# `failed` (rolled back) or `back` (rolled back without a health check). Returns 3 if the lock is kept because a member
# is still missing.
leave_gate() {
  local reason state code=0 seconds=0
  ((${#gate[@]} > 0)) || return 0
  state=$(read_roll_state)
  [[ $state != "$roll_digest" ]] || return 0
  [[ $state != waits ]] || seconds=$wait_seconds
  reason=$(run_gate "$1" "$service" "$host" "$roll_digest" "$seconds") || code=$?
  if ((code == 0)); then
    if [[ $1 == works ]]; then state=$roll_digest; elif [[ -n $state ]]; then state=$1; fi
    [[ -z $state ]] || write_roll_state "$state" || log_error "cannot write to $roll_state_dir: the next run will report this outcome again"
  elif [[ $state == waits ]]; then
    log_error "still holding the rolling-update lock: ${reason:-${gate[0]} exited with status $code}; run this script again"
    report_waiting "still holding the rolling-update lock: $reason"
    return "$waiting"
  fi
}

break_lock() {
  local reason
  if ((${#gate[@]} == 0)); then
    log "the service has no rolling-update gate, so there is no lock"
    return 0
  fi
  reason=$(run_gate break "$service" "$host" - 0) || die "$failed" "failed to release the rolling-update lock: $reason"
  log "the rolling-update lock is released${reason:+; $reason}"
}
