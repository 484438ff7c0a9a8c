# shellcheck shell=bash
# Detecting a missing or a foreign disk.
#
# If a data disk is not mounted, the service would start with an empty directory as if it were new. So a marker file
# names the owner of each directory, as "DEPLOYMENT SERVICE HOST", and /var/lib/herd/volumes/SERVICE on the system disk
# lists the volumes that this host has seen.
#
# The marker is next to the directory, on the same disk. If the directory is a mount point, its container can write to
# the whole disk, so the marker is /var/lib/herd/volumes/.disks/DISK_ID. The disk only carries a copy, its label, which
# counts while this host does not know the ID: after a reinstallation or a restore, or if the file system has none.
import common/lists common/messages common/paths common/project common/this_host host/ownership host/volume_files
import service/options service/settings

readonly volume_index=$state_root/volumes

# disk_id_of MOUNT_POINT: returns in REPLY an ID that does not depend on the numbers of the devices. Fails if the file
# system has none, as with NFS. The inode tells the bind mounts of one file system apart, and the mounted path
# its subvolumes, which all have the same inode in btrfs.
disk_id_of() {
  local path=$1 id subvolume
  id=$(findmnt --noheadings --output UUID --target "$path" | tail -n 1) || id=''
  if [[ -z $id ]]; then
    id=$(stat --file-system --format %i -- "$path") || return 1
  fi
  [[ $id == *[!0]* ]] || return 1
  read -r subvolume _ < <(findmnt --noheadings --output FSROOT --target "$path" | tail -n 1 | cksum)
  REPLY=${id//[![:alnum:]]/-}.$subvolume.$(stat --dereference --format %i -- "$path")
}

# markers_of PATH ARRAY_NAME: fills an array with the marker files that a directory should have. The first one that
# exists counts.
markers_of() {
  local path=$1
  local -n marker_files=$2
  if ! mountpoint -q -- "$path"; then
    marker_files=("${path%/*}/.${path##*/}.herd-volume")
  elif disk_id_of "$path"; then
    marker_files=("$volume_index/.disks/$REPLY" "$path/.herd-volume")
  else
    marker_files=("$path/.herd-volume")
  fi
}

# find_markers PATH ARRAY_NAME: like markers_of, but leaves out those that do not exist. Fails if none is left.
find_markers() {
  local -n present_markers=$2
  local file
  local -a expected
  markers_of "$1" expected
  present_markers=()
  for file in "${expected[@]}"; do
    if has_entry "$file"; then
      present_markers+=("$file")
    fi
  done
  ((${#present_markers[@]} > 0))
}

# read_marker FILE: returns its line in REPLY. Fails if it has none.
read_marker() {
  local word='[[:graph:]]{1,255}'
  REPLY=$(read_volume_file "${1%/*}" "${1##*/}" "$word $word $word") || REPLY=''
  REPLY=${REPLY%%$'\n'*}
  [[ -n $REPLY ]]
}

# is_known_volume STORAGE: tests whether the service has used a directory or a Docker volume on this host.
is_known_volume() {
  local -a known
  [[ -r $volume_index/$service ]] || return 1
  mapfile -t known <"$volume_index/$service"
  is_listed "$1" "${known[@]}"
}

# remember_volume STORAGE
remember_volume() {
  if ! is_known_volume "$1"; then
    mkdir -p -- "$volume_index"
    printf '%s\n' "$1" >>"$volume_index/$service"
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
  local start_empty="use $service_option--init-volume to start $service with an empty volume"
  local -a markers
  if ! find_markers "$path" markers; then
    is_known_volume "$path" && [[ -z ${options[init_volume]} ]] || return 0
    markers_of "$path" markers
    die "$could_not_run" "$service had data in $path, but the marker file ${markers[-1]} is missing, so the disk is" \
      "not mounted or is a different one; nothing was changed. Mount it, or $start_empty"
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
      "$marked_deployment; nothing was changed. To hand it over to $service, use --allow-data-change=$name"
  elif [[ -z $is_ours || ,$writers, != *",$marked_service,"* ]]; then
    die "$could_not_run" "$path contains data of service $marked_service on $marked_host in cluster" \
      "$marked_deployment, according to ${markers[0]}; nothing was changed. Mount the correct disk," \
      "or remove ${markers[*]} if the data is meant for $service on $host"
  elif [[ ! -d $path && -z ${options[init_volume]} ]]; then
    die "$could_not_run" "the data directory $path of $service no longer exists; nothing was changed." \
      "Restore it, or $start_empty"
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

  mkdir -p -- "$volume_index/.disks"
  markers_of "$path" markers
  for file in "${markers[@]}"; do
    if ! read_marker "$file" || [[ $REPLY != "$owner_name $writer $owner_host" ]]; then
      # A container must not be able to stop its own update by blocking the label.
      write_volume_file "${file%/*}" "${file##*/}" "$owner_name $writer $owner_host" || [[ $file != "${markers[0]}" ]]
    fi
  done
  remember_volume "$path"
}
