# shellcheck shell=bash
# --- Other commands ---

# Selects the newest older version that has another configuration and, for an app, was healthy.
engine_previous() {
  fetch desired "/v1/job/$job/versions"
  edit desired '.Versions | (.[0] | configuration) as $now
    | {Job: map(select((.Stable or .Type == "batch") and (.Stop | not) and configuration != $now))[0]}'
  holds desired '.Job != null' || { obstacle='Nomad has no other version that was healthy' && return 0; }
  fetch variable "/v1/var/nomad/jobs/$job"
  holds desired --slurpfile variable "$work/variable" \
    '.Job.Meta["org.herdc.secrets"] | . == null or IN($variable[0].Items // {} | keys[] | split("/")[0])' ||
    { obstacle='the secrets of the previous version are no longer stored' && return 0; }
  query desired --slurpfile live "$work/live" '.Job | "version: \($live[0].Version) -> \(.Version)",
    (.Meta["org.herdc.secrets"] | select(. != $live[0].Meta["org.herdc.secrets"]) | "secrets: revision \(. // "(none)")")' >"$work/changes"
  edit desired 'del(.Job.SubmitTime, .Job.VersionTag) | .Job.Stable = false'
  compare
}

engine_restore() {
  register
  engine_wait
}

# stream_log ALLOCATION TYPE QUERY: prints stdout or stderr of the generated task.
stream_log() {
  send "/v1/client/fs/logs/$1?task=$(query live '.TaskGroups[0].Tasks[0].Name')&type=$2&plain=true&$3" \
    --fail --no-buffer
}

# print_log ALLOCATION TYPE: prints a log as --tail and --follow request.
print_log() {
  if [[ -z $tail_lines ]]; then
    stream_log "$1" "$2" "origin=start&follow=$follow"
  else
    stream_log "$1" "$2" origin=start | tail -n "$tail_lines"
    if $follow; then stream_log "$1" "$2" 'origin=end&offset=0&follow=true'; fi
  fi
}

# print_logs [LINES]: prints the logs of the running tasks in $work/allocations, or else those of the last one that started.
# If there are several, each line starts with the ID of its task.
print_logs() {
  local allocation type tail_lines=${1-${given[tail]-}}
  local -a allocations filter=(cat)
  read -ra allocations <<<"$(query allocations 'map(select(any(.TaskStates[]?; .StartedAt != null and (.StartedAt | startswith("0001") | not))))
    | sort_by(.CreateIndex) | (map(select(.ClientStatus == "running")) | select(length > 0)) // .[-1:] | map(.ID) | join(" ")')"
  if $follow; then set -m; fi # gives each stream a process group, which `finish` ends
  for allocation in "${allocations[@]}"; do
    ((${#allocations[@]} == 1)) || filter=(sed -u "s/^/${allocation:0:8} | /")
    for type in stdout stderr; do
      (
        [[ $type == stdout ]] || exec >&2
        print_log "$allocation" "$type" | "${filter[@]}"
      ) &
      if $follow; then streams+=("-$!"); else wait "$!" || raise "$failed"; fi
    done
  done
  set +m
  wait
}

engine_logs() {
  local run=$job
  $exists || die "$could_not_run" "$id is not deployed"
  if [[ $kind != app ]]; then
    fetch_runs
    run=$(query runs --arg job "$job" '.[-1].ID // $job')
  fi
  fetch allocations "/v1/job/$run/allocations"
  print_logs
}

# Stops the job and its runs before it deletes anything, and purges the job last, so that a retry finds it again.
engine_remove() {
  local one runs
  api DELETE "/v1/job/$job"
  fetch_runs
  runs=$(query runs '.[].ID')
  for one in $runs; do api DELETE "/v1/job/$one"; done
  for one in "$job" $runs; do
    while fetch allocations "/v1/job/$one/allocations" && holds allocations 'any(.[]?; .ClientStatus | IN("pending", "running"))'; do
      pause "the tasks of $id are still stopping"
    done
  done
  for one in $(query volumes '.[].ID'); do api DELETE "/v1/volume/host/$one"; done
  for one in nomad/jobs herdc/runs; do api DELETE "/v1/var/$one/$job"; done
  for one in $runs "$job"; do api DELETE "/v1/job/$one?purge=true"; done
}

engine_list() {
  fetch jobs '/v1/jobs?meta=true'
  query jobs --arg cluster "$cluster" '.[]? | select(.ParentID == "" and .Meta["org.herdc.cluster"] == $cluster)
    | select(.ID | test("^[a-z0-9_~-]+$")) | "\(.ID | gsub("~"; ".")) \(if .Type == "batch" then "job" else "app" end)"'
}

engine_has_data() {
  fetch_volumes
  holds volumes 'length > 0'
}
