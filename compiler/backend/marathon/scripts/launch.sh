# shellcheck shell=bash
# --- Deploying apps ---

mode=launch
instances=keep
wait_seconds=600
force=false
adopt=false
prune=false
given_marathon=${HERD_MARATHON-}
selected=()
restarted=()
removed=()   # IDs of the only undeclared apps to remove
destroyed=() # IDs of the undeclared apps that may be removed with their persistent volumes
directory=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)

name='' id='' marathon='' # the current app
action=''                 # keep, add, update in place, replace
deployment=''             # ID of the deployment that this run started

log() { print_line "$id: $*"; }

# --- Desired and live state ---

# run_jq OPTION... FILTER FILE: runs jq with the definitions in `normal_program`.
run_jq() {
  jq "${@:1:$#-2}" "$normal_program ${*: -2:1}" "${@: -1}" || die "$failed" "cannot compare $id"
}

# Writes the live app definition to $work/live. The file is empty if the app does not exist.
fetch_live() {
  api_get "/v2/apps$id" '.app.id | type == "string"'
  : >"$work/live"
  [[ $status == 404 ]] || query_response '.app' >"$work/live"
}

exists() { [[ -s $work/live ]]; }

live() { jq -r "$1" "$work/live"; }

# Writes the desired definition to $work/desired. By default, it keeps the live instance count.
compute_desired() {
  cp -- "$directory/$name.json" "$work/desired" || die "$could_not_run" "cannot read $directory/$name.json"
  if exists && [[ $instances == keep ]]; then
    jq --argjson n "$(live .instances)" '.instances = $n' "$work/desired" >"$work/scaled"
    mv -- "$work/scaled" "$work/desired"
  fi
}

find_changes() {
  run_jq -r --slurpfile desired "$work/desired" \
    '($desired[0] | normal) as $desired | compared($desired) | differences($desired)' "$work/live"
}

# Exits if an app with the same ID exists but is not managed by this cluster.
require_managed() {
  local owner
  exists || return 0
  owner=$(live '.labels["org.herdc.cluster"] // ""')
  if [[ $owner == "$cluster" ]]; then return 0; fi
  [[ -z $owner ]] || die "$could_not_run" "$id belongs to cluster $owner"
  $adopt || [[ $mode != launch ]] ||
    die "$could_not_run" "$id is not managed by this script; use --adopt to take it over"
}

decide() {
  fetch_live
  require_managed
  compute_desired
  changes=''
  if ! exists; then
    action=add
    return
  fi
  changes=$(find_changes)
  if [[ -z $changes ]]; then
    action=keep
  elif [[ $changes == instances:* && $changes != *$'\n'* ]]; then
    action='update in place'
  else
    action=replace
  fi
}

report() {
  local change written
  log "$action"
  while IFS= read -r change; do
    [[ -z $change ]] || print_line "    $change"
  done <<<"$changes"
  exists || return 0
  written=$(jq .instances "$directory/$name.json")
  if [[ $instances == keep && $(live .instances) != "$written" ]]; then
    print_line "    instances: $(live .instances) live, $written declared; keeping the live count (use --instances=set to change it)"
  fi
}

# --- Applying changes ---

# Waits for the deployments that lock the app. They are overridden only with --force.
await_unlocked() {
  local ids logged=''
  ids=$(query_response '[.deployments[]?.id] | join(" ")')
  [[ -n $ids ]] || sleep 1 # the response did not name the deployments
  while :; do
    api_get /v2/deployments 'type == "array" and all(.[]; type == "object")'
    if [[ -z $(describe_deployments "$ids") ]]; then return 0; fi
    [[ -n $logged ]] || log "locked by $(describe_deployments "$ids"); waiting"
    logged=yes
    ((SECONDS < deadline)) ||
      die "$waiting" "$id is still locked by deployment $ids; try again later, or use --force"
    sleep 1
  done
}

# describe_deployments IDS: describes those of the given deployments that are still in progress.
describe_deployments() {
  query_response --arg ids " $1 " '[.[] | select(.id as $id | $ids | contains(" " + $id + " "))
    | "deployment \(.id) of \(.affectedApps // [] | join(", ")) (step \(.currentStep // "?") of \(.totalSteps // "?"))"]
    | join("; ")'
}

