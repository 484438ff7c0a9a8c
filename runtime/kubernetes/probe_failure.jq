# Prints the last of the `Unhealthy` events that concerns one of the $pods that are not ready.
[$pods[0] | pods[] | select(.metadata.deletionTimestamp == null and (has_condition("Ready") | not)).metadata.uid]
  as $unready
| .items | map(select(.involvedObject.uid | IN($unready[])))
| max_by(.lastTimestamp) | values
| "pod \(.involvedObject.name): \(.message)"
