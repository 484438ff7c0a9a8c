#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The states of a volume that moves. light/move and light/move-interrupted run the real rsync.
load harness
load deploy

data=$HERD_ROOT/srv/db
new_data=$HERD_ROOT/srv/new

# write_db PATH: writes the script of a service with one directory.
write_db() {
  write_service db "--restart=always --mount=type=bind,source=$1,target=/data db:1" \
    "directories() { directory '$1' 70:70 0700 volume=rows; }"
}

db() { run_script core/db.sh "$@"; }

succeeds() {
  "$@"
  assert_status 0
}

# refuses MESSAGE COMMAND...
refuses() {
  "${@:2}"
  assert_status 2
  assert_output "$1"
}

# The service has data, and a move to another path has begun.
setup_file() {
  new_locked_host
  docker fake image db:1
  write_db "$data"
  succeeds db
  write_file "$data/table" rows
  write_db "$new_data"
  succeeds db --receive=/data
  write_file "$new_data/table" rows
  save_host incoming

  succeeds deploy freeze_volumes db "$data"
  succeeds deploy seal_volumes ops1 "$new_data" "$data"
  succeeds deploy leave_volumes ops1 "$data" rows db "$new_data"
  save_host committed
}

setup() { restore_host incoming; }

@test "nothing starts on a copy before it is open, or on the old one" {
  refuses 'is unfinished' db --allow-data-change=rows --init-volume=rows --moving
  refuses 'is unfinished' db --test
  refuses 'is not complete' deploy open_volumes '' "$new_data"

  restore_host committed
  refuses 'is unfinished' db
  succeeds db --test
  succeeds db --end-surge
  succeeds deploy open_volumes '' "$new_data"
  succeeds db
  assert_containers db:running:always:db:1
  assert_equal "$new_data" "$(docker fake get db mount./data)"

  for path in "$data" "$data/below"; do
    write_db "$path"
    refuses 'is an old copy of volume rows' db --allow-data-change=rows
  done
}

@test "a freeze ends with the lock, and then nothing can be committed" {
  write_db "$data"
  succeeds deploy freeze_volumes db "$data"
  assert_containers db:exited:no:db:1
  refuses 'is moving the data' db

  write_file "$LOCK" 'theirs {}' shop::ID
  succeeds db
  assert_containers db:running:always:db:1
  write_file "$LOCK" 'mine {}' shop::ID
  refuses 'writes to' deploy leave_volumes ops1 "$data" rows db "$new_data"
}

@test "a move can be undone after its commit" {
  restore_host committed
  succeeds deploy thaw_volumes "$data"
  write_db "$data"
  succeeds db
  refuses 'may have changed' deploy leave_volumes ops1 "$data" rows db "$new_data"
}

@test "another writer prevents the freeze, and nothing is stopped" {
  docker run --detach --name=stranger "--mount=type=bind,source=$HERD_ROOT/srv,target=/srv" db:1
  refuses 'container stranger writes to' deploy freeze_volumes db "$data"
  refute_called 'docker stop *'
}

@test "a directory whose disk is missing is neither sent nor forgotten" {
  restore_host committed
  rm "$HERD_ROOT/srv/.db.herd-volume"
  refuses 'mount its disk' deploy offer_volume "$data"
  refuses 'mount its disk' deploy send_volume "$data"
  refuses 'mount its disk' deploy delete_copy "$data"
}

@test "a volume that has been emptied is not offered" {
  write_db "$data"
  succeeds db
  rm "$data/table"
  write_file "$data/new"
  refuses 'has lost nearly all of its files' deploy offer_volume "$data"
}

@test "a copy is as private as the old one" {
  chmod 0755 "$data"
  run_bash deploy/transfer 'is_open "$1" && ! is_open "$2" && is_hidden "$2/a/b" && ! is_hidden /usr/bin' \
    "$data" "$new_data"
  assert_status 0

  write_db "$HERD_ROOT/srv/private/rows"
  succeeds db --receive=/data "--hide=$HERD_ROOT/srv/private/rows"
  assert_equal 700 "$(stat --format %a "$HERD_ROOT/srv/private")"
}

@test "a recommended option is one word" {
  run_bash common/messages 'is_run_by_herdc=yes; service_option db "$1"' '--drop-mount=/a $(touch ran)'
  assert_equal "--service-option 'db=--drop-mount=/a \$(touch ran)'" "$output"
}

@test "a restore that has written nothing is refused" {
  succeeds deploy require_restored "$data"
  assert_output "restored 1 file with 5 bytes in $data"
  : >"$data/table"
  mkdir "$data/directory"
  refuses 'has written no data' deploy require_restored "$data"
}

@test "an old copy that someone has deleted is forgotten" {
  restore_host committed
  rm -r "$data"
  succeeds deploy delete_copy "$data"
  assert_equal complete "$(cut -f 2 "$OWNER/states")"
}

@test "only a copy that is not in use can be filled or deleted" {
  refuses 'is not being filled' deploy receive_volume last "$data"
  refuses 'is not an old copy' deploy delete_copy "$data"
  assert_file "$data/table" rows
  succeeds deploy delete_copy "$new_data"
  refute_file "$new_data/table"

  write_file "$new_data/other" precious
  refuses 'already has files' db --receive=/data "--restoring=$new_data"
  assert_file "$new_data/other" precious
}

@test "a copy reports its bytes" {
  run_bash deploy/transfer 'run_receiver() { printf "   2500000  40%%  1MB/s\rsent 1\n"; }; copy_files /volume'
  assert_equal $'2500000 40%\nsent 1' "$stderr"
}

@test "a restored volume remembers the lost hosts until each has returned" {
  restore_host committed
  succeeds deploy open_volumes ops2,ops3 "$new_data"
  succeeds db
  succeeds deploy forget_lost_host ops2 "$new_data"
  assert_equal ops3 "$(grep -F "$new_data"$'\trestored' "$OWNER/states" | cut -f 5)"
  succeeds deploy forget_lost_host ops3 "$new_data"
  assert_equal old "$(cut -f 2 "$OWNER/states")"
}
