# shellcheck shell=bash
# Probing and draining Mesos agents. Source: Mesos 1.11, docs/maintenance.md, "Automatic Node Draining".
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/current launcher/http launcher/json launcher/options launcher/process launcher/retries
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

# Sends the further requests to the leading Mesos master, without Marathon's login.
use_mesos() {
  local leader
  fetch info /v2/info '.marathon_config.mesos_leader_ui_url | test("^https?://[!-~]+$")'
  leader=$(query info .marathon_config.mesos_leader_ui_url)
  set_addresses "$leader"
  use_server Mesos /master/health
  reset_login 'the masters require a login, so drain the agent manually'
}

# Writes the agent to $work/agent, or `null` if it is not registered.
fetch_agent() {
  fetch agent /master/slaves
  edit agent --arg name "$id" --arg address "$agent_address" '[.slaves[]
    | select(.hostname == $name or (.hostname | startswith($name + ".")) or (.pid | contains("@\($address):")))]
    | max_by(.registered_time)'
}

# call_for_agent TYPE
call_for_agent() {
  query agent --arg type "$1" '{$type, ($type | ascii_downcase): {agent_id: {value: .id}}}' >"$work/request"
  api POST /api/v1 request
}

engine_drain() {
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
