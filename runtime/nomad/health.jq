# Derives `hosts`, `updated` and `crashes` from the allocations of an app. $live holds the job, and $running the
# allocations that count as running.

# Outputs a word for each recent exit of an allocation's tasks, and for the last exit of one that has just started.
def crashes:
  .ID as $id | .TaskStates[]?
  | [.Events[] | select(.Type | IN("Terminated", "Driver Failure")).Time / 1e9] as $exits
  | ($exits[] | select(is_recent)), (select(.State == "running" and (.StartedAt | is_recent)) | $exits[-1] | values)
  | "\($id)@\(.)";

[.[]? | select(.JobVersion == $live[0].Version)]
| {
    hosts: ($running[0] | map(.NodeName) | join(" ")),
    updated: (map(select(.DeploymentStatus.Healthy)) | length),
    crashes: ([.[] | select(.DesiredStatus == "run" or .ClientStatus == "failed") | crashes] | join(" "))
  }
