# shellcheck shell=bash
# Draining Mesos agents. Source: Mesos 1.11, docs/maintenance.md, "Automatic Node Draining".
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/current launcher/http launcher/json launcher/process launcher/retries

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
