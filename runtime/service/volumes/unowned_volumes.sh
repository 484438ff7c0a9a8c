# shellcheck shell=bash
# Volumes that a job with `guards` creates before their service. If only the service's image knows its user, the job
# cannot give them their owner, so /var/lib/herd/volumes/.unowned lists them until the service does.
import common/files common/messages common/paths host/data host/storage service/container/image

readonly unowned_list=${path_of[unowned_volumes]}

# note_unowned_volume STORAGE
note_unowned_volume() {
  { mkdir -p -- "${unowned_list%/*}" && printf '%s\n' "$1" >>"$unowned_list"; } ||
    die "$failed" "cannot write $unowned_list"
}

# own_noted_volume STORAGE: gives a listed volume to the user of the service, unless something has filled it meanwhile.
own_noted_volume() {
  local storage=$1 uid others
  grep -qsxF -- "$storage" "$unowned_list" || return 0
  if ! has_files "$storage"; then
    uid=$(container_uid) || exit "$could_not_run"
    directory_of "$storage"
    chown -- "$uid:0" "$REPLY" || die "$failed" "cannot change the owner of $storage"
  fi
  others=$(grep -vxF -- "$storage" "$unowned_list") || true
  write_durably "$unowned_list" 0644 "$others" || die "$failed" "cannot write $unowned_list"
}
