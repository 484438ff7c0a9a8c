# shellcheck shell=bash
# --- Marathon: tasks ---

# The counters of an app are not used. They include the health results of an instance's earlier tasks until Marathon next
# reconciles. Source: Marathon 1.11, MarathonHealthCheckManager.scala.
definitions+='
def state: .state // "TASK_RUNNING";
def results: .startedAt as $start | [.healthCheckResults[]? | objects | select(([.lastSuccess, .lastFailure] | max // $start) >= $start)];
def passes($app): results | length >= ($app.healthChecks | length) and all(.alive);
def is_current($app): .version >= ($app.versionInfo.lastConfigChangeAt // $app.version);
def instance: sub("[.](_app[.])?[0-9]+$"; "") | sub(".*[.](instance-|marathon-)?"; "");
def volume_names: [.localVolumes[]?.containerPath] | join(",");

def running: [.tasks[]? | select(state == "TASK_RUNNING")];
def is_bound: .unreachableStrategy == "disabled" or any(.container.volumes[]?; .persistent);
def is_deploying: .deployments | length > 0;
def last_failure: . as $app | .lastTaskFailure | values | select(.version == null or is_current($app));
def failures: [
  (running[] | select(any(results[]; .alive == false)) | "task \(.id) on \(.host) is unhealthy: "
    + ([results[].lastFailureCause | values] | join(", "))),
  (last_failure | "last task failure, on \(.host), \(.timestamp): \(.state) \(.message)")];

# The ID of a task ends with the number of tasks that its instance has had. Only that shows an exit with status 0.
def crashes: . as $app | [running[] | select(is_current($app) and (.startedAt | is_recent))] as $young | [
  (last_failure | select(.state | IN("TASK_FAILED", "TASK_ERROR", "TASK_KILLED"))
    | select((.timestamp | is_recent) or (.taskId | instance | IN($young[].id | instance))).taskId),
  ($young[] | select(volume_names == "").id | capture("(?<prefix>.*_app[.])(?<n>[0-9]+)$")
    | select(.n != "1") | "\(.prefix)\(.n | tonumber - 1)")];
'

engine_health() {
  load live '.app | . as $app | running as $running | ($running | map(select(passes($app)))) as $healthy | {
    failures: (failures | join("\n")), crashes: (crashes | join(" ")), hosts: ($running | map(.host) | join(" ")),
    updated: ($healthy | map(select(is_current($app))) | length),
    health: (if (is_deploying | not) and ($healthy | length) >= ([.instances, ($running | length)] | max) then "healthy"
      elif is_deploying and failures == [] then "starting" else "unhealthy" end),
    summary: ("\($running | length) of \(.instances) running" + if .healthChecks | length > 0 then ", \($healthy | length) healthy" else "" end)}'
}

fetch_queue() {
  fetch queue /v2/queue
  edit queue --arg id "$id" '[.queue[]? | select(.app.id == $id and .count > 0)]'
}

engine_explain() {
  fetch_queue
  causes=$(query queue --slurpfile live "$work/live" '
    ([.[].processedOffersSummary.rejectSummaryLastOffers[]? | select(.declined > 0) | "\(.reason) (\(.declined) of \(.processed))"]
      | select(length > 0) | "Marathon declines the offers of the agents: " + join(", ")),
    ($live[0].app | . as $app | .tasks[]? | select(is_current($app))
      | (select(state | IN("TASK_STAGING", "TASK_STARTING")) | "task \(.id) is being pulled or started on \(.host)"),
        (select(state == "TASK_RUNNING" and (passes($app) | not) and all(results[]; .alive))
          | "task \(.id) on \(.host) has not passed its health check yet"))')
}

# The stopped instances of an app with a persistent volume remain as tasks. Those that exceed its count are unused.
engine_instances() {
  query live '.app | .instances as $count | select(is_bound)
    | [.tasks[]? | .use = (state | if IN("TASK_UNREACHABLE", "TASK_LOST", "TASK_UNKNOWN") then "lost"
        elif IN("TASK_RUNNING", "TASK_STAGING", "TASK_STARTING") then "used" else "unused" end)]
    | (map(select(.use != "unused")) | length >= $count) as $is_complete
    | .[] | select(.use == "lost" or volume_names != "")
    | "\(.id | instance) \(.host) \(if .use == "unused" and ($is_complete | not) then "used" else .use end) \(volume_names)"'
}

# kill_tasks QUERY FILTER [OPTION]...: kills the tasks whose IDs the jq FILTER selects from the app.
kill_tasks() {
  local task
  for task in $(query live "${@:3}" ".app | $2"); do api DELETE "/v2/apps$id/tasks/$task$1"; done
}

engine_destroy() {
  kill_tasks '?wipe=true' '.tasks[].id | select(instance == $one)' --arg one "$1"
  fetch_live
}

# When a deployment is overridden, Marathon first kills as many tasks as exceed the count. Unless Mesos runs the health
# check, it does not know which are healthy. Source: Marathon 1.11, TaskReplaceActor.scala.
discard_failed_tasks() {
  kill_tasks '?wipe=true' '. as $app | select((is_bound | not) and any(running[]; passes($app) and (is_current($app) | not)))
    | [(.tasks[] | select(is_current($app) and (state != "TASK_RUNNING" or (passes($app) | not))).id), last_failure.taskId]
    | unique_by(instance)[]'
}

# A deployment that must stop a task before it starts one waits forever unless Mesos has reported that task as healthy.
# Source: Marathon 1.11, TaskReplaceActor.computeRestartStrategy.
stalled_polls=0
release_stalled_deployment() {
  if holds live '.app | . as $app | is_deploying and all(.tasks[]?; (is_current($app) and (state | IN("TASK_RUNNING", "TASK_STAGING", "TASK_STARTING")))
    or state == "TASK_KILLING" | not) and running != []' && fetch_queue && holds queue 'length == 0'; then
    ((++stalled_polls == 5)) || return 0
    kill_tasks '' '. as $app | running[] | select($app.instances == 1 or (passes($app) | not)).id'
  else
    stalled_polls=0
  fi
}
