#!/usr/bin/env bash
# Checks that the assertions of the integration tests and the scenarios fail when they should. Each group also has a
# case that passes. The hosts and Docker are fakes, so this test needs neither root nor the compiler.
# shellcheck disable=SC2016,SC2034,SC2317,SC2329 # the helpers use these variables and functions, and run these strings
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/sandbox.sh"

require python3
work_directory
ulimit -c 0 # one case crashes on purpose

# try COMMAND…: runs a command as run.sh runs a scenario, in a background subshell in which `set -e` applies. Sets
# $result to its exit status and $printed to its output. These functions avoid the assertions that they test.
try() {
  (
    scenario_pid=$BASHPID
    "$@"
  ) >"$WORK/printed" 2>&1 &
  result=0
  wait $! 2>/dev/null || result=$?
  printed=$(<"$WORK/printed")
}

passes() { # COMMAND…
  try "$@"
  ((result == 0)) || fail "$* failed: $printed"
}

fails() { # MESSAGE COMMAND…
  try "${@:2}"
  ((result != 0)) || fail "${*:2} passed: $printed"
  [[ $printed == *"$1"* ]] || fail "${*:2} failed without the message '$1': $printed"
}

prints() { # OUTPUT COMMAND…
  passes "${@:2}"
  [[ $printed == "$1" ]] || fail "${*:2} printed '$printed' instead of '$1'"
}

log "expect and the other assertions"
passes expect 3 sh -c 'exit 3'
passes expect "0 3" sh -c 'exit 3'
fails "exited with status 0, expected 1" expect 1 true
fails "exited with status 1, expected 0" expect 0 false
fails "exited with status 3, expected 0 13" expect "0 13" sh -c 'exit 3'

run echo one two
passes assert_output one two
fails "does not contain 'three'" assert_output one three
passes assert_matches '^one +two$'
fails "no line of the output matches" assert_matches '^two'
passes assert_equal "the value" a a
fails "mismatch in the value" assert_equal "the value" '*' a
passes assert_equal a a
fails "mismatch in the value" assert_equal a '*'
passes refute_output three
fails "the output contains 'two'" refute_output two
passes assert_empty "the files" true
fails "mismatch in the files" assert_empty "the files" echo file
fails "cannot list the files" assert_empty "the files" false

log "no test defines an assertion of the harness again"
definitions=$(grep -hoE '^(assert|refute|expect)\w*\(\)' "$harness"/*.sh)
if grep -rnwF --include='*.sh' --include='*.bash' --include='*.bats' --exclude-dir={golden,harness} \
  "$definitions" "$root/tests"; then
  fail "use the assertion of the harness, or choose another name"
fi

# The scenarios' helpers, with hosts that run their commands here and find only the programs in $WORK/bin.
# shellcheck source=/dev/null
source "$harness/scenario.sh"
# shellcheck source=/dev/null
source "$harness/deploy.sh"
machines=(ops100 ops110)
mkdir -p "$WORK"/{bin,monitor,workstation,ops100}
ln -s "$(command -v sh)" "$(command -v find)" "$WORK/bin/"
on() { env PATH="$WORK/bin" "${@:2}"; }
at_switch() { "$@"; }

log "expect on a host"
passes expect 3 ops100 sh -c 'exit 3'
fails "exited with status 3, expected 0" expect 0 ops100 sh -c 'exit 3'

log refused
passes refused denied sh -c 'echo denied; exit 1'
passes refused --status 2 --on ops100 --force sh -c 'echo pass --force >&2; exit 2'
fails "exited with status 139" refused denied sh -c 'echo denied; kill -SEGV $$'
fails "exited with status 127" refused no-such-command no-such-command
fails "exited with status 2" refused denied sh -c 'echo denied; exit 2'
fails "exited with status 0" refused denied sh -c 'echo denied'
fails "does not contain 'denied'" refused denied sh -c 'echo something else; exit 1'
fails "needs a message" refused "" sh -c 'exit 1'

log "the state of the hosts"
# compare COMMAND…: compares two results in arguments, where bash ignores the exit status.
compare() { assert_equal "the state" "$("$@")" "$("$@")"; }

# fake_docker PS INSPECT: installs a Docker client that runs these commands for `docker ps` and for any other call.
fake_docker() {
  printf '#!/bin/sh\nif [ "$1" = ps ]; then %s; else %s; fi\n' "$1" "$2" >"$WORK/bin/docker"
  chmod +x "$WORK/bin/docker"
}

prints "ops100 /web no-docker" inspect_containers ops100 web
fails "no server has a container of web" compare instances web

fake_docker 'echo web' 'echo fingerprint'
prints $'fingerprint\nops100 /db absent\nfingerprint\nops110 /db absent' instances web db
passes compare instances web
passes compare containers
fails "no server has a container of db" compare instances db

fake_docker 'echo web' 'exit 1'
fails "cannot inspect web on ops100" compare instances web
fails "cannot inspect web on ops100" compare container ops100 web
fails "cannot inspect zookeeper on ops100" compare containers

fake_docker 'exit 1' 'echo fingerprint'
fails "cannot list the containers on ops100" compare instances web

prints "$WORK/missing absent" list_files ops100 "$WORK/missing"
on_lost_host() {
  on() { return 1; }
  "$@"
}
fails "cannot run a command on ops100" on_lost_host compare instances web
fails "cannot list the files on ops100" on_lost_host compare snapshot

fails "cannot count the API calls" compare mutating_calls
echo 'Calling POST /containers/create' >"$WORK/ops100/dockerd.log"
prints 1 mutating_calls
fails "cannot list the failed requests" assert_no_failed_request

log assert_no_data_loss
addresses() { :; } # there are no members to read the writes from
sleep() { :; }

# judge_writes AGES OPTION…: runs `assert_no_data_loss` on writes that were acknowledged AGES seconds ago. Three members
# are up, and lose their leader after the last write.
judge_writes() {
  local now=$EPOCHSECONDS age counter=0
  for age in $1; do
    echo "$((now - age)) $((++counter))"
  done >"$WORK/monitor/acknowledged"
  printf '%s\n' "1 a leader 0" "1 b follower 0" "1 c follower 0" "$((now - ${age-0})) a electing 1" \
    >"$WORK/monitor/members"
  env sleep 60 &
  monitor_pid=$!
  assert_no_data_loss "${@:2}"
}

passes judge_writes "3 2 1" --min-members 3
fails "the limit is 60 s" judge_writes 3600
fails "the limit is 60 s" judge_writes "200 1"
passes judge_writes "200 1" --max-gap 600
fails "no write was acknowledged" judge_writes ""
fails "only 3 members were up" judge_writes "3 2 1" --min-members 4

log passed
