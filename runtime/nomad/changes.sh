# shellcheck shell=bash
# Comparing, registering and rolling back jobs.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import launcher/current launcher/data launcher/health launcher/http launcher/json launcher/options launcher/process
import launcher/state nomad/apps nomad/batch nomad/data nomad/job

# Gives the desired job its count, sets `method` and adds the changes. Nomad compares the jobs, so its defaults do not
# count as differences.
compare() {
  if [[ $kind == app ]]; then
    edit desired --argjson count "$count" '.Job.TaskGroups[0].Count = $count'
  fi
  set_method add
  [[ -n $exists ]] || return 0

  query desired --slurpfile live "$work/live" '.Diff = true | .Job |= with_record_line($live[0] | record_line)' \
    >"$work/request"
  api POST "/v1/job/$job/plan" request
  load response --slurpfile live "$work/live" nomad/method.jq
  query response nomad/changes.jq >>"$work/changes"
  query desired --slurpfile live "$work/live" nomad/omitted_changes.jq >>"$work/changes"
}

# The desired job keeps the live time of the last restart and revision of the secrets, which the source does not have.
# Nomad does not replace the tasks of a failed deployment, so a launch without changes restarts them.
engine_compare() {
  edit desired --slurpfile live "$work/live" --argjson secrets "${#secrets[@]}" '.Job.Meta += ($live[0].Meta // {}
    | with_entries(select(.key == "org.herdc.restarted" or (.key == "org.herdc.secrets" and $secrets > 0))))'
  if [[ $trigger == once ]]; then
    set_meta definition "$(definition_digest)"
  fi
  compare_secrets
  compare
  if [[ $kind == app ]]; then
    fetch_deployment "$(query live .Version)"
  fi

  [[ $mode == launch ]] || return 0
  if [[ $kind == app && $method == keep && $deployment_status == failed ]]; then
    set_method restart
  elif [[ $trigger == once ]] && ! has_succeeded; then
    set_method run
  fi
}

engine_health() {
  if [[ $kind == app ]]; then
    app_health
  else
    job_health
  fi
}

engine_apply() {
  if [[ $kind == app ]]; then
    create_volumes
  fi
  [[ $method != keep ]] || return 0
  if [[ $method == restart ]]; then
    set_meta restarted "$(timestamp)"
  fi
  if [[ $kind == app ]]; then
    await_unlocked
  fi
  store_secrets
  register
}

engine_wait() {
  if [[ $kind == app ]]; then
    await_healthy poll_app "$(query live .Version)"
  elif [[ $method == run ]]; then
    run_once
  fi
}

# Registers the desired job, and waits until the scheduler has seen it. Registering the same job again changes nothing.
register() {
  local evaluation
  require_answering_hosts
  edit desired --arg line "herdc: $record" '.Job |= with_record_line($line)'
  api POST "/v1/job/$job" desired
  evaluation=$(query_names response '.EvalID // ""')
  while [[ -n $evaluation ]] && fetch evaluation "/v1/evaluation/$evaluation" &&
    holds evaluation '.Status == "pending"'; do
    pause "Nomad has not evaluated $id"
  done
  fetch_live
}

# Selects the newest older version that has another configuration and, for an app, was healthy.
engine_previous() {
  fetch desired "/v1/job/$job/versions"
  edit desired '.Versions | (.[0] | configuration) as $now
    | {Job: map(select((.Stable or .Type == "batch") and (.Stop | not) and configuration != $now))[0]}'
  if ! holds desired '.Job != null'; then
    set_blocker 'Nomad has no other version that was healthy'
    return 0
  fi
  fetch variable "/v1/var/nomad/jobs/$job"
  if ! holds desired --slurpfile variable "$work/variable" \
    '.Job.Meta["org.herdc.secrets"] | . == null or IN($variable[0].Items // {} | keys[] | split("/")[0])'; then
    set_blocker 'the secrets of the previous version are no longer stored'
    return 0
  fi

  query desired --slurpfile live "$work/live" '.Job | "version: \($live[0].Version) -> \(.Version)",
    (.Meta["org.herdc.secrets"] | select(. != $live[0].Meta["org.herdc.secrets"])
      | "secrets: revision \(. // "(none)")")' >"$work/changes"
  edit desired 'del(.Job.SubmitTime, .Job.VersionTag) | .Job.Stable = false'
  compare
}

engine_restore() {
  register
  engine_wait
}
