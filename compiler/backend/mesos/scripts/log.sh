# shellcheck shell=bash
# --- Logging and exit statuses ---

# In the C locale, strings are bytes.
export LC_ALL=C

# Ignore the caller's environment: the agent and apt must be able to read new files, and `cd` must be silent.
umask 022
unset CDPATH

# Exit statuses, the same as in core/lib.sh.
readonly converged=0 failed=1 could_not_run=2 waiting=3

mode=up
result=$converged
quiet=yes # cleared by the first message

# Prints one line, with non-printable characters replaced by `?`.
print_line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # the reader may have closed the pipe
}

log_error() { print_line "${0##*/}: $*" >&2; }

# finish STATUS: exits deliberately. at_exit reports any other exit as a failure.
finish() {
  trap - EXIT
  exit "$1"
}

# die STATUS MESSAGE...: prints an error and exits.
die() {
  log_error "${@:2}"
  finish "$1"
}

step='inspecting this host' # the current step, for the message of at_exit

log() {
  quiet=''
  if [[ $mode != status ]]; then print_line "$host: $*"; fi
}

# begin_change MESSAGE...: reports a change. Returns 0 if the caller should apply it, and 1 in a dry run.
begin_change() {
  step=$*
  log "$*"
  [[ $mode == up ]]
}

manual_step() {
  log "manual step: $*"
  result=$waiting
}
