# shellcheck shell=bash
# The directories and Docker volumes whose data a move copies or deletes, and the containers that use them.
import common/lists common/messages docker/containers docker/volumes host/data host/markers host/volume_files
import host/volume_states

# directory_of STORAGE: returns in REPLY the canonical directory that has the data. Exits if this host has none.
directory_of() {
  local storage=$1 remedy='put its data in place yourself, and use --allow-data-change for it'
  local -a markers
  if [[ $storage == /* ]]; then
    require_no_escape "$storage"
    [[ ! -f $storage ]] || die "$could_not_run" "$storage is a single file; $remedy"
    { [[ -d $storage ]] && find_markers "$storage" markers; } ||
      die "$could_not_run" "$storage or its marker file is missing; mount its disk, and $run_again"
  else
    inspect_volumes "$storage" || die "$could_not_run" "the Docker volume $storage does not exist"
    [[ ${docker_volume[$storage.driver]} == local && -z ${docker_volume[$storage.options]} ]] ||
      die "$could_not_run" "the Docker volume $storage has a driver or options; $remedy"
    storage=${docker_volume[$storage.mountpoint]}
  fi
  REPLY=$(realpath -- "$storage")
}

# is_gone STORAGE: tests whether it has been deleted, as opposed to being on a disk that is missing.
is_gone() {
  local -a markers
  if [[ $1 == /* ]]; then
    [[ ! -e $1 ]] && find_markers "$1" markers
  else
    ! inspect_volumes "$1"
  fi
}

# empty_storage STORAGE: deletes its data, and keeps the files that identify its disk. Exits if that fails.
empty_storage() {
  directory_of "$1"
  local directory=$REPLY
  { find "$directory" -mindepth 1 -maxdepth 1 ! -name '.herd-volume*' ! -name lost+found \
    -exec rm -rf --one-file-system -- {} + && sync --file-system "$directory"; } ||
    die "$failed" "failed to delete the files in $directory"
}

# writes_to ID STORAGE: tests whether an inspected container has a writable mount that overlaps with the storage.
writes_to() {
  local id=$1 storage=$2 number
  for number in ${container[$id.mounts]-}; do
    mounted_storage "$id" "$number"
    if [[ -n $REPLY ]] && { is_same_storage "$REPLY" "$storage" || paths_overlap "$REPLY" "$storage"; }; then
      return 0
    fi
  done
  return 1
}

# mounts_any ID STORAGE...: tests whether an inspected container mounts one of them, or a part of it.
mounts_any() {
  local id=$1 number storage
  for number in ${container[$id.all_mounts]-}; do
    for storage in "${@:2}"; do
      mounted_storage "$id" "$number"
      if is_part_of "$REPLY" "$storage"; then
        return 0
      fi
    done
  done
  return 1
}

# find_writer STORAGE [ID...]: returns in REPLY the name of a running container that can write to it, other than the
# IDs. Fails if there is none. The inventory must have been read.
find_writer() {
  local storage=$1 id
  local -a running=()
  for id in "${container_ids[@]}"; do
    if is_running_state "${container[$id.state]}" && ! is_listed "$id" "${@:2}"; then
      running+=("$id")
    fi
  done
  inspect_containers "${running[@]}" 2>/dev/null || true # a container may have ended in the meantime
  for id in "${running[@]}"; do
    if writes_to "$id" "$storage"; then
      REPLY=${container[$id.name]}
      return 0
    fi
  done
  return 1
}

# require_no_writer STORAGE [ID...]: exits if find_writer finds one.
require_no_writer() {
  if find_writer "$@"; then
    die "$could_not_run" "the running container $REPLY writes to $1; stop it, and $run_again"
  fi
}
