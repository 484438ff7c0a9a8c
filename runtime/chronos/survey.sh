# shellcheck shell=bash
# Finding the unchanged jobs in the last list; see launcher/survey.sh.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import chronos/jobs chronos/runs launcher/http launcher/json launcher/options launcher/process launcher/tables

# Prints what examine_run would read, for all jobs in $work/listed.
print_runs() {
  local one
  request GET "$api/jobs/summary"
  [[ $status == 200 ]] || return 1
  query response '{states: run_states}'
  last_tasks | jq '{tasks: .}'
  for one in $(query listed --slurp 'map(.desired | zone) | unique[]'); do
    jq -n --arg zone "$one" --arg now "$(TZ=$one date +%FT%T)" '{times: {($zone): $now}}'
  done
}

# The list is in the parent of the survey's directory.
engine_survey() {
  query ../jobs -c --slurpfile declared "$work/declared" \
    'indexed(.name) as $jobs | $declared[] | . + {job: $jobs[.name]} | select(.job)' >"$work/listed"
  [[ -s $work/listed ]] || return 0

  digests_of listed .desired >"$work/digests"
  if is_read_only; then
    print_runs
  fi >"$work/runs"
  define_filter health chronos/health.jq
  query listed --slurp --rawfile digests "$work/digests" --slurpfile runs "$work/runs" --arg cluster "$own_marker" \
    chronos/unchanged.jq
}
