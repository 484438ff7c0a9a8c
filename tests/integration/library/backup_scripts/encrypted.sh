# shellcheck shell=bash disable=SC2154 # backup_scripts.sh has the variables
# Encrypted SQLite databases, which only their own program can open.

cipher() { in_jail sqlcipher -bail -cmd "PRAGMA key = 'secret'" "/data/$1" "${@:2}" | grep -vx ok; } # NAME [SQL]

# A writer that waited for a busy disk would leave the files unchanged for long enough to copy them.
write_forever() { # NAME
  exec chroot "$jail" sqlcipher -cmd "PRAGMA key = 'secret'; PRAGMA synchronous = OFF" "/data/$1" \
    < <(yes 'BEGIN; INSERT INTO rows DEFAULT VALUES; UPDATE ballast SET value = randomblob(500); COMMIT;')
}
has_changed() { [[ $volume/$1 -nt $WORK/started ]]; } # NAME

declare -A modes=([wal.db]=wal ['r[o]llback.db']=delete)
for name in "${!modes[@]}"; do
  cipher "$name" "PRAGMA journal_mode = ${modes[$name]}; CREATE TABLE rows (unused); CREATE TABLE ballast AS
    WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 500) SELECT randomblob(500) AS value FROM n"
done >/dev/null
echo precious | tee "$volume"/diary{,-journal} >/dev/null
ln -s nowhere "$volume/diary-wal"

log "a database that keeps changing is reported, and the backup still has all files"
touch "$WORK/started"
writers=()
for name in "${!modes[@]}"; do
  start "writer-${modes[$name]}" write_forever "$name"
  writers+=("$started")
  wait_for 60 "a write to $name" has_changed "$name"
done
expect 1 files_job backup
assert_output "cannot back up 'wal.db' consistently" "cannot back up 'r[o]llback.db' consistently"
expect 1 files_job test
assert_output "may be inconsistent"
inconsistent_id=$(grep -oP 'backup of copy, \K\w+' <<<"$output")

log "it is not reported if a flag excludes it"
expect 0 files_job backup --exclude=/data/wal.db '--exclude=*llback.db*'

log "a backup tries again until the writes have ended"
start backup files_job backup
wait_for 60 "the first attempt" test -d "$jail/herd-work/herd-verbatim/herd-files"
kill -KILL "${writers[@]}" # which leaves their journal files
wait "${writers[@]}" 2>/dev/null || true
wait "$started" || fail "the backup has failed: $(<"$WORK/backup.log")"
new_volume
expect 0 files_job restore
for name in "${!modes[@]}"; do
  assert_equal "$name" 'ok|1' "$(cipher "$name" \
    'SELECT integrity_check, count(*) > 0 FROM pragma_integrity_check, rows')"
done
assert_equal "the files with such names" 'precious precious nowhere' \
  "$({ cat "$volume"/diary{,-journal} && readlink "$volume/diary-wal"; } | xargs)"

log "the reported backup can be restored by its ID"
new_volume
expect 0 files_job restore "$inconsistent_id"
expect 0 ls "$volume"/{diary,wal.db,wal.db-wal,'r[o]llback.db'}
