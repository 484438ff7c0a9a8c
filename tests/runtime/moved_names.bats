#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# The name of a service that moves, in the /etc/hosts of its client `web`.
load harness
load deploy

names=$STATE/hosts/web
mounted=$STATE/mounted-hosts/web

# write_web ENTRIES [FLAG]
write_web() {
  write_service web "--restart=always --mount=type=bind,source=$mounted,target=/etc/hosts ${2-} web:1" \
    "more() { host_names=($1) linked_services=(db); }"
}

# assert_names LINE...: the container resolves exactly these names, apart from those of its host.
assert_names() { assert_equal "$(IFS=, && echo "$*")" "$(sed '1d; /^# The rest/,$d' "$mounted" | sort | paste -sd ,)"; }

setup_file() {
  new_locked_host
  docker fake image web:1
  write_file "$HERD_ROOT/etc/hosts" '10.9.9.9 gateway'
  write_web 'db:10.0.0.2 ops2:10.0.0.2'
  run_script core/web.sh
  assert_status 0
  mkdir -p "$RELEASES/services"
  ln -s "$GENERATED" "$RELEASES/services/web"
  save_host deployed
}

setup() { restore_host deployed; }

@test "a new container does not keep the old address of a service that has come to its host" {
  write_web '' --env=FAKE=no-start
  run_script core/web.sh
  assert_status 1
  assert_names '10.0.0.2 ops2'
}

@test "a running client follows a move, and its earlier script does not undo that" {
  deploy follow_move 'web db:10.0.0.3' 'other db:10.0.0.3'
  assert_status 0
  refute_called 'docker *'
  assert_names '10.0.0.2 ops2' '10.0.0.3 db'
  [[ $(<"$names") == *'10.9.9.9 gateway' ]]
  refute_file "$STATE/hosts/other"
  run_script core/web.sh
  assert_names '10.0.0.2 ops2' '10.0.0.3 db'

  deploy follow_move 'web db:'
  assert_names '10.0.0.2 ops2'
  run_script core/web.sh
  assert_names '10.0.0.2 ops2'
}

@test "the script of another release, or of one that is deployed again, has the last word" {
  deploy follow_move 'web db:10.0.0.3'
  run_bash host/moved_names 'read_moved_names found web "$1"; echo "${#found[@]}"' "$RELEASES"
  assert_equal 0 "$stdout"

  ln -s "$GENERATED" "$RELEASES/R"
  deploy update R web
  assert_status 0
  assert_names '10.0.0.2 db' '10.0.0.2 ops2'
}
