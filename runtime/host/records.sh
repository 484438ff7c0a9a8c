# shellcheck shell=bash
# The records of who owns what on this host. common/layout.txt lists them, and these are the formats of some:
#
#   history            "DEPLOYMENT HOST IDENTITY" for each owner
#   claim              the IDs of the service's containers, and the name of one whose ID is not known yet
#   volumes            "VOLUME PATH" for each directory or Docker volume that the service has written to
#   transient_volumes  PATH for each of those that the source has last declared as `transient`
#   anonymous_volumes  "VOLUME TARGET" for each anonymous volume of the service
#   data_versions      "VARIABLE VALUE" for each variable of the image that identifies the format of its data
#   drained_host       `temporary` if the host is expected back
import common/files common/messages common/paths

owners=${layout[records]%/*} # the directory with the records of all deployments

# use_records DIRECTORY: makes this script and those that it starts use a copy of the records.
use_records() {
  owners=$1
  relocate_records "$1"
  export HERD_OWNERS=$1
}

# write_record FILE [LINE...]: replaces a record, or exits.
write_record() {
  local IFS=$'\n'
  write_durably "$1" 0644 "${*:2}" || die "$could_not_run" "cannot write $1"
}

# update_record FILE [LINE...]: like write_record, but only if the lines differ. Without any, deletes the file.
update_record() {
  local IFS=$'\n'
  if (($# > 1)) && ! has_contents "$1" "${*:2}"; then
    write_record "$@"
  elif (($# == 1)) && [[ -e $1 ]]; then
    rm -f -- "$1"
  fi
}

# has_history DEPLOYMENT: tests whether a deployment is recorded on this host.
has_history() { [[ -s ${layout[history]/<deployment>/$1} ]]; }

# present_owner DEPLOYMENT: returns the last line of a history in REPLY. Fails if there is none.
present_owner() {
  local -a lines
  has_history "$1" || return 1
  mapfile -t lines <"${layout[history]/<deployment>/$1}"
  REPLY=${lines[-1]}
}

# has_claim DEPLOYMENT SERVICE: SERVICE may be agent:POOL.
has_claim() {
  local file=${layout[claim]/<deployment>/$1}
  [[ -e ${file/<service>/${2/#agent:*/agent:}} ]]
}

# Takes the lock of the records, until the calling subshell exits.
lock_records() {
  { make_run_directory && exec 7>"${path_of[records_lock]}" && flock --wait 120 7; } ||
    die "$could_not_run" "cannot lock ${path_of[records_lock]}"
}
