# shellcheck shell=bash
# Changing objects, and running jobs and commands.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/messages kubernetes/health kubernetes/kubectl kubernetes/objects launcher/current launcher/engine
import launcher/health launcher/json launcher/options launcher/process launcher/retries launcher/state

run=''    # the name of the Job that --run creates from a CronJob
claims='' # the persistent volume claims that engine_has_data has found, for engine_remove

# --- Waiting ---

# poll REFERENCE
poll() { fetch_objects live get "$1" || abort "$failed" "cannot read the state of $id"; }

# await_job REFERENCE: waits for a Job. Prints its output with --run, or if it has failed.
await_job() {
  local object=$1 failure
  until poll "$object" && [[ $(query live 'workload | job_state') != running ]]; do
    # A run that the user starts is limited only by the job's `timeout`.
    ((SECONDS < deadline)) || [[ $mode == run && $(query live 'workload.status.ready') == 1 ]] ||
      give_up "has not finished after $wait_seconds seconds"
    sleep 1
  done

  failure=$(query live 'workload.status.conditions[] | select(.type == "Failed").reason')
  if [[ $mode == run || -n $failure ]]; then
    kube_once logs "$object" --pod-running-timeout 1s || true
  fi
  [[ $failure != DeadlineExceeded ]] || abort "$failed" "$id failed: its timeout has expired"
  [[ -z $failure ]] || abort "$failed" "$id failed"
  log succeeded
}

# has_other_run REFERENCE [CONDITION]: succeeds if another run of the current job has not ended.
has_other_run() {
  fetch_runs
  holds runs --arg own "$1" "any(reference != \$own and job_state == \"running\" and ${2:-true})"
}

# await_idle REFERENCE [CONDITION]
await_idle() {
  while has_other_run "$@"; do
    pause "an earlier run of $id has not ended"
  done
}

# --- Applying ---

# An existing namespace may be shared, so it is never changed. A user who may not read it cannot create it either.
create_namespace() {
  local found
  [[ ! -e $work/namespace.$scheduler ]] || return 0
  if found=$(kube_once get namespace "$namespace" --ignore-not-found --output name 2>/dev/null) && [[ -z $found ]]; then
    kube "${apply[@]}" "$directory/$scheduler/namespace.yaml" >/dev/null
  fi
  : >"$work/namespace.$scheduler"
}

apply_desired() {
  query desired '.[]' | kube "${apply[@]}" - >/dev/null || abort "$failed" "Kubernetes rejected $id"
}

# This is the patch of `kubectl rollout restart`, which would choose another time if it were repeated.
restart_pods() {
  kube patch "$(workload_object)" --field-manager kubectl-rollout --patch \
    "$(jq -n '.spec.template.metadata.annotations["kubectl.kubernetes.io/restartedAt"] = (now | todate)')" >/dev/null
}

engine_apply() {
  local object
  local -a replaced
  create_namespace
  if [[ $health == healthy ]]; then
    mark_healthy
  fi
  if [[ $method == run ]]; then
    # An earlier definition that cannot even start must not hold up its fix.
    await_idle "$(workload_object)" '.status.ready > 0'
  fi

  mapfile -t replaced <"$work/replaced"
  delete "${replaced[@]}"
  for object in "$secret" "$pull_secret"; do
    [[ -n $object ]] || continue
    printf '%s' "$object" | kube "${apply[@]}" - >/dev/null || abort "$failed" "Kubernetes rejected the Secret of $id"
  done
  if [[ $method == run ]] && holds live 'workload | job_state == "failed"'; then
    delete "$(workload_object)"
  fi

  apply_desired
  if [[ $method == restart ]]; then
    restart_pods
  fi
}

# Deletes the ConfigMaps with earlier files of the app, unless a pod or a revision in its history still mounts them.
delete_unused_files() {
  local -a unused
  holds owned --arg name "$name" 'any(declared_name == $name and holds_app_files)' || return 0
  fetch_pods
  query_names owned --arg name "$name" --slurpfile pods "$work/pods" --slurpfile desired "$work/desired" \
    '[$pods, $desired | .. | .configMap?.name? | values] as $used
      | .[] | select(declared_name == $name and holds_app_files and (.metadata.name | IN($used[]) | not))
      | reference' >"$work/unused"
  mapfile -t unused <"$work/unused"
  delete "${unused[@]}"
}

