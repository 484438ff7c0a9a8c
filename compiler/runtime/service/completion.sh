# shellcheck shell=bash
# Services that run once, such as one that initializes a volume. They declare `completes`.
import common/paths docker/containers
import service/containers service/phase service/settings service/stop

may_complete() { [[ -n $completes ]]; }

# has_completed ID: tests whether an inspected container of such a service has done its work.
has_completed() { may_complete && has_finished "$1" && ! is_adopting_running_container && ! is_kept_stopped; }

# Tests for an unfinished adoption of a container that was running, so that its successor must keep running too.
is_adopting_running_container() { grep -qs ' running$' "${path_of[adopted]}/$service"; }

# Tests whether the container that is being replaced has completed, so that its successor is expected to.
has_previous_completed() {
  local role=$service.prev
  if is_adoption_unfinished; then
    role=$service.pre-herd
  fi
  may_complete && exists "$role" && inspect_role "$role" && has_finished "$REPLY"
}
