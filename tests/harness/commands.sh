# shellcheck shell=bash
# Runs commands, and keeps their results for assertions.sh.

fail() {
  printf 'FAIL: %s\n' "$*" >&2
  exit 1
}

log() { printf '%4d s  %s\n' "$SECONDS" "$*"; }

# capture COMMAND…: runs a command, stores its output in $output and in $WORK/out, and returns its exit status.
# A test redefines this function to change how `run` and `expect` start a command, for example on another host.
capture() {
  local captured_status=0
  "$@" >"$WORK/out" 2>&1 || captured_status=$?
  output=$(tr -d '\0' <"$WORK/out")
  return "$captured_status"
}

# run COMMAND…: runs a command that may fail. Sets $code to its exit status and $output to its output.
run() {
  code=0
  capture "$@" || code=$?
}

# expect STATUS COMMAND…: runs a command like `run`, and asserts its exit status. STATUS may be a list, such as "0 3".
expect() {
  run "${@:2}"
  [[ " $1 " == *" $code "* ]] || fail "${*:2} exited with status $code, expected $1: $output"
}

# Prints the output of the last command, indented.
show_output() {
  if [[ -n $output ]]; then printf '          | %s\n' "${output//$'\n'/$'\n'          | }"; fi
}
