# Prints why the pods in $work/pods are not running, without those that are merely starting.
pods[] | select(.metadata.deletionTimestamp == null)
| "pod \(.metadata.name): " + (.status
  | (select(.phase == "Failed") | .message // empty),
    (.initContainerStatuses[]?, .containerStatuses[]? | select((.ready | not) or (.state.running.startedAt | is_recent))
      | (.state.waiting // empty | select(.message) | "\(.reason): \(.message)"),
        (.state.terminated // .lastState.terminated // empty | "exited with status \(.exitCode) (\(.reason))")))
