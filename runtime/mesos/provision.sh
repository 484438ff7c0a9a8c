# shellcheck shell=bash
# The code of slaves/POOL/provision.sh for a Mesos agent.
import agent/address agent/log agent/private_files agent/services agent/values common/files common/messages
import common/project common/report common/this_host mesos/defaults mesos/deployed mesos/differences mesos/init
import mesos/logins mesos/package mesos/registration mesos/values mesos/versions

spread=0                 # the value of --spread, until this run has waited
drained=${HERD_DRAINED-} # machines/deploy.sh sets it after `herdc drain`

provision_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run | --status] [--json] [--drained] [--prune] [--app APP]... [--join] [--wait SECONDS]
       [--monitor SECONDS] [--spread SECONDS]

Provision this host as a Mesos agent of cluster $cluster. The script is idempotent.

It installs Mesos, applies the flags in etc/$program next to this script, and sets the agent's address from the route
to the masters. The agent is restarted only if something changed. Changes that are incompatible with running tasks
require --drained. It also installs the agent's secrets, and the secrets and files of the apps that it can run.

Options:
  --dry-run         Show what would be done
  --status          Print the agent's status and exit with 0 (up to date), 3 (out of date) or 1 (not running or
                    not registered)
  --json            Print a JSON report, and the log on standard error; --status then exits with 0
  --drained         Confirm that the agent has no tasks, and apply the changes that require this
  --prune           Remove the secrets and files that no app on this agent uses any more
  --app APP         Only install the secrets and files of APP, and leave the agent as it is
  --join            Start a new agent without the files of apps, which avoid it until a run without this option;
                    exit with 3 if the agent must wait for a secret
  --wait SECONDS    Timeout for the agent to register with the masters; 0 skips that check
                    (default: $registration_seconds)
  --monitor SECONDS Time for which the agent must stay up after a restart (default: $settle_seconds)
  --spread SECONDS  Stagger the restarts of the pool's agents over this period
  --help            Show this help and exit

Environment:
  HERD_HOST         Name of this host (default: the short host name)
  HERD_SECRETS      Directory with a file for each delivered secret (default: the installed copies)

Exit status: 0 success, 1 failure (the previous configuration, if any, is restored), 2 could not run, 3 a manual step is
required.
END
}

