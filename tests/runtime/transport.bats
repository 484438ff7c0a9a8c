#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The host's side of a session, from its start script to the forks. tools/ssh/session.h describes the frames.
load harness
load deploy

KEPT=$HERD_ROOT/run/herd-shared.tar.gz
RELEASE=aaaaaaaaaaaaaaaa

setup() {
  new_locked_host
  cp "$repository/tools/ssh/scripts/session.pl" "$WORK/"
}

# open_session: starts a session with the files of $WORK. Sets `has_sent_shared` to `yes` or the empty string.
open_session() {
  local archive=$FAKE/shared.tar.gz digest
  if [[ ! -e $archive ]]; then
    tar -C "$WORK" -czhf "$archive" session.pl tree/{machines,runtime}
  fi
  read -r digest _ < <(sha256sum "$archive")
  rm -f "$FAKE"/{requests,answers}
  mkfifo "$FAKE"/{requests,answers}
  BASH_ENV=$repository/tests/runtime/stubs.bash PATH=$FAKE/bin:$stub_programs:$REAL_PATH \
    marker=started parent=${KEPT%/*} size=$(stat --format=%s "$archive") digest=$digest \
    sh "$repository/tools/ssh/scripts/start_session.sh" tree/machines/deploy.sh \
    <"$FAKE/requests" >"$FAKE/answers" 2>"$FAKE/session.log" 3>&- 4>&- &
  session=$!
  exec {requests}>"$FAKE/requests" {answers}<"$FAKE/answers"

  read -r -u "$answers" _ # the marker
  receive
  has_sent_shared=''
  if [[ $frame_type == missing ]]; then
    has_sent_shared=yes
    cat "$archive" >&"$requests"
    receive
  fi
  assert_equal ready "$frame_type"
}

disconnect() { exec {requests}>&- {answers}<&-; }

close_session() {
  disconnect
  wait "$session"
}

# send TYPE ID [PART...]: each part of `run` ends with a NUL byte, and the others are separated by one.
send() {
  printf '%s\0' "${@:3}" >"$FAKE/payload"
  if [[ $1 != run ]]; then
    truncate --size=-1 "$FAKE/payload"
  fi
  { echo "$1 $2 $(stat --format=%s "$FAKE/payload")" && cat "$FAKE/payload"; } >&"$requests"
}

receive() {
  local size
  read -r -t 60 -u "$answers" frame_type frame_id size || fail "the session has ended: $(<"$FAKE/session.log")"
  payload=''
  if ((size > 0)); then
    LC_ALL=C read -r -N "$size" -u "$answers" payload
  fi
}

# request ID OPERATION [ARG...]
request() {
  send run "$1" shop shop::ID ops1 mine "${@:2}"
  send input "$1"
}

# await ID: sets `status`, `stdout`, `stderr` and `output`. Fails if another command ends first.
await() {
  stdout='' stderr=''
  while receive && [[ $frame_type != exit ]]; do
    case $frame_type:$frame_id in
      output:"$1") stdout+=$payload ;;
      errors:"$1") stderr+=$payload ;;
    esac
  done
  assert_equal "$1" "$frame_id"
  status=$payload output=$stdout$stderr
}

# write_release_script NAME MODULE CODE: a script of the release, which starts like a generated one.
write_release_script() {
  mkdir -p "$RELEASES/$RELEASE" "$RELEASES/services"
  cp -a "$GENERATED"/{runtime,project.conf,hosts.conf} "$RELEASES/$RELEASE/"
  write_file "$RELEASES/$RELEASE/core/$1.sh" 'set -euo pipefail' \
    'declare -F import >/dev/null || source "${BASH_SOURCE[0]%/*}/../runtime/import.sh"' "import $2" "$3"
}

@test "a host keeps the shared files privately, and uses them only if they have the digest" {
  open_session
  close_session
  assert_equal 'yes 600' "$has_sent_shared $(stat --format %a "$KEPT")"
  open_session
  close_session
  assert_equal '' "$has_sent_shared"

  echo >>"$KEPT"
  open_session
  close_session
  assert_equal yes "$has_sent_shared"
}

@test "each command has its own files, streams and status" {
  open_session
  send file 1 1/tree/tool.sh 644 'cat "$HERD_SECRETS/key" "$HERD_SECRETS/../tree/machines/copy.sh"; exit 3'
  send file 1 1/secrets/key 600 hunter22
  send link 1 tree/machines/deploy.sh 1/tree/machines/copy.sh
  request 1 run_script tool.sh
  await 1
  assert_status 3
  assert_output '********' deploy_main

  request 2 run_script tool.sh
  await 2
  assert_status 127
  send link 3 missing 3/file
  request 3 identify
  await 3
  assert_equal 2 "$status$stdout"
  assert_output 'cannot write'

  on_docker 'load*' 'cat >"$FAKE/loaded"; exit'
  send run 4 shop shop::ID ops1 mine load "$RELEASE"
  send input 4 'an '
  send input 4 archive
  send input 4
  await 4
  assert_equal 'an archive' "$(<"$FAKE/loaded")"
  close_session
}

@test "commands run at once, and finish after the connection is lost; then the secrets are deleted" {
  mkfifo "$FAKE/gate"
  write_release_script slow service/main 'read -r <"$FAKE/gate"; echo log; cp "$HERD_SECRETS/key" "$FAKE/result"'
  open_session
  send file 1 1/secrets/key 600 hunter22
  request 1 update "$RELEASE" slow
  request 2 renew_lock
  await 2
  assert_status 0

  disconnect
  echo >"$FAKE/gate"
  wait "$session"
  assert_equal hunter22 "$(<"$FAKE/result")"
  assert_link "$RELEASES/services/slow" "$RELEASES/$RELEASE"
  assert_equal "${KEPT%/*}/herd-deploy.*" "$(echo "${KEPT%/*}"/herd-deploy.*)"
}

@test "a script whose modules are loaded runs in a fork, and still ends at a failed command" {
  local code='echo "${0##*/} $generated_directory"; false; echo unreachable'
  write_release_script web service/main "$code"
  write_release_script other group/main "$code"
  open_session
  request 1 update "$RELEASE" web
  await 1
  assert_equal "1 deploy.sh $RELEASES/$RELEASE"$'\n' "$status $stderr"
  request 2 run "$RELEASE" core/other.sh
  await 2
  assert_equal "1 other.sh $RELEASES/$RELEASE"$'\n' "$status $stderr"

  ln -s "$RELEASES/$RELEASE" "$RELEASES/services/web" # this may have another runtime than the caller's release
  request 3 run_deployed bbbbbbbbbbbbbbbb web
  await 3
  assert_equal "1 web.sh $RELEASES/$RELEASE"$'\n' "$status $stderr"
  close_session
}

@test "consecutive updates share the facts, and any other operation drops them" {
  local id
  write_release_script web service/main 'read_own_addresses'
  open_session
  for id in 1 2; do
    request "$id" update "$RELEASE" web
    await "$id"
  done
  assert_equal 1 "$(grep -c '^ip -o addr' "$FAKE/calls")"

  request 3 renew_lock
  await 3
  request 4 update "$RELEASE" web
  await 4
  assert_equal 2 "$(grep -c '^ip -o addr' "$FAKE/calls")"
  close_session
}
