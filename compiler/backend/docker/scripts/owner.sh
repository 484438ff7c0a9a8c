# shellcheck shell=bash
# --- Ownership ---
#
# The header sets `deployment`, the name of the generated directory, and `identity`, which is
# CLUSTER:ENVIRONMENT:PROJECT_ID. Each deployment on a host has these files in /var/lib/herd/owners/DEPLOYMENT:
#
#   history         "DEPLOYMENT HOST IDENTITY" of the owner. A take-over appends a line.
#   services/NAME   the IDs of a service's containers, and the name of one whose ID is not known yet
#   services/agent: exists if the host is an agent of this deployment
#   volumes/NAME    "VOLUME PATH" for each directory that the service has written to
#   record          the deployment record, which only herdc reads

readonly state_root=/var/lib/herd
owners=${HERD_OWNERS:-$state_root/owners} # a probe previews a take-over on a copy
taking_over='' # set by --take-over
history=()
successor='' # the line of the present owner, if this script is in a release that it has taken over
# The deployment's first name on this host. Its network, firewall rules and jobs keep it, so a take-over disturbs none.
first_name=$deployment

# write_durably FILE MODE TEXT: replaces a file, so that a power failure leaves either the old or the new contents.
write_durably() {
  local new=${1%/*}/.herd-new.$$
  install -d -m 0755 -- "${1%/*}" && printf '%s\n' "$3" >"$new" && chmod "$2" "$new" && sync -- "$new" &&
    mv -T -- "$new" "$1" && sync -- "${1%/*}"
}

write_record() { # PATH LINE...
  local IFS=$'\n'
  write_durably "$owners/$1" 0644 "${*:2}" || die "$could_not_run" "cannot write $owners/$1"
}

read_history() { history=() && [[ -s $owners/$1/history ]] && mapfile -t history <"$owners/$1/history"; } # DEPLOYMENT

has_claim() {
  ! owns "$@" || return 0
  (
    lock_owners
    require_ownership "$@"
    owns || write_record "$deployment/history" "$deployment $host $identity"
    for claimed in "$@"; do has_claim "$deployment" "$claimed" || write_record "$deployment/services/$claimed"; done
  ) && read_history "$deployment"
}
