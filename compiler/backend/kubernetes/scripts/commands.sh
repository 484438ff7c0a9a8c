# shellcheck shell=bash disable=SC2016 # the variables in single quotes are jq's
# --- Waiting ---

progress() { query live 'workload | "\(.status.readyReplicas // 0) of \(.spec.replicas) running"'; }

is_healthy() {
  [[ $(query live 'workload | .spec.replicas as $count | .status.observedGeneration >= .metadata.generation
    and all(.status | .replicas, .updatedReplicas, .availableReplicas; (. // 0) == $count)') == true ]]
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

# Exits with status 1 if pods have failed, and with 3 if they are pending.
report_timeout() {
  local failures
  failures=$(describe_failures)
  log_error "$id $1 after $wait_seconds seconds"
  {
    [[ -z $failures ]] || printf '%s\n' "$failures"
    query pods '.[] | .metadata.name as $pod | .status.conditions[]? | select(.status == "False" and .message
      and (.type | IN("PodScheduled", "Ready"))) | "pod \($pod): \(.message)"'
  } | print_details >&2
  [[ $folder != apps ]] || log_error "  run \`${0##*/} --rollback $name\` to restore the previous version"
  [[ -n $failures ]] || exit "$waiting"
  exit "$failed"
}

await_app() {
  local logged='' now failures object
  object=$(query desired 'workload | reference')
  until fetch live get "$object" && is_healthy; do
    now=$(progress) failures=$(describe_failures)
    if [[ $now$failures != "$logged" ]]; then
      log "$now"
      [[ -z $failures ]] || print_details <<<"$failures"
    fi
    logged=$now$failures
    ((SECONDS < deadline)) || report_timeout "is not healthy ($now)"
    sleep 1
  done
  log "healthy ($(progress))"
}

# await_job REFERENCE: waits for a Job. Prints its output with --run, or if it has failed.
await_job() {
  until fetch live get "$1" && [[ $(query live 'workload | job_state') != running ]]; do
    # A run that the user starts is limited only by the job's `timeout`.
    ((SECONDS < deadline)) || [[ $mode == run && $(query live 'workload.status.ready') == 1 ]] || report_timeout "has not finished"
    sleep 1
  done
  local failure
  failure=$(query live 'workload.status.conditions[] | select(.type == "Failed").reason')
  if [[ $mode == run || -n $failure ]]; then kube logs "$1" --pod-running-timeout 1s || true; fi
  [[ -z $failure ]] || die "$failed" "$id failed$([[ $failure != DeadlineExceeded ]] || echo ': its timeout has expired')"
  log succeeded
}

# --- Commands ---

command_launch() {
  local -a stale
  local restart=false object
  decide
  log "$action"
  [[ $action == add || $action == run ]] || print_details <"$work/changes"
  query desired --slurpfile declared "$work/declared" '($declared[0] | workload.spec.replicas) as $count | workload.spec.replicas
    | select(. != $count) | "    instances: \(.) live, \($count) declared; keeping the live count (use --instances=set to change it)"'
  if [[ $folder == apps && $action =~ ^(keep|update) ]] && is_listed "${restarted[@]}"; then
    restart=true
    log restart
  fi
  if $planning; then return 0; fi

  object=$(query desired 'workload | reference')
  create_namespace
  if [[ -n $secret ]]; then
    printf '%s' "$secret" | kube "${apply[@]}" - >/dev/null || die "$failed" "Kubernetes rejected the Secret of $id"
  fi
  if [[ $action == run && $(query live 'workload | job_state') == failed ]]; then delete "$object"; fi
  apply_desired
  if $restart; then kube rollout restart "$object" >/dev/null || die "$failed" "cannot restart $id"; fi
  if [[ $folder == apps ]]; then await_app; fi
  if [[ $action == run ]]; then await_job "$object"; fi
  mapfile -t stale <"$work/stale"
  delete "${stale[@]}"
}

# Sets `code`.
command_status() {
  local state sync='up to date' last=''
  decide
  if ! exists; then
    log absent
    code=$failed
    return 0
  fi
  if [[ $folder == apps ]]; then
    state=$(progress)
    is_healthy || code=$waiting
  else
    fetch runs get jobs --selector "$(pod_selector)" || die "$could_not_run" "cannot list the runs of $id"
    state=$(query runs --slurpfile live "$work/live" '($live[0] | workload) as $job
      | (max_by(.metadata.creationTimestamp) | values | job_state) // "succeeded"
      | if . != "succeeded" or $job.kind == "Job" then . elif $job.spec.suspend then "manual" else "scheduled" end')
    last=$(query runs 'map(.metadata.creationTimestamp) | max | values | "; last run \(.)"')
    [[ $state != failed ]] || code=$failed
  fi
  [[ ! -s $work/changes ]] || sync='out of date' code=$failed
  log "$state, $sync$last"
}

# Applies the pod template of the previous revision. After `kubectl rollout undo`, another field manager would own it, and
# the next launch could not remove a field.
command_rollback() {
  [[ $folder == apps ]] || die "$could_not_run" "cannot roll back $id: it is a job"
  decide
  exists || die "$could_not_run" "cannot roll back $id: the app is not deployed"
  fetch revisions get replicasets,controllerrevisions --selector "$(pod_selector)" || die "$could_not_run" "cannot list the revisions of $id"
  query revisions 'sort_by(.revision // (.metadata.annotations["deployment.kubernetes.io/revision"] | tonumber)) | .[-2] | values
    | (.data // .).spec.template | del(.["$patch"], .metadata.labels["pod-template-hash"])' >"$work/template"
  [[ -s $work/template ]] || die "$could_not_run" "Kubernetes has no previous version of $id"
  query desired --slurpfile template "$work/template" '[workload | .spec.template = $template[0]]' >"$work/restored"
  mv -- "$work/restored" "$work/desired"
  find_changes
  log "roll back"
  grep -v ': remove$' "$work/changes" | print_details || true
  if $planning; then return 0; fi
  apply_desired
  await_app
}

command_run() {
  local object run
  [[ $folder == jobs ]] || die "$could_not_run" "cannot run $id: it is an app"
  decide
  if ! exists || [[ -s $work/changes ]]; then die "$could_not_run" "this version of $id is not deployed"; fi
  log run
  if $planning; then return 0; fi
  object=$(query desired 'workload | reference')
  if [[ $object == cronjob/* ]]; then
    run=$instance-$(date +%s)
    kube create job "$run" --from "$object" >/dev/null || die "$failed" "cannot start $id"
    object=job/$run
  else
    delete "$object"
    apply_desired
  fi
  await_job "$object"
}

command_logs() {
  kube logs --selector "$(pod_selector)" --all-containers --prefix --ignore-errors --max-log-requests 1000 \
    --tail "$tail" --follow="$follow" || die "$failed" "cannot read the logs of $id"
}

# Reports or removes the apps and jobs of the current scheduler that are no longer declared.
remove_undeclared() {
  local -a objects
  local claims
  connect
  printf '%s\n' "${workloads[@]}" >"$work/rows"
  query "owned.$scheduler" --rawfile rows "$work/rows" --arg scheduler "$scheduler" '
    ($rows | split("\n") | map(split(" ") | select(.[0] == $scheduler)) | INDEX(.[2])) as $known
    | group_by(.name)[] | select($known[.[0].name] == null) | [.[0].name, .[].reference] | join(" ")' >"$work/undeclared"
  while read -ra objects -u 3; do
    name=${objects[0]} id=$scheduler/${objects[0]}
    instance=${name//[._]/-}
    [[ $mode != remove ]] || is_listed "${removed[@]}" || continue
    claims=$(kube get persistentvolumeclaims --selector "$(pod_selector)" --output name) ||
      die "$could_not_run" "cannot list the volumes of $id"
    if [[ -n $claims ]] && ! is_listed "${destroyed[@]}"; then
      log "keep: no longer declared, but has persistent volumes (--prune --destroy=$id deletes it and its data)"
    elif $planning || ! $prune; then
      log "remove: no longer declared$($prune || echo ' (--prune removes it)')"
    else
      log remove
      # shellcheck disable=SC2086 # one word for each claim
      delete "${objects[@]:1}" $claims
    fi
  done 3<"$work/undeclared"
}
