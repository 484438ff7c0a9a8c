# shellcheck shell=bash
# The app or job that the launcher is handling, and the deadline for it.
import common/messages launcher/options launcher/process launcher/tables

name='' scheduler='' kind='' details='' # the columns of its row in `workloads`; `kind` is app or job
id=''                                   # the engine's name for it; with --drain and --undrain, that of the agent
agent_address=''                        # the address of that agent

wait_seconds=0
deadline=0 # a value of SECONDS

# set_current ROW: ROW has the form of those in `workloads`.
set_current() {
  read -r name scheduler kind details <<<"$1"
  start_deadline "${given[wait]:-${default_waits[$name]:-$default_wait}}"
}

# set_current_agent NAME
set_current_agent() {
  scheduler=${given[scheduler]:-${schedulers[0]%% *}}
  set_id "$1"
  start_deadline "${given[wait]:-$default_wait}"
  read -r agent_address _ < <(getent ahostsv4 "$id") || agent_address=$id
}

set_scheduler() { scheduler=$1; }

set_id() {
  id=$1
  set_log_prefix "$id"
}

# is_among WORD...: tests whether a word is the name or the ID of the current app or job.
is_among() {
  local word
  for word in "$@"; do
    [[ $word != "$name" && $word != "$id" ]] || return 0
  done
  return 1
}

is_selected() { [[ ${#selected[@]} == 0 || -n ${selected_words["=$name"]-}${selected_words["=$id"]-} ]]; }

# start_deadline SECONDS
start_deadline() {
  wait_seconds=$1
  deadline=$((SECONDS + wait_seconds))
}

# A short --wait must not interrupt a rollback.
start_rollback_deadline() { start_deadline "$((wait_seconds > default_wait ? wait_seconds : default_wait))"; }

# pause WHAT: sleeps for a second, or exits if the deadline has passed.
pause() { pause_until "$deadline" "$1"; }

# pause_until DEADLINE WHAT
pause_until() {
  ((SECONDS < $1)) || abort "$waiting" "timed out after $wait_seconds seconds: $2"
  sleep 1
}
