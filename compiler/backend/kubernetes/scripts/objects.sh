# shellcheck shell=bash disable=SC2016 # the variables in single quotes are jq's
# --- Desired and live objects ---

directory=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)

scheduler='' folder='' name='' id='' # the current app or job; `folder` is apps or jobs
instance=''                          # the name of its objects
keys=''                              # the keys of its Secret
action=''                            # keep, add, update in place, replace, run
secret=''                            # its Secret as JSON, if that must be applied

readonly kinds=deployments,statefulsets,cronjobs,jobs,services,ingresses,poddisruptionbudgets,configmaps,secrets

# Each file in $work holds an array of objects.
readonly definitions='
def reference: "\(.kind | ascii_downcase)/\(.metadata.name)";
def has_pods: .kind | IN("Deployment", "StatefulSet", "Job", "CronJob");
def workload: first(.[] | select(has_pods)) // {};
def is_app: .kind | IN("Deployment", "StatefulSet");
def owner: .metadata.labels | select(.["app.kubernetes.io/managed-by"] == "herdc") | .["app.kubernetes.io/part-of"];
def has_condition($type): any(.status.conditions[]?; .type == $type and .status == "True");
def job_state: if has_condition("Complete") then "succeeded" elif has_condition("Failed") then "failed" else "running" end;
def leaves: del(.status, .metadata.generation, .metadata.resourceVersion)
  | walk(if type == "array" and all(type == "object" and has("name")) and (map(.name) | unique | length) == length
    then INDEX(.name) | map_values(del(.name)) else . end)
  | [tostream | select(length == 2) | {key: (.[0] | map(tostring) | join(".")), value: (.[1] | tojson)}] | from_entries;
def shown: if . == null then "(none)" elif length > 100 then .[:97] + "..." else . end;
'

log() { print_line "$id: $*"; }

require_kubectl() {
  if ! command -v kubectl >/dev/null || ! command -v jq >/dev/null; then
    die "$could_not_run" "this script requires kubectl and jq"
  fi
}

make_work_directory() {
  umask 077
  work=$(mktemp -d) || die "$could_not_run" "cannot create a temporary directory"
  trap 'rm -rf -- "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

kube() { kubectl --context "${contexts[$scheduler]}" --namespace "${namespaces[$scheduler]}" "$@"; }

# query FILE [OPTION]... FILTER: prints the result of a jq filter on $work/FILE.
query() { jq -r "${@:2:$#-2}" "$definitions ${*: -1}" "$work/$1"; }

# fetch FILE ARGUMENT...: runs kubectl, and writes the objects that it prints to $work/FILE. Secrets lose their values.
fetch() {
  kube "${@:2}" --output json | jq -s '[.[] | (.items // [.])[] | select(.kind == "Secret").data = {}]' >"$work/$1"
}

pod_selector() { printf 'app.kubernetes.io/managed-by=herdc,app.kubernetes.io/instance=%s' "$instance"; }

# The source decides, so the fields that others have changed are taken back.
readonly apply=(apply --server-side --field-manager herdc --force-conflicts --validate=strict --filename)

# Lists the objects of this cluster in $work/owned.SCHEDULER, once. Those with an owner are the runs of CronJobs.
connect() {
  [[ ! -e $work/owned.$scheduler ]] || return 0
  fetch listed get "$kinds" --selector "app.kubernetes.io/managed-by=herdc,app.kubernetes.io/part-of=$cluster" ||
    die "$could_not_run" "cannot list the objects of $scheduler with the context ${contexts[$scheduler]}"
  query listed 'map(select(.metadata.ownerReferences == null)
    | {reference: reference, name: .metadata.labels["app.kubernetes.io/name"]})' >"$work/owned.$scheduler"
}

# An existing namespace may be shared, so it is never changed. A user who may not read it cannot create it either.
create_namespace() {
  local found
  [[ ! -e $work/namespace.$scheduler ]] || return 0
  if found=$(kube get namespace "${namespaces[$scheduler]}" --ignore-not-found --output name 2>/dev/null) && [[ -z $found ]]; then
    kube "${apply[@]}" "$directory/$scheduler/namespace.yaml" >/dev/null ||
      die "$failed" "cannot create the namespace ${namespaces[$scheduler]}"
  fi
  : >"$work/namespace.$scheduler"
}

# Writes the objects of the manifest to $work/declared, and those of them that exist to $work/live.
read_objects() {
  local file=$directory/$scheduler/$folder/$name.yaml
  fetch declared patch --local --type merge --patch '{}' --filename "$file" || die "$could_not_run" "cannot read $file"
  fetch live get --ignore-not-found --filename "$file" || die "$could_not_run" "cannot read the objects of $id"
}

exists() { [[ $(query live 'workload != {}') == true ]]; }

