#!/bin/bash
# Rolling-update gate of Nomad servers. docs/concepts/rolling-updates.md describes the actions.
#
#   nomad-roll CA_FILE CERTIFICATE_FILE TOKEN_FILE SERVERS ACTION SERVICE HOST DEFINITION SECONDS [MEMBERS]
#
# SERVERS is host:port,... for the HTTP API. The state is the Nomad variable herd/roll: its item `lock` names the host
# that is being updated, and `failed.HOST` has the definition that failed on HOST.
#
# Exit status: 0 allowed, 2 usage error, 3 not allowed within SECONDS. The reason is printed.
# shellcheck disable=SC2016 # jq expands the variables in its programs
set -uo pipefail
# shellcheck source=/dev/null # api.sh
source /usr/local/lib/nomad-api.sh

(($# >= 9)) || { echo "usage: see $0" && exit 2; }
# shellcheck disable=SC2034 # api.sh reads the files
readonly CA_FILE=$1 CERTIFICATE_FILE=$2 TOKEN_FILE=$3 action=$5 host=$7 definition=$8 seconds=$9
IFS=, read -r -a servers <<<"$4"
server='' health='' state=''

query() { jq --raw-output --arg host "$host" --arg definition "$definition" "$@"; }

refuse() { echo "$*" && return 1; }

# Sets `server` to one that reaches the leader, `health` to the list of all servers, and `state` to the variable.
connect() {
  local answer
  for server in "${servers[@]}"; do
    answer=$(api "$server" operator/autopilot/health 2>/dev/null) # has status 429 if any server is unhealthy
    health=$(query --exit-status '.Servers | map(.Name |= rtrimstr(".global"))' <<<"$answer" 2>/dev/null) || continue
    state=$(api "$server" var/herd/roll 2>/dev/null) && return 0
    [[ $state != *'variable not found'* ]] || { state='{"ModifyIndex": 0, "Items": {}}' && return 0; }
  done
  refuse "no server reaches a leader and accepts this host's certificate and token"
}

# update FILTER: changes the items of the variable. Fails if another host has changed them since `connect`.
update() {
  local items path
  items=$(query ".Items | $1" <<<"$state") || return
  [[ $items != "$(query .Items <<<"$state")" ]] || return 0
  path="var/herd/roll?cas=$(query .ModifyIndex <<<"$state")"
  if [[ $items == '{}' ]]; then
    api "$server" "$path" --request DELETE &>/dev/null
  else
    query '{ Items: . }' <<<"$items" | api "$server" "$path" --request PUT --data @- &>/dev/null
  fi || refuse "another host has changed the lock"
}

require_unlocked() {
  local holder
  holder=$(query '.Items.lock // $host' <<<"$state")
  [[ $holder == "$host" ]] || refuse "$holder is being updated; if it is permanently lost, use --break-lock"
}

require_untried() {
  local other
  other=$(query '[.Items | to_entries[] | select(.value == $definition) | .key | ltrimstr("failed.")]
    - [$host] | .[0] // ""' <<<"$state")
  [[ -z $other ]] || refuse "this definition has failed on $other"
}

# The leader needs several seconds to notice a failure, so each server is also contacted directly.
require_healthy_peers() {
  local peer
  for peer in "${servers[@]}"; do
    [[ ${peer%:*} != "$host" ]] || continue
    query --exit-status --arg peer "${peer%:*}" 'any(.Name == $peer and .Healthy and .Voter)' <<<"$health" >/dev/null &&
      request "$peer" 'agent/health?type=server' &>/dev/null || refuse "${peer%:*} is not a healthy voter" || return
  done
}

# require_quorum LEAVING: checks that the other servers are a quorum, once LEAVING (0 or 1) voters have left. Fewer than
# three voters can never spare one.
require_quorum() {
  query --exit-status --argjson leaving "$1" 'map(select(.Voter))
    | length < 3 or (map(select(.Healthy and .Name != $host)) | length) * 2 > length - $leaving' \
    <<<"$health" >/dev/null ||
    refuse "the other servers would not have a quorum"
}

# Spares the cluster the timeout that precedes an election.
hand_over() {
  local successor
  successor=$(query 'select(any(.Leader and .Name == $host))
    | map(select(.Healthy and .Voter and .Name != $host))[0].ID // ""' <<<"$health")
  if [[ -n $successor ]]; then
    api "$server" "operator/raft/transfer-leadership?id=$successor" --request PUT &>/dev/null
  fi
}

take() {
  ((${#servers[@]} > 1)) || return 0
  if [[ -z ${HERD_IS_BROKEN-} ]]; then
    connect && require_healthy_peers || return
  else
    connect >/dev/null || return 0 # without a leader there is no lock, and nothing that the repair could break
  fi
  require_unlocked && require_untried && require_quorum 0 && update '.lock = $host' || return
  hand_over || true # the others elect a leader in any case
}

release() { # FILTER
  ((${#servers[@]} > 1)) || return 0
  connect && update "if .lock == \$host then del(.lock) else . end | $1"
}

# Removes this server from the Raft configuration, so that it no longer counts towards the quorum.
leave() {
  local id
  connect && require_unlocked && require_quorum 1 && update 'del(.lock, .["failed." + $host])' || return
  id=$(query 'select(length > 1)[] | select(.Name == $host).ID' <<<"$health")
  [[ -n $id ]] || return 0
  hand_over || refuse "cannot hand over the leadership" || return
  api "$server" "operator/raft/peer?id=$id" --request DELETE &>/dev/null ||
    refuse "cannot remove $host from the Raft peers"
}

attempt() {
  case $action in
    take) take ;;
    works) release 'del(.["failed." + $host])' ;;
    failed) release '.["failed." + $host] = $definition' ;;
    back) release . ;;
    leave) leave ;;
    break) connect && update '{}' ;;
    data | join) ;; # Nomad stores its own ID with the data, and never forms a second cluster beside a reachable one
    *) echo "unknown action $action" && exit 2 ;;
  esac
}

# A new leader needs a moment to report the health of the servers, so even a caller that does not wait gets retries.
deadline=$((SECONDS + (seconds > 10 ? seconds : 10)))
while :; do
  reason=$(attempt) && exit 0
  status=$?
  ((status != 2 && SECONDS < deadline)) || break
  sleep 1
done
echo "$reason"
exit $((status == 2 ? 2 : 3))
