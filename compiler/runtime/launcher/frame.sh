# shellcheck shell=bash
# --- The steps of every launcher ---
#
# The scheduler keeps a record of each app and job: its owner, and the digest and the instance count of the definition
# that was last submitted. An engine sets `server`, `client` and `unsupported`, and supplies these functions:
#
#   engine_prepare      Processes its options.
#   engine_connect ROW  Prepares the requests to a scheduler. ROW is its row in `schedulers` without the name.
#   ping_server         Succeeds if the scheduler has a leader, and otherwise sets `reason`.
#   engine_select       Sets `id`.
#   engine_fetch        Reads the live state. Sets `exists`, `marker`, `live_count` and the `record_variables`.
#   engine_read         Reads the generated definition. Sets `declared_count`, and `digest` for the other fields.
#   engine_compare      Prepares the definition with `count` instances. Sets `method`, and writes $work/changes.
#   engine_health       Sets `health`, and `failures` to the errors of tasks. For a job, sets `last_run` and `next_run`.
#                       For an app, sets `summary` and the other variables that health.sh lists.
#   engine_instances    Prints the instances that cannot move to another host, as data.sh describes.
#   engine_destroy ID   Deletes one of them with its volumes.
#   engine_apply        Submits the definition and `record` as `method` requires.
#   engine_wait         Waits for the result, for an app with `await_healthy`.
#   engine_explain      Sets `causes` to the reasons why tasks are pending.
#   engine_abandon      Notes that the live version of an app has failed, so that the next one may override it.
#   engine_was_healthy  Succeeds if the live configuration has ever been healthy.
#   engine_list         Prints NAME KIND for each app and job whose marker is `cluster`, in the order of removal.
#   engine_has_data     Succeeds if removal would delete persistent volumes.
#   engine_remove       Removes the app or job with its record, and waits.
#   engine_previous     Prepares the last other configuration that was healthy, or sets `obstacle`.
#   engine_restore      Submits it, and waits.
#   engine_run, engine_logs, engine_exec, engine_drain, engine_undrain   Implement the options of these names.

exit_status=0
scheduler='' connected='' # the current scheduler, and the one that requests go to
streams=()                # the process groups to end on exit, as arguments of `kill`
declare -A is_declared=() # by SCHEDULER/NAME
declare -A results=()     # the exit status of each launch, by name
readonly postponed=4      # the result for an app that is waited for last, and for everything that depends on it
may_postpone=true has_failed=false

# raise STATUS: records a result that does not stop the script. A failure takes precedence over a timeout.
raise() { ((exit_status != 0 && exit_status < $1)) || exit_status=$1; }

# select_workload ROW: makes a row of `workloads` the current app or job.
select_workload() {
  read -r name scheduler kind details <<<"$1"
  exists=false marker='' marked='' # the cluster that the live definition names, and in which object if it has several
  owner='' recorded_digest='' recorded_count='' digest='' declared_count='' live_count=''
  method='' # keep, add, update in place, replace, restart, run, roll back or remove
  health='' summary='' last_run='' next_run='' failures='' causes='' drift='' notes='' error='' has_data=false claimable=false
  wait_seconds=${given[wait]:-${default_waits[$name]:-$default_wait}}
  deadline=$((SECONDS + wait_seconds))
  engine_select
}

# is_listed WORD...: succeeds if a word is the name or the ID of the current app or job.
is_listed() {
  local word
  for word; do [[ $word != "$name" && $word != "$id" ]] || return 0; done
  return 1
}

