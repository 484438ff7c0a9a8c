# shellcheck shell=bash
# --- Starting a container ---
#
# After a power failure during a container start, Docker can keep the ports of a container that no longer exists, and
# refuses to start the container (moby/libnetwork issue 1790). Restarting dockerd releases the ports.

start_container() { # NAME
  local output
  output=$(docker start "$1" 2>&1 >/dev/null) && return 0 # in a trap, a bare `return` would use an earlier status
  cat -v <<<"$output" >&2
  # The boot unit retries this exit status. A failed replacement is rolled back and is not retried.
  if [[ $output == *'cannot assign requested address'* && -z $stopped_old$adopted ]]; then
    abort_status=$could_not_run
    die "$could_not_run" "container $1 publishes a port on an address that this host does not have"
  fi
  [[ $output =~ :([0-9]+)' failed: port is already allocated' ]] || return 1
  ! is_published "${BASH_REMATCH[1]}" && restart_docker "${BASH_REMATCH[1]}" && docker_quiet start "$1"
}

is_published() { [[ -n $(docker ps --quiet --filter "publish=$1") ]]; }

restart_docker() { # PORT
  local reason="Docker still reserves port $1 for a container that no longer exists"
  if [[ $(docker info --format '{{.LiveRestoreEnabled}}') != true ]]; then
    log_error "$reason. Live restore is off, so restarting Docker stops all containers on this host; run \`service docker restart\` when that is acceptable, then run this script again"
    return 1
  fi
  log "$reason; restarting Docker (running containers are not affected)"
  # Close the lock first: without systemd, the new dockerd would inherit it and hold it until it exits.
  (exec {lock}>&- && service docker restart >/dev/null </dev/null) || return 1
  wait_for_docker
}

wait_for_docker() {
  local tries
  for tries in {1..60}; do
    ! docker_version >/dev/null || return 0
    sleep 1
  done
  log_error "Docker is not responding after $tries attempts"
  return 1
}
