# shellcheck shell=bash
# How a service has last used a volume. The record belongs to the storage, so it outlives the container and the name of
# that service.
#
# The record `uses/KEY/SERVICE` starts with the line "storage STORAGE". These lines may follow:
#
#   version NAME VALUE   A variable or a file of the image that identifies the format of the data
#   covered PATH         A path in the volume that another mount has hidden
#
# WRITERS are the services that the source lets write to the volume, separated by commas. Each has a record of its own.
import common/messages common/paths host/records

# locate_uses STORAGE: returns in REPLY the directory of its records. It exists if the storage has ever had one.
locate_uses() {
  REPLY=$(exec sha256sum <<<"$1")
  REPLY=${path_of[volume_uses]}/${REPLY::16}
}

# read_use STORAGE SERVICE WRITERS ARRAY_NAME: fills an array with the lines of the service's record, or else with those
# of its predecessor. Fails if there is neither.
read_use() {
  local own=$2 writers=$3 file found=''
  locate_uses "$1"
  for file in "$REPLY"/*; do
    if [[ -f $file && (${file##*/} == "$own" || (-z $found && ,$writers, != *",${file##*/},"*)) ]]; then
      found=$file
    fi
  done
  [[ -n $found ]] && mapfile -t "$4" <"$found"
}

# record_use STORAGE SERVICE WRITERS [LINE...]: replaces the service's record, and deletes those of its predecessors.
# A service that has only shared the volume with a database does not succeed it, so that may return.
record_use() {
  local storage=$1 own=$2 writers=$3 directory file is_successor=yes
  locate_uses "$storage"
  directory=$REPLY
  if [[ -f $directory/$own && ${4-} != 'version '* ]]; then
    is_successor=''
  fi
  update_record "$directory/$own" "storage $storage" "${@:4}"
  [[ -n $is_successor ]] || return 0
  for file in "$directory"/*; do
    if [[ ,$writers,$own, != *",${file##*/},"* ]]; then
      update_record "$file"
    fi
  done
}

# forget_uses STORAGE: notes that a volume receives other data.
forget_uses() {
  locate_uses "$1"
  { mkdir -p -- "$REPLY" && rm -f -- "$REPLY"/*; } || die "$could_not_run" "cannot write to $REPLY"
}
