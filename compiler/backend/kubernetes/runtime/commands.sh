# shellcheck shell=bash disable=SC2016 # the variables in single quotes are jq's
# --- Kubernetes: health ---

# $work/pods holds the pods of an app and its revisions, which are ReplicaSets or ControllerRevisions.
definitions+='
def pods: map(select(.kind == "Pod"));
def revisions($workload): map(select(.kind != "Pod" and .metadata.ownerReferences[0].uid == $workload.metadata.uid))
  | sort_by(.revision // (.metadata.annotations["deployment.kubernetes.io/revision"] | tonumber));
def is_of($revision): any(.metadata | .ownerReferences[0].name, .labels["controller-revision-hash"]; . != null and . == $revision.metadata.name);
def was_healthy: .metadata.annotations["herdc/healthy"] != null;
'

fetch_pods() {
  fetch pods get pods,replicasets,controllerrevisions --selector "$(pod_selector)" || die "$could_not_run" "cannot list the pods of $id"
  query pods --slurpfile live "$work/live" 'revisions($live[0] | workload)' >"$work/revisions"
}

# A run that fits no node, or whose container cannot be created, counts as failed.
job_health() {
  fetch runs get jobs --selector "$(pod_selector)" || die "$could_not_run" "cannot list the runs of $id"
  load runs --slurpfile declared "$work/declared" 'max_by(.metadata.creationTimestamp) | {last_run: .metadata.creationTimestamp,
    health: (if . then job_state elif $declared[0] | workload.spec.suspend then "manual" else "scheduled" end)}'
  [[ $health == running ]] || return 0
  fetch_pods
  failures=$(query pods 'pods[] | select(.status.phase == "Pending") | "pod \(.metadata.name): " + (.status
    | (.conditions[]? | select(.reason == "Unschedulable").message), (.containerStatuses[]?.state.waiting.message | values))')
  [[ -z $failures ]] || health=failed
}

