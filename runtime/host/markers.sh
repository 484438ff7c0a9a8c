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
import common/paths host/volume_files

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
    marker_files=("${path_of[disk_markers]}/$REPLY" "$path/.herd-volume")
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
