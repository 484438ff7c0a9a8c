# shellcheck shell=bash
# The health of apps and jobs.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages kubernetes/kubectl kubernetes/objects launcher/current launcher/json launcher/process
import launcher/state

fetch_pods() {
  fetch_objects pods get pods,replicasets,controllerrevisions --selector "$(pod_selector)" ||
    abort "$could_not_run" "cannot list the pods of $id"
  query pods --slurpfile live "$work/live" 'revisions($live[0] | workload)' >"$work/revisions" ||
    abort "$failed" "cannot process the state of $id"
}

fetch_runs() {
  fetch_objects runs get jobs --selector "$(pod_selector)" || abort "$could_not_run" "cannot list the runs of $id"
}

# Sets `failures` to the reasons why pods are not running.
find_failures() {
  local found
  found=$(
    query live 'workload.status.conditions[]? | select(.type == "ReplicaFailure").message'
    query pods kubernetes/failures.jq
  )
  set_failures "$found"
}

# A run that fits no node, or whose container cannot be created, counts as failed.
job_health() {
  local found
  fetch_runs
  load runs --slurpfile declared "$work/declared" 'max_by(.metadata.creationTimestamp) | {
    last_run: .metadata.creationTimestamp,
    health: (if . then job_state elif $declared[0] | workload.spec.suspend then "manual" else "scheduled" end)}'
  [[ $health == running ]] || return 0

  fetch_pods
  found=$(query pods 'pods[] | select(.status.phase == "Pending") | "pod \(.metadata.name): " + (.status
    | (.conditions[]? | select(.reason == "Unschedulable").message),
      (.containerStatuses[]?.state.waiting.message | values))')
  set_failures "$found"
  if [[ -n $failures ]]; then
    set_health failed
  fi
}

app_health() {
  fetch_pods
  load live kubernetes/workload_health.jq
  holds live 'workload | .status.observedGeneration == .metadata.generation' || return 0

  load pods --slurpfile revisions "$work/revisions" kubernetes/pod_health.jq
  if [[ $health != healthy || -n $crashes ]]; then
    find_failures
  fi
  if [[ -n $failures ]]; then
    set_health unhealthy
  fi
}

engine_health() { "${kind}_health"; }

engine_explain() {
  local found
  if [[ $kind == job ]]; then
    fetch_pods && find_failures
  fi
  found=$(query pods 'pods[] | .metadata.name as $pod | .status.conditions[]? | select(.status == "False" and .message
    and (.type | IN("PodScheduled", "Ready"))) | "pod \($pod): \(.message)"')
  if kube_once get events --field-selector reason=Unhealthy --output json >"$work/events" 2>/dev/null; then
    found+=$'\n'$(query events --slurpfile pods "$work/pods" kubernetes/probe_failure.jq)
  fi
  set_causes "$found"
}

# A StatefulSet keeps each pod on its own claims, and does not replace one whose node is unreachable.
engine_instances() {
  local pod node volumes readiness='jsonpath={.status.conditions[?(@.type=="Ready")].status}'
  [[ $health != healthy ]] || return 0
  query pods 'pods[]
    | select(.metadata.ownerReferences[0].kind == "StatefulSet" and .spec.nodeName and (has_condition("Ready") | not))
    | "\(.metadata.name) \(.spec.nodeName) \([.spec.volumes[]? | select(.persistentVolumeClaim).name] | join(","))"' |
    while read -r pod node volumes; do
      if [[ $(kube_once get node "$node" --output "$readiness" 2>/dev/null) == Unknown ]]; then
        echo "$pod $node lost $volumes"
      fi
    done
}

# Annotates the live revision, which makes it a target of rollbacks.
mark_healthy() {
  local object
  object=$(query_names revisions '.[-1] | values | select(was_healthy | not) | reference')
  if [[ -n $object ]]; then
    kube annotate "$object" --overwrite herdc/healthy=true >/dev/null
  fi
}

engine_was_healthy() { holds revisions '.[-1] | was_healthy'; }

engine_abandon() { :; }