app_health() {
  fetch_pods
  load live 'workload | .spec.replicas as $count | {summary: "\(.status.readyReplicas // 0) of \($count) running",
    health: (if (.status.observedGeneration // 0) < .metadata.generation then "starting"
      elif all(.status | .replicas, .updatedReplicas, .availableReplicas; (. // 0) == $count) then "healthy"
      elif any(.status.conditions[]?; .reason | IN("NewReplicaSetAvailable", "ProgressDeadlineExceeded")) then "unhealthy"
      else "starting" end)}'
  holds live 'workload | .status.observedGeneration == .metadata.generation' || return 0
  load pods --slurpfile revisions "$work/revisions" 'pods | map(select(.metadata.deletionTimestamp == null))
    | map(select(is_of($revisions[0][-1]))) as $current | {
      hosts: (map(select(has_condition("Ready")).spec.nodeName) | join(" ")), updated: ($current | map(select(has_condition("Ready"))) | length),
      crashes: ([$current[] | .metadata as $pod | .status.containerStatuses[]?
        | (select(.state.running == null or (.state.running.startedAt | is_recent))
            | .state.terminated // .lastState.terminated | values | "\($pod.name)@\(.finishedAt)"),
          (select(.state.waiting.reason | IN("ErrImagePull", "ImagePullBackOff"))
            | if $pod.creationTimestamp | is_recent then "pull" else "repeated-pull" end)] | join(" "))}'
  [[ $health == healthy && -z $crashes ]] || failures=$(describe_failures)
  [[ -z $failures ]] || health=unhealthy
}

engine_health() { "${kind}_health"; }

# A StatefulSet keeps each pod on its own claims, and does not replace one whose node is unreachable.
engine_instances() {
  local pod node volumes
  [[ $health != healthy ]] || return 0
  query pods 'pods[] | select(.metadata.ownerReferences[0].kind == "StatefulSet" and .spec.nodeName and (has_condition("Ready") | not))
    | "\(.metadata.name) \(.spec.nodeName) \([.spec.volumes[]? | select(.persistentVolumeClaim).name] | join(","))"' |
    while read -r pod node volumes; do
      if [[ $(kube_once get node "$node" --output 'jsonpath={.status.conditions[?(@.type=="Ready")].status}' 2>/dev/null) == Unknown ]]; then
        echo "$pod $node lost $volumes"
      fi
    done
}

engine_destroy() {
  local claim
  for claim in $(query live --arg pod "$1" 'workload.spec.volumeClaimTemplates[]? | "\(.metadata.name)-\($pod)"'); do
    kube delete persistentvolumeclaim "$claim" --ignore-not-found --wait=false >/dev/null
  done
  kube delete pod "$1" --ignore-not-found --force >/dev/null
}

# Prints why pods are not running, without those that are merely starting.
describe_failures() {
  query live 'workload.status.conditions[]? | select(.type == "ReplicaFailure").message'
  query pods 'pods[] | select(.metadata.deletionTimestamp == null) | "pod \(.metadata.name): " + (.status
    | (select(.phase == "Failed") | .message // empty),
      (.initContainerStatuses[]?, .containerStatuses[]? | select((.ready | not) or (.state.running.startedAt | is_recent))
        | (.state.waiting // empty | select(.message) | "\(.reason): \(.message)"),
          (.state.terminated // .lastState.terminated // empty | "exited with status \(.exitCode) (\(.reason))")))'
}

engine_explain() {
  if [[ $kind == job ]]; then fetch_pods && failures=$(describe_failures); fi
  causes=$(query pods 'pods[] | .metadata.name as $pod | .status.conditions[]? | select(.status == "False" and .message
    and (.type | IN("PodScheduled", "Ready"))) | "pod \($pod): \(.message)"')
  kube_once get events --field-selector reason=Unhealthy --output json >"$work/events" 2>/dev/null || return 0
  causes+=$'\n'$(query events --slurpfile pods "$work/pods" '
    [$pods[0] | pods[] | select(.metadata.deletionTimestamp == null and (has_condition("Ready") | not)).metadata.uid] as $unready
    | .items | map(select(.involvedObject.uid | IN($unready[]))) | max_by(.lastTimestamp) | values | "pod \(.involvedObject.name): \(.message)"')
}

workload_object() { query desired 'workload | reference'; }

poll() { fetch live get "$1" || die "$failed" "cannot read the state of $id"; }

# await_job REFERENCE: waits for a Job. Prints its output with --run, or if it has failed.
await_job() {
  until poll "$1" && [[ $(query live 'workload | job_state') != running ]]; do
    # A run that the user starts is limited only by the job's `timeout`.
    ((SECONDS < deadline)) || [[ $mode == run && $(query live 'workload.status.ready') == 1 ]] || give_up "has not finished after $wait_seconds seconds"
    sleep 1
  done
  local failure
  failure=$(query live 'workload.status.conditions[] | select(.type == "Failed").reason')
  if [[ $mode == run || -n $failure ]]; then kube_once logs "$1" --pod-running-timeout 1s || true; fi
  [[ -z $failure ]] || die "$failed" "$id failed$([[ $failure != DeadlineExceeded ]] || echo ': its timeout has expired')"
  log succeeded
}

# --- Kubernetes: changing objects ---

mark_healthy() {
  local revision
  revision=$(query revisions '.[-1] | values | select(was_healthy | not) | reference')
  [[ -z $revision ]] || kube annotate "$revision" --overwrite herdc/healthy=true >/dev/null
}

engine_was_healthy() { holds revisions '.[-1] | was_healthy'; }

engine_abandon() { :; }

# has_other_run REFERENCE [CONDITION]: succeeds if another run of the current job has not ended.
has_other_run() {
  fetch runs get jobs --selector "$(pod_selector)" || die "$could_not_run" "cannot list the runs of $id"
  holds runs --arg own "$1" "any(reference != \$own and job_state == \"running\" and ${2:-true})"
}

await_idle() { while has_other_run "$@"; do pause "an earlier run of $id has not ended"; done; }

engine_apply() {
  local object
  local -a replaced
  create_namespace
  [[ $health != healthy ]] || mark_healthy
  # An earlier definition that cannot even start must not hold up its fix.
  [[ $method != run ]] || await_idle "$(workload_object)" '.status.ready > 0'
  mapfile -t replaced <"$work/replaced"
  delete "${replaced[@]}"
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
  if [[ $kind == app ]]; then
    await_healthy poll "$(workload_object)"
    mark_healthy
  fi
  if [[ $method == run ]]; then await_job "$(workload_object)"; fi
  mapfile -t stale <"$work/stale"
  delete "${stale[@]}"
}

# Selects the pod template of the last healthy revision. After `kubectl rollout undo`, another field manager would own it,
# and the next launch could not remove a field.
engine_previous() {
  local changed_secret=$secret
  [[ $kind == app ]] || { obstacle='it is a job' && return 0; }
  query revisions '.[:-1] | map(select(was_healthy))[-1] | values
    | (.data // .).spec.template | del(.["$patch"], .metadata.labels["pod-template-hash"])' >"$work/template"
  [[ -s $work/template ]] || { obstacle='no other revision is marked as healthy' && return 0; }
  compute_desired
  [[ -z $changed_secret ]] || secret=$(printf '%s' "$live_secret" | jq '{apiVersion, kind, data, metadata: (.metadata | {name, labels, annotations})}')
  edit desired --slurpfile template "$work/template" '[workload | .spec.template = $template[0]]'
  find_changes
}

# Only the launch that has changed a Secret still knows its previous values.
engine_restore() {
  [[ -z $secret ]] || printf '%s' "$secret" | kube "${apply[@]}" - >/dev/null
  apply_desired
  await_healthy poll "$(workload_object)"
}

has_started() { kube_once get "job/$run" >/dev/null 2>&1; }

engine_run() {
  local object run
  object=$(workload_object)
  [[ ${#arguments[@]} == 0 || $object == cronjob/* ]] ||
    die "$could_not_run" "$id takes no arguments, because a deployment runs it; give it \`schedule = \"manual\"\`"
  await_idle ''
  if [[ $object == cronjob/* ]]; then
    run=$instance-$(date +%s)
    retry has_started attempt "$(kube create job "$run" --from "$object" --dry-run=client --output json |
      jq '.spec.template.spec.containers[0].args += $ARGS.positional' --args -- "${arguments[@]}")" create --filename - >/dev/null ||
      die "$failed" "cannot start $id: $reason"
    # A CronJob skips its schedule only for the runs in its status.
    poll "job/$run"
    kube_once patch "$object" --subresource status --type merge --patch "$(query live 'workload
      | {status: {active: [{apiVersion, kind} + (.metadata | {name, namespace, uid})]}}')" >/dev/null ||
      log_error "a scheduled run of $id may overlap this one"
    object=job/$run
    if has_other_run "$object"; then
      delete "$object"
      die "$waiting" "a scheduled run of $id has just started"
    fi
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

engine_exec() { kube_once exec --stdin --tty="$tty" "$(query live 'workload | reference')" -- "${arguments[@]}"; }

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
