# shellcheck shell=bash
# --- Secrets and volumes ---

# The variable nomad/jobs/ID holds the secrets of a job in Base64, as the items REVISION/NAME. The job's metadata names
# the revision, so the old tasks keep the old values during an update and after a rollback.

new_revision='' # set if a secret differs from the live revision

# Writes the values of the secrets to $work/values, as a JSON object.
read_secrets() {
  local use secret
  : >"$work/values"
  for use in "${secrets[@]}"; do
    secret=${use#*:}
    print_secret "$secret" | base64 -w 0 >"$work/value" || exit
    # jq replaces invalid UTF-8, which changes the encoding.
    [[ $use == file:* ]] || holds value -n --rawfile value "$work/value" \
      '$value | @base64d | @base64 == $value and all(explode[]; . != 0)' ||
      die "$could_not_run" "the secret $secret is used as a variable, so it must be UTF-8 without NUL bytes"
    jq -n --arg name "$secret" --rawfile value "$work/value" '{($name): $value}' >>"$work/values"
  done
  edit values --slurp add
}

# Gives the desired job a new revision if a secret has changed. --status does not read the values.
compare_secrets() {
  new_revision=''
  if ((${#secrets[@]} == 0)) || ! delivers_secrets; then return 0; fi
  read_secrets
  fetch variable "/v1/var/nomad/jobs/$job"
  query values --slurpfile variable "$work/variable" --arg live "$(query live '.Meta["org.herdc.secrets"]')" \
    'to_entries[] | select(.value != $variable[0].Items["\($live)/\(.key)"]) | "secret \(.key): changed"' >"$work/changes"
  [[ -s $work/changes ]] || return 0
  new_revision=$(timestamp)
  set_meta secrets "$new_revision"
}

# Stores the new revision. Of the others, it keeps those of the live version and of the last stable one.
store_secrets() {
  [[ -n $new_revision ]] || return 0
  fetch versions "/v1/job/$job/versions"
  query variable --slurpfile values "$work/values" --slurpfile versions "$work/versions" --arg new "$new_revision" '
    ($versions[0].Versions // [] | [.[0], first(.[] | select(.Stable))] | map(.Meta["org.herdc.secrets"])) as $kept
    | {Items: ((.Items // {} | with_entries(select(.key | split("/")[0] | IN($kept[]))))
      + ($values[0] | with_entries(.key = "\($new)/\(.key)")))}' >"$work/request"
  api PUT "/v1/var/nomad/jobs/$job" request
}

# Writes the persistent volumes of the current app, which are named ID.VOLUME, to $work/volumes.
fetch_volumes() {
  fetch volumes '/v1/volumes?type=host'
  edit volumes --arg prefix "$job." '[.[]? | select(.Name | startswith($prefix))]'
}

# The ID of an instance is JOB@CLIENT, because a client runs at most one task with volumes.
engine_instances() {
  holds live '.TaskGroups[0] | .Disconnect.Replace == false or (.Volumes | length > 0)' || return 0
  fetch_volumes
  fetch nodes /v1/nodes
  query allocations --slurpfile live "$work/live" --slurpfile volumes "$work/volumes" --slurpfile nodes "$work/nodes" --arg prefix "$job." '
    $live[0].TaskGroups[0] as $group | ($nodes[0] | INDEX(.ID)) as $clients | [.[]? | select(.DesiredStatus == "run")] as $wanted
    | [$group.Volumes[]?.Source | select(startswith($prefix))] as $sources | ($sources | map(ltrimstr($prefix)) | join(",")) as $names
    | ($volumes[0] | map(select(.Name | IN($sources[])).NodeID) | unique) as $with_data
    | [$wanted[] | select(.ClientStatus | IN("pending", "running")).NodeID] as $busy
    | [$wanted[] | select(.ClientStatus == "unknown").NodeID] as $unknown
    | ($with_data + $unknown | unique[]
        | (if IN($unknown[]) then "lost" elif IN($busy[]) then "used" elif ($busy + $unknown | length) >= $group.Count then "unused"
           elif $clients[.].Status == "ready" then "used" else "lost" end) as $state
        | "\($prefix[:-1])@\(.[:8]) \($clients[.].Name // .[:8]) \($state) \($names)"),
      (select($names != "" and $with_data == [] and $group.Count > 0 and length > 0) | "- - missing \($names)")'
}

# Nomad gives up an unreachable task only together with its client.
engine_destroy() {
  local one
  for one in $(query allocations --arg node "${1##*@}" 'map(select(.ClientStatus == "unknown").NodeID | select(startswith($node))) | unique[]'); do
    api POST "/v1/node/$one/purge"
    while fetch allocations "/v1/job/$job/allocations" && holds allocations --arg node "$one" 'any(.NodeID == $node and .ClientStatus == "unknown")'; do
      pause "Nomad has not given up the task of $id"
    done
  done
  for one in $(query volumes --arg node "${1##*@}" '.[] | select(.NodeID | startswith($node)).ID'); do
    api DELETE "/v1/volume/host/$one?force=true"
  done
}

# create_volume SOURCE NODE: creates a volume on a client, or lets Nomad choose one if NODE is empty.
create_volume() {
  query desired --arg source "$1" --arg node "$2" '.Job | (.Meta["org.herdc.owner." + ($source | sub("^[^.]*\\."; ""))]) as $owner
    | {Volume: {Name: $source, PluginID: "mkdir", NodeID: $node, NodePool: (.NodePool // "default"),
      Constraints: [.Constraints[]?, .TaskGroups[0].Constraints[]? | select(.Operand | startswith("distinct_") | not)],
      RequestedCapabilities: [{AccessMode: "single-node-single-writer", AttachmentMode: "file-system"}],
      Parameters: (if $owner then $owner | split(":") | {uid: .[0], gid: .[-1], mode: "0755"} else {mode: "0777"} end)}}' \
    >"$work/request"
  known_volumes=$(query volumes length)
  if ! retry has_new_volume request PUT /v1/volume/host/create request || [[ $status != 2?? ]]; then
    die "$failed" "Nomad did not create the volume $1: $reason"
  fi
  log "created the volume $1"
  fetch_volumes
}

has_new_volume() {
  fetch_volumes
  holds volumes "length > $known_volumes"
}

# Creates the missing volumes. A task needs all of its volumes on one client, and no other task can use them.
create_volumes() {
  local sources source node
  sources=$(query desired --arg prefix "$job." '.Job.TaskGroups[0].Volumes[]?.Source | select(startswith($prefix))')
  [[ -n $sources ]] || return 0
  fetch_volumes
  for source in $sources; do
    for node in $(query volumes --arg name "$source" '(map(.NodeID) | unique) - map(select(.Name == $name).NodeID) | .[]'); do
      create_volume "$source" "$node"
    done
    while holds volumes --arg name "$source" --argjson count "$count" 'map(select(.Name == $name)) | length < $count'; do
      create_volume "$source" ''
    done
  done
  while holds volumes 'any(.State == "pending")'; do
    pause "the volumes of $id are not ready"
    fetch_volumes
  done
}
