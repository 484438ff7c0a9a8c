# shellcheck shell=bash
# Verifying and recording that this deployment owns its services on this host.
import common/lists common/messages common/paths common/project common/this_host
import host/conflicts host/inventory host/records

# The results of require_ownership.
owner_history=() # the lines of this deployment's history, the oldest first
first_name=''    # its first name on this host, which its networks, firewall rules and timers keep after a take-over

successor='' # the present owner's line of the history, if this script is in a release that it has taken over

# owns [SERVICE...]: tests whether this deployment is the recorded owner, and has claimed the services.
owns() {
  local name
  present_owner "$deployment" || return 1
  [[ $REPLY == "${successor:-$deployment $host $identity}" ]] || return 1
  for name in "$@"; do
    has_claim "$deployment" "$name" || return 1
  done
}

# require_ownership [SERVICE...]: exits if another deployment owns the services, or the name of this deployment. Starts
# no process if this deployment already owns them.
require_ownership() {
  if ! owns "$@"; then
    find_conflict "$@"
    if [[ -n $conflict ]] && ! follow_successor; then
      die "$could_not_run" "$conflict; nothing was changed. To transfer it to $(describe_identity "$identity")," \
        "run $(advice "machines/GROUP/prepare.sh --take-over${*:+ $(quoted "$@")}" \
          "\`herdc deploy --take-over $(quoted "$host")\`")"
    fi
  fi
  read_own_history
}

# Sets `owner_history` and `first_name`, as if the deployment were new unless it is the recorded owner.
read_own_history() {
  owner_history=("$deployment $host $identity")
  if owns; then
    mapfile -t owner_history <"${path_of[history]}"
  fi
  first_name=${owner_history[0]%% *}
}

# lock_file_of SERVICE: returns in REPLY the file that a script locks while it changes that service.
lock_file_of() {
  REPLY=${layout[service_lock]/<deployment>/$first_name}
  REPLY=${REPLY/<service>/$1}
}

# Timers and the boot unit run the previous owner's release until a deployment replaces it. If this script is in such a
# release, this function makes it act for the conflicting owner that has taken over. Otherwise it fails.
follow_successor() {
  local other_owner
  local -a lines
  for other_owner in "${!other_owners[@]}"; do
    [[ $generated_directory/.. -ef ${layout[releases]/<deployment>/$other_owner} ]] || continue
    has_history "$other_owner" || continue
    mapfile -t lines <"${layout[history]/<deployment>/$other_owner}"
    if is_listed "$deployment $host $identity" "${lines[@]}"; then
      set_project "$other_owner" "$identity"
      successor=${lines[-1]}
      assign_owners # find_conflict has listed the containers for the previous name
      return 0
    fi
  done
  return 1
}

# claim [SERVICE...]: records the owner. This precedes every other change, so that nothing is ever without one.
claim() {
  if owns "$@"; then
    return 0
  fi
  (
    local name
    lock_records
    require_ownership "$@" # again, because another deployment may have held the lock
    if ! owns; then
      write_record "${path_of[history]}" "$deployment $host $identity"
    fi
    record_layout_version || die "$could_not_run" "cannot write ${path_of[version]}"
    for name in "$@"; do
      if ! has_claim "$deployment" "$name"; then
        write_record "${path_of[claim]/<service>/$name}"
      fi
    done
  )
}
