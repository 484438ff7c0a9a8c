# shellcheck shell=bash disable=SC2154
# The assertions of all shell tests. test_assertions.sh checks that each can fail.
#
# `fail MESSAGE` and $output come from commands.sh, or for bats from tests/runtime/harness.bash. There, `fail` returns
# instead of exiting.

# assert_output STRING…: asserts that the output of the last command contains each string.
assert_output() {
  local string
  for string in "$@"; do
    [[ $output == *"$string"* ]] || fail "the output does not contain '$string': $output" || return
  done
}

# refute_output STRING: asserts that it does not contain the string.
refute_output() { [[ $output != *"$1"* ]] || fail "the output contains '$1': $output"; }

# assert_matches REGEX: asserts that a line of the last output matches an extended regular expression.
assert_matches() { grep -qE -- "$1" <<<"$output" || fail "no line of the output matches '$1': $output"; }

# assert_equal [LABEL] EXPECTED ACTUAL: bats names the line of a failure, so only its tests leave out the label.
assert_equal() {
  if (($# == 2)); then
    set -- "the value" "$@"
  fi
  [[ $2 == "$3" ]] || fail "mismatch in $1 (< expected, > actual): $(diff <(printf '%s\n' "$2") <(printf '%s\n' "$3"))"
}

# assert_empty LABEL COMMAND…: asserts that a command succeeds and prints nothing to standard output.
assert_empty() {
  local printed
  printed=$("${@:2}") || fail "cannot list $1: ${*:2} exited with status $?" || return
  assert_equal "$1" "" "$printed"
}
