# shellcheck shell=bash
# Making the running container load new files.
import common/messages common/untrusted docker/answers docker/containers service/container/containers
import service/container/settings service/inputs/secrets

manual_steps=() # for the report

# Sends the reload signal, and verifies the reload. Returns 2 if the signal cannot be sent, and 1 if the reload fails.
reload_service() {
  local id=${id_of[$service]} started output
  # Before the signal, because Docker can restart a crashed process before `docker exec` returns.
  reinspect_container "$id" || return 2
  started=${container[$id.started]}
  send_reload_signal || return 2

  if ((${#config_verify[@]} == 0)); then
    sleep "$settle_seconds" # without a verification command, the process only has to keep running
    reinspect_container "$id" && is_running "$id" && [[ ${container[$id.started]} == "$started" ]] || return 1
  elif ! output=$(container_message "$command_seconds" exec "$service" "${config_verify[@]}"); then
    printf '%s\n' "$output" | hide_secrets | tail -n 10 | log_quoted
    return 1
  fi
  forget_details "$id" # await_health must see the state after the reload
}

# `docker kill` is avoided because it disables the restart policy until the next start. The container's own user is
# tried first, because root cannot signal the process if capabilities were dropped.
send_reload_signal() {
  # shellcheck disable=SC2016 # the shell in the container expands it
  local -a words=("$service" /bin/sh -c 'kill -s "$1" 1' sh "${config_reload#SIG}")
  container_message 30 exec "${words[@]}" >/dev/null || container_message 30 exec --user=0 "${words[@]}" | cat -v >&2
}

# Logs the manual steps that the verification command prints. A server that pulls other files than these from git does.
show_manual_steps() {
  local line
  ((${#config_verify[@]} > 0)) || return 0
  while IFS= read -r line; do
    log "$line"
    manual_steps+=("${line#*: }")
  done < <(container_lines "$command_seconds" 'manual step: .*' exec "$service" "${config_verify[@]}" </dev/null |
    accept_message)
}
