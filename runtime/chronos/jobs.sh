# shellcheck shell=bash
# Reading, comparing and changing the jobs of Chronos.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages launcher/current launcher/engine launcher/http launcher/json launcher/options launcher/process
import launcher/retries launcher/state launcher/tables

readonly api=/v1/scheduler
loading_seconds=5 # the time in which a new leader loads its jobs
zone=''           # the time zone of the current job

# A new leader lists no jobs at first, and adding one again would erase its counters. So a list that has become empty is
# read a second time.
fetch_jobs() {
  local before
  before=$(<"$work/jobs")
  fetch jobs "$api/jobs" 'type == "array" and all(.[]; .name | type == "string")'
  [[ $status == 200 ]] || abort "$could_not_run" "${addresses[0]} is not Chronos 3: $api/jobs was not found"
  [[ $(<"$work/jobs") == '[]' && $before != '[]' ]] || return 0
  sleep "$loading_seconds"
  fetch_jobs
}

# Reads the job from the last list.
engine_fetch() {
  query jobs --arg name "$name" 'map(select(.name == $name))[0]' >"$work/live" ||
    abort "$failed" "cannot process the state of $id"
  load live --arg cluster "$own_marker" 'live_variables($cluster)'
}

refresh() {
  fetch_jobs
  engine_fetch
}

engine_read() {
  local new_digest
  cp -- "$directory/$name.json" "$work/desired" || abort "$could_not_run" "cannot read $directory/$name.json"
  new_digest=$(digest_of desired .)
  set_declared "$new_digest"
}

# with_live PROGRAM [OPTION...]: runs jq on the live job, or on null. $desired is its definition.
with_live() { query live --slurpfile file "$work/desired" "${@:2}" "\$file[0] as \$desired | $1"; }

engine_compare() {
  set_method keep
  with_live 'values | differences($desired)' >"$work/changes"
  zone=$(query desired zone)
  if [[ $mode == launch && (-s $work/changes || $(query live .description) != "$record") ]]; then
    check_time_zone
  fi
}

# Exits if Chronos would silently use UTC, or would move the job when daylight saving time starts.
check_time_zone() {
  local times
  [[ $zone != UTC ]] || return 0
  [[ -f ${TZDIR:-/usr/share/zoneinfo}/$zone ]] ||
    abort "$could_not_run" "$name: unknown time zone $zone; is tzdata installed?"
  times=$(with_live '$desired | select(period | startswith("PT") | not) | . as $job
    | [range(0; 366) as $day | $job | next(now + $day * 86400)] | unique[] | todate[:19]')
  TZ=$zone date --file=- <<<"$times" >/dev/null 2>"$work/stderr" ||
    abort "$could_not_run" "$name: $zone skips its time ($(head -n 1 "$work/stderr"))," \
      "and Chronos would stay an hour late afterwards; choose another time"
}

# Sends the definition.
post() {
  with_live 'submission($desired; $record; $now)' --arg record "$record" --arg now "$(TZ=$zone date +%FT%T)" \
    >"$work/request" || exit "$failed"
  request POST "$api/$(query desired 'if .parents then "dependency" else "iso8601" end')" request
}

is_posted() {
  refresh
  [[ $(with_live '.description == $record and isempty(differences($desired))' --arg record "$record") == true ]]
}

engine_apply() {
  if [[ $method == keep ]] || { retry is_posted post && [[ $status == 2?? ]]; }; then
    return 0
  fi
  abort "$failed" "Chronos rejected $name: $reason"
}

# Chronos would drop a child whose parent is not listed yet.
engine_wait() {
  until [[ $method == keep ]] || is_posted; do
    pause "Chronos does not list the new definition of $name"
  done
}

engine_list() {
  query jobs --arg owner "herdc cluster $own_marker" 'map(select(.ownerName == $owner)) | "\(children_first.name) job"'
}

engine_has_data() { false; }

# Chronos would turn the children of a deleted job into jobs without a container. It responds with 400 both to an
# unknown job and to other errors, so only its list shows the result.
engine_remove() {
  ! holds jobs --arg name "$name" 'any(.[].parents[]?; . == $name)' ||
    abort "$failed" "cannot remove $name: it is the parent of another job in Chronos"
  while request DELETE "$api/job/$name" || true; do
    refresh
    [[ -n $exists ]] || return 0
    pause "Chronos has not removed $name"
  done
}
