# shellcheck shell=bash
# Probing and draining Mesos agents. Source: Mesos 1.11, docs/maintenance.md, "Automatic Node Draining".
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/http launcher/json launcher/options launcher/process launcher/retries
import launcher/tables

# agent_answers HOST: an agent with TLS closes the connection, for which curl exits with status 52 or 56.
agent_answers() {
  local address=${agent_addresses[$1]-${agent_addresses[${1%%.*}]-$1:5051}} code=0
  curl --disable --silent --noproxy '*' --max-time 10 --max-filesize 4096 --output /dev/null \
    "http://$address/health" || code=$?
  [[ $code == @(0|52|56) ]]
}

# The master reports a task as running until its agent has missed all pings, which takes 75 seconds by default.
# Source: Mesos 1.11, the flags --agent_ping_timeout and --max_agent_ping_timeouts.
engine_silent_hosts() {
  local host
  for host in $(query_names live --arg destroyed "${destroyed[*]}" '[.app | select(is_bound).tasks[]?
    | select(may_be_running and (.id | instance | IN($destroyed | splits(" ")) | not)).host] | unique[]'); do
    agent_answers "$host" || echo "$host"
  done
}

# Sends the further requests to the leading Mesos master.
use_mesos() {
  local leader
  fetch info /v2/info '.marathon_config.mesos_leader_ui_url | test("^https?://[!-~]+$")'
  leader=$(query info .marathon_config.mesos_leader_ui_url)
  set_addresses "$leader"
  use_server Mesos /master/health
  use_mesos_login
}

# Writes all agents to $work/agents, and this one to $work/agent, or `null` if it is not registered.
fetch_agent() {
  fetch agents /master/slaves
  query agents --arg name "$id" --arg address "$agent_address" '[.slaves[]
    | select(.hostname == $name or (.hostname | startswith($name + ".")) or (.pid | contains("@\($address):")))]
    | max_by(.registered_time)' >"$work/agent" || abort "$failed" "cannot process the state of $id"
}

# call_for_agent TYPE
call_for_agent() {
  query agent --arg type "$1" '{$type, ($type | ascii_downcase): {agent_id: {value: .id}}}' >"$work/request"
  api POST /api/v1 request
}

# Keeps new tasks off the agent. This is a subshell, so that the further requests go to Marathon again.
deactivate_agent() (
  use_mesos
  fetch_agent
  holds agent '. == null or .deactivated' || call_for_agent DEACTIVATE_AGENT
)

# Succeeds if apps could run elsewhere, but are healthy only on the agent. Writes them to $work/confined.
has_confined_apps() {
  fetch confined '/v2/apps?embed=apps.tasks' '.apps | type == "array"'
  edit confined --slurpfile agent "$work/agent" '[.apps[] | select(is_confined_to($agent[0].id))]'
  holds confined 'length > 0'
}

# Mesos stops all tasks of a drained agent at once. So each app that has all of its tasks there first moves one of them,
# also if the last one is still arriving from an agent that was drained before. An app that fits nowhere else must not
# prevent the drain, so this gives up after half of --wait.
spread_confined_apps() {
  local task app last_moment=$((SECONDS + wait_seconds / 2))
  local -A has_moved=()
  holds agents --slurpfile agent "$work/agent" \
    '$agent[0] and any(.slaves[]; .active and (.deactivated | not) and .id != $agent[0].id)' || return 0
  has_confined_apps || return 0

  while ((SECONDS < last_moment)); do
    for task in $(query_names confined '.[] | "\(.id[1:])/tasks/\(first_task_to_move.id)"'); do
      app=/${task%/tasks/*}
      [[ -z ${has_moved[$app]-} ]] || continue
      has_moved[$app]=yes
      log "moving a task of $app first"
      api DELETE "/v2/apps/$task"
    done
    sleep 2
    if ! has_confined_apps; then
      sleep "${given[monitor]}" # for the proxies to find the new tasks
      return 0
    fi
  done
  log "no task is healthy on another agent: $(query confined 'map(.id) | join(", ")')"
}

engine_drain() {
  deactivate_agent
  spread_confined_apps

  start_deadline "$wait_seconds"
  use_mesos
  fetch_agent
  holds agent '. == null or .drain_info' || call_for_agent DRAIN_AGENT
  until fetch_agent && holds agent '. == null or .drain_info.state == "DRAINED"'; do
    pause "$id still has tasks"
  done
}

engine_undrain() {
  use_mesos
  until fetch_agent && holds agent '. != null and (.active or .deactivated) and .drain_info.state != "DRAINING"'; do
    pause "$id has not registered again"
  done
  holds agent '.deactivated | not' || call_for_agent REACTIVATE_AGENT
}
