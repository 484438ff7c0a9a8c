# shellcheck shell=bash
# The commands that only look at a service: --dry-run, --status, and both with --json.
import common/messages common/outcomes common/report common/untrusted docker/containers host/inventory
import service/container/adoptable service/container/changes service/container/completion service/container/containers
import service/container/options service/container/phase service/container/settings service/container/stop
import service/volumes/contents service/volumes/data_guards service/volumes/volumes service/blockers service/decision
import service/gate service/health service/outcomes service/recovery service/reports

# Finds the service's containers. In a probe, Docker has already been asked.
look_at_containers() {
  reuse_inventory
  find_service_containers
}

# Implements --dry-run.
plan_service() {
  look_at_containers
  refuse_if_kept_stopped
  require_adoptable
  check_volumes
  require_kept_data
  log_missing_volumes
  if was_interrupted; then
    log "a previous run was interrupted or is waiting for other hosts;" \
      "$(advice 'a run without --dry-run' 'a deployment') resumes it first"
  fi
  assume_recovered
  decide
  require_safe_start
  log_decision
}

# Implements --status. Returns 0 if the service is up to date, is healthy and passes its checks, 3 if it is only
# unhealthy, and otherwise 1.
show_status() {
  local id state definition_state='up to date'
  look_at_containers
  if ! exists "$service"; then
    log absent
    return "$failed"
  fi
  decide
  id=${id_of[$service]}
  check_health "$id"
  state=$(describe_state "$id" "$health")
  if has_completed "$id"; then
    state=completed
  fi

  if [[ $action != keep && $action != restart ]]; then
    definition_state="out of date ($action)"
  fi
  log "$state, started ${container[$id.started]%.*}, definition $definition_state"
  show_check_output
  if [[ ${container[$id.restarts]} != 0 ]]; then
    log "Docker has restarted the container ${container[$id.restarts]} times"
  fi
  check_service_outcomes

  if [[ $action != keep || -n $has_failed_check ]]; then
    return "$failed"
  elif [[ $state == completed ]]; then
    return "$converged"
  elif ! is_running "$id" || is_crashing "$id"; then
    return "$failed"
  elif [[ $health != healthy && $health != none ]]; then
    return "$waiting"
  fi
}

# Implements --dry-run and --status with --json.
describe_service() {
  look_at_containers
  require_adoptable
  check_volumes
  if is_unfinished; then
    report_flag unfinished
  fi
  decide
  if is_adopting_project; then
    report_flag adopts
    report_needs_planner 'it replaces a Compose project'
  fi
  if [[ -n ${HERD_SECRETS-} ]]; then # a deployment is about to follow
    require_data_in_place
    refuse_if_kept_stopped
    require_safe_start
  elif is_kept_stopped; then
    forget_changes
    add_change "stopped on request; \`herdc start $(quoted "$service")\` starts it"
  fi

  if exists "$service"; then
    report_container "${id_of[$service]}"
    if [[ -n ${HERD_SHOW_LOG-} ]]; then # the playbook has seen it crash
      show_log "$service"
    fi
  else
    report_string health absent
  fi
  if [[ $action == add || $action == restart || $action == replace ]]; then
    report_blockers
  fi
  report_missing_images
  report_emptied_volumes
  print_service_report "$action"
  if [[ -n ${options[checks]} ]]; then
    check_service_outcomes
  fi
}

# Tests whether this service is one of several that are about to replace a Compose project, or have begun to.
is_adopting_project() {
  [[ ${#adopts[@]} -gt 1 && -n ${options[adopt]} ]] || return 1
  ((${#predecessors[@]} > 0)) || is_adoption_unfinished
}

# Tests whether another run is needed even if nothing differs.
is_unfinished() {
  if was_interrupted || exists "$service.surge"; then
    return 0
  fi
  exists "$service" && is_outcome_unreported && inspect_role "$service" && needs_no_replacement "$REPLY"
}

# report_container ID
report_container() {
  local id=$1 state=${container[$1.state]} leader_status=0
  check_health "$id"
  report_process "$id"
  report_string image "${container[$id.image]}"
  is_leader || leader_status=$?
  if ((leader_status == 0)); then
    report_flag leader
  fi

  if is_broken "$id"; then
    report_flag broken
  fi

  if has_completed "$id"; then
    report_string health completed
  elif [[ $state == exited ]] && is_kept_stopped; then
    report_string health stopped
  elif [[ $state == running || $state == restarting ]] && is_crashing "$id"; then
    report_string health 'crash loop'
  elif ((leader_status == over_limit)); then
    report_string health unhealthy
  elif [[ $state == running && $health != none ]]; then
    report_string health "$health"
  else
    report_string health "$state"
  fi
}
