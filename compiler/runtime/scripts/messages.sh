# shellcheck shell=bash
# --- Messages and exit statuses ---

# In the C locale, strings are bytes, and `printf %q` escapes every byte that is not printable ASCII.
export LC_ALL=C

readonly converged=0 failed=1 could_not_run=2 waiting=3

# Prints one line, with non-printable characters replaced by `?`.
print_line() {
  local text=$*
  printf '%s\n' "${text//[![:print:]]/?}" || true # the reader may have closed the pipe
}

log_error() { print_line "${0##*/}: $*" >&2; }
