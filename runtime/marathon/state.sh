# shellcheck shell=bash
# The desired and the live state of an app, and its launch record, which records.jq describes.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/engine launcher/http launcher/json launcher/process launcher/state
import launcher/tables

readonly records=/herdc-records # the group of the apps that hold the launch records

fingerprint='' # the digest of Marathon's copy of the definition, without `instances`

fetch_live() {
  fetch live "/v2/apps$id" '.app.id | type == "string"'
  load live --arg cluster "$own_marker" '.app | live_variables($cluster)'
  if [[ -n $exists ]]; then
    fingerprint=$(digest_of live '.app | fingerprinted')
  fi
}

# The record of an app that was deleted manually is void. Cancelling a deployment restores an earlier submission.
engine_fetch() {
  fetch_live
  echo '{}' >"$work/record"
  [[ -n $exists ]] || return 0
  fetch record "/v2/apps$records$id" '.app.id | type == "string"'
  edit record '.app | stored_record'
  load record --arg live "$fingerprint" '.digest = (digest_for($live) // .digest) | record_variables'
}

# save_record PROGRAM: updates the record, and notes the live version if `health` is good. The jq PROGRAM can use the
# launcher's record $new, $fingerprint and $version.
save_record() {
  local before
  before=$(<"$work/record")
  edit record --argjson new "$record" --arg fingerprint "$fingerprint" --arg version "$live_version" \
    --arg health "$health" "$1"' | if $health == "healthy" then with_healthy($fingerprint; $version) else . end'
  [[ $(<"$work/record") != "$before" ]] || return 0
  query record --arg id "$records$id" 'record_app($id)' >"$work/request"
  api PUT "/v2/apps$records$id?partialUpdate=false&force=true" request
}

engine_read() {
  local new_digest new_count
  cp -- "$directory/$name.json" "$work/desired" || abort "$could_not_run" "cannot read $directory/$name.json"
  new_count=$(query desired .instances)
  new_digest=$(digest_of desired digested)
  set_declared "$new_digest" "$new_count"
}

# Prints the fields other than `instances` in which the live app differs from $work/desired.
find_changes() {
  query live --slurpfile desired "$work/desired" '($desired[0] | normal | del(.instances)) as $desired
    | .app | del(.instances) | compared($desired) | differences($desired)'
}

engine_mounts() { query "$1" --arg name "$name" marathon/mounts.jq; }

engine_list() {
  fetch apps /v2/apps '.apps | type == "array" and all(.[]; .id | type == "string")'
  query apps --arg cluster "$own_marker" \
    '.apps[] | select(.labels["org.herdc.cluster"] == $cluster) | "\(.id[1:] | gsub("/"; "_")) app"'
}

# Marathon destroys the persistent volumes of an app that is deleted. Source: mesosphere/marathon 9ee9f3c,
# docs/docs/persistent-volumes.md.
engine_has_data() { holds live 'any(.app.container.volumes[]?; .persistent)'; }
