# shellcheck shell=bash
# --- Logging and exit statuses ---

# In the C locale, strings are bytes, and `printf %q` escapes every byte that is not printable ASCII.
export LC_ALL=C

# Exit statuses, shared by all scripts.
readonly converged=0 failed=1 could_not_run=2 waiting=3

# Prints one line, with non-printable characters replaced by `?`.
print_line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # the reader may have closed the pipe
}

log_error() { print_line "${0##*/}: $*" >&2; }

# die STATUS MESSAGE...: prints an error and exits.
die() {
  log_error "${@:2}"
  exit "$1"
}

# Runs docker, discards its standard output, and escapes non-printable characters in its errors.
docker_quiet() { docker "$@" 2>&1 >/dev/null | { cat -v >&2 || true; }; }

# Prints the engine's version. The timeout catches a hung dockerd, which accepts connections but never responds.
docker_version() { timeout 20 docker version --format '{{.Server.Version}}' 2>&1 </dev/null; }

require_docker() {
  local output
  command -v docker >/dev/null || die "$could_not_run" "Docker is not installed on this host"
  output=$(docker_version) || die "$could_not_run" "Docker is not responding: ${output:-the request timed out; see the log of dockerd}"
}
