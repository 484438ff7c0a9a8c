# shellcheck shell=bash
# Logs, and removing jobs.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/http launcher/json launcher/process launcher/state launcher/tables
import nomad/batch nomad/data nomad/job nomad/logs

engine_logs() {
  local logged_job=$job
  [[ -n $exists ]] || abort "$could_not_run" "$id is not deployed"
  if [[ $kind != app ]]; then
    fetch_runs
    logged_job=$(query_names runs --arg job "$job" '.[-1].ID // $job')
  fi
  fetch allocations "/v1/job/$logged_job/allocations"
  print_logs
}

# Stops the job and its runs before it deletes anything, and purges the job last, so that a retry finds it again.
# engine_has_data must have written $work/volumes.
engine_remove() {
  local one runs
  api DELETE "/v1/job/$job"
  fetch_runs
  runs=$(query_names runs '.[].ID')
  for one in $runs; do
    api DELETE "/v1/job/$one"
  done
  for one in "$job" $runs; do
    while has_tasks "/v1/job/$one"; do
      pause "the tasks of $id are still stopping"
    done
  done

  for one in $(query_names volumes '.[].ID'); do
    api DELETE "/v1/volume/host/$one"
  done
  api DELETE "/v1/var/nomad/jobs/$job"
  api DELETE "/v1/var/herdc/runs/$job"
  for one in $runs "$job"; do
    api DELETE "/v1/job/$one?purge=true"
  done
}

engine_list() {
  fetch jobs '/v1/jobs?meta=true'
  query jobs --arg cluster "$own_marker" '.[]? | select(.ParentID == "" and .Meta["org.herdc.cluster"] == $cluster)
    | select(.ID | test("^[a-z0-9_~-]+$")) | "\(.ID | gsub("~"; ".")) \(if .Type == "batch" then "job" else "app" end)"'
}

engine_has_data() {
  fetch_volumes
  holds volumes 'length > 0'
}
