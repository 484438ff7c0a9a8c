# shellcheck shell=bash
# Making the running container load new files.
import common/messages docker/client docker/containers service/containers service/secrets service/settings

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
  elif ! output=$(docker exec "$service" "${config_verify[@]}" 2>&1 </dev/null); then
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
  docker exec "${words[@]}" &>/dev/null </dev/null || docker_quiet exec --user=0 "${words[@]}"
}

# Logs the manual steps that the verification command prints. A server that pulls other files than these from git does.
show_manual_steps() {
  local line
  ((${#config_verify[@]} > 0)) || return 0
  while IFS= read -r line; do
    [[ $line == 'manual step: '* ]] || continue
    log "$line"
    manual_steps+=("${line#*: }")
  done < <(docker exec "$service" "${config_verify[@]}" 2>/dev/null </dev/null)
}
