# shellcheck shell=bash
# The desired and the live state of Nomad's job for an app or a job.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/engine launcher/http launcher/json launcher/process launcher/state
import launcher/tables

job=''     # the ID of the current app or job in Nomad
trigger='' # once, scheduled or manual for a job, and `-` for an app
secrets=() # each is file:NAME or env:NAME

engine_select() {
  set_id "$scheduler/$name"
  job=${name//./\~} trigger=${details%% *}
  read -ra secrets <<<"${details#"$trigger"}"
}

# set_job ID: for a job that need not be declared.
set_job() { job=$1; }

fetch_live() { fetch live "/v1/job/$job"; }

engine_fetch() {
  fetch_live
  load live --arg cluster "$own_marker" --arg kind "$kind" '(record | record_variables) + {exists: (. != null),
    marker: (if . then .Meta["org.herdc.cluster"] else $cluster end),
    live_count: (if $kind == "app" then .TaskGroups[0].Count else null end)}'
}

engine_read() {
  local new_digest new_count=''
  cp -- "$directory/$name.json" "$work/desired" || abort "$could_not_run" "cannot read $directory/$name.json"
  if [[ $kind == app ]]; then
    new_count=$(query desired '.Job.TaskGroups[0].Count')
  fi
  new_digest=$(digest_of desired 'del(.Job.TaskGroups[0].Count)')
  set_declared "$new_digest" "$new_count"
}

timestamp() {
  local now
  now=$(date -u +%FT%T.%N)
  echo "${now::-6}Z" # in milliseconds
}

# set_meta NAME VALUE: sets org.herdc.NAME in the metadata of the desired job. For an app, that replaces the tasks.
set_meta() { edit desired --arg name "org.herdc.$1" --arg value "$2" '.Job.Meta[$name] = $value'; }

# has_tasks PATH: tests whether a job or a node, such as /v1/job/ID, has tasks that are pending or running.
has_tasks() {
  fetch allocations "$1/allocations" && holds allocations 'any(.[]?; .ClientStatus | IN("pending", "running"))'
}

# task_failures VERSION: prints the last events of the tasks in $work/allocations that have failed or restarted.
task_failures() { query allocations --argjson version "$1" nomad/task_failures.jq; }

# placement_failures ID: prints why Nomad cannot place the tasks of a job.
placement_failures() {
  fetch evaluations "/v1/job/$1/evaluations"
  query evaluations nomad/placement_failures.jq
}
