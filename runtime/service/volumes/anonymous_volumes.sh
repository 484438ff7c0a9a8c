# shellcheck shell=bash
# Keeping the data that the source does not declare.
#
# Docker gives each new container an empty volume for each VOLUME of its image that nothing is mounted at. A service
# keeps those of its first container instead. They are recorded, because that container may be removed.
import common/messages common/paths docker/containers docker/volumes host/records host/volume_states
import service/container/adoptable service/container/containers service/container/definition service/container/options
import service/container/phase service/container/settings

# The results of find_anonymous_volumes, by the path in the container.
declare -gA anonymous_volumes=() # the name of each volume that the next container receives
declare -gA covered_volumes=()   # the directory of each volume that it does not receive, because it has a mount there

# Sets the variables above. Exits if a volume has been deleted.
find_anonymous_volumes() {
  local role=$service target name
  local -A names=() directories=()
  anonymous_volumes=() covered_volumes=()
  if exists "$service.prev"; then
    role=$service.prev
  elif ! exists "$service" && is_adoption_unfinished; then
    role=$service.pre-herd
  elif exists "$service" && ! is_managed "${id_of[$service]}" && [[ -z $may_adopt ]] && ! is_adoption_unfinished; then
    return 0 # `decide` refuses it
  fi

  read_volume_states
  if exists "$role"; then
    inspect_role "$role"
    read_anonymous_mounts "$REPLY" names directories
  else
    read_anonymous_record names
  fi
  for target in "${!names[@]}"; do
    name=${names[$target]}
    if [[ -z ${directories[$target]-} ]] && inspect_volumes "$name"; then
      directories[$target]=${docker_volume[$name.mountpoint]}
    fi
    sort_anonymous_volume "$target" "$name" "${directories[$target]-}"
  done
}

# sort_anonymous_volume TARGET NAME DIRECTORY: DIRECTORY is empty if the volume no longer exists.
sort_anonymous_volume() {
  local target=$1 name=$2 directory=$3
  if is_mount_point "$target"; then
    if [[ -n $directory ]] && ! has_state "$name" old; then
      covered_volumes[$target]=$directory
    fi
  elif [[ -n $directory ]]; then
    anonymous_volumes[$target]=$name
  elif ! is_given_up "$name"; then
    die "$could_not_run" "$service had data in $target, but its Docker volume $name no longer exists;" \
      "nothing was changed. Restore it, or use $(init_option "$name") to start $service with an empty volume"
  fi
}

# read_anonymous_mounts ID NAMES DIRECTORIES: fills two associative arrays, by target, from an inspected container.
read_anonymous_mounts() {
  local id=$1 number target
  local -n name_at=$2 directory_at=$3
  for number in ${container[$id.mounts]}; do
    is_anonymous "${container[$id.mount.$number.volume]}" || continue
    target=${container[$id.mount.$number.target]}
    name_at["$target"]=${container[$id.mount.$number.volume]}
    directory_at["$target"]=${container[$id.mount.$number.source]}
  done
}

# read_anonymous_record NAMES [SERVICE]: fills an associative array, by target, from the record.
read_anonymous_record() {
  local -n recorded_at=$1
  local file=${path_of[anonymous_volumes]/<service>/${2:-$service}} name target
  [[ -f $file ]] || return 0
  while read -r name target; do
    if ! is_anonymous "$name" || [[ -z $target ]]; then
      continue
    fi
    recorded_at["$target"]=$name
  done <"$file"
}

# anonymous_mount_flags VOLUMES FLAGS: appends to the array FLAGS a flag for each element of the associative array
# VOLUMES. The target is a quoted field of CSV.
anonymous_mount_flags() {
  local -n volume_at=$1 mount_flags=$2
  local target
  for target in "${!volume_at[@]}"; do
    mount_flags+=("--mount=type=volume,source=${volume_at[$target]},\"target=${target//\"/\"\"}\"")
  done
}

# record_anonymous_volumes ID: records the volumes of the service's inspected container, once it is certain to stay.
record_anonymous_volumes() {
  local -A names=() directories=()
  read_anonymous_mounts "$1" names directories
  write_anonymous_record names
}

# write_anonymous_record NAMES: replaces the record with an associative array, by target.
write_anonymous_record() {
  local -n volume_names=$1
  local target
  local -a lines=()
  for target in "${!volume_names[@]}"; do
    # The image chooses the path. With a line break, it could add an entry for the volume of another service.
    [[ $target != *$'\n'* ]] || continue
    lines+=("${volume_names[$target]} $target")
  done
  update_record "${path_of[anonymous_volumes]/<service>/$service}" "${lines[@]}"
}
