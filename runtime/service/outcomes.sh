# shellcheck shell=bash
# The checks of the outcomes of a service: its `checks`, and the built-in ones of its volumes.
import common/outcomes common/paths common/untrusted docker/answers docker/checks docker/containers docker/volumes
import host/space service/container/completion service/container/containers service/container/settings
import service/inputs/secrets service/network/unreferenced service/volumes/contents service/volumes/disk_guards
import service/volumes/mounts service/volumes/volumes

readonly max_check_message_bytes=500

check_message='' # why the last command of execute_check has failed

# Runs all checks of the service. Its container, if it has one, must have been inspected.
check_service_outcomes() {
  local id=${id_of[$service]-}
  check_disks
  check_volume_space
  check_volume_contents
  report_unreferenced_connections
  if [[ -n $id ]] && has_completed "$id"; then # it may have outlasted its deployment
    record_completion "$id"
  fi
  [[ ${container[$id.state]-} == running ]] || return 0 # any other state is reported as its health
  check_mounts "$id"
  check_guards "$id"
  declared_checks
}

# Reports each missing disk that no guard protects, and records those that a deployment has not.
check_disks() {
  local path
  local -a paths
  data_paths paths disk_path
  for path in "${paths[@]}"; do
    if find_missing_disk "$path"; then
      report_check "$service" mount "$path" "$REPLY"
    elif [[ -O ${path_of[records]} ]] && exists "$service"; then
      (record_disk "$path") || true # a full disk must not prevent a status
    fi
  done
}

# check_guards ID: reports a data disk without which Docker would start an inspected container.
check_guards() {
  local path message
  find_unguarded_path "$1" || return 0
  path=$REPLY
  message="$service would start even if the disk of $path were missing; deploy it again to prevent that"
  report_forecast "$service" guard "$path" "$message"
}

# Checks the space of each volume that the service or the job writes to.
check_volume_space() {
  local i storage
  for i in "${!volume_storage[@]}"; do
    storage=${volume_storage[i]}
    [[ -n ${volume[$i.is_writable]} ]] || continue
    if [[ ${volume[$i.type]} != named ]]; then
      check_space "$service" "$storage"
    elif inspect_volumes "$storage"; then
      check_space "$service" "${docker_volume[$storage.mountpoint]}"
    fi
  done
}

# run_check NAME SECONDS COMMAND...: reports an entry of `checks`. The script's `declared_checks` calls this.
run_check() {
  execute_check "${@:2}" || true
  if [[ $check_message == 'warning: '?* ]]; then
    report_forecast "$service" "$1" '' "${check_message#warning: }"
  else
    report_check "$service" "$1" '' "$check_message"
  fi
}

# Works like execute_check for the `drift_check`, and succeeds if there is none.
run_drift_check() {
  ((${#drift_check[@]} > 0)) || return 0
  execute_check "${drift_check[@]}"
}

# execute_check SECONDS COMMAND...: runs a command in the container, sets `check_message`, and returns its status.
execute_check() {
  local seconds=$1 line status=0
  check_message=''
  run_in_container container_first_line "${id_of[$service]}" "$seconds" "${@:2}" || status=$?
  line=$REPLY
  if ((status == over_limit)); then
    check_message="it was killed, or has not finished within $seconds s"
  elif ((status != 0)); then
    line=$(hide_secrets <<<"${line:-it exited with status $status, and printed nothing}")
    check_message=${line::max_check_message_bytes}
  fi
  return "$status"
}
