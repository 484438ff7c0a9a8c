# shellcheck shell=bash
# --- Applying the action ---

# create NAME [FLAG...]: creates a container. FLAGs override those of the definition.
create() {
  local description name=$1 status=0
  local -a carried=() names=() plain
  [[ $name == *.surge ]] || mapfile -d '' carried < <(anonymous_flags)
  [[ $name == *.surge ]] || names=("${aliases[@]}")
  mapfile -d '' plain < <(plain_flags)
  description=$(describe_desired)
  # A longer label would exceed the limit for one argument. Without the label, changes are detected but not listed.
  ((${#description} < 100000)) || description=''
  # --prune reads this label after the service's script has been deleted.
  ((${#gate[@]} == 0)) || set -- "$@" --label=org.herdc.gate="$(printf '%s\n' "$gate_image $gate_id $gate_digest" "${gate[@]}")"
  [[ -z $restart_token ]] || set -- "$@" --label=org.herdc.restart="$restart_token"
  prepare_network
  record_containers "$1"
  if [[ -n $(flag_value health-cmd) ]]; then
    name=$service.herd-template
    docker rm --volumes "$name" >/dev/null 2>&1 || true # left by an interrupted run
  fi
  create_with_secrets --pull=never --name="$name" ${joined[0]:+"--network=${joined[0]}"} "${names[@]/#/--network-alias=}" \
    "${plain[@]}" "${carried[@]}" "${@:2}" \
    --label=org.herdc.cluster="$deployment" --label=org.herdc.service="$service" \
    --label=org.herdc.digest="$desired_digest" --label=org.herdc.definition="$description" \
    "$image" "${full_args[@]}" || return
  if [[ $name != "$1" ]]; then
    copy_with_exec_check "$name" "$1" || status=1
    docker_quiet rm --volumes "$name" || true
  fi
  ((status == 0)) && record_containers && connect_networks "$1" "${names[@]}"
}

add() {
  may_join || exit "$waiting"
  install_inputs
  create "$service" || die "$failed" "failed to create container $service"
  start_container "$service" || die "$failed" "failed to start container $service"
}

update_in_place() {
  local flag
  local -a changeable=()
  for flag in "${flags[@]}"; do [[ ! $flag =~ ^--(memory|memory-swap|cpus|restart)= ]] || changeable+=("$flag"); done
  docker_quiet update "${changeable[@]}" "$service" || die "$failed" "failed to update container $service"
}

restart() {
  enter_gate || exit "$waiting"
  [[ $live_state != running ]] || was_running=yes
  update_in_place
  if has_inputs; then
    docker_quiet stop "$service" || die "$failed" "failed to stop container $service"
    install_inputs
    start_container "$service" || abort "failed to start container $service"
    return
  fi
  start_container "$service" || die "$failed" "failed to start container $service"
}

# Replaces the container. The new one is created first, so an invalid definition causes no downtime. The inactive
# container always has the restart policy `no`, so a reboot cannot start both.
replace() {
  create "$service.next" --restart=no || die "$failed" "failed to create the new container; the existing container was not changed"
  enter_gate || postpone
  stopped_old=yes
  docker_quiet update --restart=no "$service" || abort "failed to update $service"
  docker_quiet stop "$service" || abort "failed to stop $service"
  install_inputs
  docker_quiet rename "$service" "$service.prev" || abort "failed to rename $service"
  start_next
}

start_next() {
  docker_quiet rename "$service.next" "$service" || abort "failed to rename $service.next"
  docker_quiet update --restart="$(flag_value restart)" "$service" || abort "failed to update the new container"
  start_container "$service" || abort "failed to start the new container"
}

# Removes the new container and exits, because the gate did not allow the replacement.
postpone() {
  trap '' INT TERM
  docker_quiet rm "$service.next" || die "$failed" "cannot remove $service.next"
  exit "$waiting"
}

# abort REASON: rolls back a failed run and exits.
abort() {
  trap '' INT TERM HUP
  trap - EXIT
  set +e # attempt every remaining step, even if one fails
  log_error "$1"
  if ! wait_for_docker; then
    [[ -z $stopped_old$adopted ]] || die "$failed" "$service IS NOT RUNNING on $host; run this script again when Docker responds"
    die "$failed" "$service may not be running on $host; run this script again when Docker responds"
  fi
  list_containers
  if exists "$service" && [[ $1 != interrupted ]]; then
    show_log "$service"
  fi
  if exists "$service.next"; then
    docker_quiet rm --force "$service.next"
  fi
  roll_back_inputs
  [[ -z $stopped_old ]] || roll_back "$1"
  roll_back_adoption "$1"
  [[ $adopting != yes ]] || end_adoptions restore
  [[ $action != restart ]] || ! has_inputs || docker_quiet restart "$service"
  if [[ $1 == interrupted ]]; then leave_gate back; else leave_gate failed; fi
  exit "${abort_status:-$failed}"
}

# Rolls back after an unexpected exit, such as on a full disk. Status 3 leaves a consistent state and needs no rollback.
on_exit() { # EXIT_CODE
  [[ $1 == "$waiting" || -z $stopped_old$adopted$inputs_installed ]] || abort "a command failed"
}

# start_again REASON: starts the container. After an interrupt, a stop may still be in progress and has to finish first.
start_again() {
  [[ $1 != interrupted ]] || docker_quiet stop "$service"
  start_container "$service"
}

# keep_failed REASON: stops the failed container and keeps it for debugging, until the next successful replacement.
keep_failed() {
  docker_quiet update --restart=no "$service"
  docker_quiet stop "$service"
  if exists "$service.failed"; then docker_quiet rm --force "$service.failed"; fi
  # The first update fails if the container crashes during it. It would then start again with dockerd, and take the ports.
  if [[ $1 != interrupted ]] && docker_quiet update --restart=no "$service" && docker_quiet rename "$service" "$service.failed"; then
    log_error "the new container is kept as $service.failed"
  else
    docker_quiet rm --force "$service"
  fi
}

roll_back() { # REASON
  log_error "rolling back to the previous container"
  if exists "$service.prev"; then
    if exists "$service"; then keep_failed "$1"; fi
    docker_quiet rename "$service.prev" "$service"
  fi
  list_containers
  if ! exists "$service"; then
    log_error "no previous container $service to roll back to: $service IS NOT RUNNING on $host; run this script again"
    return
  fi
  start_previous "$1"
}

# Restores the files and the restart policy of the previous container, which has its name back, and starts it.
start_previous() { # REASON
  local policy
  require_managed "$service"
  if has_previous_copies; then
    inputs_installed=yes
    roll_back_inputs
  fi
  policy=$(recorded_restart_policy)
  docker_quiet update --restart="${policy:-always}" "$service" || true
  if start_again "$1"; then
    log "the previous container is running again"
  else
    log_error "failed to start the previous container (see Docker's error above): $service IS NOT RUNNING on $host"
  fi
}

# Prints the restart policy from the live container's definition label. Only the first match counts, because labels from before
# version 1.0 end with the program's arguments as they are.
recorded_restart_policy() { sed -n '/^--restart=/{s///p;q}' <<<"$live_description"; }

# Recovers from an interrupted run by removing or restoring the containers that it left behind.
repair() {
  local had_copies=''
  ! has_previous_copies || had_copies=yes
  if exists "$service.next"; then
    require_managed "$service.next"
    repair_stopped
    log "recovering from an interrupted run: removing $service.next, which was never started"
    docker_quiet rm --force "$service.next" || die "$failed" "cannot remove $service.next"
  fi
  if exists "$service.prev"; then
    require_managed "$service.prev"
    repair_previous
  fi
  repair_adoption
  list_containers
  [[ -z $had_copies ]] || find_inputs # again, because restoring the copies may have changed the delivered secrets
}

# Restarts a container that was stopped for a replacement but not yet renamed.
repair_stopped() {
  exists "$service" && ! exists "$service.prev" || return 0
  inspect "$service"
  if is_managed && [[ $live_restart == no && $(recorded_restart_policy) != no ]]; then start_previous recovery; fi
}

repair_previous() {
  if exists "$service"; then
    require_managed "$service"
    if [[ $live_state == running ]] && is_current; then
      stopped_old=yes # resume the replacement; only the health check remains
      if has_previous_copies; then inputs_installed=yes; fi
      return
    fi
    enter_gate || exit "$waiting" # it never passed a health check, but the quorum may depend on it
    log "recovering from an interrupted run: removing the new container, which never passed a health check"
    docker_quiet stop "$service" || true
    docker_quiet rm --force "$service" || die "$failed" "cannot remove $service"
  fi
  log "recovering from an interrupted run: restoring $service.prev"
  docker_quiet rename "$service.prev" "$service" || die "$failed" "cannot rename $service.prev"
  list_containers
  start_previous recovery # first, so that the service runs even if the rest of this run fails
}
