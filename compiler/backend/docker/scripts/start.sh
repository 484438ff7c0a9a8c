# shellcheck shell=bash
# --- starting a container ------------------------------------------------------------------------------------
#
# When the power fails while docker is starting a container, docker comes back holding its ports for a container that is
# gone, and refuses to start it (moby/libnetwork issue 1790). It forgets them when it is restarted.

start_container() { # NAME
  local answer
  answer=$(docker start "$1" 2>&1 >/dev/null) && return 0 # said, since in a trap a bare `return` gives the code from before the trap
  cat -v <<<"$answer" >&2
  # The boot unit retries this exit status. A failed replacement is rolled back and is not retried.
  if [[ $answer == *'cannot assign requested address'* && -z $stopped_old$adopted ]]; then
    give_up_status=$could_not_run
    stop_with "$could_not_run" "container $1 publishes a port on an address that this host does not have"
  fi
  [[ $answer =~ :([0-9]+)' failed: port is already allocated' ]] || return 1
  ! is_published "${BASH_REMATCH[1]}" && restart_docker "${BASH_REMATCH[1]}" && quietly start "$1"
}

is_published() { [[ -n $(docker ps --quiet --filter "publish=$1") ]]; }

restart_docker() { # PORT
  local reason="docker holds port $1 for a container that is gone, until it is restarted"
  if [[ $(docker info --format '{{.LiveRestoreEnabled}}') != true ]]; then
    complain "$reason, and without live-restore all containers of this machine stop with it: \`service docker restart\` when they may, then run me again"
    return 1
  fi
  say "$reason: restarting docker; what runs here runs on"
  # Without the lock: where no systemd is, the new dockerd would inherit it, and have it for as long as it runs.
  (exec {lock}>&- && service docker restart >/dev/null </dev/null) || return 1
  docker_answers
}

docker_answers() {
  local tries
  for tries in {1..60}; do
    ! ask_docker >/dev/null || return 0
    sleep 1
  done
  complain "docker does not answer, after $tries tries"
  return 1
}