is_selected() { ((${#selected[@]} == 0)) || is_listed "${selected[@]}"; }

connect() {
  local row
  [[ $connected != "$scheduler" ]] || return 0
  for row in "${schedulers[@]}"; do
    [[ ${row%% *} != "$scheduler" ]] || engine_connect "${row:${#scheduler}+1}"
  done
  connected=$scheduler
}

# --- Deciding ---

# describe_owner IDENTITY
describe_owner() {
  local cluster environment project
  IFS=/ read -r cluster environment project <<<"$1"
  printf '%s' "cluster $cluster${environment:+, environment $environment}${project:+, project $project}"
}

# Succeeds if the live app or job belongs to this deployment, whose project may have received its ID later. Without a
# record, only a marker that includes the environment is sufficient.
is_ours() {
  [[ $marker == "$cluster" ]] || return 1
  if [[ -n $owner ]]; then
    [[ $owner == "$identity" || $owner == "${identity%/*}/" ]]
  else
    [[ $exists == false || $marker == "$deployment_name" ]]
  fi
}

# Exits unless this deployment may change the app or job. A read-only run sets `error` instead.
check_owner() {
  if is_ours; then
    return 0
  elif [[ -z $marker ]]; then
    $adopt || error="${marked:+$marked is }not managed by this script; use --adopt to take it over"
  elif ! $take_over; then
    [[ $marker == "$cluster" ]] || owner='' # the record may describe another object or an earlier app
    error="${marked:+$marked }belongs to $(describe_owner "${owner:-$marker}")"
    [[ -n $owner || $marker != "$cluster" ]] || error+=', but its environment is not recorded'
    error+='; use --take-over to claim it' claimable=true
  fi
  [[ -z $error ]] || is_read_only || die "$could_not_run" "$id: $error"
}

has_source_changed() { [[ ${recorded_digest:-$digest} != "$digest" ]]; }

# Tests whether this run reads the values of the secrets. Without them, a mere restart keeps the scheduler's copies.
delivers_secrets() {
  [[ $mode == launch ]] && { [[ -n ${HERD_SECRETS-} ]] || ! $exists || has_source_changed || ! is_listed "${restarted[@]}"; }
}

# Sets `count` and `record`. A deployment must not undo scaling, unless the declared count has changed since.
choose_count() {
  local instances=$declared_count
  count=$declared_count drift=''
  if [[ ${given[instances]} == keep && ($mode == rollback || ${recorded_count:-$count} == "$count") ]]; then
    count=${live_count:-$count}
  fi
  [[ $count == "$declared_count" ]] ||
    drift="instances: $count live, $declared_count declared; keeping the live count (use --instances=set to change it)"
  [[ $mode != rollback ]] || instances=$recorded_count
  record=$(jq -cn --arg owner "$identity" --arg digest "$digest" --arg instances "$instances" '$ARGS.named')
}

# Sets `method` and writes $work/changes. An outdated record needs a launch even if the scheduler's copy is up to date.
decide() {
  : >"$work/changes"
  choose_count
  engine_compare
  if ! $exists; then
    [[ $method == run ]] || method=add
    : >"$work/changes"
    return 0
  fi
  if [[ ! -s $work/changes ]] && has_source_changed; then add_change 'the definition differs from the last submitted one'; fi
  if [[ $mode == launch ]]; then
    [[ $owner == "$identity" ]] || add_change "owner: ${owner:+$(describe_owner "$owner") -> }$(describe_owner "$identity")"
    [[ -s $work/changes || $recorded_count == "$declared_count" ]] ||
      add_change "recorded instances: ${recorded_count:-none} -> $declared_count"
    if [[ $kind == app && $method != replace ]] && is_listed "${restarted[@]}"; then method=restart; fi
  fi
  [[ $method != keep || ! -s $work/changes ]] || method='update in place'
}

# --- Commands ---

# Exits if a dependency has failed and this launch would change something, or if it must wait until the others are done.
check_dependencies() {
  local other
  for other in ${dependencies[$name]-}; do
    case ${results[$other]-0} in
      0) ;;
      "$postponed") exit "$postponed" ;;
      *) [[ $method == keep ]] || die "${results[$other]}" "$id is skipped, because it depends on $other, which has failed" ;;
    esac
  done
  if $may_postpone && [[ $kind == app && $method == keep && $health != healthy ]]; then exit "$postponed"; fi
}

command_launch() {
  local count_before=$live_count
  decide
  [[ $kind == job ]] || find_health
  $plan || check_dependencies
  # An app that is neither changed nor being deployed has no image to pull.
  if [[ $method == keep && $health == unhealthy && -z ${given[wait]-} ]]; then wait_seconds=120 deadline=$((SECONDS + 120)); fi
  guard_data
  announce
  if ! $plan; then
    destroy_instances
    engine_apply
    engine_wait
    exists=true
  fi
  if $json && [[ $kind == job ]]; then find_health; fi
}

command_status() {
  decide
  find_health
  explain_status
  announce
  [[ $method == keep && $health != failed ]] || raise "$failed"
  [[ $kind == job || $health == healthy ]] || raise "$waiting"
}

command_rollback() {
  $exists || die "$could_not_run" "cannot roll back $id: it is not deployed"
  [[ $kind == job ]] || find_health
  prepare_rollback
  [[ -z $obstacle ]] || die "$could_not_run" "cannot roll back $id: $obstacle"
  method='roll back'
  guard_data
  announce
  $plan || engine_restore
}

command_run() {
  [[ $kind == job ]] || die "$could_not_run" "$id is an app, and --run requires a job"
  decide
  [[ $method == keep ]] || die "$could_not_run" "this version of $id is not deployed"
  method=run
  announce
  $plan || engine_run
}

command_logs() { engine_logs; }

command_exec() {
  [[ $kind == app ]] || die "$could_not_run" "$id is a job, and --exec requires an app"
  $exists || die "$could_not_run" "$id is not deployed"
  ((${#arguments[@]} > 0)) || arguments=(/bin/sh -c 'command -v bash >/dev/null && exec bash; exec sh')
  $plan || engine_exec || exit
}

# Runs --drain or --undrain. The engine finds the agent by its name or by `agent_address`.
command_agent() {
  scheduler=${given[scheduler]:-${schedulers[0]%% *}} id=${given[host]}
  wait_seconds=${given[wait]:-$default_wait}
  deadline=$((SECONDS + wait_seconds))
  read -r agent_address _ < <(getent ahostsv4 "$id") || agent_address=$id
  connect
  log "$mode"
  $plan || "engine_$mode"
}

handle_connected() {
  engine_fetch
  check_owner
  if [[ -n $error ]]; then
    announce
    raise "$could_not_run"
  else
    engine_read
    "command_$mode"
  fi
  report
}

# Launches the current app or job in a subshell, so that its failure does not stop the others.
launch_isolated() {
  local code=0
  handle_connected &
  streams=("$!")
  wait "$!" || code=$?
  streams=() results[$name]=$code
  case $code in
    0) ;;
    "$postponed") remaining+=("$row") ;;
    "$failed" | "$waiting") raise "$code" && has_failed=true ;;
    *) exit "$code" ;;
  esac
}

