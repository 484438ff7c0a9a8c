# shellcheck shell=bash
# Detecting a missing or a foreign disk.
#
# If a data disk is not mounted, the service would start with an empty directory as if it were new. So a marker file on
# that disk names the owner of each directory, as "DEPLOYMENT SERVICE HOST", and /var/lib/herd/volumes/SERVICE on the
# system disk lists the volumes that this host has seen.
import common/files common/lists common/messages common/paths common/project common/this_host host/ownership
import service/options service/settings

readonly volume_index=$state_root/volumes

# marker_of PATH: returns the marker file of a directory in REPLY. It is next to the directory, because some programs
# require an empty one, or inside it if the directory is a mount point.
marker_of() {
  local path=$1
  if mountpoint -q -- "$path"; then
    REPLY=$path/.herd-volume
  else
    REPLY=${path%/*}/.${path##*/}.herd-volume
  fi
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

# require_valid_marker PATH WRITERS: exits unless a directory is new, or is marked for one of the services in the
# comma-separated list WRITERS.
require_valid_marker() {
  local path=$1 writers=$2 marker marked_deployment='' marked_service='' marked_host=''
  local start_empty="use --init-volume to start $service with an empty volume"
  marker_of "$path"
  marker=$REPLY
  if [[ ! -e $marker ]]; then
    is_known_volume "$path" && [[ -z ${options[init_volume]} ]] || return 0
    die "$could_not_run" "$service had data in $path, but the marker file $marker is missing, so the disk is not" \
      "mounted or is a different one; nothing was changed. Mount it, or $start_empty"
  elif [[ ! -s $marker ]]; then
    die "$could_not_run" "marker file $marker is empty, possibly after a power failure, so the owner of the data in" \
      "$path is unknown; nothing was changed. If the data belongs to $service on $host," \
      "write \`$deployment $service $host\` to the file"
  fi

  # Any earlier name of the deployment or the host counts, because a take-over does not touch the markers.
  read -r marked_deployment marked_service marked_host <"$marker" || true
  if [[ " ${owner_history[*]}" != *" $marked_deployment $marked_host "* || ,$writers, != *",$marked_service,"* ]]; then
    die "$could_not_run" "$path contains data of service $marked_service on $marked_host in cluster" \
      "$marked_deployment, according to $marker; nothing was changed. Mount the correct disk," \
      "or remove the marker file if the data is meant for $service on $host"
  elif [[ ! -d $path && -z ${options[init_volume]} ]]; then
    die "$could_not_run" "the data directory $path of $service no longer exists; nothing was changed." \
      "Restore it, or $start_empty"
  fi
}

# write_marker PATH SERVICE: writes a marker, or updates it after a take-over. That of a shared volume keeps naming the
# first service that used it.
write_marker() {
  local path=$1 writer=$2 marker owner_name owner_host
  marker_of "$path"
  marker=$REPLY
  read -r owner_name owner_host _ <<<"${owner_history[-1]}"
  if [[ -e $marker ]]; then
    read -r _ writer _ <"$marker" || true
  fi

  if ! has_contents "$marker" "$owner_name $writer $owner_host"; then
    printf '%s\n' "$owner_name $writer $owner_host" >"$marker.new"
    sync -- "$marker.new" # otherwise a power failure can leave an empty file
    mv -T -- "$marker.new" "$marker"
  fi
  remember_volume "$path"
}
