# shellcheck shell=bash
# --- Commands ---

launch() {
  deadline=$((SECONDS + wait_seconds))
  deployment=''
  decide
  report
  [[ $action == keep ]] || put "$work/desired"
  if needs_restart; then restart; fi
  await
}

plan() {
  decide
  report
  if needs_restart; then log restart; fi
}

status_of() {
  fetch_live
  if ! exists; then
    log absent
    return "$failed"
  fi
  compute_desired
  local written='up to date'
  [[ -z $(find_changes) ]] || written='out of date'
  log "$(progress), $written$(live 'if (.deployments // []) == [] then "" else ", deployment in progress" end')"
  [[ $written == 'up to date' ]] || return "$failed"
  is_healthy || return "$waiting"
}

# Sets `previous_version` to the newest older version with a different configuration. Scaling also creates versions.
find_previous_version() {
  local version now other
  fetch_live
  exists || die "$could_not_run" "cannot roll back $id: the app is not deployed"
  require_managed
  now=$(run_jq -S 'normal | del(.instances)' "$work/live")
  api_get "/v2/apps$id/versions" '.versions | type == "array"'
  # Since 1.4, Marathon lists the versions in ZooKeeper's order, which is arbitrary.
  for version in $(query_response '.versions | sort | reverse | .[]'); do
    api_get "/v2/apps$id/versions/$version" 'type == "object"'
    [[ $status == 200 ]] || continue
    other=$(run_jq -S 'normal | del(.instances)' "$work/response")
    if [[ $other != "$now" && $version < $(live .version) ]]; then
      previous_version=$version
      return 0
    fi
  done
  die "$could_not_run" "Marathon has no previous version of $id"
}

rollback() {
  deadline=$((SECONDS + wait_seconds))
  deployment='' previous_version=''
  find_previous_version
  run_jq --argjson live "$(live '{instances}')" --arg keep "$instances" \
    'normal | if $keep == "keep" then .instances = $live.instances else . end' "$work/response" >"$work/desired"
  action=replace changes=$(find_changes)
  log "roll back to version $previous_version"
  while IFS= read -r logged; do
    print_line "    $logged"
  done <<<"$changes"
  if $planning; then return 0; fi
  put "$work/desired"
  await
}

# Prints the IDs of this cluster's apps that are no longer declared.
find_undeclared() {
  local row known=' '
  for row in "${apps[@]}"; do
    read -r _ id other <<<"$row"
    [[ $other != "$marathon" ]] || known+="$id "
  done
  api_get /v2/apps '.apps | type == "array" and all(.[]; .id | type == "string")'
  query_response --arg cluster "$cluster" --arg known "$known" '.apps[]
    | select(.labels["org.herdc.cluster"] == $cluster) | .id | select(. as $id | $known | contains(" " + $id + " ") | not)'
}

# Marathon destroys the persistent volumes of an app that is deleted. Source: mesosphere/marathon 9ee9f3c,
# docs/docs/persistent-volumes.md.
remove_undeclared() {
  local listed resident
  listed=$(find_undeclared)
  resident=$(query_response '[.apps[] | select(any(.container.volumes[]?; .persistent)) | .id] | join(" ")')
  for id in $listed; do
    [[ ${#removed[@]} == 0 || " ${removed[*]} " == *" $id "* ]] || continue
    if [[ " $resident " == *" $id "* && " ${destroyed[*]} " != *" $id "* ]]; then
      log "keep: no longer declared, but has persistent volumes (--prune --destroy=$id deletes it and its data)"
    elif $planning || ! $prune; then
      log "remove: no longer declared$($prune || echo ' (--prune removes it)')"
    else
      remove
    fi
  done
}

remove() {
  deadline=$((SECONDS + wait_seconds))
  log remove
  until api_write DELETE "/v2/apps$id?force=$force" && [[ $status == 200 || $status == 404 ]]; do
    ((SECONDS < deadline)) || die "$waiting" "timed out waiting for Marathon to remove $id"
    if [[ $status == 409 ]]; then await_unlocked; else sleep 1; fi
  done
  deployment=$(query_response '.deploymentId? // ""')
  while deployment_in_progress; do
    ((SECONDS < deadline)) || die "$waiting" "timed out: deployment $deployment is still removing $id"
    sleep 1
  done
}
