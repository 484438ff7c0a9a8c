# shellcheck shell=bash
# --- Deploying jobs ---
# The sources of these behaviours are cited in herdc's tests/fakes/chronos.py.

readonly api=/v1/scheduler owner="herdc cluster $cluster"
directory=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)

name='' scheduler='' # the current job and its Chronos app
action='' changes='' # keep, add or update, and the differences

log() { print_line "$name: $*"; }

# Chronos keeps a schedule's start in the local time of the job, so these definitions ignore offsets.
# shellcheck disable=SC2016 # the variables are jq's
readonly jq_definitions='
def seconds: .[:19] + "Z" | fromdate;
def start: .schedule | split("/")[1] | seconds;
def period: .schedule | split("/")[2];
def is_manual: .schedule // "" | startswith("R/2200-");
def months: period | capture("^P(?<n>[0-9]+)M$").n | tonumber;
def step: period | capture("^PT?(?<n>[0-9]+)(?<unit>[DHM])$") | (.n | tonumber) * {D: 86400, H: 3600, M: 60}[.unit];

# The first time of the schedule that is not before $time.
def next($time): start as $start
  | if $time <= $start then $start
    else first((months as $n | $start | gmtime | . as $date | range(0; infinite; $n) as $i
                | $date | .[0] += (($date[1] + $i) / 12 | floor) | .[1] = ($date[1] + $i) % 12 | mktime | select(. >= $time)),
               (step as $step | $start + (($time - $start) / $step | ceil) * $step))
    end;

# Chronos advances the start at each run, so a live schedule is compared by its period and phase.
def follows($desired): try ((.schedule | startswith("R/")) and period == ($desired | period)
  and (start as $start | ($desired | next($start)) == $start)) catch false;

def state: {successCount, errorCount, errorsSinceLastSuccess, lastSuccess, lastError};

