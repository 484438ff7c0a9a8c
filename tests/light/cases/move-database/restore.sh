# The backups on another machine replace lost volumes.
change cluster.herd '= nearby' '= offsite'
deploy --allow-data-change uploads-backup-directory
expect 0 workstation herdc status

log "the host is lost"
kill "$inserts" "$writes"
refused "has data" herdc deploy --yes --restore db-data
expect 0 workstation herdc run uploads-backup
sql 'SELECT pg_switch_wal()' >/dev/null
wait_for 60 "the archive" has_archived
lost=$at
power_off "$lost"
declare_on ops100
refused "\`--restore db-data\`" herdc deploy --yes --limit "!$lost"
deploy --restore db-data,uploads --wait 300
assert_matches 'The latest backup of db-data is from .* UTC, [0-9] min ago'
assert_matches 'The latest backup of uploads is from .* UTC, [0-9] min ago'
assert_no_lost_row
assert_empty "the lost uploads" comm -23 <(sort "$WORK/writes.log") <(on ops100 cat /srv/uploads/table | sort)
sql 'INSERT INTO notes VALUES (-1)'

log "it returns, and serves only until a deployment reaches it"
power_on "$lost"
runs_twice() { [[ $(running_on db) == "ops100 $lost" ]]; }
wait_for 60 "the outdated database" runs_twice
deploy
assert_equal "the hosts that run them" "ops100 ops100" "$(running_on db) $(running_on web)"
assert_empty "the containers there" on "$lost" docker ps --all --quiet
declare_on "$lost"
refused "is an old copy of db-data" herdc deploy --yes --allow-data-change db-data,uploads
declare_on ops100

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
assert_empty "the lost uploads" comm -23 <(sort "$WORK/writes.log") <(on ops100 docker exec web cat /rows/table | sort)
expect 0 workstation herdc status
