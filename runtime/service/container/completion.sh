# shellcheck shell=bash
# Services that run once, such as one that initializes a volume. They declare `completes`.
import common/files common/paths docker/containers docker/restarts service/container/containers service/container/phase
import service/container/settings service/container/stop

may_complete() { [[ -n $completes ]]; }

# has_completed ID: tests whether an inspected container of such a service has done its work.
has_completed() {
  local id=$1
  seems_completed "$id" || return 1
  is_completion_recorded "$id" || ! may_have_been_shut_down "$id"
}

# seems_completed ID: does the same, but trusts an exit from before the last start of dockerd.
seems_completed() { may_complete && has_finished "$1" && ! is_adopting_running_container && ! is_kept_stopped; }

# is_completion_recorded ID
is_completion_recorded() { has_contents "${path_of[completed]/<service>/$service}" "$1 ${container[$1.finished]}"; }

# record_completion ID: keeps a container that has completed from running again after a restart of dockerd. Without the
# record it merely runs once more, so a failure is ignored.
record_completion() {
  local id=$1
  if [[ -O ${path_of[records]} ]] && ! is_completion_recorded "$id"; then
    write_durably "${path_of[completed]/<service>/$service}" 0644 "$id ${container[$id.finished]}" || true
  fi
}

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
