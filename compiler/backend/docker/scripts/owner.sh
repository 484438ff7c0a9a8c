# shellcheck shell=bash
# --- Ownership ---
#
# The caller sets `deployment`, the name of the generated directory, and `identity`, which is
# CLUSTER:ENVIRONMENT:PROJECT_ID. Each deployment on a host has these files in /var/lib/herd/owners/DEPLOYMENT:
#
#   history         "DEPLOYMENT HOST IDENTITY" of the owner. A take-over appends a line.
#   services/NAME   the IDs of a service's containers, and the name of one whose ID is not known yet
#   services/agent: exists if the host is an agent of this deployment
#   volumes/NAME    "VOLUME PATH" for each directory that the service has written to
#   record          the deployment record, which only herdc reads

readonly state_root=/var/lib/herd
owners=${HERD_OWNERS:-$state_root/owners} # a probe previews a take-over on a copy
taking_over='' # set by --take-over
history=()
successor='' # the line of the present owner, if this script is in a release that it has taken over
# The deployment's first name on this host. Its network, firewall rules and jobs keep it, so a take-over disturbs none.
first_name=$deployment

# write_durably FILE MODE TEXT: replaces a file, so that a power failure leaves either the old or the new contents.
write_durably() {
  local new=${1%/*}/.herd-new.$$
  install -d -m 0755 -- "${1%/*}" && printf '%s\n' "$3" >"$new" && chmod "$2" "$new" && sync -- "$new" &&
    mv -T -- "$new" "$1" && sync -- "${1%/*}"
}

write_record() { # PATH LINE...
  local IFS=$'\n'
  write_durably "$owners/$1" 0644 "${*:2}" || die "$could_not_run" "cannot write $owners/$1"
}

read_history() { history=() && [[ -s $owners/$1/history ]] && mapfile -t history <"$owners/$1/history"; } # DEPLOYMENT

has_claim() { [[ -e $owners/$1/services/${2/#agent:*/agent:} ]]; } # DEPLOYMENT SERVICE

# Tests whether this deployment is the host's recorded owner, and has claimed the services. Sets `history`.
owns() { # SERVICE...
  local name
  read_history "$deployment" && [[ ${history[-1]} == "${successor:-$deployment $host $identity}" ]] || return 1
  for name in "$@"; do has_claim "$deployment" "$name" || return 1; done
}

describe_identity() { # IDENTITY
  local name environment project
  IFS=: read -r name environment project <<<"$1"
  printf 'cluster %s (%sproject ID %s)' "$name" "${environment:+environment $environment, }" "${project:-none}"
}

# --- Conflicts ---

conflict=''          # why this deployment may not use the host; empty if it may
claimable=''         # set if that looks like a rename, a first project ID or an upgrade of herdc
declare -A rivals=() # the reason for the conflict with each deployment
unrecorded=()        # "DEPLOYMENT [SERVICE [CONTAINER_ID CONTAINER]]" for what herdc has deployed without a record

