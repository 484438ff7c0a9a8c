# The jobs of Chronos. It keeps a schedule's start in the local time of the job, so these functions ignore offsets.

def seconds: .[:19] + "Z" | fromdate;
def start: .schedule | split("/")[1] | seconds;
def period: .schedule | split("/")[2];
def zone: .scheduleTimeZone // "UTC";
def is_overdue($now): .schedule and (.disabled | not) and start < ($now | seconds) - 300;
def is_manual: .schedule // "" | startswith("R/2200-");
def months: period | capture("^P(?<n>[0-9]+)M$").n | tonumber;
def step: period | capture("^PT?(?<n>[0-9]+)(?<unit>[DHM])$") | (.n | tonumber) * {D: 86400, H: 3600, M: 60}[.unit];

# The first time of the schedule that is not before $time.
def next($time): start as $start
  | if $time <= $start then $start
    else first((months as $n | $start | gmtime | . as $date | range(0; infinite; $n) as $i
                | $date | .[0] += (($date[1] + $i) / 12 | floor) | .[1] = ($date[1] + $i) % 12
                | mktime | select(. >= $time)),
               (step as $step | $start + (($time - $start) / $step | ceil) * $step))
    end;

# Chronos advances the start at each run, so a live schedule is compared by its period and phase.
def follows($desired): try ((.schedule | startswith("R/")) and period == ($desired | period)
  and (start as $start | ($desired | next($start)) == $start)) catch false;

def state: {successCount, errorCount, errorsSinceLastSuccess, lastSuccess, lastError};

# Derives the live state of launcher/state.sh from a job, or from null. Its description holds the launch record.
def live_variables($cluster): (.description | parse_record | record_variables) + {exists: (. != null),
  marker: (if . then (.ownerName | capture("^herdc cluster (?<name>.+)").name) // "" else $cluster end)};

# Returns the state of each job in /jobs/summary by name.
def run_states: [.jobs[]? | {(.name | strings): .state}] | add // {};

# The fields that a definition controls, by path. Chronos adds defaults, and stores the parents as a set.
def settings: {disabled: false, softError: false, highPriority: false, executor: "", parents: []} + .
  | {ownerName, command, shell, arguments, cpus, mem, retries, concurrent, disabled, softError, highPriority, executor,
     schedule, scheduleTimeZone, parents: (.parents | sort), constraints: (.constraints // []),
     fetch: ((.fetch // []) + (.uris // []))}
    + (.container | {type, image, network, parameters, volumes} | with_entries(.key |= "container." + .))
    + (.environmentVariables // [] | map({key: "env \(.name)", value}) | from_entries);

def differences($desired): (if follows($desired) then .schedule = $desired.schedule else . end | settings) as $old
  | ($desired | settings) as $new
  | ($old + $new | keys[]) as $key | select($old[$key] != $new[$key])
  | "\($key): \($old[$key] | tojson) -> \($new[$key] | tojson)" | field_change($key; $old[$key]; $new[$key]);

# Turns the live job, or null, into the request that submits $desired. A start in the past would run the job at once,
# and omitted counters would be reset. The live start is a lower limit, so that a run is not repeated if this machine's
# clock is behind.
def submission($desired; $description; $now):
  . as $live
  | $desired + {$description} + (if $live then state else {} end)
  | if .schedule then
      ([($now | seconds) + 5, ($live | select(follows($desired)) | start)] | max) as $earliest
      | .schedule = "R/\(next($earliest) | todate)/\(period)"
    else . end;

# Outputs the jobs of a list, each before its parents.
def children_first:
  [.[].parents[]?] as $needed
  | map(select(.name | IN($needed[]))) as $parents
  | if $parents == . then .[] else (. - $parents)[], ($parents | children_first) end;
