# shellcheck shell=bash
# Running kubectl.
import common/messages launcher/current launcher/json launcher/process launcher/retries launcher/tables

context='' namespace='' # of the current scheduler

readonly kinds=deployments,statefulsets,cronjobs,jobs,services,ingresses,poddisruptionbudgets,configmaps,secrets

# --force-conflicts resets the generated fields that another field manager has changed.
readonly apply=(apply --server-side --field-manager herdc --force-conflicts --validate=strict --filename)

kube_once() { kubectl --context "$context" --namespace "$namespace" "$@"; }

# attempt INPUT ARGUMENT...: runs kubectl with the string INPUT as its input. Prints its output, or sets `reason`.
attempt() {
  local output
  if ! output=$(kube_once "${@:2}" 2>"$work/stderr" < <(printf '%s' "$1")); then
    set_reason "$(<"$work/stderr")"
    return 1
  fi
  printf '%s' "$output"
  cat "$work/stderr" >&2
}

engine_ping() { attempt '' get --raw /readyz --request-timeout 10s >/dev/null; }

# kube ARGUMENT...: runs an idempotent command of kubectl, or exits. If the last argument is `-`, it reads the standard
# input.
kube() {
  local input=''
  if [[ ${*: -1} == - ]]; then
    input=$(cat)
  fi
  retry false attempt "$input" "$@" || abort "$failed" "$reason"
}

# fetch_objects FILE ARGUMENT...: runs kubectl, and writes the objects that it prints to $work/FILE. Secrets lose their
# values.
fetch_objects() {
  kube "$2" --output json "${@:3}" | jq -s '[.[] | (.items // [.])[] | select(.kind == "Secret").data = {}]' >"$work/$1"
}

engine_connect() {
  namespace=${1%% *} context=${1#* }
  set_addresses "the context $context"
  list_owned
}

# Lists the objects of this cluster in $work/owned. Those with an owner reference are the runs of CronJobs.
list_owned() {
  local selector=app.kubernetes.io/managed-by=herdc,app.kubernetes.io/part-of=$own_marker
  if ! kubectl config get-contexts -- "$context" >/dev/null ||
    ! fetch_objects owned get "$kinds" --selector "$selector"; then
    abort "$could_not_run" "cannot list the objects of $scheduler with the context $context"
  fi
  edit owned 'map(select(.metadata.ownerReferences == null) | {kind, metadata, spec})'
}

# delete REFERENCE...: deletes objects, and waits until their pods are gone.
delete() {
  local remaining limit=$((SECONDS + wait_seconds))
  (($#)) || return 0
  kube delete --ignore-not-found --cascade=foreground --wait=false "$@" >/dev/null
  while :; do
    remaining=$(kube get --ignore-not-found --output name "$@")
    [[ -n $remaining ]] || return 0
    pause_until "$limit" "the objects of $id are still being removed"
  done
}
