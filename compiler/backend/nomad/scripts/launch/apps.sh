# shellcheck shell=bash
# --- Deploying apps ---

deployment='' # the status of the deployment in $work/deployment; empty if there is none
progress=''   # "2 of 2 running, 2 healthy"

# fetch_deployment VERSION: reads the deployment of a version of the job.
fetch_deployment() {
  fetch deployment "/v1/job/$job/deployments"
  edit deployment --argjson version "$1" '[.[]? | select(.JobVersion == $version)] | max_by(.CreateIndex)'
  deployment=$(query deployment '.Status // ""')
}

is_deploying() { [[ -n $deployment && $deployment != @(successful|failed|cancelled) ]]; }

# Sets `progress`, and succeeds if all instances are healthy and no deployment is in progress.
is_healthy() {
  local count running healthy=0 allocation
  fetch allocations "/v1/job/$job/allocations"
  count=$(query live 'if .Stop then 0 else .TaskGroups[0].Count end')
  query allocations '[.[]? | select(.DesiredStatus == "run" and .ClientStatus == "running")]' >"$work/running"
  if is_deploying; then edit running --slurpfile live "$work/live" 'map(select(.JobVersion == $live[0].Version))'; fi
  running=$(query running length)
  progress="$running of $count running"
  if ! holds live 'any(.TaskGroups[0].Services[]?; .Checks | length > 0)'; then
    healthy=$running
  elif is_deploying; then
    progress+=", $(query running 'map(select(.DeploymentStatus.Healthy)) | length') healthy"
  else
    # Only the clients know the results of checks. One that is unreachable counts as unhealthy.
    for allocation in $(query running '.[].ID'); do
      if send "${addresses[0]}" "/v1/client/allocation/$allocation/checks" --fail --max-time 10 >"$work/checks" 2>/dev/null &&
        holds checks 'length > 0 and all(.[]; .Status == "success")'; then
        ((++healthy))
      fi
    done
    progress+=", $healthy healthy"
  fi
  ! is_deploying && ((healthy >= count))
}

# Prints the last events of the tasks in $work/allocations that belong to version $1 and have failed or restarted.
task_failures() {
  query allocations --argjson version "$1" '[.[]? | select(.JobVersion == $version) | . as $allocation | .TaskStates[]?
    | select(.Failed or .Restarts > 0 or $allocation.DeploymentStatus.Healthy == false)
    | "task \($allocation.ID[:8]) on \($allocation.NodeName): "
      + ([.Events[] | select(.Type | IN("Received", "Task Setup", "Started", "Driver", "Killing", "Killed", "Restarting") | not)
        | .DisplayMessage][-3:] | join("; "))][:5][]'
}

# placement_failures ID: prints why Nomad cannot place the tasks of a job.
placement_failures() {
  fetch evaluations "/v1/job/$1/evaluations"
  query evaluations 'select(any(.[]?; .Status == "blocked")) | map(select(.FailedTGAllocs | length > 0)) | max_by(.ModifyIndex)
    | .FailedTGAllocs[]? | "cannot be placed on any of \(.NodesEvaluated) clients"
      + ([(.ConstraintFiltered // {} | to_entries[] | "; \(.value) excluded by \(.key)"),
        (.DimensionExhausted // {} | to_entries[] | "; \(.value) out of \(.key)")] | add // "")'
}

log_causes() {
  local line
  while IFS= read -r line; do
    [[ -z $line ]] || log_error "  $line"
  done <<<"$1"
}

# Reports a timeout with the causes that Nomad knows. Exits with status 1 if tasks failed, and 3 if they are pending.
report_timeout() {
  local failures
  failures=$(task_failures "$1")
  log_error "$scheduler/$name is not healthy after $wait_seconds seconds: $progress"
  log_causes "$failures"
  log_causes "$(placement_failures "$job")"
  if is_deploying; then log_error "  deployment $(query deployment '.ID[:8]') is still in progress"; fi
  log_error "  run \`${0##*/} --rollback $name\` to restore the previous version"
  [[ -n $failures ]] || exit "$waiting"
  exit "$failed"
}

# Reports a failed deployment, waits until Nomad has restored the last stable version, and exits.
report_failure() {
  local description
  description=$(query deployment .StatusDescription)
  log_error "the deployment of $scheduler/$name failed: $description"
  fetch allocations "/v1/job/$job/allocations"
  log_causes "$(task_failures "$1")"
  if [[ $description == *' - rolling back to job version '* ]]; then
    log "roll back to version ${description##* }"
    deadline=$((SECONDS + wait_seconds))
    while fetch_live && fetch evaluations "/v1/job/$job/evaluations" && holds evaluations \
      'any(.[]; .Status == "pending" and .TriggeredBy == "deployment-watcher")'; do
      pause "Nomad has not rolled back $scheduler/$name"
    done
    await
  fi
  exit "$failed"
}

# Waits until the live version is deployed and healthy.
await() {
  local version logged=''
  version=$(query live .Version)
  while :; do
    fetch_live
    holds live '. != null and (.Stop | not)' || die "$failed" "$scheduler/$name was removed during the deployment"
    fetch_deployment "$version"
    [[ $deployment != failed ]] || report_failure "$version"
    holds live ".Version == $version" || die "$failed" "$scheduler/$name was changed during the deployment"
    if is_healthy; then break; fi
    [[ $progress == "$logged" ]] || log "$progress"
    logged=$progress
    ((SECONDS < deadline)) || report_timeout "$version"
    sleep 1
  done
  log "healthy ($progress)"
}

# Waits for a deployment that is in progress, which a new version would cancel.
await_unlocked() {
  local logged=''
  while ! $force && fetch_deployment "$(query live '.Version // -1')" && is_deploying; do
    [[ -n $logged ]] || log "locked by deployment $(query deployment '.ID[:8]'); waiting"
    logged=yes
    pause "$scheduler/$name is still locked by a deployment; try again later, or use --force"
    fetch_live
  done
}

# Nomad does not replace the tasks of a failed deployment, so a launch without changes restarts them.
launch_app() {
  decide
  if [[ $action == keep ]]; then fetch_deployment "$(query live .Version)"; fi
  if [[ $action == keep && $deployment == failed ]] ||
    [[ $action == @(keep|update in place) && -n ${restarted[$name]-} ]]; then
    action=restart
    set_meta restarted "$(timestamp)"
  fi
  report
  if $planning; then return 0; fi
  create_volumes
  if [[ $action != keep ]]; then
    await_unlocked
    store_secrets
    register
  fi
  await
}

# app_status FRESHNESS: prints the status of an app, and raises `exit_status` unless it is healthy.
app_status() {
  fetch_deployment "$(query live .Version)"
  is_healthy || raise "$waiting"
  log "$progress, $1$(if is_deploying; then echo ', deployment in progress'; fi)"
}
