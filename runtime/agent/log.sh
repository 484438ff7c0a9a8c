# shellcheck shell=bash
# The log, the report and the exit status of provision.sh.
import agent/services agent/values common/lists common/messages common/paths common/report common/this_host

# Ignore the caller's environment: the agent and apt must be able to read new files, and `cd` must be silent.
umask 022
unset CDPATH

mode=up # or plan or status
result=$converged
quiet=yes                   # cleared by the first message
step='inspecting this host' # the current step, for log_failed_step

# The members of the report; see docs/reference/host-reports.md.
changes=() notes=() removals=() restarts=()

set_mode() { mode=$1; }
set_step() { step=$1; }
add_note() { notes+=("$1"); }
add_removal() { removals+=("$1"); }

# add_restart APP
add_restart() {
  if ! is_listed "$1" ${restarts[@]+"${restarts[@]}"}; then
    restarts+=("$1")
  fi
}

# finish STATUS: writes the changes to the disk, and exits deliberately. The script's EXIT trap reports any other exit
# with log_failed_step.
finish() {
  trap - EXIT
  if [[ $mode == up ]] && ((${#changes[@]} > 0)); then
    # An old agent's sync has no options.
    sync -f "$state_root" "$system_root/etc" 2>/dev/null || sync || die "$failed" "cannot write the changes to the disk"
  fi
  exit "$1"
}

# abort STATUS MESSAGE...: prints an error and finishes.
abort() {
  log_error "${@:2}"
  finish "$1"
}

log_failed_step() { log_error "step failed: $step. Fix the error above and $run_again"; }

# Exits unless this is the only run that changes the agent. Descriptor 9 holds the lock.
lock_agent() {
  ((EUID == 0)) || abort "$could_not_run" "run this script as root"
  require_known_layout
  make_run_directory
  exec 9>"${path_of[agent_lock]/<agent>/$program}"
  flock -n 9 || abort "$could_not_run" "another run is in progress"
}

log_progress() {
  quiet=''
  if [[ $mode != status ]]; then
    print_line "$host: $*"
  fi
}

log_change() {
  changes+=("$*")
  log_progress "$*"
}

# begin_change MESSAGE...: reports a change. Returns 0 if the caller should apply it, and 1 in a dry run.
begin_change() {
  step=$*
  log_change "$*"
  [[ $mode == up ]]
}

# remind MESSAGE...: reports a manual step that does not hold up this run.
remind() {
  notes+=("$*")
  log_progress "manual step: $*"
}

manual_step() {
  remind "$*"
  result=$waiting
}

# conclude STATUS: prints the report of a complete run, and exits. $failed means that the agent is down.
conclude() {
  local status=$1 action=keep health=running
  [[ -n $report_fd ]] || finish "$status"
  if ((${#changes[@]} > 0)); then
    action=provision
  fi
  if ((status == failed)) || ! is_active "$program"; then
    health=down
  fi

  report_string action "$action"
  report_string health "$health"
  report_list changes ${changes[@]+"${changes[@]}"}
  report_list notes ${notes[@]+"${notes[@]}"}
  report_list removals ${removals[@]+"${removals[@]}"}
  report_list restarts ${restarts[@]+"${restarts[@]}"}
  if [[ $mode == up ]] && ((status == waiting)); then
    report_string waiting "${notes[0]}"
  fi
  print_report agent "$pool"

  [[ $mode == up ]] || finish "$converged"
  finish "$status"
}

# Ends --status if the agent is not running.
status_of_stopped() {
  if is_active "$program"; then
    return 0
  fi
  print_line "$host: $program is not running"
  log_change "restart: $program"
  conclude "$failed"
}

abort_without_pin() {
  abort "$failed" \
    "$pool is skipped: herd.lock does not pin package $package_name; run \`herdc lock\` and then \`herdc build\`"
}
