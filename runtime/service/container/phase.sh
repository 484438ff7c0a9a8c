# shellcheck shell=bash
# How far this run has got, which decides what a rollback has to undo. up.sh advances it, and rollback.sh reads it.
#
#   unchanged    Nothing needs to be undone.
#   approved     The gate allows the stop. Its lock is held, and other containers of an adoption may have been stopped.
#   updating     The running container has received other limits or another restart policy.
#   adding       The files are installed for the service's first container.
#   starting     The files are installed for a container that had stopped.
#   restarting   The running container is stopped and started with new files.
#   reloading    The running container receives new files and a signal.
#   replacing    The previous container is stopped or renamed to SERVICE.prev, and the new one is on trial.
#   adopting     The same for an unmanaged container, which is renamed to SERVICE.pre-herd.
#
# The last two outlive the script. recovery.sh recognizes them by the containers' names and by the adoption file.
import common/files common/paths service/container/settings

phase=unchanged

# begin_phase PHASE: a replacement, an adoption or a restart that this run has resumed stays the thing to undo.
begin_phase() {
  if ! has_disturbed_service; then
    phase=$1
  fi
}

# Ends the phase, after a commit or a rollback.
end_phase() { phase=unchanged; }

# Tests whether a new container is on trial, while the previous one is kept for a rollback.
has_two_containers() { [[ $phase == replacing || $phase == adopting ]]; }

# Tests whether this run has disturbed a container that was running.
has_disturbed_service() { has_two_containers || [[ $phase == restarting || $phase == reloading ]]; }

# --- The adoption file ---
#
# It exists during an adoption, and holds the restart policy of the unmanaged container.

is_adoption_unfinished() { [[ -r ${path_of[adoption]/<service>/$service} ]]; }

# begin_adoption RESTART_POLICY
begin_adoption() {
  make_state_directory state
  write_durably "${path_of[adoption]/<service>/$service}" 0644 "$1"
  begin_phase adopting
}

# Returns the restart policy of the unmanaged container in REPLY.
adopted_restart_policy() {
  REPLY=$(<"${path_of[adoption]/<service>/$service}")
  REPLY=${REPLY:-always} # a power failure may have left the file empty
}

end_adoption() {
  end_phase
  rm -f -- "${path_of[adoption]/<service>/$service}"
}
