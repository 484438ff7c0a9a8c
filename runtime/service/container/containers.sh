# shellcheck shell=bash
# The containers of this service. Their names tell their roles:
#
#   SERVICE            the one that serves
#   SERVICE.next       a new one that has not started yet
#   SERVICE.prev       the previous one, until its replacement is healthy
#   SERVICE.failed     a new one that was rolled back, kept for debugging
#   SERVICE.surge      see surge.sh
#   SERVICE.pre-herd   the unmanaged one that the service has adopted
#
# A container is "managed" if the host's records assign it to this service. Others are changed only by an adoption.
import common/messages common/project common/waiting docker/containers docker/networks host/inventory
import service/container/phase service/container/settings

declare -gA id_of=()        # by role, which is one of the names above
renamed=''                  # the present name of the container in the role SERVICE, if it has another one
declare -gA predecessors=() # before an adoption: the entry of `adopts` that selects each container, by ID
noted_start=''              # see note_start

exists() { [[ -n ${id_of[$1]-} ]]; }

is_managed() { [[ ${service_of[$1]-} == "$service" ]]; }

# Asks Docker for its containers, and sets the variables above.
read_service_containers() {
  require_inventory
  find_service_containers
}

# Sets the variables above from the table of containers.
find_service_containers() {
  local id name stray=''
  id_of=() renamed='' predecessors=()
  for id in "${container_ids[@]}"; do
    name=${container[$id.name]}
    case $name in
      "$service" | "$service".next | "$service".prev | "$service".pre-herd) id_of[$name]=$id ;;
      *)
        if is_managed "$id" && [[ $name == "$service".* ]]; then
          id_of[$name]=$id
        elif is_managed "$id"; then
          stray=$id # someone has renamed it
        fi
        ;;
    esac
  done

  if [[ -n $stray ]] && ! exists "$service" && ! exists "$service.prev"; then
    id_of[$service]=$stray
    renamed=${container[$stray.name]}
  else
    find_predecessors
  fi
}

# For a dry run: gives the role SERVICE to the container that recovery.sh would restore.
assume_recovered() {
  if exists "$service"; then
    return 0
  elif exists "$service.prev"; then
    id_of[$service]=${id_of[$service.prev]}
  elif is_adoption_unfinished; then
    id_of[$service]=${id_of["$service.pre-herd"]-}
  fi
}

# Gives the container in the role SERVICE that name.
restore_name() {
  if [[ -n $renamed ]]; then
    rename_container "$renamed" "$service" || die "$failed" "failed to rename $renamed"
  fi
}

# inspect_role ROLE: makes sure that the table has the details of a container, and returns its ID in REPLY.
inspect_role() {
  local id=${id_of[$1]}
  inspect_containers "$id" || die "$could_not_run" "cannot inspect container $1"
  learn_networks_of "$id"
  REPLY=$id
}

# require_managed ROLE: like inspect_role, but exits if the container is not managed.
require_managed() {
  inspect_role "$1"
  is_managed "$REPLY" ||
    die "$could_not_run" "container ${renamed:-$1} is not managed by service $service of cluster $cluster;" \
      "rename or remove it, or use $(adopt_option)"
}

# --- States ---

is_running() { [[ ${container[$1.state]} == running ]]; }

# is_crashing ID: tests whether Docker has restarted an inspected container at least three times, the last within five
# minutes.
is_crashing() {
  ((${container[$1.restarts]} >= 3)) || return 1
  seconds_since "${container[$1.started]}"
  ((REPLY < 300))
}

# note_start ID: remembers when the process of an inspected container has started, for the next function.
note_start() { noted_start=${container[$1.started]}; }

# has_crashed_since_noted ID: tests whether that process has ended.
has_crashed_since_noted() {
  [[ -n $noted_start ]] && reinspect_container "$1" || return 1
  ! is_running "$1" || [[ ${container[$1.started]} != "$noted_start" ]]
}

# is_in_service ID: tests whether an inspected container runs, or is between two of its crashes.
is_in_service() { is_running "$1" || { [[ ${container[$1.state]} == restarting ]] && is_crashing "$1"; }; }

# describe_state ID [HEALTH]: prints the state of an inspected container, with its health or its exit reason.
describe_state() {
  local id=$1 state=${container[$1.state]}
  case $state in
    running) printf 'running, health %s' "${2:-${container[$id.health]}}" ;;
    exited | dead | restarting)
      describe_exit "$id"
      printf '%s, %s' "$state" "$REPLY"
      ;;
    *) printf '%s' "$state" ;;
  esac
}

# --- Containers to adopt ---

# Prints the option that adopts the container of this service, together with the rest of its Compose project.
adopt_option() {
  local IFS=,
  local -a services=("${adopts[@]##* }")
  advice --adopt "--adopt=${services[*]:-$service}"
}

# find_unmanaged NAME|PROJECT/[SERVICE]: prints the IDs of those containers that no deployment owns.
find_unmanaged() {
  local selector=$1 id
  local -a filters=(--filter "name=^/?${selector//./\\.}\$")
  if [[ $selector == */* ]]; then
    filters=(--filter "label=com.docker.compose.project=${selector%/*}" --filter label=com.docker.compose.oneoff=False)
    if [[ $selector != */ ]]; then
      filters+=(--filter "label=com.docker.compose.service=${selector#*/}")
    fi
  fi
  while read -r id; do
    if [[ -n ${container[$id.name]-} && -z ${owner_of[$id]-} ]]; then
      echo "$id"
    fi
  done < <(docker ps --all --quiet --no-trunc "${filters[@]}")
}

# If the service has no container of its own yet, sets `predecessors` and gives the role SERVICE to the one in `adopts`.
find_predecessors() {
  local entry id own=''
  ((${#adopts[@]} > 0)) && ! exists "$service.prev" && ! exists "$service.pre-herd" || return 0
  if exists "$service" && [[ -n ${service_of[${id_of[$service]}]-} ]]; then
    return 0
  fi

  for entry in "${adopts[@]}"; do
    for id in $(find_unmanaged "${entry% *}"); do
      predecessors[$id]=$entry
      [[ $entry == "${adopts[0]}" ]] || continue
      [[ -z $own ]] ||
        die "$could_not_run" "${entry% *} has several containers; nothing was changed." \
          "Scale it to one before the adoption"
      own=$id
    done
  done
  [[ -n $own && ${id_of[$service]-} != "$own" ]] || return 0

  if exists "$service"; then
    die "$could_not_run" "$service adopts ${container[$own.name]}, but another container is named $service;" \
      "nothing was changed. Rename or remove that one"
  fi
  id_of[$service]=$own
  renamed=${container[$own.name]}
}
