# shellcheck shell=bash
# Whether an app or a job belongs to this deployment.
import common/lists common/messages launcher/current launcher/engine launcher/options launcher/process launcher/report
import launcher/state launcher/tables

# describe_owner IDENTITY
describe_owner() {
  local cluster_name environment project
  IFS=/ read -r cluster_name environment project <<<"$1"
  printf '%s' "cluster $cluster_name${environment:+, environment $environment}${project:+, project $project}"
}

# Succeeds if the live app or job belongs to this deployment, whose project may have received its ID later. Without a
# record, only a marker that includes the environment is sufficient.
is_ours() {
  [[ $marker == "$own_marker" ]] || return 1
  if [[ -n $owner ]]; then
    [[ $owner == "$own_identity" || $owner == "${own_identity%/*}/" ]]
  else
    [[ -z $exists || $marker == "$deployment_name" ]]
  fi
}

# Exits unless this deployment may change the app or job. A read-only run sets `error` instead.
check_owner() {
  local problem='' present_owner=$marker
  if [[ $marker == "$own_marker" && -n $owner ]]; then
    present_owner=$owner
  fi

  if is_ours; then
    return 0
  elif [[ -z $marker ]] && ! is_among "${adopted[@]}"; then
    problem="${marked:+$marked is }not managed by $(advice 'this script' herdc)"
    problem+="; use $(launch_option "--adopt=$name") to take it over"
  elif [[ -n $marker ]] && ! is_listed "$present_owner" "${former_owners[@]}"; then
    if [[ $marker != "$own_marker" ]]; then
      forget_owner # the record may describe another object or an earlier app
    fi
    problem="${marked:+$marked }belongs to $(describe_owner "$present_owner")"
    if [[ -z $owner && $marker == "$own_marker" ]]; then
      problem+=', but its environment is not recorded'
    fi
    problem+="; use $(launch_option "--take-over=$present_owner") to claim it"
    mark_claimable
  fi
  set_error "$problem"
  [[ -z $problem ]] || is_read_only || abort "$could_not_run" "$id: $problem"
}
