# shellcheck shell=bash
# --- Deploying apps ---

deployment='' # the status of the deployment in $work/deployment; empty if there is none

# fetch_deployment VERSION: reads the deployment of a version of the job.
fetch_deployment() {
  fetch deployment "/v1/job/$job/deployments"
  edit deployment --argjson version "$1" '[.[]? | select(.JobVersion == $version)] | max_by(.CreateIndex)'
  deployment=$(query deployment '.Status // ""')
}

is_deploying() { [[ -n $deployment && $deployment != @(successful|failed|cancelled) ]]; }

# Examines the tasks. `deployment` must be that of the live version.
app_health() {
  local wanted running healthy=0 allocation
  fetch allocations "/v1/job/$job/allocations"
  wanted=$(query live '.TaskGroups[0].Count | floor')
  query allocations '[.[]? | select(.DesiredStatus == "run" and .ClientStatus == "running")]' >"$work/running"
  if is_deploying; then edit running --slurpfile live "$work/live" 'map(select(.JobVersion == $live[0].Version))'; fi
  running=$(query running length)
  summary="$running of $wanted running"
  load allocations --slurpfile live "$work/live" --slurpfile running "$work/running" '[.[]? | select(.JobVersion == $live[0].Version)] | {
    hosts: ($running[0] | map(.NodeName) | join(" ")), updated: (map(select(.DeploymentStatus.Healthy)) | length),
    crashes: ([.[] | select(.DesiredStatus == "run" or .ClientStatus == "failed") | .ID as $id | .TaskStates[]?
      | [.Events[] | select(.Type | IN("Terminated", "Driver Failure")).Time / 1e9] as $exits
      | ($exits[] | select(is_recent)), (select(.State == "running" and (.StartedAt | is_recent)) | $exits[-1] | values)
      | "\($id)@\(.)"] | join(" "))}'
  if ! holds live 'any(.TaskGroups[0].Services[]?; .Checks | length > 0)'; then
    healthy=$running
  elif is_deploying; then
    summary+=", $(query running 'map(select(.DeploymentStatus.Healthy)) | length') healthy"
  else
    # Only the clients know the results of checks. One that is unreachable counts as unhealthy.
    for allocation in $(query running '.[].ID'); do
      if send "/v1/client/allocation/$allocation/checks" --fail --max-time 10 >"$work/checks" 2>/dev/null &&
        holds checks 'length > 0 and all(.[]; .Status == "success")'; then
        ((++healthy))
      fi
    done
    summary+=", $healthy healthy"
  fi
  health=unhealthy
  if is_deploying; then health=starting; elif ((healthy >= wanted && healthy == running)); then health=healthy; fi
  [[ $health == healthy && -z $crashes ]] || failures=$(task_failures "$(query live .Version)")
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

engine_explain() {
  local allocation
  causes=$(placement_failures "$job")
  for allocation in $(query allocations '[.[]? | select(.DesiredStatus == "run" and .ClientStatus == "running"
    and (.DeploymentStatus.Healthy | not)).ID][:5][]'); do
    send "/v1/client/allocation/$allocation/checks" --fail --max-time 10 >"$work/checks" 2>/dev/null || continue
    causes+=$'\n'$(query checks --arg task "${allocation:0:8}" '.[]? | select(.Status == "failure")
      | "task \($task) fails its health check: \(if .StatusCode then "HTTP \(.StatusCode)" else .Output[:200] end)"')
  done
}

# A version that crashes after its deployment must not remain a target of rollbacks.
engine_abandon() {
  [[ $method == @(add|replace) ]] && holds live .Stable || return 0
  query live '{JobID: .ID, JobVersion: .Version, Stable: false}' >"$work/request"
  api POST "/v1/job/$job/stable" request
}

definitions+='
def configuration: {Meta, TaskGroups, Constraints, Priority, Periodic, Datacenters, NodePool}
  | del(.Meta["org.herdc.restarted"], .TaskGroups[].Count, .TaskGroups[].Update.Canary);
'

engine_was_healthy() {
  fetch versions "/v1/job/$job/versions"
  holds versions '.Versions | (.[0] | configuration) as $now | any(.Stable and configuration == $now)'
}

# report_failure VERSION: reports a failed deployment, waits until Nomad has restored the last stable version, and exits.
# Nomad registers that version in the same transaction in which it fails the deployment.
report_failure() {
  local description
  description=$(query deployment .StatusDescription)
  fetch allocations "/v1/job/$job/allocations"
  log_error "$(task_failures "$1")"
  fetch_live
  if holds live --argjson version "$1" '.Version > $version'; then
    method='roll back'
    log "$method"
    ((wait_seconds > default_wait)) || wait_seconds=$default_wait
    deadline=$((SECONDS + wait_seconds))
    while fetch_live && fetch evaluations "/v1/job/$job/evaluations" && holds evaluations \
      'any(.[]; .Status == "pending" and .TriggeredBy == "deployment-watcher")'; do
      pause "Nomad has not rolled back $id"
    done
    engine_wait
  fi
  die "$failed" "the deployment of $id failed: $description"
}

# poll_app VERSION: rereads the job, and exits unless this version is deployed or being deployed.
poll_app() {
  fetch_live
  holds live '. != null and (.Stop | not)' || die "$failed" "$id was removed during the deployment"
  fetch_deployment "$1"
  [[ $deployment != failed ]] || report_failure "$1"
  holds live --argjson version "$1" '.Version == $version' || die "$failed" "$id was changed during the deployment"
}

# Succeeds if the deployment in progress has no healthy version to protect, or cannot finish.
is_abandoned() {
  fetch versions "/v1/job/$job/versions"
  [[ -n $failures || -n $(placement_failures "$job") ]] || holds versions 'all(.Versions[]; .Stable | not)'
}

# Waits for a deployment that is in progress, which a new version would cancel.
await_unlocked() {
  local logged=''
  while ! $force && fetch_deployment "$(query live '.Version // -1')" && is_deploying && ! is_abandoned; do
    [[ -n $logged ]] || log "locked by deployment $(query deployment '.ID[:8]'); waiting"
    logged=yes
    pause "$id is still locked by a deployment; try again later, or use --force"
    fetch_live
  done
}
