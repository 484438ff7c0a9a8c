# shellcheck shell=bash
# Services that run once, such as one that initializes a volume. They need no field of their own, as in Compose.
import common/paths common/project docker/containers docker/images host/records
import service/containers service/definition service/image service/phase service/settings service/stop

# The next two functions tell the kind of the check from the definition and the image.
has_request_check() { [[ " ${flags[*]}" == *' --label=org.herdc.check='* ]]; }

has_command_check() {
  [[ -z ${flag_value['no-healthcheck']-} ]] &&
    [[ -n $health_command${flag_value['health-cmd']-}${image_details[$image_id.has_check]-} ]]
}

# Tests for the official image of a database with a volume. Without one, it may only run a client.
is_database_server() {
  local flag
  ((${#data_versions[@]} > 0)) || return 1
  for flag in "${flags[@]}"; do
    if [[ $flag == --mount=* && $flag != *,readonly* && $flag != *"source=$state_root/"* ]]; then
      return 0
    fi
  done
  return 1
}

# Tests whether the service may be one that runs once: Docker does not restart it after a success, and it has neither a
# port nor a health check, and is no database with a volume.
may_complete() {
  [[ ${flag_value[restart]-} =~ ^(no|on-failure(:[0-9]+)?)$ ]] || return 1
  [[ -z ${flag_value[publish]-}${flag_value[expose]-}${host_network_ports[*]} ]] || return 1
  ! has_request_check && ! has_command_check && ! is_database_server
}

# has_completed ID: tests whether an inspected container of such a service has done its work.
has_completed() { may_complete && has_finished "$1" && ! is_adopting_running_container && ! is_kept_stopped; }

# Tests for an unfinished adoption of a container that was running, so that its successor must keep running too.
is_adopting_running_container() { grep -qs ' running$' "$owners/$deployment/adopted/$service"; }

# Tests whether the container that is being replaced has completed, so that its successor is expected to.
has_previous_completed() {
  local role=$service.prev
  if is_adoption_unfinished; then
    role=$service.pre-herd
  fi
  may_complete && exists "$role" && inspect_role "$role" && has_finished "$REPLY"
}