handle_declared() {
  : >"$work/changes"
  if [[ $mode == launch ]] && ! require_pins "$name"; then
    method=keep notes="skipped: herd.lock does not pin ${missing_pins[$name]}"
    raise "$failed"
    report
  elif [[ $mode == launch ]] && ! $plan; then
    connect
    ping_server || true # the subshell could not remember which address works
    launch_isolated
  else
    connect
    handle_connected
  fi
}

# Reports or removes the apps and jobs of this deployment that are no longer declared for the current scheduler.
handle_undeclared() {
  local row
  local -a rows
  connect
  engine_list >"$work/listed"
  mapfile -t rows <"$work/listed"
  : >"$work/changes"
  for row in "${rows[@]}"; do
    [[ $row =~ ^[[:alnum:]_][[:alnum:]_.-]*\ (app|job)$ && -z ${is_declared[$scheduler/${row% *}]-} ]] || continue
    select_workload "${row% *} $scheduler ${row#* }"
    [[ $mode != remove ]] || is_listed "${removed[@]}" || continue
    engine_fetch
    is_ours || continue
    method=remove
    if engine_has_data && ! is_listed "${destroyed[@]}"; then has_data=true; fi
    announce
    if $prune && ! $plan && ! $has_data; then
      engine_remove
      health=absent
    fi
    report
  done
}

# An address belongs to one scheduler. Applying the declarations of another one to it would prune declared apps.
infer_scheduler() {
  local row
  local -A used=()
  [[ -n $given_address && -z ${given[scheduler]-} && ${#schedulers[@]} -gt 1 ]] || return 0
  for row in "${workloads[@]}"; do
    select_workload "$row"
    if is_selected; then used[$scheduler]=yes; fi
  done
  ((${#used[@]} == 1)) || usage_error "the given address applies to one $server; select it with --scheduler"
  given[scheduler]=${!used[*]}
}

start_up() {
  local program
  for program in "$client" jq; do
    command -v "$program" >/dev/null || die "$could_not_run" "$program is not installed; this script requires $client and jq"
  done
  umask 077
  # The directory can hold secrets, so it is in memory if possible.
  work=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || die "$could_not_run" "cannot create a temporary directory"
  : >"$work/error"
  if $json; then exec 3>&1 >&2; fi
  trap finish EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

launch_main() {
  local row
  local -a remaining=()
  parse_options "$@"
  check_options
  start_up
  engine_prepare
  if [[ $mode == *drain ]]; then
    command_agent
    return
  fi
  infer_scheduler
  for row in "${workloads[@]}"; do
    select_workload "$row"
    is_declared[$scheduler/$name]=yes
    if [[ $mode != remove && ${given[scheduler]:-$scheduler} == "$scheduler" ]] && is_selected; then handle_declared; fi
  done
  may_postpone=false
  for row in "${remaining[@]}"; do
    select_workload "$row"
    handle_declared
  done
  # An undeclared app may be the predecessor of one that has failed.
  if $has_failed; then return "$exit_status"; fi
  for row in "${schedulers[@]%% *}"; do
    [[ ${given[scheduler]:-$row} == "$row" ]] || continue
    scheduler=$row
    if [[ $mode == @(launch|remove) && ${#selected[@]} == 0 ]]; then handle_undeclared; fi
  done
  if $json && is_read_only; then return 0; fi
  return "$exit_status"
}
