# shellcheck shell=bash
# Refusing a new mount below a volume, if it would hide files of that volume.
import common/lists common/messages docker/containers docker/images docker/volumes host/data host/volume_states
import host/volume_uses service/container/containers service/container/definition service/container/image
import service/container/options service/container/settings service/volumes/anonymous_volumes service/volumes/volumes

declare -gA hidden_files=() # the result of find_hidden_files: where those are on the host, by the new mount point
hides_moved_files=''        # `yes` if they are in the copy of an unfinished move

# list_nested_mounts ARRAY_NAME: fills an associative array with the mount point of the nearest mount above each volume
# and tmpfs that has one. Configuration files and secrets are meant to replace what is at their paths.
list_nested_mounts() {
  local -n outer_of=$1
  local target outer
  local -a targets
  outer_of=()
  list_mount_points targets
  while IFS= read -r target; do
    targets+=(${target:+"${target%/}"})
  done <<<"${image_details[$image_id.volumes]-}"
  targets+=("${!anonymous_volumes[@]}")

  for target in "${targets[@]}"; do
    outer=$target
    while [[ $outer == /*/* ]]; do
      outer=${outer%/*}
      is_listed "$outer" "${targets[@]}" || continue
      mount_source "$target"
      if is_listed "$REPLY" '' "${volume_storage[@]}"; then
        outer_of["$target"]=$outer
      fi
      break
    done
  done
}

# find_data_storage TARGET: returns in REPLY the volume to which the new container writes data at a path. Fails if there
# is none.
find_data_storage() {
  mount_source "$1"
  local storage=${REPLY:-${anonymous_volumes[$1]-}}
  [[ -n $storage && ${writable_volumes[$storage]-${anonymous_volumes[$1]:--}} != - ]] || return 1
  ! holds_no_data "$service" "$storage" || return 1
  REPLY=$storage
}

# Sets `hidden_files`. The anonymous volumes must have been found.
find_hidden_files() {
  local target outer storage path
  local -A outers
  hidden_files=() hides_moved_files=''
  list_nested_mounts outers
  ((${#outers[@]} > 0)) || return 0
  read_volume_states
  for target in "${!outers[@]}"; do
    outer=${outers[$target]}
    ! is_listed "$target" "${allowed_volumes[@]}" || continue
    find_data_storage "$outer" || continue
    storage=$REPLY
    ! has_state "$storage" old || continue # only a move may use it, which replaces its files
    find_present_directory "$outer" "$storage" || continue
    path=$REPLY${target#"$outer"}
    mount_source "$target"
    if ! is_same_storage "$REPLY" "$path" && has_files_below "$path" && is_new_mount "$target" "$outer" "$storage"; then
      hidden_files[$target]=$path
      if has_state "$storage" complete; then
        hides_moved_files=yes
      fi
    fi
  done
}

# find_present_directory TARGET STORAGE: returns in REPLY where this host has the files that the new container gets at a
# path. Before a move, the present container has them. Fails if the volume does not exist.
find_present_directory() {
  local target=$1 storage=$2 id=${id_of[$service]-} number
  if [[ -n ${options[moving]} && -n $id ]] && inspect_containers "$id"; then
    for number in ${container[$id.mounts]}; do
      if [[ ${container[$id.mount.$number.target]} == "$target" ]]; then
        REPLY=${container[$id.mount.$number.source]}
        return 0
      fi
    done
  fi
  REPLY=$storage
  [[ $storage != /* ]] || return 0
  inspect_volumes "$storage" || return 1
  REPLY=${docker_volume[$storage.mountpoint]}
  if [[ -d ${docker_volume[$storage.device]} && ${docker_volume[$storage.device]} == /* ]]; then
    REPLY=${docker_volume[$storage.device]} # Docker mounts it only while a container runs
  fi
}

# has_files_below PATH: Docker leaves an empty directory or file behind wherever it has mounted something.
has_files_below() {
  [[ -f $1 && -s $1 ]] ||
    [[ -n $(find -H "$1" -mindepth 1 ! -type d ! -name '*.herd-volume*' -print -quit 2>/dev/null) ]]
}

# is_new_mount TARGET OUTER STORAGE: tests whether the service has so far seen the files at TARGET, which are in the
# STORAGE that is mounted at OUTER. Docker also fills a new volume with files that are hidden from the start.
is_new_mount() {
  local target=$1 outer=$2 storage=$3 role points='' i
  local -a lines
  for role in "$service" "$service.prev"; do
    if exists "$role"; then
      points+=$(print_mount_points "${id_of[$role]}" | sed '$d')$'\n' # the last line is the working directory
    fi
  done
  if [[ -n $points || -n $job ]]; then
    [[ -n $points && $'\n'$points != *$'\n'"$target"$'\n'* ]]
    return
  fi

  writers_of "$storage"
  if read_use "$storage" "$service" "$REPLY" lines; then
    ! is_listed "covered ${target#"$outer"}" "${lines[@]}"
    return
  fi
  mount_source "$target"
  for i in "${!volume_storage[@]}"; do
    if [[ ${volume_storage[i]} == "$REPLY" ]]; then
      is_new_volume "$i" "$storage"
      return
    fi
  done
  return 1
}

# is_new_volume INDEX STORAGE: tests whether the service has not had a volume that is mounted below STORAGE. A move
# creates all volumes, but fills only those that the service has had.
is_new_volume() {
  local inner=${volume_storage[$1]}
  if has_state "$2" complete; then
    [[ -n ${volume[$1.is_writable]} ]] && ! has_state "$inner" complete && ! has_files "$inner"
  else
    [[ -z ${options[moving]} ]] && is_missing_volume "$1"
  fi
}

# Exits if find_hidden_files has found any.
require_no_hidden_files() {
  local target remedy
  for target in "${!hidden_files[@]}"; do
    mount_source "$target"
    case $hides_moved_files:$REPLY in
      yes:*) remedy="Finish the move without that mount, and add it afterwards. If $service does not need them," ;;
      :) remedy="If $service does not need them," ;;
      :/*)
        remedy="Copy them to $REPLY while $service is stopped, with"
        remedy+=" \`$(quoted cp -aT "${hidden_files[$target]}" "$REPLY")\`, and then"
        ;;
      *) remedy="Copy them to the Docker volume $REPLY with their owners while $service is stopped, and then" ;;
    esac
    die "$could_not_run" "the new mount at $target would hide the files that $service has in" \
      "${hidden_files[$target]}; nothing was changed. $remedy use $(quoted "--allow-data-change=$target")"
  done
}

# add_covered_paths STORAGE ARRAY_NAME: appends the lines `covered` of host/volume_uses.sh.
add_covered_paths() {
  local storage=$1 target
  local -n use_lines=$2
  local -A outers
  list_nested_mounts outers
  for target in "${!outers[@]}"; do
    if find_data_storage "${outers[$target]}" && [[ $REPLY == "$storage" ]]; then
      use_lines+=("covered ${target#"${outers[$target]}"}")
    fi
  done
}
