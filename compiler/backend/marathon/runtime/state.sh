# shellcheck shell=bash
# --- Marathon: desired and live state ---

server=Marathon client=curl unsupported='run logs follow tail exec tty arguments' leader_path=/v2/deployments
options+=(
  'marathon=URL Use this Marathon address (default: $HERD_MARATHON, or the declared addresses)'
  'credentials=FILE Read user:password from FILE, which must be accessible only to its owner (default: the secret of Marathon)'
)

# Marathon replaces the tasks if any field except `instances` changes, even a label. The record of an app is therefore the
# label of another app, which has no instances. In addition to the members of every record, it has these:
#
#   fingerprint  The digest of Marathon's copy of the submitted definition
#   version      The version that the last request created
#   timed_out    The last version that did not become healthy in time
#   healthy      The digest, fingerprint and version of the last two healthy configurations, newest first
readonly records=/herdc-records

fingerprint='' version='' # of the live app
update=''                 # what must be submitted: definition, instances or nothing

engine_prepare() { given_address=${given[marathon]-${HERD_MARATHON-}}; }

engine_connect() {
  local password urls
  read -r password urls <<<"$1"
  use_credentials credentials "$password"
  use_addresses "$given_address" "$urls"
}

engine_select() { id=/${name//_//}; }

fetch_live() {
  fetch live "/v2/apps$id" '.app.id | type == "string"'
  load live --arg cluster "$cluster" '.app | {exists: (. != null), version, live_count: .instances,
    marker: (if . then .labels["org.herdc.cluster"] else $cluster end)}'
  if $exists; then fingerprint=$(digest_of live '.app | normal | del(.instances)'); fi
}

# The record of an app that was deleted manually is void. Cancelling a deployment restores an earlier submission.
engine_fetch() {
  fetch_live
  echo '{}' >"$work/record"
  $exists || return 0
  fetch record "/v2/apps$records$id" '.app.id | type == "string"'
  edit record '.app.labels["org.herdc.record"] | parse_record'
  load record --arg live "$fingerprint" '.digest = ([., .healthy[]? | select(.fingerprint == $live)][0].digest // .digest)
    | record_variables'
}

# save_record FILTER: updates the record, and notes the live version if `health` is good. The jq FILTER can use the frame's
# record $new, $fingerprint and $version.
save_record() {
  local before
  before=$(<"$work/record")
  edit record --argjson new "$record" --arg fingerprint "$fingerprint" --arg version "$version" --arg health "$health" "$1"'
    | if $health == "healthy" then
        .healthy = [{digest: [., .healthy[]? | select(.fingerprint == $fingerprint)][0].digest, $fingerprint, $version},
          (.healthy[]? | select(.fingerprint != $fingerprint))][:2]
      else . end'
  [[ $(<"$work/record") != "$before" ]] || return 0
  query record --arg id "$records$id" \
    '{$id, cmd: "true", instances: 0, cpus: 0.1, mem: 32, portDefinitions: [], labels: {"org.herdc.record": tojson}}' >"$work/request"
  api PUT "/v2/apps$records$id?partialUpdate=false&force=true" request
}

engine_read() {
  cp -- "$directory/$name.json" "$work/desired" || die "$could_not_run" "cannot read $directory/$name.json"
  declared_count=$(query desired .instances)
  digest=$(digest_of desired 'del(.instances)')
}

# Prints the fields other than `instances` in which the live app differs from $work/desired.
find_changes() {
  query live --slurpfile desired "$work/desired" '($desired[0] | normal | del(.instances)) as $desired
    | .app | del(.instances) | compared($desired) | differences($desired)'
}

# If neither the source nor Marathon's copy has changed since the submission, their differences are only normalization.
engine_compare() {
  method=replace update=definition
  $exists || return 0
  if [[ $recorded_digest != "$digest" || $(query record .fingerprint) != "$fingerprint" ]]; then find_changes >"$work/changes"; fi
  [[ -s $work/changes ]] || has_source_changed || method=keep update=''
  [[ $count != "$live_count" ]] || return 0
  add_change "instances: $live_count -> $count"
  update=${update:-instances}
}

engine_list() {
  fetch apps /v2/apps '.apps | type == "array" and all(.[]; .id | type == "string")'
  query apps --arg cluster "$cluster" '.apps[] | select(.labels["org.herdc.cluster"] == $cluster) | "\(.id[1:] | gsub("/"; "_")) app"'
}

# Marathon destroys the persistent volumes of an app that is deleted. Source: mesosphere/marathon 9ee9f3c,
# docs/docs/persistent-volumes.md.
engine_has_data() { holds live 'any(.app.container.volumes[]?; .persistent)'; }
