# shellcheck shell=bash
# The steps of every ENGINE/launch.sh. engine.sh lists the functions that an engine supplies.
import common/messages common/pins launcher/commands launcher/current launcher/engine launcher/mounts
import launcher/options launcher/owners launcher/process launcher/report launcher/state launcher/survey launcher/tables

connected=''               # the scheduler that requests go to
declare -gA is_declared=() # by SCHEDULER/NAME
postponed_rows=()
has_failed=''

# Prepares the requests to the current scheduler.
connect() {
  local row
  [[ $connected != "$scheduler" ]] || return 0
  for row in "${schedulers[@]}"; do
    if [[ ${row%% *} == "$scheduler" ]]; then
      engine connect "${row:${#scheduler}+1}"
    fi
  done
  connected=$scheduler
}

# --- Declared apps and jobs ---

# Runs the command on the current app or job, and reports it. `connect` must have been called.
handle_connected() {
  engine fetch
  if [[ $mode == launch && -z $exists ]] && declares_data; then
    (find_orphaned_data)
    engine fetch # the subshell has overwritten its files
  fi
  check_owner
  if [[ -n $error ]]; then
    announce
    raise "$could_not_run"
  else
    engine read
    run_command
  fi
  report
}

# launch_isolated ROW: launches the current app or job in a subshell, so that its failure does not stop the others.
launch_isolated() {
  local row=$1 code=0
  handle_connected &
  add_stream "$!"
  wait "$!" || code=$?
  forget_streams

  set_result "$code"
  case $code in
    0) ;;
    "$postponed") postponed_rows+=("$row") ;;
    "$failed" | "$waiting") raise "$code" && has_failed=yes ;;
    *) exit "$code" ;;
  esac
}

# handle_unchanged ROW: handles the current app or job with the findings of a survey.
handle_unchanged() {
  use_substitute answer_from_survey
  if is_read_only || has_launched_dependencies; then
    handle_connected
    set_result 0
  else
    launch_isolated "$1"
  fi
  use_substitute ''
}

# handle_declared ROW: ROW must be the current app or job.
handle_declared() {
  if has_finding; then
    handle_unchanged "$1"
  elif [[ $mode == launch && -z $dry_run ]]; then
    connect
    engine ping || true # the subshell could not remember which address works
    launch_isolated "$1"
    if [[ ${results[$name]} != "$postponed" ]]; then
      forget_findings
    fi
  else
    connect
    handle_connected
  fi
}

# handle_rows ROW...
handle_rows() {
  local i
  local -a rows=("$@")
  for i in "${!rows[@]}"; do
    select_workload "${rows[i]}"
    : >"$work/changes"
    if [[ $mode == launch ]] && ! require_pins "$name"; then
      set_method keep
      set_notes "skipped: herd.lock does not pin ${missing_pins[$name]}"
      raise "$failed"
      report
      continue
    fi
    if needs_survey; then
      connect
      take_survey "${rows[@]:i:largest_survey}"
      start_deadline "$wait_seconds"
    fi
    handle_declared "${rows[i]}"
  done
}

handle_all_declared() {
  local row
  local -a rows=()
  for row in "${workloads[@]}"; do
    select_workload "$row"
    is_declared["$scheduler/$name"]=yes
    if [[ $mode != remove && ${given[scheduler]:-$scheduler} == "$scheduler" ]] && is_selected; then
      rows+=("$row")
    fi
  done

  handle_rows "${rows[@]}"
  stop_postponing
  handle_rows "${postponed_rows[@]}"
}

# --- Undeclared apps and jobs, and agents ---

# Writes a row like those of `workloads` to $work/undeclared for each app and job of this cluster that is no longer
# declared for the current scheduler.
list_undeclared() {
  local row
  engine list >"$work/listed"
  while IFS= read -r row; do
    [[ $row =~ ^[[:alnum:]_][[:alnum:]_.-]*\ (app|job)$ && -z ${is_declared["$scheduler/${row% *}"]-} ]] || continue
    echo "${row% *} $scheduler ${row#* }"
  done <"$work/listed" >"$work/undeclared"
}

