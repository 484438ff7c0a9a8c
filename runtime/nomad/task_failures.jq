# Prints the last events of up to five tasks that belong to $version and have failed or restarted. The input is a list
# of allocations.
def is_routine: .Type | IN("Received", "Task Setup", "Started", "Driver", "Killing", "Killed", "Restarting");

[.[]? | select(.JobVersion == $version) | . as $allocation | .TaskStates[]?
  | select(.Failed or .Restarts > 0 or $allocation.DeploymentStatus.Healthy == false)
  | "task \($allocation.ID[:8]) on \($allocation.NodeName): "
    + ([.Events[] | select(is_routine | not) | .DisplayMessage][-3:] | join("; "))
][:5][]
