# shellcheck shell=bash
# Recovering from a run that was killed, or that is waiting for other hosts, or has left its container on trial.
#
# A replacement passes through these states; see `replace` in up.sh. Each is recognized by the containers that exist:
#
#   SERVICE   .next   .prev
#   old       new                 Remove the new one. Start the old one, if it was stopped for the replacement.
#             new     old         Remove the new one, and restore the old one.
#   new               old         If the new one is running and still desired, resume. Otherwise restore the old one.
#                     old         A rollback was interrupted. Restore the old one.
#
# A surge container that is promoted takes the place of .next, but is never removed here, because it may have requests.
import common/messages docker/containers docker/flush host/removal service/container/completion
import service/container/containers service/container/limits service/container/options service/container/phase
import service/container/settings service/inputs/inputs service/decision service/gate service/rollback service/surge

# Tests whether `recover` has anything to do.
was_interrupted() {
  exists "$service.next" || exists "$service.prev" || is_adoption_unfinished || was_stopped_for_promotion
}

was_stopped_for_promotion() {
  exists "$service" && ! exists "$service.prev" && has_promotable_surge && was_stopped_for_replacement
}

# Leaves either one container, or a new one on trial with `phase` set accordingly.
recover() {
  local had_previous_copies=''
  if ! was_interrupted; then
    if [[ ${options[trial]} == judge ]] && has_previous_copies; then
      begin_phase restarting
    fi
    return 0
  fi
  if has_previous_copies; then
    had_previous_copies=yes
  fi

  if exists "$service.next"; then
    recover_unstarted
  elif was_stopped_for_promotion; then
    try_restore_previous recovery
  fi
  if exists "$service.prev"; then
    recover_replacement
  fi
  if is_adoption_unfinished; then
    recover_adoption
  fi
  flush_host

  find_service_containers
  if [[ -n $had_previous_copies ]]; then
    find_inputs strict # restoring the copies may have changed the secrets that are read from them
  fi
}

# Removes a new container that was never started.
recover_unstarted() {
  require_managed "$service.next"
  if exists "$service" && ! exists "$service.prev" && was_stopped_for_replacement; then
    try_restore_previous recovery
  fi
  log "recovering from an interrupted run: removing $service.next, which was never started"
  remove_container --force "$service.next" || die "$failed" "cannot remove $service.next"
}

# A replacement sets the restart policy to `no` just before it stops a container.
was_stopped_for_replacement() {
  inspect_role "$service"
  local id=$REPLY
  is_managed "$id" && [[ ${container[$id.restart]} == no ]] || return 1
  applied_setting "$id" restart
  [[ $REPLY != no ]]
}

# can_resume ID: tests whether only the health check of an inspected new container remains.
can_resume() {
  is_managed "$1" && needs_no_replacement "$1" || return 1
  [[ ${options[trial]} == judge ]] || is_running "$1" || has_completed "$1"
}

recover_replacement() {
  local id=${id_of[$service]-}
  require_managed "$service.prev"
  if [[ -n $id ]]; then
    require_managed "$service"
    if can_resume "$id"; then
      begin_phase replacing
      return 0
    fi
    enter_gate "$id" || exit "$waiting" # it never passed a health check, but the quorum may depend on it
    log "recovering from an interrupted run: removing the new container, which never passed a health check"
    set_aside_failed || die "$failed" "cannot remove $service"
  fi

  log "recovering from an interrupted run: restoring $service.prev"
  rename_container "$service.prev" "$service" || die "$failed" "cannot rename $service.prev"
  find_service_containers
  try_restore_previous recovery # now, so that the service runs even if the rest of this run fails
  remove_set_aside "$id"
}

recover_adoption() {
  local id=${id_of[$service]-}
  begin_phase adopting
  if [[ -n $id ]] && is_managed "$id"; then
    inspect_role "$service"
    if can_resume "$id"; then
      return 0
    fi
    enter_gate "$id" || exit "$waiting" # the quorum may depend on it
  fi
  log "recovering from an interrupted adoption"
  roll_back_adoption recovery
}
