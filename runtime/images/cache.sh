# shellcheck shell=bash
# Limiting the build cache of a server to the records of the last two builds of each image.
#
# Only herdc's own records are deleted: one of its builds has made them while no other build was running, and no other
# build has used them since. Any doubt or error leaves a record in the cache. The ledger has these entries:
#
#   record.ID                    the record is herdc's, as long as its count of uses has this value
#   last.DEPLOYMENT.IMAGE        the IDs of the records that the last successful build of the image needs
#   previous.DEPLOYMENT.IMAGE    the same for the build before it
#   failed.DEPLOYMENT.IMAGE      the same for the last build, if it has failed
#   reference.DEPLOYMENT.IMAGE   the reference of the last successful build, which changes with the Dockerfile
import common/messages common/paths common/project docker/build_cache images/builders images/catalog

declare -gA cache_ledger=()
declare -gA uses_before_build=() # a copy of `cache_uses`
busy_before_build=''             # a copy of `busy_cache_records`
is_cache_watched=''
used_cache_records=() # the IDs of those that the build has made or used

# The cache of a workstation belongs to its user, like the images there.
is_server_engine() { [[ -d $state_root || ${DOCKER_HOST:-unix://} != unix://* ]]; }

# list_cache_of BUILDER
list_cache_of() {
  local lister=$1
  if [[ $lister == buildkit ]] && has_buildx; then
    lister=buildx
  fi
  if ! list_cache_records "$lister"; then
    log "cannot list the build cache, so the records of this build stay in it"
    return 1
  fi
}

# watch_build_cache BUILDER: call it just before a build of the selected image.
watch_build_cache() {
  local builder=$1 id
  is_cache_watched=''
  is_server_engine && list_cache_of "$builder" || return 0
  is_cache_watched=yes
  busy_before_build=$busy_cache_records
  uses_before_build=()
  for id in "${!cache_uses[@]}"; do
    uses_before_build[$id]=${cache_uses[$id]}
  done
}

# trim_build_cache BUILDER LOG_FILE STATUS: call it just after that build, with the builder's output and exit status.
trim_build_cache() {
  local builder=$1 log_file=$2 status=$3
  local -a expired
  [[ -n $is_cache_watched ]] && list_cache_of "$builder" || return 0
  if [[ $builder == legacy ]]; then
    find_legacy_records "$log_file" "$status"
  elif [[ $builder == buildah ]]; then
    find_buildah_records "$log_file"
  elif ! find_buildkit_records "$log_file"; then
    log "another build was running, so the records of this build stay in the build cache"
    return 0
  fi

  cache_ledger=()
  read_cache_ledger "$builder" cache_ledger
  update_own_records
  record_cache_needs "$status"
  list_expired_records expired
  if ! write_cache_ledger "$builder" cache_ledger || ! delete_cache_records "$builder" "${expired[@]}"; then
    log "cannot trim the build cache (see Docker's error above)"
  fi
}

# --- The records of one build. Each function sets `used_cache_records`. ---

# find_buildkit_records LOG_FILE: fails if another build has overlapped this one. Such a build holds records at the
# start or at the end, or else it has loaded its own Dockerfile in between.
find_buildkit_records() {
  local log_file=$1 id uses loads=0 own_loads
  local dockerfile_source='^(local source for dockerfile|git snapshot|http url http://build)'
  used_cache_records=()
  for id in "${!cache_uses[@]}"; do
    uses=$((${cache_uses[$id]} - ${uses_before_build[$id]:-0}))
    [[ $uses != 0 || -z ${uses_before_build[$id]-} ]] || continue
    used_cache_records+=("$id")
    if [[ ${cache_descriptions[$id]} =~ $dockerfile_source ]]; then
      loads=$((loads + uses))
    fi
  done
  [[ $busy_cache_records == "$busy_before_build" ]] || return 1
  ((loads > 1)) || return 0

  # The frontend of a `# syntax` line may load the Dockerfile again, and ADD can load a git repository.
  own_loads=$(grep -E '^#[0-9]+ (\[internal\] load build definition|git://)' "$log_file" | sort -u | wc -l)
  ((loads <= own_loads))
}

# find_legacy_records LOG_FILE STATUS: the builder prints the image of each step. Those of the last stage are parts of
# the result, and are removed with it.
find_legacy_records() {
  local log_file=$1 status=$2 line
  local -a stage=()
  used_cache_records=()
  while IFS= read -r line; do
    if [[ ${line^^} =~ ^STEP\ [0-9]+/[0-9]+\ :\ FROM ]]; then
      used_cache_records+=("${stage[@]}")
      stage=()
    elif [[ $line =~ ^\ ---\>\ ([0-9a-f]{12})$ && -n ${cache_uses[${BASH_REMATCH[1]}]-} ]]; then
      stage+=("${BASH_REMATCH[1]}")
    fi
  done <"$log_file"
  if ((status != 0)); then
    used_cache_records+=("${stage[@]}")
  fi
}

# find_buildah_records LOG_FILE: buildah prints the image of each step too.
find_buildah_records() {
  local log_file=$1 line
  used_cache_records=()
  while IFS= read -r line; do
    if [[ $line =~ ^--\>\ ([0-9a-f]{11})[0-9a-f]?$ && -n ${cache_uses[${BASH_REMATCH[1]}]-} ]]; then
      used_cache_records+=("${BASH_REMATCH[1]}")
    fi
  done <"$log_file"
}

# --- The ledger ---

# Adds the new records to the ledger, and drops those that are gone or that another build has used.
update_own_records() {
  local key id
  for key in "${!cache_ledger[@]}"; do
    [[ $key == record.* ]] || continue
    id=${key#record.}
    if [[ -n ${cache_uses[$id]-} && ${cache_ledger[$key]} == "${uses_before_build[$id]-}" ]]; then
      cache_ledger[$key]=${cache_uses[$id]}
    else
      unset 'cache_ledger[$key]'
    fi
  done

  for id in "${used_cache_records[@]}"; do
    if [[ -z ${uses_before_build[$id]-} ]]; then
      cache_ledger[record.$id]=${cache_uses[$id]}
    fi
  done
}

# record_cache_needs STATUS: adds the build to the ledger. A failed one does not displace the successful ones.
record_cache_needs() {
  local status=$1 key=$deployment.$selected_name id step
  local -a needed=("${used_cache_records[@]}")
  local -A is_step_used=()
  if ((status != 0)); then
    cache_ledger[failed.$key]=${needed[*]}
    return 0
  fi

  # BuildKit does not touch a stage whose results are cached in a later stage. The next change may need it again.
  for id in "${used_cache_records[@]}"; do
    step=${cache_descriptions[$id]}
    is_step_used["step $step"]=yes
  done
  if [[ ${cache_ledger[reference.$key]-} == "$selected_reference" ]]; then
    for id in ${cache_ledger[last.$key]-}; do
      step=${cache_descriptions[$id]-}
      if [[ -n $step && -z ${is_step_used["step $step"]-} ]]; then
        needed+=("$id")
      fi
    done
  fi

  cache_ledger[previous.$key]=${cache_ledger[last.$key]-}
  cache_ledger[last.$key]=${needed[*]}
  cache_ledger[failed.$key]=''
  cache_ledger[reference.$key]=$selected_reference
}

# list_expired_records ARRAY_NAME: fills an array with the IDs of herdc's records that no image needs.
list_expired_records() {
  local -n expired_ids=$1
  local key id
  local -A is_needed=()
  for key in "${!cache_ledger[@]}"; do
    [[ $key =~ ^(last|previous|failed)\. ]] || continue
    for id in ${cache_ledger[$key]}; do
      is_needed[$id]=yes
    done
  done

  expired_ids=()
  for id in "${!cache_uses[@]}"; do
    if [[ -n ${cache_ledger[record.$id]-} && -z ${is_needed[$id]-} ]]; then
      expired_ids+=("$id")
    fi
  done
}
