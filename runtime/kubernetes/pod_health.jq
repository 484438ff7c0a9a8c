# Derives `hosts`, `updated`, `crashes` and `keeps_crashing` from $work/pods. The last of the $revisions is the live
# one.

# Outputs a word for each recent exit of a pod's containers. An image that cannot be pulled counts once at first, and
# again after a minute.
def crashes:
  .metadata as $pod | .status.containerStatuses[]?
  | (select(.state.running == null or (.state.running.startedAt | is_recent))
      | .state.terminated // .lastState.terminated | values | "\($pod.name)@\(.finishedAt)"),
    (select(.state.waiting.reason | IN("ErrImagePull", "ImagePullBackOff"))
      | if $pod.creationTimestamp | is_recent then "pull" else "repeated-pull" end);

def keeps_crashing:
  any(.status.containerStatuses[]? | select(.state.running and .lastState.terminated.startedAt);
    .restartCount as $exits
    | (.lastState.terminated | (.finishedAt | seconds) - (.startedAt | seconds)) as $lifetime
    | .state.running.startedAt | may_crash_again($exits; $lifetime));

pods | map(select(.metadata.deletionTimestamp == null))
| map(select(is_of($revisions[0][-1]))) as $current
| {
    hosts: (map(select(has_condition("Ready")).spec.nodeName) | join(" ")),
    updated: ($current | map(select(has_condition("Ready"))) | length),
    crashes: ([$current[] | crashes] | join(" ")),
    keeps_crashing: any($current[]; keeps_crashing)
  }
