# shellcheck shell=bash disable=SC2016 # the variables in single quotes are jq's
# --- Kubernetes: desired and live objects ---

server=Kubernetes client=kubectl unsupported='force drain undrain'
environment_help='
Environment:
  KUBECONFIG    Configuration of kubectl, which must have the declared contexts
  HERD_SECRETS  Directory with one file for each secret
'

context='' namespace='' # of the current scheduler
instance=''             # the name of the objects of the current app or job
manifest='' keys=''     # its file, and the keys of its Secret
live_secret=''          # its Secret as JSON; no value is written to a file
secret=''               # the new Secret, if that must be applied
registries=()           # those that it pulls from with a login
pull_secret=''          # the new Secret with these logins, if that must be applied

readonly kinds=deployments,statefulsets,cronjobs,jobs,services,ingresses,poddisruptionbudgets,configmaps,secrets

# Each file in $work holds an array of objects.
definitions+='
def reference: "\(.kind | ascii_downcase)/\(.metadata.name)";
def has_pods: .kind | IN("Deployment", "StatefulSet", "Job", "CronJob");
def workload: first(.[] | select(has_pods)) // {};
def is_app: .kind | IN("Deployment", "StatefulSet");
def marker: (.metadata.labels | select(.["app.kubernetes.io/managed-by"] == "herdc") | .["app.kubernetes.io/part-of"]) // "";
def declared_name: .metadata.labels["app.kubernetes.io/name"];
# Earlier launchers recorded only the count.
def record: .metadata.annotations | {instances: .["herdc/instances"]} + (.["herdc/record"] | parse_record);
def has_condition($type): any(.status.conditions[]?; .type == $type and .status == "True");
def job_state: if has_condition("Complete") then "succeeded" elif has_condition("Failed") then "failed" else "running" end;
def leaves: del(.status, .metadata.generation, .metadata.resourceVersion)
  | .metadata.annotations += {"herdc/record": "", "herdc/instances": ""}
  | walk(if type == "array" and all(type == "object" and has("name")) and (map(.name) | unique | length) == length
    then INDEX(.name) | map_values(del(.name)) else . end)
  | [tostream | select(length == 2) | {key: (.[0] | map(tostring) | join(".")), value: (.[1] | tojson)}] | from_entries;
def shown: if . == null then "(none)" elif length > 100 then .[:97] + "..." else . end;
'

kube_once() { kubectl --context "$context" --namespace "$namespace" "$@"; }

# attempt INPUT ARGUMENT...: runs kubectl with the string INPUT as its input. Prints its output, or sets `reason`.
attempt() {
  local output
  if ! output=$(kube_once "${@:2}" 2>"$work/stderr" < <(printf '%s' "$1")); then
    reason=$(<"$work/stderr")
    return 1
  fi
  printf '%s' "$output"
  cat "$work/stderr" >&2
}

ping_server() { attempt '' get --raw /readyz --request-timeout 10s >/dev/null; }

# kube ARGUMENT...: runs an idempotent command of kubectl, or exits. If the last argument is `-`, it reads standard input.
kube() {
  local input=''
  [[ ${*: -1} != - ]] || input=$(cat)
  retry false attempt "$input" "$@" || die "$failed" "$reason"
}

# fetch FILE ARGUMENT...: runs kubectl, and writes the objects that it prints to $work/FILE. Secrets lose their values.
fetch() {
  kube "$2" --output json "${@:3}" | jq -s '[.[] | (.items // [.])[] | select(.kind == "Secret").data = {}]' >"$work/$1"
}

pod_selector() { printf 'app.kubernetes.io/managed-by=herdc,app.kubernetes.io/instance=%s' "$instance"; }

# The source decides, so the fields that others have changed are taken back.
readonly apply=(apply --server-side --field-manager herdc --force-conflicts --validate=strict --filename)

engine_prepare() { :; }

