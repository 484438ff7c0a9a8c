# shellcheck shell=bash
# --- Logging and exit statuses ---

export LC_ALL=C
unset CDPATH # otherwise `cd` may print a path or choose another directory

readonly converged=0 failed=1 could_not_run=2 waiting=3

# Prints one line, with non-printable characters replaced by `?`.
print_line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}"
}

log_error() { print_line "${0##*/}: $*" >&2; }

# die STATUS MESSAGE...: prints an error and exits.
die() {
  log_error "${@:2}"
  exit "$1"
}

require_programs() {
  local program
  for program in curl jq; do
    command -v "$program" >/dev/null ||
      die "$could_not_run" "$program is not installed; this script requires curl and jq (Debian: apt-get install curl jq)"
  done
}
