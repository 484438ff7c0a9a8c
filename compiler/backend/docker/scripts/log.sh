# shellcheck shell=bash
# --- Errors and calls of Docker ---

# The CPU architecture of this machine, by Docker's name for it.
case $HOSTTYPE in
  x86_64*) architecture=amd64 ;;
  aarch64*) architecture=arm64 ;;
  *) architecture=$HOSTTYPE ;;
esac

# die STATUS MESSAGE...: prints an error and exits.
die() {
  log_error "${@:2}"
  exit "$1"
}

# Runs docker, discards its standard output, and escapes non-printable characters in its errors.
docker_quiet() { docker "$@" 2>&1 >/dev/null | { cat -v >&2 || true; }; }

# cached KEY COMMAND...: sets `answer` to the output of a command. The scripts of one probe change nothing, so they share
# the answers of successful commands, in files whose paths start with $HERD_CACHE.
answer=''
cached() {
  [[ -z ${HERD_CACHE-} ]] || ! IFS= read -r -d '' answer 2>/dev/null <"$HERD_CACHE.${1//\//%}" || return 0
  answer=$("${@:2}") || return 1
  remember "$1" "$answer"
}

remember() { [[ -z ${HERD_CACHE-} ]] || printf '%s\0' "$2" 2>/dev/null >"$HERD_CACHE.${1//\//%}" || true; } # KEY ANSWER

# Prints the engine's version. The timeout catches a hung dockerd, which accepts connections but never responds.
docker_version() { timeout 20 docker version --format '{{.Server.Version}}' 2>&1 </dev/null; }

require_docker() {
  if ! command -v docker >/dev/null; then
    ! command -v dockerd >/dev/null || die "$could_not_run" "the Docker client is not installed on this host; on Debian 13, install docker-cli"
    die "$could_not_run" "Docker is not installed on this host"
  fi
  cached version docker_version || die "$could_not_run" "Docker is not responding: ${answer:-the request timed out; see the log of dockerd}"
}
