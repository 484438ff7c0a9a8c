# shellcheck shell=bash
# --- Running jobs ---

# Each run of a job is a child job in Nomad. The variable herdc/runs/ID records the definitions of a run-once job that
# have succeeded, because Nomad garbage-collects finished runs.

# Prints a digest of the fields that make a run-once job run again if they change.
definition_digest() {
  query desired -cS '.Job.TaskGroups[0].Tasks[0] | {Env, Templates, User,
    Config: (.Config | {image, entrypoint, args, work_dir, mount})}' |
    sha256sum | cut -c 1-32
}

# Writes the runs of the current job to $work/runs, oldest first, each with its `State`.
fetch_runs() {
  fetch runs "/v1/jobs?meta=true&prefix=$job/"
  edit runs --arg job "$job" '[.[]? | select(.ParentID == $job) | .State = (if .Status != "dead" then "running"
    elif (.Stop | not) and any(.JobSummary.Summary[]?; .Complete > 0) then "succeeded" else "failed" end)] | sort_by(.CreateIndex)'
}

has_succeeded() {
  fetch record "/v1/var/herdc/runs/$job"
  holds record --slurpfile desired "$work/desired" '.Items[$desired[0].Job.Meta["org.herdc.definition"]] != null'
}

record_success() {
  if has_succeeded; then return 0; fi
  edit record --slurpfile desired "$work/desired" --arg now "$(timestamp)" \
    '{Items: (.Items + {($desired[0].Job.Meta["org.herdc.definition"]): $now})}'
  api PUT "/v1/var/herdc/runs/$job" "$work/record"
}

run='' # the ID of the child job

start_run() {
  if [[ $kind == scheduled ]]; then
    api POST "/v1/job/$job/periodic/force"
    fetch evaluation "/v1/evaluation/$(query response .EvalID)"
    run=$(query evaluation .JobID)
  else
    echo '{}' >"$work/request"
    api POST "/v1/job/$job/dispatch?idempotency_token=$(timestamp)" "$work/request"
    run=$(query response .DispatchedJobID)
  fi
}

# Waits until `run` has ended. If it failed, prints the causes and the end of its output, and exits.
await_run() {
  while fetch_runs && holds runs --arg run "$run" 'any(.ID == $run and .State == "running")'; do
    ((SECONDS < deadline)) || log_causes "$(placement_failures "$run")"
    pause "$run has not ended, and keeps running"
  done
  fetch allocations "/v1/job/$run/allocations"
  if holds runs --arg run "$run" 'any(.ID == $run and .State == "succeeded")'; then
    [[ $kind != once ]] || record_success
    [[ $mode != run ]] || print_logs
    log succeeded
    return 0
  fi
  if [[ $mode == run ]]; then print_logs; else tail_lines=20 print_logs >&2; fi
  log_error "$scheduler/$name failed"
  log_causes "$(task_failures "$(query allocations '.[0].JobVersion // 0')")"
  exit "$failed"
}

await_idle() {
  while fetch_runs && holds runs 'any(.State == "running")'; do
    pause "an earlier run of $scheduler/$name has not ended"
  done
}

launch_job() {
  local is_due=false has_changed=true
  decide
  [[ $action != keep ]] || has_changed=false
  if [[ $kind == once ]] && ! has_succeeded; then is_due=true action=run; fi
  report
  if $planning; then return 0; fi
  if $has_changed; then
    store_secrets
    register
  fi
  $is_due || return 0
  # An interrupted launch may have left a run of this definition behind.
  await_idle
  run=$(query runs --slurpfile desired "$work/desired" 'map(select(.State == "succeeded"
    and .Meta["org.herdc.definition"] == $desired[0].Job.Meta["org.herdc.definition"]))[-1].ID // ""')
  [[ -n $run ]] || start_run
  await_run
}

run_job() {
  [[ $kind != app ]] || die "$could_not_run" "$name is an app, and --run requires a job"
  decide
  [[ $action == keep ]] || die "$could_not_run" "this version of $scheduler/$name is not deployed"
  await_idle
  log run
  start_run
  await_run
}

# job_status FRESHNESS: prints the status of a job, and raises `exit_status` if its last run failed.
job_status() {
  local state
  fetch_runs
  state=$(query runs --arg kind "$kind" '.[-1].State // $kind')
  if [[ $state == once ]]; then
    if has_succeeded; then state=succeeded; else state=failed; fi
  fi
  [[ $state != failed ]] || raise "$failed"
  log "$state, $1$(query runs '.[-1] // empty | "; last run \(.SubmitTime / 1e9 | floor | todate)"')"
}