# put BODY: sends the definition, and retries until Marathon accepts or rejects it or the deadline passes.
put() {
  while :; do
    if api_write PUT "/v2/apps$id?partialUpdate=false&force=$force" "$1"; then
      case $status in
        200 | 201) break ;;
        409) await_unlocked ;;
        *) die "$failed" "Marathon rejected $id: $(message)" ;;
      esac
    else
      log_error "no response to the update of $id ($(reason)); checking its state"
      sleep 1
    fi
    ((SECONDS < deadline)) || die "$waiting" "timed out waiting for Marathon to accept $id"
    [[ $mode != launch ]] || decide
    if [[ $mode == launch && $action == keep ]]; then return 0; fi
  done
  deployment=$(query_response '.deploymentId // (.deployments[0].id?) // ""')
}

# A changed definition replaces the tasks anyway, but scaling does not.
needs_restart() {
  [[ $action == keep || $action == 'update in place' ]] && [[ " ${restarted[*]} " == *" $name "* || " ${restarted[*]} " == *" $id "* ]]
}

restart() {
  log restart
  until api_write POST "/v2/apps$id/restart?force=$force" && [[ $status != 409 ]]; do
    ((SECONDS < deadline)) || die "$waiting" "timed out waiting for Marathon to restart $id"
    if [[ $status == 409 ]]; then await_unlocked; else sleep 1; fi
  done
  [[ $status == 200 ]] || die "$failed" "Marathon did not restart $id: $(message)"
  deployment=$(query_response '.deploymentId // ""')
}

# --- Waiting for the deployment ---

progress() {
  live '"\(.tasksRunning // 0) of \(.instances) running" + (if (.healthChecks // []) == [] then ""
    else ", \(.tasksHealthy // 0) healthy, \(.tasksUnhealthy // 0) unhealthy" end)'
}

is_healthy() {
  [[ $(live '(.deployments // []) == [] and (.tasksRunning // 0) >= .instances
    and ((.healthChecks // []) == [] or ((.tasksHealthy // 0) >= .instances and (.tasksUnhealthy // 0) == 0))') == true ]]
}

deployment_in_progress() {
  [[ -n $deployment ]] || return 1
  api_get /v2/deployments 'type == "array" and all(.[]; type == "object")'
  [[ -n $(describe_deployments "$deployment") ]]
}

await() {
  local logged='' now
  while :; do
    fetch_live
    exists || die "$failed" "$id was removed during the deployment"
    if is_healthy && ! deployment_in_progress; then break; fi
    now=$(progress)
    [[ $now == "$logged" ]] || log "$now"
    logged=$now
    ((SECONDS < deadline)) || report_timeout
    sleep 1
  done
  [[ $mode != launch || -z $(find_changes) ]] ||
    die "$failed" "$id is out of date although its deployment ended: the deployment was cancelled or the app was changed," \
      "or Marathon is older than 1.4 and cannot remove a field"
  log "healthy ($(progress))"
}

# Reports a timeout with the causes that Marathon knows. Exits with status 1 if tasks failed, and 3 if they are pending.
report_timeout() {
  local reasons
  reasons=$(live '. as $app | [
      (.tasks[]? | select(any(.healthCheckResults[]?; .alive == false)) | "task \(.id) on \(.host) is unhealthy: "
        + ([.healthCheckResults[]? | .lastFailureCause // empty] | join(", "))),
      (.lastTaskFailure // empty | select(.version == null or .version >= $app.version)
        | "last task failure, on \(.host), \(.timestamp): \(.state) \(.message)")] | .[]')
  log_error "$id is not healthy after $wait_seconds seconds: $(progress)"
  [[ $(live '(.deployments // []) | length') == 0 ]] ||
    log_error "  deployment $(live '[.deployments[].id] | join(", ")') is still in progress"
  while IFS= read -r logged; do
    [[ -z $logged ]] || log_error "  $logged"
  done <<<"$reasons"
  log_error "  run \`${0##*/} --rollback $name\` to restore the previous version"
  [[ -n $reasons ]] || exit "$waiting"
  exit "$failed"
}
