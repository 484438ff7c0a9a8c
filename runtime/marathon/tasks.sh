# shellcheck shell=bash
# The tasks of an app: their health, and killing them.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/current launcher/http launcher/json launcher/process launcher/state marathon/state

stalled_polls=0 # the number of consecutive polls in which the deployment was stalled

engine_health() { load live marathon/health.jq; }

fetch_queue() {
  fetch queue /v2/queue
  edit queue --arg id "$id" '[.queue[]? | select(.app.id == $id and .count > 0)]'
}

engine_explain() {
  local found
  fetch_queue
  found=$(query queue --slurpfile live "$work/live" marathon/causes.jq)
  set_causes "$found"
}

engine_instances() { query live marathon/instances.jq; }

# kill_tasks QUERY PROGRAM [OPTION]...: kills the tasks whose IDs the jq PROGRAM selects from the app.
kill_tasks() {
  local task
  for task in $(query_names live "${@:3}" ".app | $2"); do
    api DELETE "/v2/apps$id/tasks/$task$1"
  done
}

engine_destroy() {
  kill_tasks '?wipe=true' '.tasks[].id | select(instance == $one)' --arg one "$1"
  fetch_live
}

# When a deployment is overridden, Marathon first kills as many tasks as exceed the count. Unless Mesos runs the health
# check, it does not know which are healthy. Source: Marathon 1.11, TaskReplaceActor.scala.
discard_failed_tasks() { kill_tasks '?wipe=true' failed_tasks; }

# A deployment that must stop a task before it starts one waits forever unless Mesos has reported that task as healthy.
# Source: Marathon 1.11, TaskReplaceActor.computeRestartStrategy.
release_stalled_deployment() {
  if holds live '.app | is_stalled' && fetch_queue && holds queue 'length == 0'; then
    ((++stalled_polls == 5)) || return 0
    kill_tasks '' '. as $app | running[] | select($app.instances == 1 or (passes($app) | not)).id'
  else
    stalled_polls=0
  fi
}
