# shellcheck shell=bash
# The checks of the outcomes of a service: its `checks`, and the built-in ones of its volumes.
import common/outcomes common/paths common/untrusted docker/answers docker/containers docker/volumes host/space
import service/containers service/mounts service/secrets service/settings service/volumes

readonly max_check_message_bytes=500

drift_status=''  # is set only during run_drift_check, and makes run_check skip the other checks
drift_message='' # why the check `drift` has failed

# Runs all checks of the service. Its container, if it has one, must have been inspected.
check_service_outcomes() {
  local id=${id_of[$service]-}
  check_volume_space
  [[ ${container[$id.state]-} == running ]] || return 0 # any other state is reported as its health
  check_mounts "$id"
  declared_checks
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

# run_check NAME SECONDS COMMAND...: runs an entry of `checks` in the container. The script's `declared_checks` calls
# this.
run_check() {
  local name=$1 seconds=$2 id=${id_of[$service]} marker=HERD_CHECK=$BASHPID-$RANDOM$RANDOM line message='' status=0
  [[ -z $drift_status || $name == drift ]] || return 0
  line=$(container_first_line "$seconds" exec "--env=$marker" "$id" "${@:3}") || status=$?
  if ((status == over_limit)); then
    kill_marked_processes "$id" "$marker"
    message="it was killed, or has not finished within $seconds s"
  elif ((status != 0)); then
    message=$(hide_secrets <<<"${line:-it exited with status $status, and printed nothing}")
  fi
  if [[ -n $drift_status ]]; then
    drift_status=$status drift_message=${message::max_check_message_bytes}
  else
    report_check "$service" "$name" '' "${message::max_check_message_bytes}"
  fi
}

# Runs the check `drift`, with which a program reports that it differs from its definition. Returns its status, or 0 if
# there is none, and sets `drift_message`.
run_drift_check() {
  local status
  drift_status=0
  declared_checks
  status=$drift_status drift_status=''
  return "$status"
}

# kill_marked_processes ID VARIABLE=VALUE: kills the processes of a container that have this in their environment.
# Docker leaves a command running when its client ends, so a check that hangs would pile up.
kill_marked_processes() {
  local namespace=$system_root/proc/${container[$1.pid]}/ns/pid marker=$2 file process
  while read -r file; do
    process=${file%/environ}
    if [[ $process/ns/pid -ef $namespace ]]; then
      kill -s KILL "${process##*/}" 2>/dev/null || true
    fi
  done < <(timeout --kill-after=1 5 grep -lzxF -- "$marker" "$system_root"/proc/[0-9]*/environ 2>/dev/null)
}