engine_wait() {
  local -a stale
  if [[ $kind == app ]]; then
    await_healthy poll "$(workload_object)"
    mark_healthy
    delete_unused_files
  fi
  if [[ $method == run ]]; then
    await_job "$(workload_object)"
  fi
  mapfile -t stale <"$work/stale"
  delete "${stale[@]}"
}

engine_restore() {
  if [[ -n $secret ]]; then
    printf '%s' "$secret" | kube "${apply[@]}" - >/dev/null
  fi
  apply_desired
  await_healthy poll "$(workload_object)"
}

# --- Runs, logs and commands ---

has_started() { kube_once get "job/$run" >/dev/null 2>&1; }

# start_run CRONJOB: creates the Job `run`.
start_run() {
  local cronjob=$1
  run=$instance-$(date +%s)
  retry has_started attempt "$(kube create job "$run" --from "$cronjob" --dry-run=client --output json |
    jq '.spec.template.spec.containers[0].args += $ARGS.positional' --args -- "${arguments[@]}")" \
    create --filename - >/dev/null || abort "$failed" "cannot start $id: $reason"

  # A CronJob skips its schedule only for the runs in its status.
  poll "job/$run"
  kube_once patch "$cronjob" --subresource status --type merge --patch "$(query live 'workload
    | {status: {active: [{apiVersion, kind} + (.metadata | {name, namespace, uid})]}}')" >/dev/null ||
    print_error "a scheduled run of $id may overlap this one"
  if has_other_run "job/$run"; then
    delete "job/$run"
    abort "$waiting" "a scheduled run of $id has just started"
  fi
}

engine_run() {
  local object
  object=$(workload_object)
  [[ ${#arguments[@]} == 0 || $object == cronjob/* ]] ||
    abort "$could_not_run" "$id takes no arguments, because a deployment runs it; give it \`schedule = \"manual\"\`"
  await_idle ''
  if [[ $object == cronjob/* ]]; then
    start_run "$object"
    object=job/$run
  else
    delete "$object"
    apply_desired
  fi
  await_job "$object"
}

engine_logs() {
  kube_once logs --selector "$(pod_selector)" --all-containers --prefix --ignore-errors --max-log-requests 1000 \
    --tail "${given[tail]--1}" --follow="$(true_or_false "$follow")" ${timestamps:+--timestamps} \
    ${given[since]:+"--since-time=${given[since]}"} ${given[previous]:+--previous} ||
    abort "$failed" "cannot read the logs of $id"
}

engine_exec() {
  kube_once exec --stdin --tty="$(true_or_false "$tty")" "$(query_names live 'workload | reference')" -- "$@"
}

# --- Removing ---

engine_destroy() {
  local pod=$1 claim
  for claim in $(query_names live 'workload.spec.volumeClaimTemplates[]?.metadata.name'); do
    kube delete persistentvolumeclaim "$claim-$pod" --ignore-not-found --wait=false >/dev/null
  done
  kube delete pod "$pod" --ignore-not-found --force >/dev/null
}

engine_list() {
  if [[ -n $prune ]]; then
    list_owned # a renamed app may just have taken over the objects of its old name
  fi
  query owned 'group_by(declared_name)[]
    | "\(.[0] | declared_name | values) \(if any(.kind | endswith("Job")) then "job" else "app" end)"'
}

# Sets `claims`.
engine_has_data() {
  claims=$(kube get persistentvolumeclaims --selector "$(pod_selector)" --output name) ||
    abort "$could_not_run" "cannot list the volumes of $id"
  [[ -n $claims ]]
}

engine_remove() {
  local objects
  objects=$(query_names owned --arg name "$name" '.[] | select(declared_name == $name) | reference')
  # shellcheck disable=SC2086 # one word for each object
  delete $objects $claims
}
