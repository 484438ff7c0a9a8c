# shellcheck shell=bash
# Running the command of a check in a container, so that it does not outlive its time limit.
import common/paths common/untrusted docker/containers

# run_in_container READER ID SECONDS COMMAND...: runs a command in an inspected container, and returns its output in
# REPLY. READER is a function of answers.sh, such as container_message. The status is the command's, or `over_limit`.
run_in_container() {
  local reader=$1 id=$2 seconds=$3 marker=HERD_CHECK=$BASHPID-$RANDOM$RANDOM status=0
  REPLY=$("$reader" "$seconds" exec "--env=$marker" "$id" "${@:4}") || status=$?
  if ((status == over_limit)); then
    kill_marked_processes "$id" "$marker"
  fi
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

# health_command_of ID ARRAY_NAME: fills an array with the command that Docker runs as the health check of an inspected
# container. Source: cmdProbe.run in moby's daemon/health.go.
health_command_of() {
  local id=$1
  local -n health_words=$2
  local -a test shell
  container_list "$id" check_test test
  if [[ ${test[0]-} == CMD-SHELL ]]; then
    container_list "$id" shell shell
    if ((${#shell[@]} == 0)); then
      shell=(/bin/sh -c)
    fi
  fi
  health_words=("${shell[@]}" "${test[@]:1}")
}
