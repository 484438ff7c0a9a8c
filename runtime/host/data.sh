# shellcheck shell=bash
# Telling whether a mount holds data that must not be lost. "Storage" is a path on the host or the name of a Docker
# volume.
import common/lists common/paths docker/volumes

# recorded_volume_name SERVICE STORAGE: returns in REPLY the name that the storage had in the source, or `-` if it has
# none or was declared to hold no data. Fails if the service has never written to it.
recorded_volume_name() {
  local file=${path_of[volumes]/<service>/$1} storage=$2 name path
  [[ -f $file ]] || return 1
  while read -r name path; do
    if [[ $path == "$storage" ]]; then
      REPLY=$name
      return 0
    fi
  done <"$file"
  return 1
}

# was_transient SERVICE STORAGE: tests whether a volume was `transient` when the service last had it. The source may no
# longer declare it.
was_transient() {
  local file=${path_of[transient_volumes]/<service>/$1}
  local -a recorded
  [[ -f $file ]] || return 1
  mapfile -t recorded <"$file"
  is_listed "$2" "${recorded[@]}"
}

# find_data SERVICE STORAGE [NAME]: tests whether the storage holds data. If so, returns its name for messages in REPLY:
# the recorded one, or else NAME, or else STORAGE itself.
find_data() {
  local service_name=$1 storage=$2 name=${3:--}
  if is_anonymous "$storage"; then
    return 1 # service/volumes/anonymous_volumes.sh keeps those
  fi
  if recorded_volume_name "$service_name" "$storage" && [[ $REPLY != - ]]; then
    name=$REPLY
  fi
  if [[ $name == - ]]; then
    # The directories that herdc chooses for its own components can be regenerated.
    [[ $storage != "${path_of[storage]%/*}"/* ]] || return 1
    name=$storage
  fi

  has_files "$storage" || return 1
  REPLY=$name
}

# find_plain_directory STORAGE: returns in REPLY the directory of a volume. Fails if only a container can see its files.
find_plain_directory() {
  local storage=$1
  REPLY=$storage
  [[ $storage != /* ]] || return 0
  inspect_volumes "$storage" || return 1
  [[ ${docker_volume[$storage.driver]} == local && -z ${docker_volume[$storage.options]} ]] || return 1
  REPLY=${docker_volume[$storage.mountpoint]}
}

# has_files STORAGE: tests whether the storage is not empty. If only a container could see that, it is assumed.
has_files() {
  find_plain_directory "$1" || return 0
  local path=$REPLY
  [[ ! -f $path ]] || return 0
  [[ -n $(find -H "$path" -mindepth 1 -maxdepth 1 ! -name '.herd-volume*' ! -name lost+found -print -quit \
    2>/dev/null) ]]
}

# paths_overlap A B: tests whether two canonical paths are equal, or one is below the other.
paths_overlap() { [[ $1/ == "$2"/* || $2/ == "$1"/* ]]; }

# is_same_storage A B: tests whether two sources of mounts are the same Docker volume or the same directory.
is_same_storage() { [[ $1 == "$2" || ($1 == /* && $2 == /* && $1 -ef $2) ]]; }
