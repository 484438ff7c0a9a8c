# shellcheck shell=bash
# --- The log and the report of an agent ---

# Ignore the caller's environment: the agent and apt must be able to read new files, and `cd` must be silent.
umask 022
unset CDPATH

mode=up
result=$converged
quiet=yes # cleared by the first message

# The members of the report; see docs/reference/host-reports.md.
changes=() notes=() removals=() restarts=()

# finish STATUS: exits deliberately. at_exit reports any other exit as a failure.
finish() {
  trap - EXIT
  exit "$1"
}

# die STATUS MESSAGE...: prints an error and exits.
die() {
  log_error "${@:2}"
  finish "$1"
}

step='inspecting this host' # the current step, for the message of at_exit

log() {
  quiet=''
  if [[ $mode != status ]]; then print_line "$host: $*"; fi
}

log_change() {
  changes+=("$*")
  log "$*"
}

# begin_change MESSAGE...: reports a change. Returns 0 if the caller should apply it, and 1 in a dry run.
begin_change() {
  step=$*
  log_change "$*"
  [[ $mode == up ]]
}

# Reports a manual step that does not hold up this run.
remind() {
  notes+=("$*")
  log "manual step: $*"
}

manual_step() {
  remind "$*"
  result=$waiting
}

# conclude STATUS: prints the report of a complete run, and exits. $failed means that the agent is down.
conclude() {
  local action=keep health=running
  [[ -n $report_fd ]] || finish "$1"
  ((${#changes[@]} == 0)) || action=provision
  if (($1 == failed)) || ! is_active "$program"; then health=down; fi
  report_string action "$action"
  report_string health "$health"
  report_list changes ${changes[@]+"${changes[@]}"}
  report_list notes ${notes[@]+"${notes[@]}"}
  report_list removals ${removals[@]+"${removals[@]}"}
  report_list restarts ${restarts[@]+"${restarts[@]}"}
  if [[ $mode == up ]] && (($1 == waiting)); then report_string waiting "${notes[0]}"; fi
  print_report agent "$pool"
  [[ $mode == up ]] || finish "$converged"
  finish "$1"
}

# Ends --status if the agent is not running.
status_of_stopped() {
  if is_active "$program"; then return 0; fi
  print_line "$host: $program is not running"
  log_change "restart: $program"
  conclude "$failed"
}
