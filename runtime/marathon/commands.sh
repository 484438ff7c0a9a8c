# shellcheck shell=bash
# Changing apps.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/health launcher/http launcher/json launcher/options launcher/process
import launcher/data launcher/engine launcher/retries launcher/state marathon/state marathon/tasks

update='' # what must be submitted: definition, instances or nothing
locks=''  # describes the deployments that lock the app

# The state of the current `change`.
overrides=''   # set if its request cancels those deployments
old_version='' # the live version before its request

# If neither the source nor Marathon's copy has changed since the submission, their differences are only normalization.
engine_compare() {
  set_method replace
  update=definition
  [[ -n $exists ]] || return 0

  if [[ $recorded_digest != "$digest" || $(query record .fingerprint) != "$fingerprint" ]]; then
    find_changes >"$work/changes"
  fi
  if [[ ! -s $work/changes ]] && ! has_source_changed; then
    set_method keep
    update=''
  fi
  [[ $count != "$live_count" ]] || return 0
  add_imageless_change "instances: $live_count -> $count"
  update=${update:-instances}
}

# --- Deployments in progress ---

# Succeeds if deployments lock the app, and sets `locks`.
is_locked() {
  fetch deployments /v2/deployments 'type == "array" and all(.[]; type == "object")'
  locks=$(query deployments --arg id "$id" '[.[] | select(any(.affectedApps[]?; . == $id))
    | "deployment \(.id) of \(.affectedApps | join(", ")) (step \(.currentStep // "?") of \(.totalSteps // "?"))"]
    | join("; ")')
  [[ -n $locks ]]
}

# Succeeds if the launcher started the deployment in progress, and its version has failed or is being rolled back.
is_abandoned() {
  fetch_live
  [[ -n $exists ]] &&
    holds record --slurpfile live "$work/live" --arg method "$method" 'is_abandoned($live[0].app; $method)'
}

# Succeeds if the app's only instance is still being stopped. A new deployment would not wait for it.
is_stopping() {
  holds live '.app | . as $app | .instances == 1 and .upgradeStrategy.maximumOverCapacity == 0
    and any(.tasks[]?; state == "TASK_KILLING" or (state == "TASK_RUNNING" and (is_current($app) | not)))'
}

# Waits for the deployments that lock the app. A version that never becomes healthy keeps its lock, so this sets
# `overrides` for an abandoned one.
await_unlocked() {
  local logged=''
  while is_locked; do
    if [[ -z $overrides ]] && is_abandoned && ! is_stopping; then
      log "overriding the failed $locks"
      discard_failed_tasks
      overrides=yes
      return 0
    fi
    if [[ -z $logged ]]; then
      log "locked by $locks; waiting"
    fi
    logged=yes
    pause "$id is still locked by $locks; try again later, or use $(launch_option "--force=$id")"
  done
  if [[ -z $logged ]]; then # a conflict without a lock: the caller must not repeat its request forever
    pause "Marathon has not accepted the change of $id"
  fi
}

# --- Requests ---

# change CHECK SEND: runs the request SEND as soon as the app is not locked. SEND receives the value of Marathon's
# parameter `force`. CHECK is that of `retry`.
change() {
  overrides=''
  if is_among "${forced[@]}"; then
    overrides=yes
  fi
  while :; do
    if [[ $method != remove ]]; then
      require_answering_hosts
    fi
    old_version=$live_version
    retry "$1" "$2" "$(true_or_false "$overrides")" || abort "$failed" "Marathon rejected $id: $reason"
    [[ $status == 409 ]] || break
    await_unlocked
    fetch_live
    if [[ $method != @(remove|roll back) ]]; then
      choose_count # the other deployment may have scaled the app
    fi
  done
  [[ $status == 2?? || $method/$status == remove/404 ]] || abort "$failed" "Marathon rejected $id: $reason"
  fetch_live
}

send_definition() {
  edit desired --argjson count "$count" '.instances = $count'
  request PUT "/v2/apps$id?partialUpdate=false&force=$1" desired
}

send_instances() {
  jq -n --argjson instances "$count" '{$instances}' >"$work/request"
  request PUT "/v2/apps$id?force=$1" request
}

send_restart() { request POST "/v2/apps$id/restart?force=$1"; }
send_removal() { request DELETE "/v2/apps$id?force=$1"; }

has_new_version() {
  print_error "no response to the update of $id; checking its state"
  fetch_live
  [[ -n $exists && $live_version != "$old_version" ]]
}

is_updated() { has_new_version && [[ $live_count == "$count" && -z $(find_changes) ]]; }

# Submits `update`. The owner is recorded first, so that an interruption leaves no app without one. A new count is
# pending until the app is healthy, because cancelling the deployment restores the old count.
submit() {
  local pending=. # a jq filter for the record
  if [[ ${live_count:-$count} != "$count" ]]; then
    pending='.instances = "pending"'
  fi
  save_record '.owner = $new.owner'
  set_health ''
  change is_updated "send_$update" # send_definition or send_instances

  # Marathon 1.4 introduced both `killSelection` and updates that replace the definition.
  holds live --slurpfile desired "$work/desired" '($desired[0] | normal) as $desired
    | .app | .killSelection or (compared($desired) | keys) - ($desired | keys) == []' ||
    abort "$failed" "$id is out of date, because Marathon is older than 1.4 and cannot remove a field"
  save_record 'del(.excuses) + $new + {$fingerprint, $version} | '"$pending"
}

engine_apply() {
  if [[ -n $update ]]; then
    submit
  else
    save_record '$new + del(.excuses) + ($new | {owner, digest}) + {$fingerprint}'
  fi
  [[ $method == restart ]] || return 0
  set_health ''
  change has_new_version send_restart
  save_record '. + {$version}'
}

# poll_app FINGERPRINT: rereads the app, and exits unless it is still as submitted.
poll_app() {
  fetch_live
  [[ -n $exists ]] || abort "$failed" "$id was removed during the deployment"
  [[ $fingerprint == "$1" && ($update != instances || $live_count == "$count") ]] ||
    abort "$failed" "$id is out of date: its deployment was cancelled, or the app was changed"
  release_stalled_deployment
}

engine_wait() {
  await_healthy poll_app "$fingerprint"
  save_record '.instances = $new.instances'
}

engine_remove() {
  change false send_removal
  api DELETE "/v2/apps$records$id?force=true"
  while is_locked; do
    pause "$locks is still removing $id"
  done
}

# --- Rolling back ---

engine_abandon() { save_record '.timed_out = $version'; }

engine_was_healthy() { holds record --arg live "$fingerprint" 'any(.healthy[]?; .fingerprint == $live)'; }

# Marathon's own list of versions includes those that it refused and those that never became healthy. The stored
# definition is sent unchanged, because Marathon would add a port in place of an omitted empty list.
engine_previous() {
  local previous
  load record --arg live "$fingerprint" 'previous($live) | {digest}'
  previous=$(query_names record --arg live "$fingerprint" 'previous($live).version // ""')
  if [[ -z $previous ]]; then
    set_blocker 'no other version is recorded as healthy'
    return 0
  fi
  fetch desired "/v2/apps$id/versions/$previous" '.id | type == "string"'
  if [[ $status == 404 ]]; then
    set_blocker "Marathon no longer has version $previous"
    return 0
  fi

  choose_count # puts that digest into the record
  edit desired --slurpfile live "$work/live" marathon/rollback.jq
  add_change "version: $live_version -> $previous"
  find_changes >>"$work/changes"
}

engine_restore() {
  update=definition
  submit
  engine_wait
}
