#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The order of the requests that drain a Mesos agent. scenarios/deploy-conformance-marathon sends them to the real
# programs.
load harness

# write_app HOSTS [FILTER]: the app /web has a healthy task on each of the HOSTS, and is then changed by a jq FILTER.
write_app() {
  jq -n --arg hosts "$1" '{id: "/web", instances: 2, deployments: [], healthChecks: [{}], tasks: [
    $hosts | split(" ") | to_entries[] | {id: "t\(.key)", slaveId: .value, healthCheckResults: [{alive: true}]}]}
    | '"${2:-.}"' | {apps: [.]}' >"$FAKE/marathon"
}

# Answers like Marathon and a master with the agents cow1 and $peer. If `fits` is set, a killed task moves to $peer.
# A task that is staging runs from the next request on.
fake_api='api() {
  case "$server $1 $2" in
    "Marathon GET /v2/info") echo "{\"marathon_config\": {\"mesos_leader_ui_url\": \"http://master\"}}" ;;
    "Marathon GET /v2/apps?"*) cat "$FAKE/marathon" && edit marathon "del(.apps[].tasks[].state)" ;;
    "Marathon DELETE "*)
      log_call change kill "${2##*/}"
      edit marathon --arg task "${2##*/}" --arg peer "$peer" --arg fits "$fits" \
        ".apps[0].tasks |= map(if .id == \$task then select(\$fits != \"\") | .slaveId = \$peer else . end)"
      ;;
    "Mesos POST /api/v1") log_call change "$(query request .type)" ;;
    "Mesos GET /master/slaves")
      jq -n --arg peer "$peer" --arg drained "$(grep -s DRAIN_AGENT "$FAKE/calls")" "{slaves: [
        \"cow1\", \$peer | select(. != \"\") | {id: ., hostname: ., pid: ., active: true}
        | if \$drained != \"\" then .drain_info.state = \"DRAINED\" else . end]}"
      ;;
  esac >"$work/response"
  status=200
}'

check_drain() { # HOSTS FILTER SETTINGS KILLED TEXT
  write_app "$1" "$2"
  stub getent false
  stub sleep 'SECONDS=$((SECONDS + 100))'
  run_bash marathon/agents "$fake_api; peer=cow2 fits=yes; $3"'
    work=$FAKE; add_definitions marathon/tasks.jq; use_server Marathon /; schedulers=(marathon)
    given[monitor]=0; set_current_agent cow1; start_deadline 600; engine_drain'
  assert_status 0
  assert_equal "DEACTIVATE_AGENT,${4:+kill $4,}DRAIN_AGENT" "$(calls 'change *' | cut -d ' ' -f 2- | paste -s -d ,)"
  assert_output "$5"
}

@test "an app with all of its tasks on the agent moves one before the drain" {
  each_row check_drain <<'END'
    cow1 cow1 |                                         |       | t0 | moving a task of /web first
    cow1 cow1 | .tasks[1].state = "TASK_STAGING"        |       | t0 | moving a task of /web first
    cow1 cow1 | .tasks[1].healthCheckResults = []       | fits= | t1 | moving a task of /web first
    cow1 cow1 |                                         | fits= | t0 | no task is healthy on another agent: /web
    cow1 cow2 | .tasks[1].healthCheckResults = []       |       |    | no task is healthy on another agent: /web
    cow1      |                                         |       |    | no task is healthy on another agent: /web
    cow1 cow2 |                                         |       |    |
    cow1 cow1 |                                         | peer= |    |
    cow1      | .instances = 1                          |       |    |
    cow1 cow1 | .container.volumes = [{persistent: {}}] |       |    |
END
}
