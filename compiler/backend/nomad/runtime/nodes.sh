# shellcheck shell=bash
# --- Nomad: clients and commands in tasks ---

# The server's container has Nomad's own client, with the credentials; see stdlib/nomad/cli.sh.
engine_exec() {
  local -a terminal=()
  ! $tty || terminal=(--tty)
  docker exec --interactive "${terminal[@]}" "$scheduler" nomad alloc exec -i -t="$tty" -e none -job "$job" "${arguments[@]}"
}

# Sets `node` to the ID of the client, or to '' if it has never registered.
find_node() {
  fetch nodes /v1/nodes
  node=$(query nodes --arg name "$id" --arg address "$agent_address" \
    'map(select(.Name == $name or .Address == $address)) | max_by(.ModifyIndex).ID // ""')
}

engine_drain() {
  local node
  find_node
  [[ -n $node ]] || return 0
  jq -n --argjson seconds "$wait_seconds" '{DrainSpec: {Deadline: ($seconds * 1e9)}}' >"$work/request"
  api POST "/v1/node/$node/drain" request
  while fetch allocations "/v1/node/$node/allocations" && holds allocations 'any(.[]?; .ClientStatus | IN("pending", "running"))'; do
    pause "$id still has tasks"
  done
}

engine_undrain() {
  local node
  find_node
  [[ -n $node ]] || return 0
  echo '{"DrainSpec": null, "MarkEligible": true}' >"$work/request"
  api POST "/v1/node/$node/drain" request
  until fetch client "/v1/node/$node" && holds client '.Status == "ready"'; do pause "$id has not registered again"; done
}
