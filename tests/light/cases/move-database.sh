# PostgreSQL with 1 GB of data and a service with uploads move to another host under a load of writes. Then that host
# is lost, and both come back from their backups. Each takes one edit and one command.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"
# shellcheck source=tests/light/writes/lib.sh
source "$light/writes/lib.sh"
require psql
create_sftp_keys
echo hunter2 | tee "$source/secrets/db" >"$source/secrets/backup"
cp -r "$light/project/web" "$source/"
cp /usr/bin/busybox "$source/web/"
accept_writes
use_library <"$light/cases/move-database/cluster.herd"
start_light_hosts ops100 ops110 ops120
on workstation git init --quiet
start_sftp_server
deploy --wait 300

# sql STATEMENT…: uses any server that answers.
sql() {
  printf '%s;\n' "$@" | at_switch env PGPASSWORD=hunter2 PGCONNECT_TIMEOUT=2 psql --no-psqlrc -Atq --username=postgres \
    --host="$network.100,$network.110,$network.120" --set=ON_ERROR_STOP=1
}
insert_rows() {
  local number
  for ((number = 0; ; ++number)); do
    if sql "INSERT INTO notes VALUES ($number)" 2>/dev/null; then echo "$number"; fi
    sql "UPDATE bulk SET number = 0 WHERE ctid = '($((RANDOM * 4)),1)'" 2>/dev/null || true # its file must change too
    sleep 0.5
  done
}
assert_no_lost_row() {
  sort "$WORK/inserts.log" >"$WORK/acknowledged"
  sql 'TABLE notes' | sort >"$WORK/stored"
  assert_empty "the lost rows" comm -23 "$WORK/acknowledged" "$WORK/stored"
}
has_more_rows() { (($(wc -l <"$WORK/inserts.log") > $1)); } # COUNT
has_archived() { [[ $(sql "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'") == 0 ]]; }
count_snapshots() { on "$1" ls /srv/backups/uploads-backup/snapshots | wc -l; } # HOST

# An unlogged table spares the archive, and a clean shutdown keeps its rows.
sql 'CREATE TABLE notes (number int)' 'CREATE UNLOGGED TABLE bulk (number int, payload text)' \
  'ALTER TABLE bulk ALTER payload SET STORAGE PLAIN' \
  "INSERT INTO bulk SELECT n, repeat(md5(n::text), 16) || repeat(md5((-n)::text), 15) FROM generate_series(1, 1e6) n" \
  'VACUUM (FREEZE) bulk' CHECKPOINT
start inserts insert_rows
inserts=$started
start_writes
expect 0 workstation herdc run uploads-backup

log "the move"
change cluster.herd 'let place = "ops110"' 'let place = "ops120"'
deploy --move db-data,uploads --wait 300
report "$(grep -E 'first copy of|last pass sent|was down for' <<<"$output")"
assert_matches 'db-data: the first copy of 1(\.[0-9])?GiB'
assert_matches 'db-data: the last pass sent ([0-9.]+KiB|[0-9](\.[0-9])?MiB)'
wait_for 30 "a row" has_more_rows "$(wc -l <"$WORK/inserts.log")"
assert_equal "the hosts that run db" ops120 "$(running_on db)"
assert_no_lost_row
assert_equal "the other rows" 1000000 "$(sql 'SELECT count(*) FROM bulk')"
assert_writes_on ops120

log "the backups continue"
sql 'DROP TABLE bulk'
expect 0 workstation herdc run uploads-backup
assert_equal "the number of backups" "$(($(count_snapshots ops110) + 1))" "$(count_snapshots ops120)"
expect 0 workstation herdc run db-test-restore
change cluster.herd 'to = nearby' 'to = offsite'
deploy --allow-data-change uploads-backup-directory
expect 0 workstation herdc status

log "the host is lost"
kill "$inserts" "$writes"
refused "has data" herdc deploy --yes --restore db-data
expect 0 workstation herdc run uploads-backup
sql 'SELECT pg_switch_wal()' >/dev/null
wait_for 60 "the archive" has_archived
power_off ops120
machines=(ops100 ops110)
change cluster.herd 'let place = "ops120"' 'let place = "ops100"'
refused "\`--restore db-data\`" herdc deploy --yes --limit '!ops120'
deploy --restore db-data,uploads --wait 300
assert_matches 'The latest backup of db-data is from .* UTC, [0-9] min ago'
assert_matches 'The latest backup of uploads is from .* UTC, [0-9] min ago'
assert_no_lost_row
mv "$WORK/writes.log" "$WORK/earlier-writes"
assert_empty "the lost uploads" comm -23 <(sort "$WORK/earlier-writes") <(on ops100 cat /srv/uploads/table | sort)
sql 'INSERT INTO notes VALUES (-1)'

log "it returns, and serves only until a deployment reaches it"
power_on ops120
machines+=(ops120)
runs_twice() { [[ $(running_on db) == "ops100 ops120" ]]; }
wait_for 60 "the outdated database" runs_twice
deploy
assert_equal "the hosts that run them" "ops100 ops100" "$(running_on db) $(running_on web)"
assert_empty "the containers on ops120" on ops120 docker ps --all --quiet
change cluster.herd 'let place = "ops100"' 'let place = "ops120"'
refused "is an old copy of db-data" herdc deploy --yes --allow-data-change db-data,uploads
change cluster.herd 'let place = "ops120"' 'let place = "ops100"'

log "a restore to an earlier time, beside the present data"
sleep 1
time=$(sql 'SELECT now()')
sql 'DELETE FROM notes'
change cluster.herd '"/srv/db"' '"/srv/db2"'
change cluster.herd '# restore' "restore = \"$time\""
deploy --restore db-data --wait 300
assert_no_lost_row
assert_equal "the last row" 1 "$(sql 'SELECT count(*) FROM notes WHERE number = -1')"
expect 0 ops100 test -e /srv/db/pgdata/PG_VERSION

log "a restore of a volume that has become empty"
on ops100 rm /srv/uploads/table
deploy --restore uploads
assert_empty "the lost uploads" comm -23 <(sort "$WORK/earlier-writes") <(on ops100 docker exec web cat /rows/table | sort)
expect 0 workstation herdc status
