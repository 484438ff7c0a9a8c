# shellcheck shell=bash
# Clients, and commands in tasks.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/data launcher/http launcher/json launcher/options launcher/process
import nomad/data nomad/job

# The server's container has Nomad's own client, with the credentials; see stdlib/nomad/cli.sh.
engine_exec() {
  docker exec --interactive ${tty:+--tty} "$scheduler" \
    nomad alloc exec -i -t="$(true_or_false "$tty")" -e none -job "$job" "$@"
}

# Returns the ID of the client in REPLY, or '' if it has never registered.
find_node() {
  fetch nodes /v1/nodes
  REPLY=$(query_names nodes --arg name "$id" --arg address "$agent_address" \
    'map(select(.Name == $name or .Address == $address)) | max_by(.ModifyIndex).ID // ""')
}

# guard_drain JOB: exits if Nomad could move a task of a job to a volume that no task uses, whose data is outdated.
# Without such a volume, the task waits until its own client is back.
guard_drain() {
  local instance host state volumes names='' places='' copies=0
  local -a unused=()
  set_job "$1"
  fetch_live
  fetch allocations "/v1/job/$job/allocations"
  engine_instances >"$work/instances"
  while read -r instance host state volumes; do
    [[ -n $volumes && $state != missing ]] || continue
    names=$volumes copies=$((copies + 1))
    if [[ $state == unused ]]; then
      unused+=("$instance") places+=${places:+, }$host
    fi
  done <"$work/instances"

  holds live --argjson copies "$copies" '$copies > .TaskGroups[0].Count' && ! may_change_data "$names" || return 0
  if ((${#unused[@]} == 0)); then
    abort "$failed" "$id is not drained, because $job has more copies of the volume $names than instances," \
      "and its task could move to outdated data; try again when all its tasks are running"
  fi
  abort "$failed" "$id is not drained, because the task of $job could move to an outdated copy of the volume $names" \
    "on $places; first delete the unused copies in a deployment with $(destroy_options "${unused[@]}")"
}

engine_drain() {
  local node one
  find_node
  node=$REPLY
  [[ -n $node ]] || return 0

  fetch placed "/v1/node/$node/allocations"
  for one in $(query placed '[.[]? | select(.ClientStatus | IN("pending", "running", "unknown"))
    | select(.Job.TaskGroups[0].Volumes | length > 0).JobID | select(test("^[a-z0-9_~-]+$"))] | unique[]'); do
    guard_drain "$one"
  done

  jq -n --argjson seconds "$wait_seconds" '{DrainSpec: {Deadline: ($seconds * 1e9)}}' >"$work/request"
  api POST "/v1/node/$node/drain" request
  while has_tasks "/v1/node/$node"; do
    pause "$id still has tasks"
  done
}

engine_undrain() {
  local node
  find_node
  node=$REPLY
  [[ -n $node ]] || return 0

  echo '{"DrainSpec": null, "MarkEligible": true}' >"$work/request"
  api POST "/v1/node/$node/drain" request
  until fetch client "/v1/node/$node" && holds client '.Status == "ready"'; do
    pause "$id has not registered again"
  done
}
