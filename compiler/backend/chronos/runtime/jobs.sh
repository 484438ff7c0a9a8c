# shellcheck shell=bash
# --- Chronos ---
# The sources of these behaviours are cited in herdc's tests/fakes/chronos.py.

server=Chronos client=curl unsupported='rollback logs follow tail destroy restart instances monitor no-rollback force exec tty drain undrain arguments' default_wait=60
options+=(
  'chronos=URL Use this Chronos address (default: $HERD_CHRONOS, or the tasks that Marathon lists)'
  'marathon=URL Use this Marathon address (default: $HERD_MARATHON, or the declared addresses)'
  'credentials=FILE Read user:password for Chronos from FILE, which must be accessible only to its owner'
  'marathon-credentials=FILE Read user:password for Marathon from FILE'
)
readonly api=/v1/scheduler
loading_seconds=5 # the time in which a new leader loads its jobs
offer_seconds=15  # the time in which a queued run gets an offer, if an agent has room
masters=''        # the HOST:PORT of the Mesos masters, separated by commas, if they are known

# Chronos keeps a schedule's start in the local time of the job, so these definitions ignore offsets.
definitions+='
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

# A launch selects the ancestors of the selected jobs too. With their old parents, the new ones could form a cycle.
engine_prepare() {
  local i parent
  given_address=${given[chronos]-${HERD_CHRONOS-}}
  [[ $mode == launch ]] || return 0
  for ((i = ${#workloads[@]} - 1; i >= 0; i--)); do
    select_workload "${workloads[i]}"
    is_listed "${selected[@]}" || continue
    for parent in $(jq -r '.parents[]?' "$directory/$name.json"); do selected+=("$parent"); done
  done
}

engine_connect() {
  local app port_index password marathon marathon_password marathons tasks=''
  read -r app port_index password marathon marathon_password marathons <<<"$1"
  if [[ -z $given_address ]]; then
    server=Marathon leader_path=/v2/deployments
    use_credentials marathon-credentials "${marathon_password:--}" "$marathon"
    use_addresses "${given[marathon]-${HERD_MARATHON-}}" "$marathons"
    fetch app "/v2/apps$app" '.app.id | type == "string"'
    tasks=$(query app --argjson i "$port_index" '[.app.tasks[]? | select((.state // "TASK_RUNNING") == "TASK_RUNNING" and .ports[$i])
      | "http://\(.host):\(.ports[$i])"] | join(" ")')
    masters=$(query app '.app.env.CHRONOS_MASTERS | strings')
    [[ -n $tasks ]] || die "$could_not_run" "Marathon runs no task of $app; run marathon/launch.sh first"
  fi
  server=Chronos leader_path=$api/jobs
  use_credentials credentials "$password"
  # `herdc status` and `herdc run` send no secrets, and no container on this host has this one.
  if [[ $mode == launch && -n ${HERD_RELEASE-} && -n ${HERD_SECRETS-} && -f $HERD_SECRETS/$password ]]; then
    (umask 077 && mkdir -p "/var/lib/herd/env-secrets/$scheduler" && cp -- "$HERD_SECRETS/$password" "/var/lib/herd/env-secrets/$scheduler/")
  elif [[ $mode == launch && -n ${HERD_RELEASE-} && $password == - ]] && ! $plan; then
    rm -rf -- "/var/lib/herd/env-secrets/${scheduler:?}"
  fi
  use_addresses "$given_address" "$tasks"
  : >"$work/jobs"
  fetch_jobs
}

engine_select() { id=$name; }

# A new leader lists no jobs at first, and adding one again would erase its counters. So a list that has become empty is
# read a second time.
fetch_jobs() {
  local before
  before=$(<"$work/jobs")
  fetch jobs "$api/jobs" 'type == "array" and all(.[]; .name | type == "string")'
  [[ $status == 200 ]] || die "$could_not_run" "${addresses[0]} is not Chronos 3: $api/jobs was not found"
  [[ $(<"$work/jobs") == '[]' && $before != '[]' ]] || return 0
  sleep "$loading_seconds"
  fetch_jobs
}

# Reads the job from the last list. Its description holds the record.
engine_fetch() {
  query jobs --arg name "$name" 'map(select(.name == $name))[0]' >"$work/live"
  load live --arg cluster "$cluster" '(.description | parse_record | record_variables) + {exists: (. != null),
    marker: (if . then (.ownerName | capture("^herdc cluster (?<name>.+)").name) // "" else $cluster end)}'
}

refresh() {
  fetch_jobs
  engine_fetch
}

engine_read() {
  cp -- "$directory/$name.json" "$work/desired" || die "$could_not_run" "cannot read $directory/$name.json"
  digest=$(digest_of desired .)
}

# with_live FILTER [OPTION...]: runs jq on the live job, or on null. $desired is its definition.
with_live() { query live --slurpfile file "$work/desired" "${@:2}" "\$file[0] as \$desired | $1"; }

engine_compare() {
  method=keep
  with_live 'values | differences($desired)' >"$work/changes"
  zone=$(query desired '.scheduleTimeZone // "UTC"')
  if [[ $mode == launch && (-s $work/changes || $(query live .description) != "$record") ]]; then check_time_zone; fi
}

# Exits if Chronos would silently use UTC, or would move the job when daylight saving time starts.
check_time_zone() {
  local times
  [[ $zone != UTC ]] || return 0
  [[ -f ${TZDIR:-/usr/share/zoneinfo}/$zone ]] || die "$could_not_run" "$name: unknown time zone $zone; is tzdata installed?"
  times=$(with_live '$desired | select(period | startswith("PT") | not) | . as $job
    | [range(0; 366) as $day | $job | next(now + $day * 86400)] | unique[] | todate[:19]')
  TZ=$zone date --file=- <<<"$times" >/dev/null 2>"$work/stderr" ||
    die "$could_not_run" "$name: $zone skips its time ($(head -n 1 "$work/stderr")), and Chronos would stay an hour late afterwards; choose another time"
}

# Sends the definition. A start in the past would run the job at once, and omitted counters would be reset.
# The live start is a lower limit, so that a run is not repeated if this machine's clock is behind.
post() {
  with_live '. as $live | $desired + {$description} + (if $live then state else {} end)
    | if .schedule then
        ([($now | seconds) + 5, ($live | select(follows($desired)) | start)] | max) as $earliest
        | .schedule = "R/\(next($earliest) | todate)/\(period)"
      else . end' --arg description "$record" --arg now "$(TZ=$zone date +%FT%T)" >"$work/request" || exit "$failed"
  request POST "$api/$(query desired 'if .parents then "dependency" else "iso8601" end')" request
}

is_posted() {
  refresh
  [[ $(with_live '.description == $record and isempty(differences($desired))' --arg record "$record") == true ]]
}

engine_apply() {
  if [[ $method == keep ]] || { retry is_posted post && [[ $status == 2?? ]]; }; then return 0; fi
  die "$failed" "Chronos rejected $name: $reason"
}

# Chronos would drop a child whose parent is not listed yet.
engine_wait() {
  until [[ $method == keep ]] || is_posted; do pause "Chronos does not list the new definition of $name"; done
}

engine_health() {
  load live '{last_run: ([.lastSuccess, .lastError] | max),
    health: (if .errorsSinceLastSuccess > 0 then "failed" elif .lastSuccess != "" then "succeeded"
      elif is_manual then "manual" else "scheduled" end),
    next_run: (if .schedule and (is_manual | not) then "\(.schedule | split("/")[1][:19]) \(.scheduleTimeZone)" else "" end)}'
  [[ $mode != status ]] || examine_run
}

# Reads the job's state in Chronos's memory into `run_state`: "idle", "queued" or "N running".
fetch_run_state() {
  fetch summary "$api/jobs/summary"
  run_state=$(query summary --arg name "$name" 'first(.jobs[]? | select(.name == $name).state) // "idle"')
}

# Prints the state of the job's last task, unless no master can be read. Only the leader does not redirect.
last_task() {
  local master
  for master in ${masters//,/ }; do
    curl --disable --silent --fail --max-time 10 "http://$master/master/tasks?limit=1000&order=des" >"$work/tasks" &&
      query tasks --arg name "ChronosTask:$name" '.tasks | map(select(.name == $name))
        | max_by(.id | split(":")[1]) | values | .state' 2>/dev/null | grep . && return 0
  done
  return 0
}

# Chronos counts neither a run that it cannot start nor a task that was rejected or killed.
examine_run() {
  local run_state task since=$SECONDS
  fetch_run_state
  while task=$(last_task) && [[ $run_state == queued && $task != @(TASK_STAGING|TASK_STARTING|TASK_RUNNING) ]]; do
    ((SECONDS - since < offer_seconds)) || { failures='its run stays queued: it fits no agent, or Mesos has rejected its task' && break; }
    sleep 1
    fetch_run_state
  done
  if [[ $task == @(TASK_ERROR|TASK_KILLED|TASK_DROPPED|TASK_GONE*) ]]; then
    failures="its last task ended as $task"
  elif [[ $run_state == idle ]] && holds live --arg now "$(TZ=$zone date +%FT%T)" '.schedule and (.disabled | not) and start < ($now | seconds) - 300'; then
    failures="its run of $next_run has not started"
  fi
  [[ -z $failures ]] || health=failed
}

engine_run() {
  start_once PUT "$api/job/$name"
  log "queued; --status shows the result"
}

engine_list() {
  query jobs --arg owner "herdc cluster $cluster" '
    def children_first: [.[].parents[]?] as $needed | map(select(.name | IN($needed[]))) as $parents
      | if $parents == . then .[] else (. - $parents)[], ($parents | children_first) end;
    map(select(.ownerName == $owner)) | "\(children_first.name) job"'
}

engine_has_data() { false; }

# Chronos would turn the children of a deleted job into jobs without a container. It responds with 400 both to an unknown
# job and to other errors, so only its list shows the result.
engine_remove() {
  ! holds jobs --arg name "$name" 'any(.[].parents[]?; . == $name)' ||
    die "$failed" "cannot remove $name: it is the parent of another job in Chronos"
  while request DELETE "$api/job/$name" || true; do
    refresh
    $exists || return 0
    pause "Chronos has not removed $name"
  done
}
