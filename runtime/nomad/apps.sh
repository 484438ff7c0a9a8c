# shellcheck shell=bash
# The deployments and the health of apps.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/engine launcher/http launcher/json launcher/options launcher/process
import common/untrusted launcher/state nomad/job

deployment_status='' # that of the deployment in $work/deployment; empty if there is none

# fetch_deployment VERSION: reads the deployment of a version of the job.
fetch_deployment() {
  fetch deployment "/v1/job/$job/deployments"
  edit deployment --argjson version "$1" '[.[]? | select(.JobVersion == $version)] | max_by(.CreateIndex)'
  deployment_status=$(query deployment '.Status // ""')
}

is_deploying() { [[ -n $deployment_status && $deployment_status != @(successful|failed|cancelled) ]]; }

# --- Health ---

# fetch_checks ALLOCATION: only the clients know the results of checks. Fails if this one is unreachable.
fetch_checks() {
  limit_download send "/v1/client/allocation/$1/checks" --fail --max-time 10 >"$work/checks" 2>/dev/null
}

# Examines the tasks. $work/deployment must be that of the live version.
app_health() {
  local wanted running healthy=0 allocation found
  fetch allocations "/v1/job/$job/allocations"
  wanted=$(query live '.TaskGroups[0].Count | floor')
  query allocations '[.[]? | select(.DesiredStatus == "run" and .ClientStatus == "running")]' >"$work/running"
  if is_deploying; then
    edit running --slurpfile live "$work/live" 'map(select(.JobVersion == $live[0].Version))'
  fi
  running=$(query running length)
  set_summary "$running of $wanted running"
  load allocations --slurpfile live "$work/live" --slurpfile running "$work/running" nomad/health.jq

  if ! holds live 'any(.TaskGroups[0].Services[]?; .Checks | length > 0)'; then
    healthy=$running
  elif is_deploying; then
    set_summary "$summary, $(query running 'map(select(.DeploymentStatus.Healthy)) | length') healthy"
  else
    for allocation in $(query_names running '.[].ID'); do
      if fetch_checks "$allocation" && holds checks 'length > 0 and all(.[]; .Status == "success")'; then
        ((++healthy))
      fi
    done
    set_summary "$summary, $healthy healthy"
  fi

  if is_deploying; then
    set_health starting
  elif ((healthy >= wanted && healthy == running)); then
    set_health healthy
  else
    set_health unhealthy
  fi
  if [[ $health != healthy || -n $crashes$keeps_crashing ]]; then
    found=$(task_failures "$(query live .Version)")
    set_failures "$found"
  fi
}

engine_explain() {
  local allocation found
  found=$(placement_failures "$job")
  for allocation in $(query_names allocations '[.[]? | select(.DesiredStatus == "run" and .ClientStatus == "running"
    and (.DeploymentStatus.Healthy | not)).ID][:5][]'); do
    fetch_checks "$allocation" || continue
    found+=$'\n'$(query checks --arg task "${allocation:0:8}" '.[]? | select(.Status == "failure")
      | "task \($task) fails its health check: \(if .StatusCode then "HTTP \(.StatusCode)" else .Output[:200] end)"')
  done
  set_causes "$found"
}

# A version that crashes after its deployment must not remain a target of rollbacks.
engine_abandon() {
  [[ $method == @(add|replace) ]] && holds live .Stable || return 0
  query live '{JobID: .ID, JobVersion: .Version, Stable: false}' >"$work/request"
  api POST "/v1/job/$job/stable" request
}

engine_was_healthy() {
  fetch versions "/v1/job/$job/versions"
  holds versions '.Versions | (.[0] | configuration) as $now | any(.Stable and configuration == $now)'
}

# --- Waiting ---

# report_failure VERSION: reports a failed deployment, waits until Nomad has restored the last stable version, and
# exits. Nomad registers that version in the same transaction in which it fails the deployment.
report_failure() {
  local version=$1 description
  description=$(query deployment .StatusDescription)
  fetch allocations "/v1/job/$job/allocations"
  print_error "$(task_failures "$version")"

  fetch_live
  if holds live --argjson version "$version" '.Version > $version'; then
    set_method 'roll back'
    log "$method"
    start_rollback_deadline
    while fetch_live && fetch evaluations "/v1/job/$job/evaluations" && holds evaluations \
      'any(.[]; .Status == "pending" and .TriggeredBy == "deployment-watcher")'; do
      pause "Nomad has not rolled back $id"
    done
    engine wait
  fi
  abort "$failed" "the deployment of $id failed: $description"
}

# poll_app VERSION: rereads the job, and exits unless this version is deployed or being deployed.
poll_app() {
  local version=$1
  fetch_live
  holds live '. != null and (.Stop | not)' || abort "$failed" "$id was removed during the deployment"
  fetch_deployment "$version"
  if [[ $deployment_status == failed ]]; then
    report_failure "$version"
  fi
  holds live --argjson version "$version" '.Version == $version' ||
    abort "$failed" "$id was changed during the deployment"
}

# Succeeds if the deployment in progress has no healthy version to protect, or cannot finish.
is_abandoned() {
  fetch versions "/v1/job/$job/versions"
  [[ -n $failures || -n $(placement_failures "$job") ]] || holds versions 'all(.Versions[]; .Stable | not)'
}

# Waits for a deployment that is in progress, which a new version would cancel.
await_unlocked() {
  local logged=''
  while ! is_among "${forced[@]}" && fetch_deployment "$(query live '.Version // -1')" &&
    is_deploying && ! is_abandoned; do
    if [[ -z $logged ]]; then
      log "locked by deployment $(query deployment '.ID[:8]'); waiting"
    fi
    logged=yes
    pause "$id is still locked by a deployment; try again later, or use $(launch_option "--force=$name")"
    fetch_live
  done
}