# require_managed: reads objects from stdin, and exits unless all of them belong to this cluster.
require_managed() {
  local foreign
  foreign=$(jq -r --arg cluster "$cluster" "$definitions"'first(.[] | select((owner // "") != $cluster))
    | reference + (" belongs to cluster " + owner // " is not managed by this script")')
  [[ -z $foreign || $mode != launch ]] || $adopt || die "$could_not_run" "$id: $foreign; use --adopt to take it over"
}

# Prints `KEY BASE64` for each key of the Secret. A key that ends in .env is the value of a variable.
encode_secrets() {
  local key file value
  for key in $keys; do
    file=${secret_files[${key%.env}]:-${HERD_SECRETS:+$HERD_SECRETS/${key%.env}}}
    [[ -r $file ]] || die "$could_not_run" "$id needs the secret ${key%.env}, but ${file:-\$HERD_SECRETS/${key%.env}} cannot be read"
    printf '%s ' "$key"
    if [[ $key != *.env ]]; then
      base64 <"$file"
    elif IFS= read -rd '' value <"$file"; then
      die "$could_not_run" "the secret ${key%.env} contains a NUL byte, which a variable cannot hold"
    else
      printf '%s' "${value%$'\n'}" | base64
    fi | tr -d '\n' || exit
    echo
  done
}

# Sets `revision`, which identifies the values of the secrets in the pod template, and `secret` if they have changed. The
# revision is a time instead of a digest, because everyone who can read a pod could use a digest to guess the values.
compare_secrets() {
  local data live
  secret='' revision=''
  [[ -n $keys ]] || return 0
  if [[ $mode != launch ]]; then
    revision=$(query live 'workload.spec.template.metadata.annotations["herdc/secrets"] // ""')
    return 0
  fi
  data=$(encode_secrets | jq -cSRn '[inputs | split(" ") | {key: .[0], value: .[1]}] | from_entries') || exit "$could_not_run"
  live=$(kube get secret "$instance" --ignore-not-found --output json) || die "$could_not_run" "cannot read the Secret of $id"
  require_managed < <(printf '%s' "$live" | jq -s .)
  revision=$(printf '%s\n' "$data" "$live" | jq -rs '.[0] as $data | .[1] | select(.data == $data).metadata.annotations["herdc/secrets"] // ""')
  [[ -z $revision ]] || return 0
  revision=$(date -u +%FT%T.%NZ)
  secret=$(printf '%s' "$data" | jq --slurpfile declared "$work/declared" --arg revision "$revision" --arg name "$instance" \
    '{apiVersion: "v1", kind: "Secret", data: .,
      metadata: {$name, labels: $declared[0][-1].metadata.labels, annotations: {"herdc/secrets": $revision}}}')
}

# Writes $work/desired. An annotation records the declared count, to tell a change of the source from scaling.
compute_desired() {
  query declared --slurpfile live "$work/live" --arg revision "$revision" --arg instances "$instances" '
    ($live[0] | workload) as $old | map(if is_app | not then . else
      .metadata.annotations["herdc/instances"] = (.spec.replicas | tostring)
      | if $revision == "" then . else .spec.template.metadata.annotations["herdc/secrets"] = $revision end
      | if $instances == "keep" and $old.metadata.annotations["herdc/instances"] == (.spec.replicas | tostring)
        then .spec.replicas = $old.spec.replicas else . end
    end)' >"$work/desired"
}

# Writes the differences between the live objects and the result of a dry run to $work/changes, and the objects that the
# manifest no longer has to $work/stale.
find_changes() {
  echo '[]' >"$work/result"
  if [[ $(query live length) != 0 ]]; then
    query desired '.[]' | fetch result "${apply[@]}" - --dry-run=server || die "$failed" "Kubernetes rejected $id"
  fi
  query "owned.$scheduler" --slurpfile desired "$work/desired" --arg name "$name" --arg secret "${keys:+secret/$instance}" \
    'map(select(.name == $name).reference) - ($desired[0] | map(reference)) - [$secret] | .[]' >"$work/stale"
  {
    query result --slurpfile live "$work/live" '($live[0] | INDEX(reference)) as $old | .[] | reference as $object
      | if $old[$object] == null then "\($object): add" else ($old[$object] | leaves) as $before | leaves as $after
        | ($before + $after | keys[]) | select($before[.] != $after[.] and (endswith("herdc/instances") | not))
        | "\($object) \(.): \($before[.] | shown) -> \($after[.] | shown)" end'
    sed 's/$/: remove/' "$work/stale"
    [[ -z $secret ]] || ! exists || echo "secret/$instance: changed"
  } >"$work/changes"
}

decide() {
  read_objects
  require_managed <"$work/live"
  compare_secrets
  compute_desired
  find_changes
  if [[ $(query desired workload.kind) == Job && $(query live 'workload | job_state') != succeeded ]]; then
    action=run
  elif ! exists; then
    action=add
  elif [[ ! -s $work/changes ]]; then
    action=keep
  elif grep -q '^[^ ]* spec\.template\.' "$work/changes"; then
    action=replace
  else
    action='update in place'
  fi
}

print_details() {
  local line
  while IFS= read -r line; do print_line "    $line"; done
}

apply_desired() {
  query desired '.[]' | kube "${apply[@]}" - >/dev/null || die "$failed" "Kubernetes rejected $id"
}

# delete REFERENCE...: deletes objects, and waits until their pods are gone.
delete() {
  (($#)) || return 0
  kube delete --ignore-not-found --cascade=foreground --timeout "$((wait_seconds + 1))s" "$@" >/dev/null ||
    die "$failed" "cannot remove the objects of $id"
}
