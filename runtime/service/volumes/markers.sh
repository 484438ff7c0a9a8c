# shellcheck shell=bash
# Checking and writing the markers of the service's directories, which host/markers.sh describes.
import common/lists common/messages common/project common/this_host host/markers host/ownership host/volume_files
import common/paths service/container/options service/container/settings

# is_known_volume STORAGE: tests whether the service has used a directory or a Docker volume on this host.
is_known_volume() {
  local -a known
  [[ -r ${path_of[known_volumes]/<service>/$service} ]] || return 1
  mapfile -t known <"${path_of[known_volumes]/<service>/$service}"
  is_listed "$1" "${known[@]}"
}

# remember_volume STORAGE
remember_volume() {
  if ! is_known_volume "$1"; then
    mkdir -p -- "${path_of[known_volumes]%/*}"
    printf '%s\n' "$1" >>"${path_of[known_volumes]/<service>/$service}"
  fi
}

# find_other_writer PATH WRITERS: returns the service that a directory is marked for in REPLY. Fails if there is none,
# or if it is in the comma-separated list WRITERS.
find_other_writer() {
  local path=$1 writers=$2
  local -a markers
  find_markers "$path" markers && read_marker "${markers[0]}" || return 1
  read -r _ REPLY _ <<<"$REPLY"
  [[ ,$writers, != *",$REPLY,"* ]]
}

# require_valid_marker PATH WRITERS VOLUME: exits unless a directory is new, or is marked for one of the WRITERS. VOLUME
# is its name in the source, or `-`.
require_valid_marker() {
  local path=$1 writers=$2 name=$3 marked_deployment marked_service marked_host is_ours=''
  local start_empty="to start $service with an empty volume"
  local -a markers
  if ! find_markers "$path" markers; then
    is_known_volume "$path" && ! may_be_empty "$path" || return 0
    markers_of "$path" markers
    die "$could_not_run" "$service had data in $path, but the marker file ${markers[-1]} is missing, so the disk is" \
      "not mounted or is a different one; nothing was changed. Mount it, or use $(init_option "$path") $start_empty"
  elif ! read_marker "${markers[0]}"; then
    die "$could_not_run" "marker file ${markers[0]} is empty or damaged, possibly after a power failure, so the owner" \
      "of the data in $path is unknown; nothing was changed. If the data belongs to $service on $host, delete it," \
      "and write \`$deployment $service $host\` to the file"
  fi

  # Any earlier name of the deployment or the host counts, because a take-over does not touch the markers.
  read -r marked_deployment marked_service marked_host <<<"$REPLY"
  if [[ " ${owner_history[*]}" == *" $marked_deployment $marked_host "* ]]; then
    is_ours=yes
  fi
  if [[ -n $is_ours && $name != - && ,$writers, != *",$marked_service,"* ]]; then
    die "$could_not_run" "$path contains data of service $marked_service on $marked_host in cluster" \
      "$marked_deployment; nothing was changed. To hand it over to $service, use $(quoted "--allow-data-change=$name")"
  elif [[ -z $is_ours || ,$writers, != *",$marked_service,"* ]]; then
    die "$could_not_run" "$path contains data of service $marked_service on $marked_host in cluster" \
      "$marked_deployment, according to ${markers[0]}; nothing was changed. Mount the correct disk," \
      "or remove ${markers[*]} if the data is meant for $service on $host"
  elif [[ ! -d $path ]] && ! may_be_empty "$path"; then
    die "$could_not_run" "the data directory $path of $service no longer exists; nothing was changed." \
      "Restore it, or use $(init_option "$path") $start_empty"
  fi
}

# write_markers PATH SERVICE GIVER: writes the markers, or updates them after a take-over. Those of a shared volume keep
# naming the first service that used it, unless that is a GIVER.
write_markers() {
  local path=$1 writer=$2 giver=$3 file owner_name owner_host
  local -a markers
  read -r owner_name owner_host _ <<<"${owner_history[-1]}"
  if [[ -z $giver ]] && find_markers "$path" markers && read_marker "${markers[0]}"; then
    read -r _ writer _ <<<"$REPLY"
  fi

  mkdir -p -- "${path_of[disk_markers]}"
  markers_of "$path" markers
  for file in "${markers[@]}"; do
    if ! read_marker "$file" || [[ $REPLY != "$owner_name $writer $owner_host" ]]; then
      # A container must not be able to stop its own update by blocking the label.
      write_volume_file "${file%/*}" "${file##*/}" "$owner_name $writer $owner_host" || [[ $file != "${markers[0]}" ]]
    fi
  done
  remember_volume "$path"
}
