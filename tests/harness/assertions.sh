# shellcheck shell=bash
# Runs commands and checks their results. sandbox.sh sources this file for the integration tests and the scenarios.
# tests/harness/test_assertions.sh checks that each assertion can fail.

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

# assert_output STRING…: asserts that the output of the last command contains each string.
assert_output() {
  local string
  for string in "$@"; do
    [[ $output == *"$string"* ]] || fail "the output does not contain '$string': $output"
  done
}

# assert_matches REGEX: asserts that a line of the last output matches an extended regular expression.
assert_matches() { grep -qE -- "$1" <<<"$output" || fail "no line of the output matches '$1': $output"; }

# assert_equal LABEL EXPECTED ACTUAL
assert_equal() {
  [[ $2 == "$3" ]] || fail "mismatch in $1 (< expected, > actual): $(diff <(printf '%s\n' "$2") <(printf '%s\n' "$3"))"
}

# assert_empty LABEL COMMAND…: asserts that a command succeeds and prints nothing to standard output.
assert_empty() {
  local printed
  printed=$("${@:2}") || fail "cannot list $1: ${*:2} exited with status $?"
  assert_equal "$1" "" "$printed"
}
