# shellcheck shell=bash
# Running the commands of Docker whose output or duration a container controls, such as `exec`, `run` and `logs`. The
# functions return the status of the command, or `over_limit`.
import common/untrusted

readonly command_seconds=600 # the limit for a command that the user has configured, which may be slow

# container_lines SECONDS PATTERN ARG...: runs docker, and prints the lines of its standard output that match PATTERN.
container_lines() { docker_within "$1" "${@:3}" 2>/dev/null | accept_lines "$2"; }

# container_message SECONDS ARG...: runs docker without input, and prints the end of its output and its errors.
container_message() { docker_within "$@" 2>&1 </dev/null | accept_message; }

# container_first_line SECONDS ARG...: runs docker without input, and prints the first line of its output or its errors.
container_first_line() { docker_within "$@" 2>&1 </dev/null | accept_first_line; }

# docker_within SECONDS ARG...: runs docker with a time limit. `docker run` passes the first signal on to its container,
# which can ignore it, so the container gets a name by which it is removed.
docker_within() {
  local seconds=$1 command=$2 name='' status=0 start=$SECONDS
  local -a limits=(--kill-after=5 "$seconds")
  if [[ $command == run ]]; then
    name=herd-temporary-$BASHPID-$RANDOM
  fi
  # `timeout` reacts to signals that the script ignores during a commit or a rollback. It then needs its own process
  # group, which Ctrl-C does not reach.
  if [[ $(trap -p INT) != "trap -- '' "* ]]; then
    limits=(--foreground "${limits[@]}")
  fi
  timeout "${limits[@]}" docker "$command" ${name:+"--name=$name"} "${@:3}" || status=$?
  if ((status == 125 && SECONDS - start >= ${seconds%.*})); then
    status=$over_limit # with --kill-after, Rust's timeout returns the status of an error of docker
  fi
  ((status == over_limit || status == 128 + 9)) || return "$status"

  if [[ -n $name ]]; then
    docker rm --force --volumes "$name" &>/dev/null || true
  fi
  echo "the command was killed, or has not finished within $seconds s" >&2
  return "$over_limit"
}
