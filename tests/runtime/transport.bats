#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The script with which `herdc deploy` starts each command on a host.
load harness

KEPT=$HERD_ROOT/run/herd-shared.tar.gz

# start_command DIGEST FILE...: sends the files of $FAKE/sent, and runs run.sh.
start_command() {
  tar -C "$FAKE/sent" -cz "${@:2}" >"$FAKE/input"
  run_bash common/lists 'real env "${@:2}" sh "$1" run.sh <"$FAKE/input"' \
    "$repository/compiler/remote/scripts/start.sh" marker=started success=done mode=files \
    "parent=$HERD_ROOT/run" "digest=$1"
}

@test "a host keeps the shared files privately, and uses them only if they have the digest" {
  local digest
  mkdir "$HERD_ROOT/run"
  write_file "$FAKE/shared/run.sh" 'cat "${0%/*}/own"'
  write_file "$FAKE/sent/own" hello
  tar -C "$FAKE/shared" -czf "$FAKE/sent/shared.tar.gz" run.sh
  read -r digest _ < <(sha256sum "$FAKE/sent/shared.tar.gz")
  start_command "$digest" own
  assert_equal "$status$stdout" 75

  start_command '' own shared.tar.gz
  assert_equal "$stdout" $'started\nhello'
  assert_equal "$(stat --format %a "$KEPT")" 600
  start_command "$digest" own
  assert_equal "$stdout" $'started\nhello'

  echo >>"$KEPT"
  start_command "$digest" own
  assert_equal "$status$stdout" 75
}
