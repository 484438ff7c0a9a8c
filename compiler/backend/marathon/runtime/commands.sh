# shellcheck shell=bash
# --- Marathon: changing apps ---

# Succeeds if deployments lock the app, and describes them in `locks`.
is_locked() {
  fetch deployments /v2/deployments 'type == "array" and all(.[]; type == "object")'
  locks=$(query deployments --arg id "$id" '[.[] | select(any(.affectedApps[]?; . == $id))
    | "deployment \(.id) of \(.affectedApps | join(", ")) (step \(.currentStep // "?") of \(.totalSteps // "?"))"] | join("; ")')
  [[ -n $locks ]]
}

# Succeeds if the launcher started the deployment in progress, and its version has failed or is being rolled back.
is_abandoned() {
  fetch_live
  $exists && holds record --slurpfile live "$work/live" --arg method "$method" '$live[0].app as $app | .version == $app.version
    and ($method == "roll back" or .timed_out == .version or $app.lastTaskFailure.version == .version
      or any($app.tasks[]? | select(.version == $app.version) | results[]; .alive == false))'
}

# Succeeds if the app's only instance is still being stopped. A new deployment would not wait for it.
is_stopping() {
  holds live '.app | . as $app | .instances == 1 and .upgradeStrategy.maximumOverCapacity == 0
    and any(.tasks[]?; state == "TASK_KILLING" or (state == "TASK_RUNNING" and (is_current($app) | not)))'
}

# Waits for the deployments that lock the app. A version that never becomes healthy keeps its lock, so this sets `force`
# for an abandoned one.
await_unlocked() {
  local logged=''
  while is_locked; do
    if ! $force && is_abandoned && ! is_stopping; then
      log "overriding the failed $locks"
      discard_failed_tasks
      force=true
      return 0
    fi
    [[ -n $logged ]] || log "locked by $locks; waiting"
    logged=yes
    pause "$id is still locked by $locks; try again later, or use --force"
  done
  [[ -n $logged ]] || pause "Marathon has not accepted the change of $id"
}

# change CHECK SEND: runs the request SEND as soon as the app is not locked. CHECK is that of `retry`.
change() {
  local force=$force old_version
  while :; do
    old_version=$version
    retry "$1" "$2" || die "$failed" "Marathon rejected $id: $reason"
    [[ $status == 409 ]] || break
    await_unlocked
    fetch_live
    [[ $method == @(remove|roll back) ]] || choose_count # the other deployment may have scaled the app
  done
  [[ $status == 2?? || $method/$status == remove/404 ]] || die "$failed" "Marathon rejected $id: $reason"
  fetch_live
}

send_definition() {
  edit desired --argjson count "$count" '.instances = $count'
  request PUT "/v2/apps$id?partialUpdate=false&force=$force" desired
}

send_instances() {
  jq -n --argjson instances "$count" '{$instances}' >"$work/request"
  request PUT "/v2/apps$id?force=$force" request
}

send_restart() { request POST "/v2/apps$id/restart?force=$force"; }
send_removal() { request DELETE "/v2/apps$id?force=$force"; }

has_new_version() {
  log_error "no response to the update of $id; checking its state"
  fetch_live
  $exists && [[ $version != "$old_version" ]]
}

is_updated() { has_new_version && [[ $live_count == "$count" && -z $(find_changes) ]]; }

# Submits `update`. The owner is recorded first, so that an interruption leaves no app without one. A new count is pending
# until the app is healthy, because cancelling the deployment restores the old count.
submit() {
  local pending=.
  [[ ${live_count:-$count} == "$count" ]] || pending='.instances = "pending"'
  save_record '.owner = $new.owner'
  health=''
  change is_updated "send_$update"
  # Marathon 1.4 introduced both `killSelection` and updates that replace the definition.
  holds live --slurpfile desired "$work/desired" '($desired[0] | normal) as $desired
    | .app | .killSelection or (compared($desired) | keys) - ($desired | keys) == []' ||
    die "$failed" "$id is out of date, because Marathon is older than 1.4 and cannot remove a field"
  save_record '. + $new + {$fingerprint, $version} | '"$pending"
}

engine_apply() {
  if [[ -n $update ]]; then submit; else save_record '$new + . + ($new | {owner, digest}) + {$fingerprint}'; fi
  [[ $method == restart ]] || return 0
  health=''
  change has_new_version send_restart
  save_record '. + {$version}'
}

# poll_app FINGERPRINT: rereads the app, and exits unless it is still as submitted.
poll_app() {
  fetch_live
  $exists || die "$failed" "$id was removed during the deployment"
  [[ $fingerprint == "$1" && ($update != instances || $live_count == "$count") ]] ||
    die "$failed" "$id is out of date: its deployment was cancelled, or the app was changed"
  release_stalled_deployment
}

engine_wait() {
  await_healthy poll_app "$fingerprint"
  save_record '.instances = $new.instances'
}

engine_abandon() { save_record '.timed_out = $version'; }

engine_was_healthy() { holds record --arg live "$fingerprint" 'any(.healthy[]?; .fingerprint == $live)'; }

# Marathon's own list of versions includes those that it refused and those that never became healthy. The stored
# definition is sent unchanged, because Marathon would add a port in place of an omitted empty list.
engine_previous() {
  local previous=''
  load record --arg live "$fingerprint" '[.healthy[]? | select(.fingerprint != $live)][0] | {previous: .version, digest}'
  [[ -n $previous ]] || { obstacle='no other version is recorded as healthy' && return 0; }
  fetch desired "/v2/apps$id/versions/$previous" '.id | type == "string"'
  [[ $status != 404 ]] || { obstacle="Marathon no longer has version $previous" && return 0; }
  choose_count # puts that digest into the record
  # An app that must not run twice now must not do so in its rollback either.
  edit desired --slurpfile live "$work/live" '$live[0].app as $now | del(.version, .versionInfo)
    + ($now | {upgradeStrategy} | select(.upgradeStrategy == {minimumHealthCapacity: 0, maximumOverCapacity: 0}) // {})
    + ($now | {unreachableStrategy} | select(.unreachableStrategy == "disabled") // {})'
  add_change "version: $version -> $previous"
  find_changes >>"$work/changes"
}

engine_restore() {
  update=definition
  submit
  engine_wait
}

engine_remove() {
  change false send_removal
  api DELETE "/v2/apps$records$id?force=true"
  while is_locked; do pause "$locks is still removing $id"; done
}
