# shellcheck shell=bash
# Finding the data that an app has left in a former namespace; see launcher/elsewhere.sh.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import kubernetes/kubectl kubernetes/objects launcher/current launcher/json launcher/mounts launcher/owners
import launcher/process launcher/state launcher/tables

# The launchers of the declared namespaces answer for those.
engine_data_in_other_namespaces() {
  local selector other
  selector=$(pod_selector),app.kubernetes.io/part-of=$own_marker
  if ! kube_once get deployments,statefulsets --all-namespaces --selector "$selector" --output json \
    >"$work/everywhere" 2>/dev/null; then
    print_error "cannot tell whether $name has data in another namespace, because this user cannot list those"
    return 0
  fi
  for other in $(query_names everywhere '[.items[].metadata.namespace] | unique[]'); do
    if [[ $(printf '\n%s' "${schedulers[@]#* }")$'\n' != *$'\n'"$other $context"$'\n'* ]]; then
      print_data_in_namespace "$other"
    fi
  done
}

# print_data_in_namespace NAMESPACE: examines the app there in a subshell, with files of its own.
print_data_in_namespace() (
  local other=$1 objects volume
  objects=$(query everywhere --arg other "$other" '.items | map(select(.metadata.namespace == $other))') || exit
  use_work_subdirectory "namespace-$other"
  printf '%s\n' "$objects" >"$work/live" || abort_unwritable
  echo '[]' >"$work/owned" || abort_unwritable
  load live --arg cluster "$own_marker" --arg name "$name" --slurpfile owned "$work/owned" --argjson secret '[]' \
    kubernetes/live.jq
  is_ours || return 0
  list_needed_volumes | while IFS= read -r volume; do
    printf '%s\tin the namespace %s\n' "$volume" "$other"
  done
)
