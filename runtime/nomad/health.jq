# Derives `hosts`, `updated`, `crashes` and `keeps_crashing` from the allocations of an app. $live holds the job, and
# $running the allocations that count as running.

# Returns the times at which a task has ended.
def exits: [.Events[]? | select(.Type | IN("Terminated", "Driver Failure")).Time / 1e9];

# Outputs a word for each recent exit of an allocation's tasks, and for the last exit of one that has just started.
def crashes:
  .ID as $id | .TaskStates[]?
  | exits as $exits
  | ($exits[] | select(is_recent)), (select(.State == "running" and (.StartedAt | is_recent)) | $exits[-1] | values)
  | "\($id)@\(.)";

# Tests the allocations of one instance, which gets a new one when it is rescheduled.
def keeps_crashing:
  [.[].TaskStates[]?] as $tasks
  | ([$tasks[] | exits[]] | sort) as $exits
  | ([($exits | length), $tasks[].Restarts] | max) as $count # Nomad keeps only ten events
  | ($exits | length) >= 2 and any($tasks[]; .State == "running")
    and ($exits[-1] | may_crash_again($count; $exits[-1] - $exits[-2]));

[.[]? | select(.JobVersion == $live[0].Version)]
| map(select(.DesiredStatus == "run" or .ClientStatus == "failed")) as $unreplaced
| {
    hosts: ($running[0] | map(.NodeName) | join(" ")),
    updated: (map(select(.DeploymentStatus.Healthy)) | length),
    crashes: ([$unreplaced[] | crashes] | join(" ")),
    keeps_crashing: ($unreplaced | group_by(.Name) | any(keeps_crashing))
  }
