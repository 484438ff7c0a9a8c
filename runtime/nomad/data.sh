# shellcheck shell=bash
# Secrets and volumes.
#
# The variable nomad/jobs/ID holds the secrets of a job in Base64, as the items REVISION/NAME. The job's metadata names
# the revision, so the old tasks keep the old values during an update and after a rollback.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/http launcher/json launcher/process launcher/retries launcher/secrets
import launcher/state nomad/job

new_revision='' # set if a secret differs from the live revision
known_volumes=0 # the number of volumes before the last request to create one

# --- Secrets ---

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
      abort "$could_not_run" "the secret $secret is used as a variable, so it must be UTF-8 without NUL bytes"
    jq -n --arg name "$secret" --rawfile value "$work/value" '{($name): $value}' >>"$work/values"
  done
  edit values --slurp add
}

# Gives the desired job a new revision if a secret has changed. --status does not read the values.
compare_secrets() {
  local live_revision key
  new_revision=''
  if ((${#secrets[@]} == 0)) || ! delivers_secrets; then
    return 0
  fi

  read_secrets
  fetch variable "/v1/var/nomad/jobs/$job"
  live_revision=$(query live '.Meta["org.herdc.secrets"]')
  query values --slurpfile variable "$work/variable" --arg live "$live_revision" \
    'to_entries[] | select(.value != $variable[0].Items["\($live)/\(.key)"]) | "secret \(.key): changed"' \
    >"$work/changes"
  [[ -s $work/changes ]] || return 0
  for key in $(query values --slurpfile variable "$work/variable" --arg live "$live_revision" \
    'to_entries[] | select(($variable[0].Items["\($live)/\(.key)"] // .value) != .value).key'); do
    note_other_value "$key"
  done
  new_revision=$(timestamp)
  set_meta secrets "$new_revision"
}

store_secrets() {
  [[ -n $new_revision ]] || return 0
  fetch versions "/v1/job/$job/versions"
  query variable --slurpfile values "$work/values" --slurpfile versions "$work/versions" --arg new "$new_revision" \
    nomad/new_secrets.jq >"$work/request"
  api PUT "/v1/var/nomad/jobs/$job" request
}

# --- Volumes ---

# Writes the persistent volumes of the current app, which are named ID.VOLUME, to $work/volumes.
fetch_volumes() {
  fetch volumes '/v1/volumes?type=host'
  edit volumes --arg prefix "$job." '[.[]? | select(.Name | startswith($prefix))]'
}

engine_instances() {
  holds live '.TaskGroups[0] | .Disconnect.Replace == false or (.Volumes | length > 0)' || return 0
  fetch_volumes
  fetch nodes /v1/nodes
  query allocations --slurpfile live "$work/live" --slurpfile volumes "$work/volumes" --slurpfile nodes "$work/nodes" \
    --arg prefix "$job." nomad/instances.jq
}

engine_mounts() { query "$1" --arg name "$name" nomad/mounts.jq; }

# A server forwards this request to the client.
engine_silent_hosts() {
  local node
  holds live '.TaskGroups[0].Disconnect.Replace == false' || return 0
  fetch placed "/v1/job/$job/allocations"
  for node in $(query_names placed '[.[]? | select(.ClientStatus | IN("pending", "running")).NodeID] | unique[]'); do
    send "/v1/client/stats?node_id=$node" --fail --max-time 10 --output /dev/null 2>/dev/null ||
      query placed --arg node "$node" 'first(.[] | select(.NodeID == $node)).NodeName'
  done
}

# engine_destroy JOB@CLIENT: Nomad gives up an unreachable task only together with its client.
engine_destroy() {
  local node_prefix=${1##*@} node volume
  for node in $(query_names allocations --arg node "$node_prefix" \
    'map(select(.ClientStatus == "unknown").NodeID | select(startswith($node))) | unique[]'); do
    api POST "/v1/node/$node/purge"
    while fetch allocations "/v1/job/$job/allocations" &&
      holds allocations --arg node "$node" 'any(.NodeID == $node and .ClientStatus == "unknown")'; do
      pause "Nomad has not given up the task of $id"
    done
  done
  for volume in $(query_names volumes --arg node "$node_prefix" '.[] | select(.NodeID | startswith($node)).ID'); do
    api DELETE "/v1/volume/host/$volume?force=true"
  done
}

# create_volume SOURCE NODE: creates a volume on a client, or lets Nomad choose one if NODE is empty.
create_volume() {
  local source=$1 node=$2
  query desired --arg source "$source" --arg node "$node" nomad/new_volume.jq >"$work/request"
  known_volumes=$(query volumes length)
  if ! retry has_new_volume request PUT /v1/volume/host/create request || [[ $status != 2?? ]]; then
    abort "$failed" "Nomad did not create the volume $source: $reason"
  fi
  log "created the volume $source"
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
    for node in $(query_names volumes --arg name "$source" \
      '(map(.NodeID) | unique) - map(select(.Name == $name).NodeID) | .[]'); do
      create_volume "$source" "$node"
    done
    while holds volumes --arg name "$source" --argjson count "$count" \
      'map(select(.Name == $name)) | length < $count'; do
      create_volume "$source" ''
    done
  done
  while holds volumes 'any(.State == "pending")'; do
    pause "the volumes of $id are not ready"
    fetch_volumes
  done
}