# find_conflict SERVICE...: sets the variables above. Starts no process if the deployment already owns the services.
find_conflict() {
  local name
  conflict='' claimable='' rivals=() unrecorded=()
  [[ -n $taking_over ]] || ! owns "$@" || return 0
  for name in "$owners"/*; do compare_owner "${name##*/}" "$@"; done
  [[ -n ${rivals[$deployment]-} ]] || compare_unrecorded "$@"
  ((${#rivals[@]} > 0)) || return 0
  printf -v conflict '%s; ' "${rivals[@]}"
  conflict=${conflict%; }
  can_take_over || claimable=''
}

# Adds DEPLOYMENT to `rivals` if it has claimed one of the services, or has this deployment's name but another identity.
compare_owner() { # DEPLOYMENT SERVICE...
  local name known_as owner subject=''
  read_history "$1" || return 0
  read -r _ known_as owner <<<"${history[-1]}"
  if [[ $1 == "$deployment" ]]; then
    owns || subject='this host'
  else
    for name in "${@:2}"; do ! has_claim "$1" "$name" || subject="${name/#agent:*/the agent} on this host"; done
  fi
  if [[ -n $subject ]]; then
    rivals[$1]="$subject belongs to $(describe_identity "$owner")"
    [[ $known_as == "$host" ]] || rivals[$1]+=", where the host is named $known_as, not $host"
    # It is claimable if only the cluster or the host was renamed, or if the owner's project ID is unknown or missing.
    [[ ${owner#*:} != "${identity#*:}" && $owner != *:unknown && $owner != "${identity%:*}:" ]] || claimable=yes
  elif [[ $known_as != "$host" && ! -s $owners/$deployment/history ]]; then
    conflict="this host is named $known_as in $(describe_identity "$owner"), not $host"
  fi
}

# Without a record the environment is unknown, so everything of the same cluster conflicts with a first deployment.
compare_unrecorded() { # SERVICE...
  local -A deployed=() conflicting=()
  local row name service requested=" ${*/#agent:*/agent:} "
  find_unrecorded
  for row in "${unrecorded[@]}"; do
    read -r name service _ <<<"$row"
    [[ -z $service || "${deployed[$name]-} " == *" $service "* ]] || deployed[$name]+=" $service"
    if [[ $name == "$deployment" || $name == "${identity%%:*}" ]] && ! owns; then
      conflicting[$name]=yes
    elif [[ -n $service && $requested == *" $service "* ]]; then
      conflicting[$name]=yes
    fi
  done
  for name in "${!conflicting[@]}"; do
    rivals[$name]="cluster $name was deployed to this host without a record of its environment and project (services:${deployed[$name]:- none})"
    claimable=yes
  done
}

# Sets `unrecorded`. Labels only nominate a container for a take-over, and only if herdc can have set them.
find_unrecorded() {
  local path row id container name service pattern='^[A-Za-z0-9_][A-Za-z0-9_.-]*$'
  for path in "$state_root"/releases/*; do
    name=${path##*/}
    [[ -d $path/services && ! -s $owners/$name/history ]] || continue
    unrecorded+=("$name")
    [[ ! -d $state_root/tree/$name/slaves ]] || unrecorded+=("$name agent:")
    for service in "$path"/services/*; do [[ ! -L $service ]] || unrecorded+=("$name ${service##*/}"); done
  done
  command -v docker >/dev/null && read_containers 2>/dev/null || return 0
  for id in $(docker ps --all --quiet --no-trunc --filter label=org.herdc.digest); do
    { [[ -z ${owner_of[$id]-} ]] && own_label "$id" digest >/dev/null; } || continue
    row=$(docker container inspect "$id" \
      --format '{{.Name}} {{index .Config.Labels "org.herdc.cluster"}} {{index .Config.Labels "org.herdc.service"}}') || continue
    read -r container name service <<<"${row#/}"
    [[ $name =~ $pattern && $service =~ $pattern && $container =~ ^"$service"(\.(next|prev|failed))?$ ]] || continue
    [[ -s $owners/$name/history && $name != "$deployment" ]] || unrecorded+=("$name $service $id $container")
  done
}

# A take-over renames one deployment. It does not merge two that both have services on this host.
can_take_over() {
  local -a claims=("$owners/$deployment"/services/*)
  ((${#rivals[@]} <= 1)) && [[ -n ${rivals[$deployment]-} || ! -e ${claims[0]} ]]
}

# require_ownership SERVICE...: exits if another deployment owns the services, or the name of this deployment.
require_ownership() {
  local name
  find_conflict "$@"
  for name in "${!rivals[@]}"; do
    # Timers and the boot unit run the previous owner's release until a deployment replaces it.
    [[ ${BASH_SOURCE[0]%/*}/../.. -ef $state_root/releases/$name ]] || continue
    read_history "$name" || continue
    [[ " ${history[*]} " == *" $deployment $host $identity "* ]] || continue
    deployment=$name successor=${history[-1]} conflict=''
  done
  [[ -z $conflict ]] ||
    die "$could_not_run" "$conflict; nothing was changed. To transfer it to $(describe_identity "$identity"), run machines/GROUP/prepare.sh --take-over${*:+ $*}"
  read_history "$deployment" || history=("$deployment $host $identity")
  first_name=${history[0]%% *}
}

# Takes the lock of the records, until the calling subshell exits.
lock_owners() {
  { mkdir -p /run/herd && exec 7>/run/herd/owners.lock && flock --wait 120 7; } ||
    die "$could_not_run" "cannot lock /run/herd/owners.lock"
}

# claim SERVICE...: records the owner. This precedes every other change, so an interruption leaves nothing without one.
# shellcheck disable=SC2120 # prepare.sh claims no service
claim() {
  ! owns "$@" || return 0
  (
    lock_owners
    require_ownership "$@"
    owns || write_record "$deployment/history" "$deployment $host $identity"
    for claimed in "$@"; do has_claim "$deployment" "$claimed" || write_record "$deployment/services/$claimed"; done
  ) && read_history "$deployment"
}