# The fields that a definition controls, by path. Chronos adds defaults, and stores the parents as a set.
def settings: {disabled: false, softError: false, highPriority: false, executor: "", parents: []} + .
  | {ownerName, command, shell, arguments, cpus, mem, retries, concurrent, disabled, softError, highPriority, executor,
     schedule, scheduleTimeZone, parents: (.parents | sort), constraints: (.constraints // []),
     fetch: ((.fetch // []) + (.uris // []))}
    + (.container | {type, image, network, parameters, volumes} | with_entries(.key |= "container." + .))
    + (.environmentVariables // [] | map({key: "env \(.name)", value}) | from_entries);

def differences($desired): (if follows($desired) then .schedule = $desired.schedule else . end | settings) as $old
  | ($desired | settings) as $new
  | $old + $new | keys[] | select($old[.] != $new[.]) | "\(.): \($old[.] | tojson) -> \($new[.] | tojson)";
'

# with_live FILTER [OPTION...]: runs jq on the current job as Chronos has it, or on null. $desired is its definition.
with_live() {
  TZ=UTC jq -r --arg name "$name" --slurpfile file "$directory/$name.json" "${@:2}" \
    "$jq_definitions \$file[0] as \$desired | map(select(.name == \$name))[0] | $1" "$work/jobs" ||
    die "$failed" "cannot compare $name"
}

fetch_jobs() {
  api_get "$api/jobs" 'type == "array" and all(.[]; .name | type == "string")'
  [[ $status == 200 ]] || die "$could_not_run" "${addresses[0]} is not Chronos 3: $api/jobs was not found"
  cp -- "$work/response" "$work/jobs"
}

# Sets `action` and `changes` from the last list of jobs.
decide() {
  action=add changes=''
  [[ $(with_live '. != null') == true ]] || return 0
  # shellcheck disable=SC2016
  changes=$(with_live 'differences($desired)')
  if [[ -n $changes ]]; then action=update; else action=keep; fi
}

require_managed() {
  local actual
  actual=$(with_live '.ownerName // ""')
  if [[ $action == add || $actual == "$owner" ]]; then return 0; fi
  [[ $actual != 'herdc cluster '* ]] || die "$could_not_run" "$name belongs to ${actual#herdc }"
  $adopt || $planning || die "$could_not_run" "$name is not managed by this script; use --adopt to take it over"
}

# Sets `zone`. Exits if Chronos would silently use UTC, or would move the job when daylight saving time starts.
# shellcheck disable=SC2016
check_time_zone() {
  local times
  zone=$(with_live '$desired.scheduleTimeZone // "UTC"')
  [[ $zone != UTC ]] || return 0
  [[ -f ${TZDIR:-/usr/share/zoneinfo}/$zone ]] || die "$could_not_run" "$name: unknown time zone $zone; is tzdata installed?"
  times=$(with_live '$desired | select(period | startswith("PT") | not) | . as $job
    | [range(0; 366) as $day | $job | next(now + $day * 86400)] | unique[] | todate[:19]')
  TZ=$zone date --file=- <<<"$times" >/dev/null 2>"$work/stderr" ||
    die "$could_not_run" "$name: $zone skips its time ($(head -n 1 "$work/stderr")), and Chronos would stay an hour late afterwards; choose another time"
}

# Writes the request. A start in the past would run the job at once, and omitted counters would be reset.
# The live start is a lower limit, so that a run is not repeated if this machine's clock is behind.
# shellcheck disable=SC2016
write_request() {
  with_live '. as $live | $desired + (if $live then state else {} end)
    | if .schedule then
        ([($now | seconds) + 5, ($live | select(follows($desired)) | start)] | max) as $earliest
        | .schedule = "R/\(next($earliest) | todate)/\(period)"
      else . end' --arg now "$(TZ=$zone date +%FT%T)" >"$work/request"
}

# Sends the definition, and waits until Chronos lists it: a child whose parent is not listed yet would be dropped.
post() {
  local deadline=$((SECONDS + wait_seconds)) path accepted=false
  # shellcheck disable=SC2016
  path=$(with_live 'if $desired.parents then "dependency" else "iso8601" end')
  while :; do
    if ! $accepted; then
      write_request
      if api_write POST "$api/$path" "$work/request"; then
        [[ $status == 204 ]] || die "$failed" "Chronos rejected $name: $(reason | head -n 1)"
        accepted=true
      fi
    fi
    fetch_jobs
    decide
    [[ $action != keep ]] || return 0
    ((SECONDS < deadline)) || die "$waiting" "timed out waiting for Chronos to list the new definition of $name"
    sleep 0.5
  done
}

launch() {
  local change
  decide
  require_managed
  log "$action"
  while IFS= read -r change; do
    [[ -z $change ]] || print_line "    $change"
  done <<<"$changes"
  [[ $action != keep ]] || return 0
  check_time_zone
  $planning || post
}

status_of() {
  local summary drift='out of date'
  decide
  if [[ $action == add ]]; then
    log absent
    return "$failed"
  fi
  [[ $action != keep ]] || drift='up to date'
  # shellcheck disable=SC2016
  summary=$(with_live '(if .errorsSinceLastSuccess > 0 then "failed" elif .lastSuccess != "" then "succeeded"
      elif is_manual then "manual" else "scheduled" end) + ", \($drift)"
    + ([.lastSuccess, .lastError] | max | if . == "" then "" else "; last run \(.)" end)
    + (if .schedule and (is_manual | not) then "; next run \(.schedule | split("/")[1][:19]) \(.scheduleTimeZone)" else "" end)' \
    --arg drift "$drift")
  log "$summary"
  [[ $action == keep && $summary != failed* ]]
}

run_now() {
  decide
  [[ $action == keep ]] || die "$could_not_run" "this version of $name is not deployed; run ${0##*/} $name first"
  api_write PUT "$api/job/$name" || die "$failed" "no response from Chronos ($(reason)); $name may have been queued"
  [[ $status == 204 ]] || die "$failed" "Chronos did not queue $name: $(reason | head -n 1)"
  log "queued; --status shows the result"
}

# --- Removing jobs ---

# Prints the names of this cluster's jobs that are no longer declared, children first. Chronos would turn the
# children of a deleted job into jobs without a container, so a job that another one still needs is marked with `!`.
find_undeclared() {
  # shellcheck disable=SC2016
  jq -r --arg owner "$owner" --arg scheduler "$scheduler" '
    def is_undeclared: .ownerName == $owner and ("\(.name) \($scheduler)" | IN($ARGS.positional[]) | not);
    def order: [.[].parents[]?] as $needed | map(select(is_undeclared) | .name) as $all | ($all - $needed) as $leaves
      | if $leaves == [] then "!" + $all[] else $leaves[], (map(select(.name | IN($leaves[]) | not)) | order) end;
    order' "$work/jobs" --args "${jobs[@]}"
}

remove_undeclared() {
  local listed
  listed=$(find_undeclared)
  for name in $listed; do
    [[ ${#removed[@]} == 0 || " ${removed[*]} " == *" ${name#!} "* ]] || continue
    if $planning || ! $prune; then
      name=${name#!}
      log "remove: no longer declared$($prune || echo ' (--prune removes it)')"
    elif [[ $name == '!'* ]]; then
      die "$failed" "cannot remove ${name#!}: it is the parent of another job in Chronos"
    else
      remove
    fi
  done
}

remove() {
  local deadline=$((SECONDS + wait_seconds))
  log remove
  # Chronos responds with 400 both to an unknown job and to other errors, so only its list shows the result.
  while api_write DELETE "$api/job/$name" || true; do
    fetch_jobs
    [[ $(jq --arg name "$name" 'any(.[]; .name == $name)' "$work/jobs") == true ]] || return 0
    ((SECONDS < deadline)) || die "$waiting" "timed out waiting for Chronos to remove $name"
    sleep 1
  done
}
