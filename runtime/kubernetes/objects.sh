# shellcheck shell=bash
# The desired and the live objects of an app or a job.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import common/logins common/messages kubernetes/kubectl launcher/current launcher/engine launcher/json launcher/main
import launcher/options launcher/process launcher/secrets launcher/state launcher/tables

instance=''         # the name of the objects of the current app or job
manifest='' keys='' # its file, and the keys of its Secret
registries=()       # the registries that it pulls from with a login
live_secret=''      # its Secret as JSON; no value is written to a file
secret=''           # the new Secret, if that must be applied
revision=''         # identifies the values of that Secret in the pod template
pull_secret=''      # the new Secret with the logins, if that must be applied

pod_selector() { printf 'app.kubernetes.io/managed-by=herdc,app.kubernetes.io/instance=%s' "$instance"; }

workload_object() { query desired 'workload | reference'; }

engine_select() {
  local word
  set_id "$scheduler/$name"
  instance=${name//[._]/-} manifest=$directory/$scheduler/${kind}s/$name.yaml keys='' registries=()
  for word in $details; do
    if [[ $word == @* ]]; then
      registries+=("${word#@}")
    else
      keys+=${keys:+ }$word
    fi
  done
}

# Writes those objects of the manifest that exist to $work/live.
engine_fetch() {
  live_secret=''
  echo '[]' >"$work/live"
  if [[ -n ${is_declared[$id]-} ]]; then
    fetch_objects live get --ignore-not-found --filename "$manifest" ||
      abort "$could_not_run" "cannot read the objects of $id"
  fi
  if [[ -n $keys && $mode == launch ]]; then
    live_secret=$(kube get secret "$instance" --ignore-not-found --output json) ||
      abort "$could_not_run" "cannot read the Secret of $id"
  fi
  load live --arg cluster "$own_marker" --arg name "$name" --slurpfile owned "$work/owned" \
    --slurpfile secret <(printf '%s' "$live_secret") kubernetes/live.jq
}

engine_read() {
  local new_digest new_count
  fetch_objects declared patch --local --type merge --patch '{}' --filename "$manifest" ||
    abort "$could_not_run" "cannot read $manifest"
  new_count=$(query declared 'workload.spec.replicas // ""')
  new_digest=$(digest_of declared 'map(del(.spec.replicas))')
  set_declared "$new_digest" "$new_count"
}

# The manifest does not name the live object if the app is undeclared, or changes between Deployment and StatefulSet.
engine_mounts() {
  if [[ $1 == live ]]; then
    query live --slurpfile owned "$work/owned" --arg instance "$instance" \
      '. + ($owned[0] | map(select(.metadata.name == $instance))) | map(select(is_app))' >"$work/mounted"
    query mounted kubernetes/mounts.jq
  else
    query desired kubernetes/mounts.jq
  fi
}

# --- Secrets ---

# Prints `KEY BASE64` for each key of the Secret. A key that ends in .env is the value of a variable.
encode_secrets() {
  local key file value
  for key in $keys; do
    if [[ $key == *.env ]]; then
      find_secret "${key%.env}"
      file=$REPLY
    fi
    printf '%s ' "$key"
    if [[ $key != *.env ]]; then
      print_secret "$key" | base64
    elif IFS= read -rd '' value <"$file"; then
      abort "$could_not_run" "the secret ${key%.env} contains a NUL byte, which a variable cannot hold"
    else
      printf '%s' "${value%$'\n'}" | base64
    fi | tr -d '\n' || exit
    echo
  done
}

# Sets `revision`, and `secret` if the values have changed. The revision is a time instead of a digest, because everyone
# who can read a pod could use a digest to guess the values.
compare_secrets() {
  local data key
  secret='' revision=''
  [[ -n $keys ]] || return 0
  if ! delivers_secrets; then
    revision=$(query live 'workload.spec.template.metadata.annotations["herdc/secrets"] // ""')
    return 0
  fi

  data=$(encode_secrets | jq -cSRn '[inputs | split(" ") | {key: .[0], value: .[1]}] | from_entries') ||
    exit "$could_not_run"
  revision=$(printf '%s\n' "$data" "$live_secret" |
    jq -rs '.[0] as $data | .[1] | select(.data == $data).metadata.annotations["herdc/secrets"] // ""')
  [[ -z $revision ]] || return 0

  for key in $(printf '%s\n' "$data" "$live_secret" |
    jq -rs '.[1].data as $live | .[0] | to_entries[] | select(($live[.key] // .value) != .value).key'); do
    note_other_value "${key%.env}"
  done
  revision=$(date -u +%FT%T.%NZ)
  secret=$(printf '%s' "$data" |
    jq --slurpfile declared "$work/declared" --arg revision "$revision" --arg name "$instance" \
      '{apiVersion: "v1", kind: "Secret", data: .,
        metadata: {$name, labels: $declared[0][-1].metadata.labels, annotations: {"herdc/secrets": $revision}}}')
}

# Sets `pull_secret` if the logins have changed. That replaces no pod.
compare_pull_secret() {
  local data live
  pull_secret=''
  if ((${#registries[@]} == 0)) || ! delivers_secrets; then
    return 0
  fi

  data=$(print_docker_config "${HERD_SECRETS-}" "${registries[@]}" | base64 | tr -d '\n') ||
    abort "$could_not_run" "$id needs the login of ${registries[*]}, but \$HERD_SECRETS does not have its password"
  live=$(kube get secret "$instance.registry" --ignore-not-found --output json) ||
    abort "$could_not_run" "cannot read the Secret of $id"
  [[ $live != *"\"$data\""* ]] || return 0

  if [[ -n $live ]]; then
    note_changed_passwords "$live"
  fi
  pull_secret=$(printf '%s' "$data" | jq -R --slurpfile declared "$work/declared" --arg name "$instance.registry" \
    '{apiVersion: "v1", kind: "Secret", type: "kubernetes.io/dockerconfigjson", data: {".dockerconfigjson": .},
      metadata: {$name, labels: $declared[0][-1].metadata.labels}}')
}

# note_changed_passwords LIVE_SECRET: reports the secret of each login that the live Secret has in another form.
note_changed_passwords() {
  local live=$1 i config
  for ((i = 0; i < ${#logins[@]}; i += 3)); do
    config=$(print_docker_config "${HERD_SECRETS-}" "${logins[i]}") || continue
    if printf '%s\n' "$config" "$live" | jq -es '(.[1].data[".dockerconfigjson"] | @base64d | fromjson.auths) as $live
      | any(.[0].auths | to_entries[]; ($live[.key] // .value) != .value)' &>/dev/null; then
      add_changed_secret "${logins[i + 2]}"
    fi
  done
}

# --- Comparing ---

compute_desired() {
  compare_secrets
  compare_pull_secret
  query declared --arg revision "$revision" --arg record "$record" --arg count "$count" kubernetes/desired.jq \
    >"$work/desired"
}

# Writes the result of a dry run to $work/result, and its differences from the live objects to $work/changes.
find_changes() {
  echo '[]' >"$work/result"
  if holds live 'length > 0'; then
    query desired '.[]' | fetch_objects result apply --dry-run=server "${apply[@]:1}" - ||
      abort "$failed" "Kubernetes rejected $id"
  fi
  query result --slurpfile live "$work/live" kubernetes/changes.jq >"$work/changes"
}

# Writes the objects that the manifest no longer has to $work/stale. Earlier files of an app are not among them,
# because a rollback needs them; see delete_unused_files.
find_stale() {
  query_names owned --slurpfile desired "$work/desired" --arg name "$name" --arg secret "${keys:+secret/$instance}" \
    --arg logins "${registries[0]+secret/$instance.registry}" \
    'map(select(declared_name == $name and (holds_app_files | not)) | reference)
      - ($desired[0] | map(reference)) - [$secret, $logins] | .[]' >"$work/stale"
}

# Also writes the objects that must be deleted before the others are applied to $work/replaced.
engine_compare() {
  compute_desired
  query owned --slurpfile desired "$work/desired" --slurpfile live "$work/live" --arg name "$name" \
    kubernetes/replaced.jq >"$work/replaced"
  if grep -q ^statefulset/ "$work/replaced"; then
    set_method replace
    add_change "$(<"$work/replaced"): recreate with other volumes"
    : >"$work/stale"
    return 0
  fi

  find_changes
  find_stale
  sed 's/$/: remove/' "$work/stale" >>"$work/changes"
  if [[ -n $secret ]]; then
    add_change "secret/$instance: changed"
  fi
  if [[ -n $pull_secret ]]; then
    add_change "secret/$instance.registry: changed"
  fi
  load live --slurpfile desired "$work/desired" --slurpfile result "$work/result" --arg mode "$mode" 'workload
    | if $mode == "launch" and ($desired[0] | workload.kind) == "Job" and job_state != "succeeded" then "run"
      elif .spec.template != ($result[0] | workload.spec.template) then "replace" else "keep" end | {method: .}'
}

# Selects the pod template of the last healthy revision. After `kubectl rollout undo`, another field manager would own
# it, and the next launch could not remove a field.
engine_previous() {
  local changed_secret=$secret
  if [[ $kind != app ]]; then
    set_blocker 'it is a job'
    return 0
  fi
  query revisions '.[:-1] | map(select(was_healthy))[-1] | values
    | (.data // .).spec.template | del(.["$patch"], .metadata.labels["pod-template-hash"])' >"$work/template"
  if [[ ! -s $work/template ]]; then
    set_blocker 'no other revision is marked as healthy'
    return 0
  fi

  compute_desired
  if [[ -n $changed_secret ]]; then # only the launch that has changed a Secret still knows its previous values
    secret=$(printf '%s' "$live_secret" |
      jq '{apiVersion, kind, data, metadata: (.metadata | {name, labels, annotations})}')
  fi
  edit desired --slurpfile template "$work/template" '[workload | .spec.template = $template[0]]'
  find_changes
}
