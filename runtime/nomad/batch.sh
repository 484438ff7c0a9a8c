# shellcheck shell=bash
# Running jobs.
#
# Each run of a job is a child job in Nomad. The variable herdc/runs/ID records the definitions of a run-once job that
# have succeeded, because Nomad garbage-collects finished runs.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/http launcher/json launcher/options launcher/process launcher/state
import nomad/job nomad/logs

run='' # the ID of the child job

# Prints a digest of the fields that make a run-once job run again if they change.
definition_digest() {
  digest_of desired '.Job.TaskGroups[0].Tasks[0]
    | {Env, Templates, User, Config: (.Config | {image, entrypoint, args, work_dir, mount})}'
}

# Writes the runs of the current job to $work/runs, oldest first, each with its `State`.
fetch_runs() {
  fetch runs "/v1/jobs?meta=true&prefix=$job/"
  edit runs --arg job "$job" '[.[]? | select(.ParentID == $job) | .State = (if .Status != "dead" then "running"
    elif (.Stop | not) and any(.JobSummary.Summary[]?; .Complete > 0) then "succeeded" else "failed" end)]
    | sort_by(.CreateIndex)'
}

has_succeeded() {
  fetch successes "/v1/var/herdc/runs/$job"
  holds successes --slurpfile desired "$work/desired" '.Items[$desired[0].Job.Meta["org.herdc.definition"]] != null'
}

record_success() {
  if has_succeeded; then
    return 0
  fi
  edit successes --slurpfile desired "$work/desired" --arg now "$(timestamp)" \
    '{Items: (.Items + {($desired[0].Job.Meta["org.herdc.definition"]): $now})}'
  api PUT "/v1/var/herdc/runs/$job" successes
}

start_run() {
  if [[ $trigger == scheduled ]]; then
    start_once POST "/v1/job/$job/periodic/force"
    fetch evaluation "/v1/evaluation/$(query response .EvalID)"
    run=$(query_names evaluation .JobID)
  else
    echo '{}' >"$work/request"
    api POST "/v1/job/$job/dispatch?idempotency_token=$(timestamp)" request
    run=$(query_names response .DispatchedJobID)
  fi
}

# Prints the failures of the run whose tasks are in $work/allocations.
run_failures() { task_failures "$(query allocations '.[0].JobVersion // 0')"; }

# Waits until `run` has ended. If it failed, prints the causes and the end of its output, and exits.
await_run() {
  while fetch_runs && holds runs --arg run "$run" 'any(.ID == $run and .State == "running")'; do
    if ((SECONDS >= deadline)); then
      print_error "$(placement_failures "$run")"
    fi
    pause "$run has not ended, and keeps running"
  done

  fetch allocations "/v1/job/$run/allocations"
  if holds runs --arg run "$run" 'any(.ID == $run and .State == "succeeded")'; then
    if [[ $trigger == once ]]; then
      record_success
    fi
    if [[ $mode == run ]]; then
      print_logs
    fi
    log succeeded
    return 0
  fi

  if [[ $mode == run ]]; then
    print_logs
  else
    print_logs 20 >&2
  fi
  abort "$failed" "$id failed"$'\n'"$(run_failures | print_lines '  ')"
}

await_idle() {
  while fetch_runs && holds runs 'any(.State == "running")'; do
    pause "an earlier run of $id has not ended"
  done
}

# An interrupted launch may have left a run of this definition behind.
run_once() {
  await_idle
  run=$(query runs --slurpfile desired "$work/desired" 'map(select(.State == "succeeded"
    and .Meta["org.herdc.definition"] == $desired[0].Job.Meta["org.herdc.definition"]))[-1].ID // ""')
  if [[ -z $run ]]; then
    start_run
  fi
  await_run
}

engine_run() {
  await_idle
  start_run
  await_run
}

# explain_run ID: a run that fits no client, or whose client is unreachable, counts as failed.
explain_run() {
  local found
  fetch allocations "/v1/job/$1/allocations"
  found=$(
    placement_failures "$1"
    run_failures
    query allocations '.[]? | select(.ClientStatus == "unknown")
      | "\(.NodeName) is unreachable, and the run may still be going on;"
        + " if that client is gone for good, run `nomad job stop -purge \(.JobID)`"'
  )
  set_failures "$found"
  if [[ -n $failures ]]; then
    set_health failed
  fi
}

job_health() {
  fetch_runs
  load runs --arg trigger "$trigger" '.[-1]
    | {health: (.State // $trigger), last_run: ((values.SubmitTime / 1e9 | floor | todate) // "")}'
  if [[ $health == @(running|failed) ]]; then
    explain_run "$(query runs '.[-1].ID')"
  fi

  [[ $health == once ]] || return 0
  if has_succeeded; then
    set_health succeeded
  else
    set_health failed
  fi
}