# Writes $work/orphaned, as mounts.sh describes. This changes the current app or job.
find_orphaned_data() {
  local row
  local -a rows
  list_undeclared
  mapfile -t rows <"$work/undeclared"
  : >"$work/orphaned"
  for row in "${rows[@]}"; do
    select_workload "$row"
    engine fetch
    is_ours || continue
    print_live_ledger >>"$work/orphaned"
  done
}

# Reports or removes the apps and jobs of this deployment that are no longer declared for the current scheduler.
handle_undeclared() {
  local row volumes
  local -a rows
  connect
  list_undeclared
  mapfile -t rows <"$work/undeclared"
  : >"$work/changes"

  for row in "${rows[@]}"; do
    select_workload "$row"
    [[ $mode != remove ]] || is_among "${removed[@]}" || continue
    engine fetch
    is_ours || continue

    set_method remove
    if engine has_data && ! is_among "${destroyed[@]}"; then
      mark_has_data
    fi
    if [[ $kind == app && -n $json ]]; then
      volumes=$(list_needed_volumes)
      set_needed_volumes "$volumes"
    fi
    announce
    if [[ -n $prune && -z $dry_run && -z $has_data ]]; then
      engine remove
      set_health absent
    fi
    report
  done
}

# Runs --drain or --undrain. The engine finds the agent by its name or by its address.
handle_agent() {
  set_current_agent "${given[host]}"
  connect
  log "$mode"
  [[ -z $dry_run ]] || return 0
  engine "$mode"
}

# --- The run ---

# Exits unless each name on the command line is that of a declared app or job.
check_names() {
  local row word only=${given[scheduler]-}
  local -A known=()
  ((${#selected[@]} + ${#restarted[@]} > 0)) || return 0
  for row in "${workloads[@]}"; do
    select_workload "$row"
    if [[ ${only:-$scheduler} == "$scheduler" ]]; then
      known+=(["$name"]=yes ["$id"]=yes)
    fi
  done
  for word in "${selected[@]}" "${restarted[@]}"; do
    [[ -n $word && -n ${known[$word]-} ]] || usage_error "unknown app or job $word${only:+ on $only}"
  done
}

# An address belongs to one scheduler. Applying the declarations of another one to it would prune declared apps.
infer_scheduler() {
  local row
  local -A used=()
  [[ -n $given_address && -z ${given[scheduler]-} && ${#schedulers[@]} -gt 1 ]] || return 0
  for row in "${workloads[@]}"; do
    select_workload "$row"
    if is_selected; then
      used[$scheduler]=yes
    fi
  done
  ((${#used[@]} == 1)) || usage_error "the given address applies to one $server; select it with --scheduler"
  set_option scheduler "${!used[*]}"
}

start_up() {
  local program
  for program in "$client" jq; do
    command -v "$program" >/dev/null ||
      abort "$could_not_run" "$program is not installed; $server is reached with $client and jq"
  done
  make_work_directory
  begin_report
  index_mounts
  trap shut_down EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

shut_down() {
  local code=$?
  end_streams
  end_report "$code" || code=$failed
  rm -rf -- "$work"
  exit "$code"
}

# run_launcher ARG...
run_launcher() {
  local one
  parse_options "$@"
  check_options
  check_names
  start_up
  engine prepare
  if [[ $mode == *drain ]]; then
    handle_agent
    return
  fi

  infer_scheduler
  handle_all_declared
  [[ -z $has_failed ]] || return "$exit_status" # an undeclared app may be the predecessor of one that has failed

  for one in "${schedulers[@]%% *}"; do
    [[ ${given[scheduler]:-$one} == "$one" ]] || continue
    set_scheduler "$one"
    if [[ $mode == @(launch|remove) && ${#selected[@]} == 0 ]]; then
      handle_undeclared
    fi
  done
  if [[ -n $json ]] && is_read_only; then
    return 0
  fi
  return "$exit_status"
}
