# shellcheck shell=bash
# Making the service's container match the script. This is what the script does without options.
import common/messages common/paths common/report common/waiting docker/containers docker/flush host/adoptions
import host/removal host/timers service/container/containers service/container/definition service/container/image
import service/container/limits service/container/options service/container/peers service/container/phase
import service/container/settings service/container/stop service/inputs/copies service/inputs/inputs
import service/inputs/reload service/network/names service/network/network service/volumes/anonymous_volumes
import service/volumes/contents service/volumes/data_guards service/volumes/volumes service/begin service/create
import service/decision service/gate service/health service/outcomes service/recovery service/reports service/rollback
import service/surge

up() {
  if has_gate; then
    forbid_trial # the gate must know the health of each member before the next one stops
  fi
  begin_changes
  remove_outdated_containers
  trap 'abort interrupted' INT TERM HUP
  recover
  decide
  require_safe_start
  log_decision
  forget_stop
  prepare_action

  trap 'abort_on_exit "$?"' EXIT
  apply_action
  confirm_action
}

# Does everything that can fail without disturbing the present container.
prepare_action() {
  write_names keep
  prepare_network
  case $action in
    add | adopt | restart | replace)
      require_own_member
      stage_inputs
      ;;
    reload) stage_inputs ;;
  esac
}

apply_action() {
  local id=${id_of[$service]-}
  if [[ $action != adopt ]]; then
    restore_name
  fi
  case $action in
    reload | 'update in place') note_start "$id" ;;&
    reload | 'update in place' | restart) reconnect_networks "$id" ;;
  esac
  case $action in
    add) add ;;
    'update in place') update "$id" ;;
    reload) reload "$id" ;;
    restart) restart "$id" ;;
    replace) replace "$id" ;;
    adopt) adopt "$id" ;;
  esac
  find_service_containers
}

# --- The actions ---

# create_service_container NAME [FLAG...]: the FLAGs override those of the script.
create_service_container() {
  local -a words=("${plain_flags[@]}")
  anonymous_mount_flags anonymous_volumes words
  create_container "$1" "${words[@]}" "${@:2}" || return
  flush_host # while the previous container still runs, because this can take long
}

add() {
  may_join || exit "$waiting"
  if [[ -n ${options[adopt]} ]]; then
    suspend_predecessors # its own may have been pruned, as that of a service that runs once
  fi
  begin_phase adding
  install_inputs
  create_service_container "$service" || abort "failed to create container $service"
  start_container "$service" || abort "failed to start container $service" "$?"
}

# update ID
update() {
  update_in_place "$1"
  begin_phase updating
}

# reload ID
reload() {
  update_in_place "$1"
  begin_phase reloading
  install_inputs
  reload_service || case $? in
    2) abort "failed to send the reload signal to $service" ;;
    *) abort "$service failed to reload the new files" ;;
  esac
}

# restart ID
restart() {
  local id=$1
  enter_gate "$id" || exit "$waiting"
  begin_phase approved
  update_in_place "$id"
  if is_running "$id"; then
    begin_phase restarting
  else
    begin_phase starting
  fi
  if has_inputs || is_in_service "$id"; then
    change_container stop "$service" || abort "failed to stop container $service"
  fi
  if has_inputs; then
    install_inputs
  fi
  start_container "$service" || abort "failed to start container $service" "$?"
}

# replace ID: the new container is created first, so an invalid definition causes no downtime. The inactive container
# always has the restart policy `no`, so a reboot cannot start both.
replace() {
  choose_promotion
  if [[ -n $promoted_id ]]; then
    flush_host
    enter_gate "$1" || exit "$waiting"
  else
    create_next "$1"
  fi

  begin_phase replacing
  stop_previous
  install_inputs
  rename_container "$service" "$service.prev" || abort "failed to rename $service"
  if [[ -n $promoted_id ]]; then
    reset_names_copy
    give_name "$service.surge"
  else
    start_next
  fi
}

# adopt ID: like `replace`, for an unmanaged container. That is kept afterwards.
adopt() {
  local id=$1
  if exists "$service.pre-herd"; then
    die "$could_not_run" "container $service.pre-herd already exists; rename or remove it first"
  fi
  create_next "$id"
  suspend_predecessors
  restore_name
  begin_adoption "${container[$id.restart]}"
  stop_previous
  rename_container "$service" "$service.pre-herd" || abort "failed to rename $service"
  install_inputs
  start_next
  log "the previous container is kept as $service.pre-herd"
}

# create_next ID: creates the successor of a container, and exits unless the gate then allows stopping that container.
create_next() {
  create_service_container "$service.next" --restart=no ||
    die "$failed" "failed to create the new container; the existing container was not changed"
  if ! enter_gate "$1"; then
    trap '' INT TERM
    remove_container "$service.next" || die "$failed" "cannot remove $service.next"
    exit "$waiting"
  fi
  begin_phase approved
}

stop_previous() {
  disable_restart "$service" || abort "failed to update $service"
  change_container stop "$service" || abort "failed to stop $service"
}

# give_name ROLE: gives a new container the service's name, and then its restart policy.
give_name() {
  rename_container "$1" "$service" || abort "failed to rename $1"
  change_container update --restart="${flag_value[restart]}" "$service" || abort "failed to update the new container"
}

start_next() {
  give_name "$service.next"
  start_container "$service" || abort "failed to start the new container"
}