read_options() {
  while (($#)); do
    case $1 in
      --dry-run) set_mode plan ;;
      --status) set_mode status ;;
      --json) start_reports ;;
      --drained) drained=yes ;;
      --prune) enable_prune ;;
      --join) enable_join ;;
      --app)
        [[ -n ${2-} ]] || abort "$could_not_run" "--app requires the name of an app"
        select_app "$2"
        shift
        ;;
      --wait | --monitor | --spread)
        [[ ${2-} =~ ^[0-9]{1,6}$ ]] || abort "$could_not_run" "$1 requires a number of seconds"
        case $1 in # base 10, even with a leading zero
          --wait) set_registration_seconds $((10#$2)) ;;
          --monitor) set_settle_seconds $((10#$2)) ;;
          --spread) spread=$((10#$2)) ;;
        esac
        shift
        ;;
      --help | -h)
        provision_usage
        finish "$converged"
        ;;
      *) abort "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
}

# --- Draining ---

# Lists the IDs of the containers in which an executor or a Docker task runs. The checkpoint cannot show that: it omits
# frameworks without checkpointing, and a stopped agent does not update it. The last component of an executor's sandbox
# is its ID. Source: ClusterD 1.11.0-0.9.0, `executorEnvironment` in src/slave/slave.cpp.
executors() {
  local sandboxes sandbox
  sandboxes=$(realpath -m -- "$(work_directory)")/slaves/
  {
    grep -zhs ^MESOS_DIRECTORY= /proc/[0-9]*/environ | while IFS='=' read -rd '' _ sandbox; do
      if [[ $(realpath -m -- "$sandbox") == "$sandboxes"* ]]; then
        printf '%s\n' "${sandbox##*/}"
      fi
    done || true
    docker ps --format '{{.Names}}' 2>/dev/null |
      sed -nE 's/^mesos-(.*\.)?([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$/\2/p' || true
  } | sort -u
}

# Fails if the changes require a drained agent and this one is not drained.
may_change() {
  local names count
  names=$(draining_differences)
  [[ -n $names ]] || return 0
  if [[ ! -e $(checkpoint) ]] && { [[ -z $has_running ]] || ! is_active "$program"; }; then
    return 0
  fi
  names=${names//$'\n'/, }
  if [[ -z $drained ]]; then
    manual_step "$(advice "drain this agent, then run ${0##*/} --drained" \
      "drain this agent with \`herdc drain\`, and deploy again"): a running agent cannot change $names"
    return 1
  fi
  count=$(executors | wc -l)
  if ((count > 0)); then
    manual_step "wait for $count executors to finish: $(advice --drained 'this change') requires an agent without tasks"
    return 1
  fi
  needs_drain=yes
}

needs_drain='' # set if the changes require a drained agent, and this one is drained
stopped=''     # set when this run stopped the agent

# Deletes the checkpoint, so that the agent registers as a new one. The agent is stopped before the final check for
# executors, so no task can start in between.
delete_checkpoint() {
  [[ -n $needs_drain ]] || return 0
  if [[ $mode == up ]]; then
    stagger_restart # wait while the agent is still running
  fi
  begin_change "drain: delete the checkpoint of $program" || return 0
  if is_active "$program"; then
    stopped=yes && stop_service "$program"
  fi
  if [[ -n $(executors) ]]; then
    start_agent
    manual_step "a task started before $program was stopped; drain the agent first"
    conclude "$waiting"
  fi
  rm -f "$(checkpoint)"
}

# --- Applying changes ---

make_directories() {
  local directory
  for directory in "${desired[work_dir]-}" "${desired[network_cni_config_dir]-}"; do
    if [[ -n $directory && ! -d $directory ]] && begin_change "add: the directory $directory"; then
      mkdir -p "$directory"
    fi
  done
}

# Tests whether the flags on disk differ from the desired ones.
is_different() { [[ -z $is_linked ]] || find_differences present; }

change_files() {
  local before=''
  set_step "writing the flags to $store"
  adopt
  before=$(readlink "$store/current") || true
  if [[ -n $before && ! -e $store/untried ]]; then
    replace_link "$before" "$store/previous"
  fi
  mkdir -p "$store"
  : >"$store/untried" # removed once the agent has stayed up with these flags
  write_version
  link
}

stagger_restart() {
  ((spread > 0)) || return 0
  log_progress "waiting $((spread * host_index / host_count)) s before the restart (--spread)"
  sleep "$((spread * host_index / host_count))" 9>&- # an orphaned sleep must not hold the lock
  spread=0
}

roll_back() {
  local before rejected
  if ! before=$(readlink "$store/previous"); then
    log_error "no previous flags to roll back to; the new flags remain in /etc/$program"
    return 0
  fi
  set_step "rolling back to the previous flags in $store/$before"
  rejected=$(readlink "$store/current")
  replace_link "$before" "$store/current"
  link
  rm -f "$store/untried"
  log_error "rolled back to the previous flags; the failed ones are in $store/$rejected"
  start_agent || true
}

restart_agent() {
  begin_change "restart: $program" || return 0
  stagger_restart
  forget_registration
  # Missing masters are no reason to roll back.
  if start_agent && stays_up &&
    { await_registration || { [[ $registered != unlisted ]] && is_active "$program"; }; }; then
    write_running
    accept_agent_files
    return 0
  fi
  if is_active "$program" && [[ $registered == unlisted ]]; then
    log_error "$(registration_problem) after $registration_seconds s; see the logs of both"
  else
    log_error "$program did not stay up; see its log"
  fi
  local restored=''
  if has_previous_agent_files && restore_agent_files; then
    log_error "rolled back to the previous secrets and variables"
    restored=yes
  fi
  if [[ -n $changed || -e $store/untried ]]; then
    roll_back
  elif [[ -n $restored ]]; then
    start_agent || true
  fi
  finish "$failed"
}

changed='' # set if the flags on disk change

apply_changes() {
  may_change || return 0
  check_link_paths || return 0
  check_defaults || return 0
  disable_service zookeeper
  disable_service mesos-master
  install_drop_in
  install_package
  if [[ $mode == up ]]; then
    read_present # the package may have installed files
  fi
  make_directories
  check_defaults || return 0 # again, with the files that the package installed
  declare_masters
  install_agent_files
  delete_checkpoint
  if is_different; then
    changed=yes
    if [[ $mode == up ]]; then
      change_files
    fi
  fi
  if [[ -n $changed$private_changed || -z $has_running || $registered == unlisted ]] || find_differences running ||
    ! is_active "$program"; then
    restart_agent
  fi
  [[ $mode == up ]] || return 0
  remove_old_versions
  [[ $registered != 'no leader' ]] || abort "$failed" "$(registration_problem)"
}

# Prints the status of a running agent. Must be called after apply_changes has reported any pending changes.
status_of_running() {
  if [[ -n $(registration_problem) ]]; then
    print_line "$host: $program is running, but $(registration_problem)"
    add_note "$(registration_problem)"
    conclude "$failed"
  elif [[ -z $quiet ]]; then
    print_line "$host: $program is running, but out of date (see --dry-run)"
    conclude "$waiting"
  fi
  print_line "$host: $program is running and up to date, with ip $ip"
  conclude "$converged"
}

# Cleans up after an interrupted run.
repair() {
  rm -rf "$store/new"
  if [[ ! -e /etc/$program && -L $store/current ]]; then
    link
  fi
}

# shellcheck disable=SC2317  # called by the trap
at_exit() {
  restore_hold
  log_failed_step
  if [[ -n $stopped ]] && ! is_active "$program"; then
    start_agent || log_error "$program IS NOT RUNNING on $host"
  fi
  exit "$failed"
}

provision_main() {
  trap at_exit EXIT
  trap '' PIPE
  locate_pool
  locate_store
  read_options "$@"
  require_pinned_package
  require_release_of_package
  find_agent_host
  find_ip
  require_systemd
  if [[ $mode == up ]]; then
    lock_agent
    repair
  fi
  read_desired
  read_present
  read_running
  choose_baseline
  choose_deployed_attribute
  if [[ $mode == status ]]; then
    status_of_stopped
  fi
  report_if_avoided
  read_private_entries
  add_credential_files
  install_app_files
  if ((${#only_apps[@]} == 0)); then
    report_differences present
    if is_active "$program"; then
      read_registration
    fi
    apply_changes
  fi
  if [[ $mode == status ]]; then
    status_of_running
  fi
  if [[ -n $quiet ]]; then
    log_progress keep
  fi
  if [[ $mode != up ]]; then
    conclude "$converged"
  fi
  conclude "$result"
}
