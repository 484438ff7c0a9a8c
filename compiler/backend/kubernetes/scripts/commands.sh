# shellcheck shell=bash disable=SC2016 # the variables in single quotes are jq's
# --- Kubernetes: health ---

engine_health() {
  if [[ $kind == job ]]; then
    fetch runs get jobs --selector "$(pod_selector)" || die "$could_not_run" "cannot list the runs of $id"
    load runs --slurpfile declared "$work/declared" 'max_by(.metadata.creationTimestamp) | {last_run: .metadata.creationTimestamp,
      health: (if . then job_state elif $declared[0] | workload.spec.suspend then "manual" else "scheduled" end)}'
    return 0
  fi
  load live 'workload | .spec.replicas as $count | {summary: "\(.status.readyReplicas // 0) of \($count) running",
    health: (if .status.observedGeneration < .metadata.generation then "starting"
      elif all(.status | .replicas, .updatedReplicas, .availableReplicas; (. // 0) == $count) then "healthy"
      elif any(.status.conditions[]?; .reason | IN("NewReplicaSetAvailable", "ProgressDeadlineExceeded")) then "unhealthy"
      else "starting" end)}'
  [[ $health != healthy ]] || return 0
  failures=$(describe_failures)
  [[ -z $failures ]] || health=unhealthy
}

# Prints why pods are not running, without those that are merely starting.
describe_failures() {
  fetch pods get pods --selector "$(pod_selector)" || return 0
  query live 'workload.status.conditions[]? | select(.type == "ReplicaFailure").message'
  query pods '.[] | select(.metadata.deletionTimestamp == null) | "pod \(.metadata.name): " + (.status
    | (select(.phase == "Failed") | .message // empty),
      (.initContainerStatuses[]?, .containerStatuses[]? | select(.ready | not)
        | (.state.waiting // empty | select(.message) | "\(.reason): \(.message)"),
          (.state.terminated // .lastState.terminated // empty | "exited with status \(.exitCode) (\(.reason))")))'
}

engine_explain() {
  failures=$(describe_failures)
  causes=$(query pods '.[] | .metadata.name as $pod | .status.conditions[]? | select(.status == "False" and .message
    and (.type | IN("PodScheduled", "Ready"))) | "pod \($pod): \(.message)"')
}

workload_object() { query desired 'workload | reference'; }

poll() { fetch live get "$1" || die "$failed" "cannot read the state of $id"; }

# await_job REFERENCE: waits for a Job. Prints its output with --run, or if it has failed.
await_job() {
  until poll "$1" && [[ $(query live 'workload | job_state') != running ]]; do
    # A run that the user starts is limited only by the job's `timeout`.
    ((SECONDS < deadline)) || [[ $mode == run && $(query live 'workload.status.ready') == 1 ]] || time_out "has not finished"
    sleep 1
  done
  local failure
  failure=$(query live 'workload.status.conditions[] | select(.type == "Failed").reason')
  if [[ $mode == run || -n $failure ]]; then kube_once logs "$1" --pod-running-timeout 1s || true; fi
  [[ -z $failure ]] || die "$failed" "$id failed$([[ $failure != DeadlineExceeded ]] || echo ': its timeout has expired')"
  log succeeded
}

# --- Kubernetes: changing objects ---

engine_apply() {
  local object
  create_namespace
  for object in "$secret" "$pull_secret"; do
    [[ -z $object ]] || printf '%s' "$object" | kube "${apply[@]}" - >/dev/null || die "$failed" "Kubernetes rejected the Secret of $id"
  done
  if [[ $method == run ]] && holds live 'workload | job_state == "failed"'; then delete "$(workload_object)"; fi
  apply_desired
  # This is the patch of `kubectl rollout restart`, which would choose another time if it were repeated.
  [[ $method != restart ]] || kube patch "$(workload_object)" --field-manager kubectl-rollout \
    --patch "$(jq -n '.spec.template.metadata.annotations["kubectl.kubernetes.io/restartedAt"] = (now | todate)')" >/dev/null
}

engine_wait() {
  local -a stale
  if [[ $kind == app ]]; then await_healthy poll "$(workload_object)"; fi
  if [[ $method == run ]]; then await_job "$(workload_object)"; fi
  mapfile -t stale <"$work/stale"
  delete "${stale[@]}"
}

# Selects the pod template of the previous revision. After `kubectl rollout undo`, another field manager would own it, and
# the next launch could not remove a field.
engine_previous() {
  [[ $kind == app ]] || die "$could_not_run" "cannot roll back $id: it is a job"
  compute_desired
  fetch revisions get replicasets,controllerrevisions --selector "$(pod_selector)" || die "$could_not_run" "cannot list the revisions of $id"
  query revisions 'sort_by(.revision // (.metadata.annotations["deployment.kubernetes.io/revision"] | tonumber)) | .[-2] | values
    | (.data // .).spec.template | del(.["$patch"], .metadata.labels["pod-template-hash"])' >"$work/template"
  [[ -s $work/template ]] || die "$could_not_run" "Kubernetes has no previous version of $id"
  edit desired --slurpfile template "$work/template" '[workload | .spec.template = $template[0]]'
  find_changes
}

engine_restore() {
  apply_desired
  await_healthy poll "$(workload_object)"
}

has_started() { kube_once get "job/$run" >/dev/null 2>&1; }

engine_run() {
  local object run
  object=$(workload_object)
  if [[ $object == cronjob/* ]]; then
    run=$instance-$(date +%s)
    retry has_started attempt '' create job "$run" --from "$object" >/dev/null || die "$failed" "cannot start $id: $reason"
    object=job/$run
  else
    delete "$object"
    apply_desired
  fi
  await_job "$object"
}

engine_logs() {
  kube_once logs --selector "$(pod_selector)" --all-containers --prefix --ignore-errors --max-log-requests 1000 \
    --tail "${given[tail]--1}" --follow="$follow" || die "$failed" "cannot read the logs of $id"
}

engine_list() {
  query owned 'group_by(declared_name)[] | "\(.[0] | declared_name | values) \(if any(.kind | endswith("Job")) then "job" else "app" end)"'
}

# Sets `claims`.
engine_has_data() {
  claims=$(kube get persistentvolumeclaims --selector "$(pod_selector)" --output name) ||
    die "$could_not_run" "cannot list the volumes of $id"
  [[ -n $claims ]]
}

engine_remove() {
  local objects
  objects=$(query owned --arg name "$name" '.[] | select(declared_name == $name) | reference')
  # shellcheck disable=SC2086 # one word for each object
  delete $objects $claims
}
