#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031
# The harness itself: its assertions can fail, and a failure in a row is not lost.
load harness

check_fails() {
  if eval "$1" 2>/dev/null; then
    fail "this has passed: $1"
  fi
}

@test "each assertion can fail" {
  run_bash common/messages 'sync; log hello; exit 3'
  each_row check_fails <<'END'
    assert_status 0
    assert_output bye hello
    refute_output hello
    assert_equal a '?'
    assert_file "$FAKE/missing" ''
    refute_file "$FAKE/calls"
    assert_called 'docker *'
    refute_called sync
    assert_containers web:running:no:web:1
END
}

check_listed() { # PATH VERDICT
  local verdict=listed
  write_file "$GENERATED/write.sh" 'real sleep 0.02 # the clock of the file system ticks slowly' \
    'install -D /dev/null "$HERD_ROOT$1"'
  run_script write.sh "$1" 2>/dev/null || verdict=unlisted
  assert_equal "0 $2" "$status $verdict"
  rm "$HERD_ROOT$1"
}

@test "a run fails if it leaves a file that the table of the layout lacks" {
  each_row check_listed <<'END'
    /var/lib/herd/state/web.images    | listed
    /var/lib/herd/config/web.prev/a/b | listed
    /srv/data/file                    | listed
    /var/lib/herd/state/web.other     | unlisted
    /var/lib/herd/owners/shop/other   | unlisted
    /run/herd/other.lock              | unlisted
    /etc/other                        | unlisted
    /srv/.herd-other                  | unlisted
END
}

check_early_failure() {
  [[ $1 == good && $2 == '' && $3 == 'a|b' ]]
  true
}

@test "a table names each row that fails, even if that is not its last command" {
  each_row check_early_failure 2>"$FAKE/errors" <<'END' &
    bad  |  | a|b
    good | | a|b
END
  wait "$!" || status=$? # `run` would turn off errexit in the rows
  output=$(<"$FAKE/errors")
  assert_status 1
  assert_output 'in the row:     bad '
  refute_output 'in the row:     good'
}
