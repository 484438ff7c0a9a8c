# shellcheck shell=bash
# Undoing a run that has failed or was interrupted by a signal. phase.sh tells what there is to undo.
import common/messages common/this_host docker/client docker/containers docker/flush host/adoptions host/removal
import service/container/containers service/container/limits service/container/options service/container/phase
import service/container/settings service/inputs/copies service/inputs/inputs service/inputs/reload service/create
import service/gate service/health service/surge

# abort REASON [STATUS]: rolls back and exits, by default with status 1. After a signal, REASON is `interrupted`.
abort() {
  local reason=$1 status=${2:-$failed}
  trap '' INT TERM HUP
  trap - EXIT
  set +e # attempt every remaining step, even if one fails
  log_error "$reason"
  if ! wait_for_docker; then
    if has_two_containers; then
      die "$failed" "$service IS NOT RUNNING on $host; $run_again when Docker responds"
    fi
    die "$failed" "$service may not be running on $host; $run_again when Docker responds"
  fi

  read_service_containers # the failed command may have taken effect
  if exists "$service" && [[ $reason != interrupted ]]; then
    show_log "$service"
  fi
  if exists "$service.next"; then
    remove_container --force "$service.next"
  fi
  undo_phase "$reason"
  if [[ ${options[adopt]} == yes ]]; then # with --adopt=any, the deployment restores the whole project
    end_adoptions restore
  fi

  if [[ $reason == interrupted ]]; then
    leave_gate back
  else
    leave_gate failed
  fi
  (flush_host) # its failure must not change the status
  exit "$status"
}

# abort_on_exit STATUS: the EXIT trap. Rolls back after an unexpected exit, such as on a full disk. Status 3 leaves a
# consistent state.
abort_on_exit() {
  if [[ $1 != "$waiting" && $phase != unchanged ]]; then
    abort "a command failed"
  fi
}

# undo_phase REASON
undo_phase() {
  local has_wrong_files=''
  [[ $phase != unchanged && $phase != approved ]] || return 0
  restore_inputs || has_wrong_files=yes
  if ! has_two_containers; then
    restore_settings "${id_of[$service]-}" || log_error "failed to restore these settings of $service"
  fi
  case $phase in
    starting | restarting)
      if has_inputs; then
        change_container restart "$service"
      fi
      ;;
    reloading)
      if [[ -n $has_wrong_files ]]; then
        log_error "$service was not reloaded with the previous files; $run_again"
      elif has_crashed_since_noted "${id_of[$service]-}"; then
        restart_after_crash
      elif reload_service; then
        log "reloaded with the previous files"
      else
        log_error "could not verify that the service reloaded the previous files"
      fi
      ;;
    updating)
      if has_crashed_since_noted "${id_of[$service]-}" &&
        is_running_state "${container[${id_of[$service]}.state]}"; then
        restart_after_crash
      fi
      ;;
    replacing) roll_back_replacement "$1" ;;
    adopting) roll_back_adoption "$1" ;;
  esac
}

# Docker counts crashes until the next manual start, so those of the undone change would count against what is restored.
restart_after_crash() {
  if change_container restart "$service"; then
    log "restarted with the previous configuration"
  else
    log_error "failed to restart $service with the previous configuration; $run_again"
  fi
}

# --- Replacements ---

# roll_back_replacement REASON
roll_back_replacement() {
  local reason=$1 new_id=''
  log_error "rolling back to the previous container"
  if exists "$service.prev"; then
    if exists "$service"; then
      new_id=${id_of[$service]}
      demote "$new_id" || set_aside_failed
    fi
    rename_container "$service.prev" "$service"
  fi

  read_service_containers
  if exists "$service"; then
    try_restore_previous "$reason"
  else
    log_error "no previous container $service to roll back to: $service IS NOT RUNNING on $host; $run_again"
  fi

  if [[ $reason == interrupted ]]; then
    remove_set_aside "$new_id"
  elif is_set_aside "$new_id"; then
    keep_log "$service.failed"
    log_error "the new container is kept as $service.failed"
  fi
}

# Stops the new container, and frees the service's name by renaming it to SERVICE.failed. Removing it now would prolong
# the outage, because its log is read first. Fails if it still has the name.
set_aside_failed() {
  disable_restart "$service" || true
  change_container stop "$service" || true
  if exists "$service.failed"; then
    remove_container --force "$service.failed" || true
  fi
  # A container that keeps crashing accepts the update only now. Without it, it would start with dockerd.
  { disable_restart "$service" && rename_container "$service" "$service.failed"; } ||
    remove_container --force "$service"
}

# is_set_aside ID: tests whether a container is SERVICE.failed. ID may be empty.
is_set_aside() { [[ -n $1 && ${container_named[$service.failed]-} == "$1" ]]; }

# remove_set_aside ID: removes a container if it is SERVICE.failed. If that fails, the next replacement does.
remove_set_aside() {
  if is_set_aside "$1"; then
    remove_container --force "$service.failed" || true
  fi
}

# try_restore_previous REASON: restores the files and the restart policy of the previous container, which has its name
# back, and starts it. A failure is only logged. REASON is that of `abort`, or `recovery`.
try_restore_previous() {
  require_managed "$service"
  applied_setting "$REPLY" restart
  local policy=${REPLY:-always}
  restore_inputs || log_error "the previous container does not have all its previous files; $run_again"
  change_container update --restart="$policy" "$service" || true
  if is_finished; then
    log "the previous container is back; it had completed"
  elif start_again "$1"; then
    log "the previous container is running again"
  else
    log_error "failed to start the previous container (see Docker's error above): $service IS NOT RUNNING on $host"
  fi
}

# Tests whether the container that has the service's name again had run to its end, so that it must not run twice.
is_finished() {
  local id=${container_named[$service]-}
  [[ -n $id ]] && inspect_containers "$id" && has_finished "$id"
}

# start_again REASON: starts the container. After a signal, a stop may still be in progress and has to finish first.
start_again() {
  if [[ $1 == interrupted ]]; then
    change_container stop "$service"
  fi
  start_container "$service"
}

# --- Adoptions ---

# roll_back_adoption REASON
roll_back_adoption() {
  local new_id=''
  log_error "rolling back to the unmanaged container"
  if exists "$service.pre-herd"; then
    if exists "$service"; then
      new_id=${id_of[$service]}
      set_aside_failed
    fi
    rename_container "$service.pre-herd" "$service"
  fi

  adopted_restart_policy
  change_container update --restart="$REPLY" "$service"
  is_finished || start_again "$1" ||
    log_error "failed to start the unmanaged container (see Docker's error above): $service IS NOT RUNNING on $host"
  end_adoption
  remove_set_aside "$new_id"
}
