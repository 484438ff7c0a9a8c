# shellcheck shell=bash
# Deciding whether this deployment may use this host. Several deployments can share a host, but neither a name nor a
# service.
import common/lists common/paths common/project common/this_host
import docker/client docker/containers host/inventory host/records

# The results of find_conflict.
conflict=''                 # why this deployment may not use the host; empty if it may
claimable=''                # `yes` if herdc should suggest --take-over, as after a rename; it permits nothing
declare -gA other_owners=() # the reason for the conflict with each of them
unrecorded=()               # "DEPLOYMENT [SERVICE [CONTAINER_ID CONTAINER]]" for what was deployed without a record

# Tests whether the history names this deployment, this host and this identity.
is_recorded_owner() { present_owner "$deployment" && [[ $REPLY == "$deployment $host $identity" ]]; }

# find_conflict SERVICE...: sets the variables above, for a deployment that wants to run the services here.
find_conflict() {
  local directory
  conflict='' claimable='' other_owners=() unrecorded=()
  for directory in "$owners"/*; do
    compare_owner "${directory##*/}" "$@"
  done
  if [[ -z ${other_owners[$deployment]-} ]]; then
    compare_unrecorded "$@"
  fi
  ((${#other_owners[@]} > 0)) || return 0

  join_with '; ' "${other_owners[@]}"
  conflict=$REPLY
  if ! can_take_over; then
    claimable=''
  fi
}

# compare_owner OTHER SERVICE...: makes the deployment OTHER a conflicting owner if it has claimed one of the services,
# or has this deployment's name but another identity.
compare_owner() {
  local other=$1 name other_host other_identity subject=''
  present_owner "$other" || return 0
  read -r _ other_host other_identity <<<"$REPLY"
  if [[ $other != "$deployment" ]]; then
    for name in "${@:2}"; do
      if has_claim "$other" "$name"; then
        subject="${name/#agent:*/the agent} on this host"
      fi
    done
  elif ! is_recorded_owner; then
    subject='this host'
  fi

  if [[ -n $subject ]]; then
    other_owners[$other]="$subject belongs to $(describe_identity "$other_identity")"
    if [[ $other_host != "$host" ]]; then
      other_owners[$other]+=", where the host is named $other_host, not $host"
    fi
    if is_same_project "$other_identity"; then
      claimable=yes
    fi
  elif [[ $other_host != "$host" ]] && ! has_history "$deployment"; then
    # Nothing is contested, but a machine that others know by another name is probably the wrong one.
    conflict="this host is named $other_host in $(describe_identity "$other_identity"), not $host"
  fi
}

# is_same_project IDENTITY: tests whether an identity may be an earlier one of this deployment.
is_same_project() {
  local other=$1
  [[ ${other#*:} == "${identity#*:}" ]] || # at most the cluster was renamed
    [[ $other == *:unknown ]] ||           # it was deployed without a record
    [[ $other == "${identity%:*}:" ]]      # it had no project ID yet
}

# compare_unrecorded SERVICE...: adds the conflicting owners that have no record. Their environment is unknown, so
# everything of the same cluster conflicts with a first deployment.
compare_unrecorded() {
  local -A services_of=() is_conflicting=()
  local row other name
  find_unrecorded
  for row in "${unrecorded[@]}"; do
    read -r other name _ <<<"$row"
    if [[ -n $name && "${services_of[$other]-} " != *" $name "* ]]; then
      services_of[$other]+=" $name"
    fi
    if [[ $other == "$deployment" || $other == "$cluster" ]] && ! is_recorded_owner; then
      is_conflicting[$other]=yes
    elif [[ -n $name ]] && is_listed "$name" "${@/#agent:*/agent:}"; then
      is_conflicting[$other]=yes
    fi
  done

  for other in "${!is_conflicting[@]}"; do
    other_owners[$other]="cluster $other was deployed to this host without being registered there"
    other_owners[$other]+=" (services:${services_of[$other]:- none})"
    claimable=yes
  done
}

# Sets `unrecorded` from the releases and the containers on this host.
find_unrecorded() {
  local directory other link links
  for directory in "${path_of[releases]%/*}"/*; do
    other=${directory##*/}
    links=${layout[deployed]/<deployment>/$other}
    if [[ ! -d ${links%/*} ]] || has_history "$other"; then
      continue
    fi
    unrecorded+=("$other")
    if [[ -d ${layout[tree]/<deployment>/$other}/slaves ]]; then
      unrecorded+=("$other agent:")
    fi
    for link in "${links%/*}"/*; do
      [[ -L $link ]] || continue
      unrecorded+=("$other ${link##*/}")
    done
  done

  if [[ -n $has_inventory ]]; then
    assign_owners # a probe lists the containers once for all services; only the records are read again
  elif ! has_docker_client || ! read_inventory; then
    return 0
  fi
  find_unrecorded_containers
}

# Labels only nominate a container for a take-over, and only if herdc can have set them.
find_unrecorded_containers() {
  local id other name valid_name='^[A-Za-z0-9_][A-Za-z0-9_.-]*$'
  local -a labelled=()
  for id in "${container_ids[@]}"; do
    if [[ -z ${owner_of[$id]-} && ${container[$id.service_label]} != '""' ]]; then
      labelled+=("$id")
    fi
  done
  inspect_containers "${labelled[@]}" || true # one may have been removed in the meantime

  for id in "${labelled[@]}"; do
    own_label "$id" digest || continue
    other=${container[$id.label.org.herdc.cluster]-}
    name=${container[$id.label.org.herdc.service]-}
    [[ $other =~ $valid_name && $name =~ $valid_name ]] || continue
    [[ ${container[$id.name]} =~ ^"$name"(\.(next|prev|failed))?$ ]] || continue
    if [[ $other == "$deployment" ]] || ! has_history "$other"; then
      unrecorded+=("$other $name $id ${container[$id.name]}")
    fi
  done
}

# A take-over renames one deployment. It does not merge two that both have services on this host.
can_take_over() {
  local -a own_claims=("${path_of[claim]%/*}"/*)
  ((${#other_owners[@]} <= 1)) || return 1
  if [[ -n ${other_owners[$deployment]-} ]]; then
    return 0
  fi
  # The records of a conflicting owner with another name replace this deployment's, which may still guard an old copy of
  # a volume.
  [[ ! -e ${own_claims[0]} ]] && ! grep -qs . "${path_of[volume_states]}"
}
