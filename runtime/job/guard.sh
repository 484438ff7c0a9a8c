# shellcheck shell=bash
# A job with `guards`, which decides whether the services may start on some volumes. The standard library uses one to
# refuse an empty volume that has backups, and to give the backups to the current copy of the data.
#
# Its success describes the volumes as they were, so it runs again after each change of the job, and on request.
import service/container/options service/container/settings

is_guard() { ((${#guarded_volumes[@]} > 0)); }

# Returns in REPLY the further argument of this run: --claim after a move, or --init if --init-volume names a guarded
# volume. Fails if there is none.
find_guard_argument() {
  local name
  is_guard || return 1
  if [[ -n ${options[claim]} ]]; then
    REPLY=--claim
    return 0
  fi
  for name in "${guarded_volumes[@]}"; do
    if is_given_up "$name"; then
      REPLY=--init
      return 0
    fi
  done
  return 1
}
