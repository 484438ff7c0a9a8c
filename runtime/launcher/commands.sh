# shellcheck shell=bash
# What each mode does with the current app or job, once its live state and its definition have been read.
import common/messages launcher/current launcher/data launcher/elsewhere launcher/engine launcher/health launcher/mounts
import launcher/options launcher/owners launcher/process launcher/report launcher/state launcher/tables

readonly postponed=4   # the result for an app that is waited for last, and for everything that depends on it
declare -gA results=() # the exit status of each launch, by name
may_postpone=yes

# select_workload ROW: makes a row of `workloads` the current app or job.
select_workload() {
  set_current "$1"
  reset_state
  reset_report
  use_substitute ''
  engine select
}

# set_result STATUS: records how the launch of the current app or job has ended.
set_result() { results[$name]=$1; }

stop_postponing() { may_postpone=''; }

# Sets `method` and writes $work/changes. An outdated record needs a launch even if the scheduler's copy is up to date.
decide() {
  : >"$work/changes"
  if [[ $kind == app ]]; then
    find_excuses
  fi
  choose_count
  engine compare
  if [[ -z $exists ]]; then
    if [[ $method != run ]]; then
      set_method add
    fi
    : >"$work/changes"
    return 0
  fi

  if [[ ! -s $work/changes ]] && has_source_changed; then
    add_change 'the definition differs from the last submitted one'
  fi
  if [[ $mode == launch ]]; then
    if [[ -z $owner ]]; then # no deployment has checked its images
      add_change "owner: $(describe_owner "$own_identity")"
    elif [[ $owner != "$own_identity" ]]; then
      add_imageless_change "owner: $(describe_owner "$owner") -> $(describe_owner "$own_identity")"
    fi
    if [[ ! -s $work/changes && $recorded_count != "$declared_count" ]]; then
      add_imageless_change "recorded instances: ${recorded_count:-none} -> $declared_count"
    fi
    if [[ ! -s $work/changes && $recorded_excuses != "$excuses" ]]; then
      add_change "the recorded transient volumes or \`previous\` lines change"
    fi
    if [[ $kind == app && $method != replace ]] && is_among "${restarted[@]}"; then
      set_method restart
    fi
  fi
  if [[ $method == keep && -s $work/changes ]]; then
    set_method 'update in place'
  fi
}

# Succeeds if no dependency has failed or is postponed.
has_launched_dependencies() {
  local other
  for other in ${dependencies[$name]-}; do
    [[ ${results[$other]-0} == 0 ]] || return 1
  done
}

# Exits if a dependency has failed and this launch would change something. Exits with `postponed` for an unchanged app
# that is not healthy, and for its dependents, because the launch of another app may repair it.
check_dependencies() {
  local other
  for other in ${dependencies[$name]-}; do
    case ${results[$other]-0} in
      0) ;;
      "$postponed") exit "$postponed" ;;
      *)
        [[ $method == keep ]] ||
          abort "${results[$other]}" "$id is skipped, because it depends on $other, which has failed"
        ;;
    esac
  done
  if [[ -n $may_postpone && $kind == app && $method == keep && $health != healthy ]]; then
    exit "$postponed"
  fi
}

# Exits if this launch would submit a tag in place of a recorded or signed build. Every host can move a tag.
require_digest() {
  [[ $method != keep && -n ${missing_digests[$name]-} ]] || return 0
  abort "$failed" "$id is refused, because the digest of image ${missing_digests[$name]} is not recorded;" \
    "run \`herdc build --images\`, or \`herdc deploy\` if the project signs its builds"
}

command_launch() {
  remember_count
  decide
  require_digest
  if [[ $kind == app ]]; then
    find_health
  fi
  if [[ -z $dry_run ]]; then
    check_dependencies
  fi
  if [[ $method == keep && $health == unhealthy && -z ${given[wait]-} ]]; then
    start_deadline 120 # an app that is neither changed nor being deployed has no image to pull
  fi

  guard_first_launch
  guard_mounts
  guard_data
  announce
  if [[ -z $dry_run ]]; then
    destroy_instances
    engine apply
    engine wait
    mark_existing
  fi
  if [[ -n $json && $kind == job ]]; then
    find_health
  fi
}

command_status() {
  decide
  find_health
  explain_status
  announce
  if [[ $method != keep || $health == failed ]]; then
    raise "$failed"
  elif [[ $kind == app && $health != healthy ]]; then
    raise "$waiting"
  fi
}

command_rollback() {
  [[ -n $exists ]] || abort "$could_not_run" "cannot roll back $id: it is not deployed"
  if [[ $kind == app ]]; then
    find_health
  fi
  prepare_rollback
  [[ -z $blocker ]] || abort "$could_not_run" "cannot roll back $id: $blocker"

  set_method 'roll back'
  guard_mounts
  guard_data
  announce
  [[ -z $dry_run ]] || return 0
  engine restore
}

command_run() {
  [[ $kind == job ]] || abort "$could_not_run" "$id is an app, and --run requires a job"
  decide
  [[ $method == keep ]] || abort "$could_not_run" "this version of $id is not deployed"

  set_method run
  announce
  [[ -z $dry_run ]] || return 0
  engine run
}

command_exec() {
  [[ $kind == app ]] || abort "$could_not_run" "$id is a job, and $(advice --exec "\`herdc exec\`") requires an app"
  [[ -n $exists ]] || abort "$could_not_run" "$id is not deployed"
  [[ -z $dry_run ]] || return 0
  if ((${#arguments[@]} > 0)); then
    engine exec "${arguments[@]}" || exit
  else
    engine exec /bin/sh -c 'command -v bash >/dev/null && exec bash; exec sh' || exit
  fi
}

run_command() {
  case $mode in
    launch) command_launch ;;
    status) command_status ;;
    rollback) command_rollback ;;
    run) command_run ;;
    exec) command_exec ;;
    logs) engine logs ;;
  esac
}
