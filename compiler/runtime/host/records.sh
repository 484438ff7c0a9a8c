# shellcheck shell=bash
# The records of who owns what on this host. Each deployment has these files in /var/lib/herd/owners/DEPLOYMENT:
#
#   history         "DEPLOYMENT HOST IDENTITY" of the owner. A take-over appends a line.
#   services/NAME   the claim on a service: the IDs of its containers, and the name of one whose ID is not known yet
#   services/agent: exists if the host is an agent of this deployment
#   volumes/NAME    "VOLUME PATH" for each directory or Docker volume that the service has written to
#   anonymous/NAME  "VOLUME TARGET" for each anonymous volume of the service
#   contents/       see contents.sh
#   states          see volume_states.sh
#   adopted/NAME    see adoptions.sh
#   replaced        see adoptions.sh
#   drained         exists while the host is drained, and contains `temporary` if it is expected back
#   stopped         the containers that a shutdown has stopped, until the next boot has started them
#   kept-stopped/   has a file for each service that must stay stopped; see service/stop.sh
#   completed/      see service/completion.sh
#   record          the deployment record, which only herdc and the playbook read
#   revision        see deploy/revision.sh
#   builds          see deploy/builds.sh
#   commands/       see deploy/history.sh
import common/files common/messages common/paths

owners=${HERD_OWNERS:-$state_root/owners}

# use_records DIRECTORY: makes this script and those that it starts use a copy of the records.
use_records() {
  owners=$1
  export HERD_OWNERS=$1
}

# write_record PATH [LINE...]: replaces a file below `owners`, or exits.
write_record() {
  local IFS=$'\n'
  write_durably "$owners/$1" 0644 "${*:2}" || die "$could_not_run" "cannot write $owners/$1"
}

# update_record PATH [LINE...]: like write_record, but only if the lines differ. Without any, deletes the file.
update_record() {
  local IFS=$'\n'
  if (($# > 1)) && ! has_contents "$owners/$1" "${*:2}"; then
    write_record "$@"
  elif (($# == 1)) && [[ -e $owners/$1 ]]; then
    rm -f -- "$owners/$1"
  fi
}

# has_history DEPLOYMENT: tests whether a deployment is recorded on this host.
has_history() { [[ -s $owners/$1/history ]]; }

# present_owner DEPLOYMENT: returns the last line of a history in REPLY. Fails if there is none.
present_owner() {
  local -a lines
  has_history "$1" || return 1
  mapfile -t lines <"$owners/$1/history"
  REPLY=${lines[-1]}
}

# has_claim DEPLOYMENT SERVICE: SERVICE may be agent:POOL.
has_claim() { [[ -e $owners/$1/services/${2/#agent:*/agent:} ]]; }

# Takes the lock of the records, until the calling subshell exits.
lock_records() {
  { mkdir -p -- "$run_root" && exec 7>"$run_root/owners.lock" && flock --wait 120 7; } ||
    die "$could_not_run" "cannot lock $run_root/owners.lock"
}
