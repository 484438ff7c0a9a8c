# shellcheck shell=bash
# What a restart of dockerd has done to a container.
#
# Without live restore, dockerd stops all containers when it ends. It does not mark them, so a program that exits with
# status 0 on SIGTERM seems to have finished. Only the next dockerd can report such an exit, because the API is closed
# first. Source: killWithSignal in moby's daemon/kill.go, and cmd/dockerd/daemon.go.
import common/paths docker/client docker/containers

# may_have_been_shut_down ID: tests whether the end of dockerd may have stopped an inspected container that has exited.
may_have_been_shut_down() {
  local finished=${container[$1.finished]}
  was_written_since "$dockerd_pid_file" "$finished" || return 1
  if was_written_since "${path_of[daemon_json]}" "$finished"; then
    return 0 # live restore may have been off at that time
  fi
  ! docker_setting LiveRestoreEnabled || [[ $REPLY != true ]]
}

# was_written_since FILE TIME: a file from the future does not count, because the clock has been corrected since.
was_written_since() { [[ -e $1 && -n $(find -H "$1" -newermt "$2" ! -newermt now) ]]; }