# Lists the objects of this cluster in $work/owned. Those with an owner reference are the runs of CronJobs.
engine_connect() {
  namespace=${1%% *} context=${1#* } addresses=("the context ${1#* }")
  if ! kubectl config get-contexts -- "$context" >/dev/null ||
    ! fetch owned get "$kinds" --selector "app.kubernetes.io/managed-by=herdc,app.kubernetes.io/part-of=$cluster"; then
    die "$could_not_run" "cannot list the objects of $scheduler with the context $context"
  fi
  edit owned 'map(select(.metadata.ownerReferences == null) | {kind, metadata})'
}

engine_select() {
  local word
  id=$scheduler/$name instance=${name//[._]/-} manifest=$directory/$scheduler/${kind}s/$name.yaml keys='' registries=()
  for word in $details; do
    if [[ $word == @* ]]; then registries+=("${word#@}"); else keys+=${keys:+ }$word; fi
  done
}

# An existing namespace may be shared, so it is never changed. A user who may not read it cannot create it either.
create_namespace() {
  local found
  [[ ! -e $work/namespace.$scheduler ]] || return 0
  if found=$(kube_once get namespace "$namespace" --ignore-not-found --output name 2>/dev/null) && [[ -z $found ]]; then
    kube "${apply[@]}" "$directory/$scheduler/namespace.yaml" >/dev/null
  fi
  : >"$work/namespace.$scheduler"
}

# Writes those objects of the manifest that exist to $work/live. Each object that a launch would change or delete counts for
# the marker. The record is an annotation of the object with the pods, whose name changes with the definition of a Job.
engine_fetch() {
  live_secret=''
  echo '[]' >"$work/live"
  if [[ -n ${is_declared[$id]-} ]]; then
    fetch live get --ignore-not-found --filename "$manifest" || die "$could_not_run" "cannot read the objects of $id"
  fi
  if [[ -n $keys && $mode == launch ]]; then
    live_secret=$(kube get secret "$instance" --ignore-not-found --output json) || die "$could_not_run" "cannot read the Secret of $id"
  fi
  load live --arg cluster "$cluster" --arg name "$name" --slurpfile owned "$work/owned" --slurpfile secret <(printf '%s' "$live_secret") '
    {exists: (workload != {}), live_count: workload.spec.replicas, marker: $cluster}
    + (. + $secret | map({marker: marker, marked: reference} | select(.marker != $cluster)) | max_by(.marker))
    + (. + ($owned[0] | map(select(declared_name == $name))) | workload | record | record_variables)'
}

engine_read() {
  fetch declared patch --local --type merge --patch '{}' --filename "$manifest" || die "$could_not_run" "cannot read $manifest"
  declared_count=$(query declared 'workload.spec.replicas // ""')
  digest=$(digest_of declared 'map(del(.spec.replicas))')
}

# Prints `KEY BASE64` for each key of the Secret. A key that ends in .env is the value of a variable.
encode_secrets() {
  local key secret_file value
  for key in $keys; do
    [[ $key != *.env ]] || find_secret "${key%.env}"
    printf '%s ' "$key"
    if [[ $key != *.env ]]; then
      print_secret "$key" | base64
    elif IFS= read -rd '' value <"$secret_file"; then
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
  local data
  secret='' revision=''
  [[ -n $keys ]] || return 0
  if ! delivers_secrets; then
    revision=$(query live 'workload.spec.template.metadata.annotations["herdc/secrets"] // ""')
    return 0
  fi
  data=$(encode_secrets | jq -cSRn '[inputs | split(" ") | {key: .[0], value: .[1]}] | from_entries') || exit "$could_not_run"
  revision=$(printf '%s\n' "$data" "$live_secret" | jq -rs '.[0] as $data | .[1] | select(.data == $data).metadata.annotations["herdc/secrets"] // ""')
  [[ -z $revision ]] || return 0
  revision=$(date -u +%FT%T.%NZ)
  secret=$(printf '%s' "$data" | jq --slurpfile declared "$work/declared" --arg revision "$revision" --arg name "$instance" \
    '{apiVersion: "v1", kind: "Secret", data: .,
      metadata: {$name, labels: $declared[0][-1].metadata.labels, annotations: {"herdc/secrets": $revision}}}')
}

# Sets `pull_secret` if the logins have changed. That replaces no pod.
compare_pull_secret() {
  local data live
  pull_secret=''
  if ((${#registries[@]} == 0)) || ! delivers_secrets; then return 0; fi
  data=$(print_docker_config "${HERD_SECRETS-}" "${registries[@]}" | base64 | tr -d '\n') ||
    die "$could_not_run" "$id needs the login of ${registries[*]}, but \$HERD_SECRETS does not have its password"
  live=$(kube get secret "$instance.registry" --ignore-not-found --output json) || die "$could_not_run" "cannot read the Secret of $id"
  [[ $live != *"\"$data\""* ]] || return 0
  pull_secret=$(printf '%s' "$data" | jq -R --slurpfile declared "$work/declared" --arg name "$instance.registry" \
    '{apiVersion: "v1", kind: "Secret", type: "kubernetes.io/dockerconfigjson", data: {".dockerconfigjson": .},
      metadata: {$name, labels: $declared[0][-1].metadata.labels}}')
}

compute_desired() {
  compare_secrets
  compare_pull_secret
  query declared --arg revision "$revision" --arg record "$record" --arg count "$count" '
    map(if has_pods then .metadata.annotations["herdc/record"] = $record else . end
      | if is_app then .spec.replicas = ($count | tonumber) else . end
      | if is_app and $revision != "" then .spec.template.metadata.annotations["herdc/secrets"] = $revision else . end)' >"$work/desired"
}

# Writes the result of a dry run to $work/result, and its differences from the live objects to $work/changes.
find_changes() {
  echo '[]' >"$work/result"
  if holds live 'length > 0'; then
    query desired '.[]' | fetch result apply --dry-run=server "${apply[@]:1}" - || die "$failed" "Kubernetes rejected $id"
  fi
  query result --slurpfile live "$work/live" '($live[0] | INDEX(reference)) as $old | .[] | reference as $object
    | if $old[$object] == null then "\($object): add" else ($old[$object] | leaves) as $before | leaves as $after
      | ($before + $after | keys[]) | select($before[.] != $after[.])
      | "\($object) \(.): \($before[.] | shown) -> \($after[.] | shown)" end' >"$work/changes"
}

# Writes the objects that must be gone before a StatefulSet is applied to $work/replaced: a Deployment, whose pods would run
# beside its own, and a StatefulSet that gains its first claim or loses its last one, which the API cannot change.
find_replaced() {
  query owned --slurpfile desired "$work/desired" --slurpfile live "$work/live" --arg name "$name" '
    def has_claims: workload.spec.volumeClaimTemplates | length > 0;
    select($desired[0] | workload.kind == "StatefulSet") | .[] | select(declared_name == $name
      and (.kind == "Deployment" or .kind == "StatefulSet" and ($live[0] | has_claims) != ($desired[0] | has_claims))) | reference' >"$work/replaced"
}

# Also writes the objects that the manifest no longer has to $work/stale.
engine_compare() {
  compute_desired
  find_replaced
  if grep -q ^statefulset/ "$work/replaced"; then
    method=replace
    add_change "$(<"$work/replaced"): recreate with other volumes"
    : >"$work/stale"
    return 0
  fi
  find_changes
  query owned --slurpfile desired "$work/desired" --arg name "$name" --arg secret "${keys:+secret/$instance}" \
    --arg logins "${registries[0]+secret/$instance.registry}" \
    'map(select(declared_name == $name) | reference) - ($desired[0] | map(reference)) - [$secret, $logins] | .[]' >"$work/stale"
  sed 's/$/: remove/' "$work/stale" >>"$work/changes"
  [[ -z $secret ]] || add_change "secret/$instance: changed"
  [[ -z $pull_secret ]] || add_change "secret/$instance.registry: changed"
  method=$(query live --slurpfile desired "$work/desired" --slurpfile result "$work/result" --arg mode "$mode" 'workload
    | if $mode == "launch" and ($desired[0] | workload.kind) == "Job" and job_state != "succeeded" then "run"
      elif .spec.template != ($result[0] | workload.spec.template) then "replace" else "keep" end')
}

apply_desired() {
  query desired '.[]' | kube "${apply[@]}" - >/dev/null || die "$failed" "Kubernetes rejected $id"
}

# delete REFERENCE...: deletes objects, and waits until their pods are gone.
delete() {
  local remaining deadline=$((SECONDS + wait_seconds))
  (($#)) || return 0
  kube delete --ignore-not-found --cascade=foreground --wait=false "$@" >/dev/null
  while :; do
    remaining=$(kube get --ignore-not-found --output name "$@")
    [[ -n $remaining ]] || return 0
    pause "the objects of $id are still being removed"
  done
}
