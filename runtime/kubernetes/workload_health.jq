# Derives `summary` and `health` from the status of the live Deployment or StatefulSet.
workload | .spec.replicas as $count
| {
    summary: "\(.status.readyReplicas // 0) of \($count) running",
    health: (if (.status.observedGeneration // 0) < .metadata.generation then "starting"
      elif all(.status | .replicas, .updatedReplicas, .availableReplicas; (. // 0) == $count) then "healthy"
      elif any(.status.conditions[]?; .reason | IN("NewReplicaSetAvailable", "ProgressDeadlineExceeded")) then
        "unhealthy"
      else "starting" end)
  }