# Records the containers in `adopts`, and stops the others of the Compose project, so that no old writer remains.
suspend_predecessors() {
  local id successor_name
  local -a others=()
  inspect_containers "${!predecessors[@]}" || die "$could_not_run" "cannot inspect the containers to adopt"
  for id in "${!predecessors[@]}"; do
    successor_name=${predecessors[$id]#* }
    record_predecessor "$successor_name" "$id"
    if [[ $successor_name != "$service" ]]; then
      others+=("$id")
    fi
  done
  ((${#others[@]} > 0)) || return 0
  { disable_restart "${others[@]}" && change_container stop "${others[@]}"; } ||
    die "$failed" "failed to stop the other containers of ${adopts[0]%%/*}"
}

# --- After the action ---

# Waits for the container, and then commits the action. If it is unhealthy, `abort` starts the previous container,
# without waiting for its health, and exits with status 1. The exceptions are a container that may only lack its peers
# (see may_lack_peers), and one that stays on trial. Then nothing is rolled back, and this returns `waiting`.
confirm_action() {
  local id=${id_of[$service]} treatment=touched status=0
  case $action:$phase:${options[trial]} in
    add:* | restart:* | replace:* | adopt:*) treatment=started ;;
    keep:unchanged: | keep:unchanged:brief) treatment=untouched ;;
  esac
  if [[ ${options[trial]} != start && -n $promoted_id ]]; then
    await_health "$service" untouched || status=$? # it has settled as the surge container
  elif [[ ${options[trial]} != start ]]; then
    await_health "$service" "$treatment" || status=$?
  fi
  if stays_on_trial "$status"; then
    leave_on_trial
    return "$waiting"
  fi

  if ((status == failed)); then
    abort "container $service is unhealthy (state: $(describe_state "$id" "$health"))"
  elif ((status != waiting)) && [[ $treatment != untouched ]] && is_running "$id" &&
    ! wait_until "${options[wait]}" run_drift_check; then
    abort "container $service fails its \`drift_check\`: $check_message"
  fi

  trap - EXIT
  if ((status == waiting)); then
    wait_for_other_hosts
    return "$waiting"
  fi
  if is_running "$id"; then
    log healthy
  else
    log completed
  fi
  commit_action "$id"
}

# stays_on_trial STATUS: tests whether a later run judges the container. STATUS is that of await_health. An adopted
# container that is healthy now may still crash before the rest of its project has started.
stays_on_trial() {
  case ${options[trial]}:$1 in
    start:* | brief:"$waiting") return 0 ;;
    brief:"$converged") [[ $phase == adopting ]] ;;
    *) return 1 ;;
  esac
}

leave_on_trial() {
  local reason='started; its health is checked after other services have started'
  if has_disturbed_service; then
    record_inputs # --trial=judge resumes from here, and can still roll back
  else
    commit_phase
  fi
  trap - EXIT
  flush_host
  log "$reason"
  report_flag unfinished
  report_waiting "$reason"
}

wait_for_other_hosts() {
  local reachable="$reachable_count of ${#hosts[@]} hosts are reachable on port $ready_port"
  if ((${#missing_peers[@]} > 0)); then
    log "$reachable; $(advice 'run this script on' 'deploy to') ${missing_peers[*]}"
    report_waiting "$reachable, but not ${missing_peers[*]}"
  else
    show_log "$service"
    report_waiting 'the new container is not healthy, but may only lack a quorum'
  fi
  yield_gate
  if has_two_containers; then
    record_inputs # the next run resumes from here, and can still roll back
  else
    commit_phase
  fi
  flush_host
}

# Gives up the ability to roll back.
commit_phase() {
  if [[ $phase != unchanged ]]; then
    trap '' INT TERM HUP
    commit_inputs
  fi
  if [[ $phase == adopting ]]; then
    end_adoption
  fi
  end_phase
  if [[ ${options[adopt]} == yes ]]; then # with --adopt=any, the deployment ends the adoptions
    end_adoptions completed
  fi
}

# commit_action ID: removes what only a rollback would have needed, and records the new state.
commit_action() {
  local id=$1 committed=$action:$phase
  if exists "$service.prev"; then
    trap '' INT TERM HUP
    remove_previous # before its files, because recovery.sh would restore it as long as it exists
  fi
  commit_phase
  record_image || log_error "cannot write to ${path_of[state]%/*}: a cleanup may remove the previous image"
  if exists "$service.surge" && [[ -z ${options[keep_surge]} ]]; then
    remove_surge
  fi
  write_names replace
  commit_network
  leave_gate works || return "$waiting" # the action is committed, but the gate keeps its lock while a member is missing
  if [[ $action != keep || ${options[trial]} == judge ]]; then
    show_manual_steps
  fi

  inspect_role "$service"
  record_applied_settings "$id" || log_error "cannot write to ${path_of[state]%/*}"
  record_volumes rename
  record_anonymous_volumes "$id"
  (record_volume_uses "$id") || log_error "cannot record how $service uses its volumes"
  record_volume_contents
  if [[ $committed != keep:unchanged ]]; then
    flush_action "$id"
  fi
  if [[ $id == "$promoted_id" ]]; then
    report_flag promoted
  fi
  report_process "$id"
  report_uptime "$id" # also without a change: an earlier run may have started it and waited for its peers
  print_service_report "$action"
}

# flush_action ID: a service that has completed does not run again, so its results must be on the disk too.
flush_action() {
  local id=$1
  if ! is_running "$id"; then
    flush_mounts "$id"
  fi
  flush_host
}

remove_previous() {
  remove_timer "$service" # the previous container may be that of a job
  if exists "$service.failed"; then
    remove_container "$service.failed" || true
  fi
  remove_container "$service.prev" || die "$failed" "cannot remove $service.prev" # last, so that its log is the newest
}
