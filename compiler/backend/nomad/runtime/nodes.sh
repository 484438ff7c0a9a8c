# shellcheck shell=bash
# Clients, and commands in tasks.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/current launcher/http launcher/json launcher/options launcher/process nomad/job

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

engine_drain() {
  local node
  find_node
  node=$REPLY
  [[ -n $node ]] || return 0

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
