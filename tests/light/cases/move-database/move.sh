# An unlogged table spares the archive, and a clean shutdown keeps its rows.
sql 'CREATE UNLOGGED TABLE bulk (number int, payload text)' 'ALTER TABLE bulk ALTER payload SET STORAGE PLAIN' \
  "INSERT INTO bulk SELECT n, repeat(md5(n::text), 16) || repeat(md5((-n)::text), 15) FROM generate_series(1, 1e6) n" \
  'VACUUM (FREEZE) bulk' CHECKPOINT
expect 0 workstation herdc run uploads-backup

log "the move"
declare_on ops120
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
# The move has added the marker of a generation.
assert_equal "the number of snapshots" "$(($(count_snapshots ops110) + 2))" "$(count_snapshots ops120)"
expect 0 workstation herdc run db-test-restore
