# shellcheck shell=bash disable=SC2154 # run.sh has the variables
example_time='2026-12-24 18:00:00+01'

log "a dry run, an unknown volume and a time without a backup change nothing"
sql 'INSERT INTO notes SELECT generate_series(1001, 2000)' # which only the WAL has
before=$(on ops100 docker inspect --format '{{.State.StartedAt}}' db)
guide 0 'db-data --check'
assert_output 'The backup of db-data is from' 'would stop db on web1'
guide 2 'db-data$' db-data rows
assert_output 'The volumes with a backup are: db-data, uploads.'
guide 2 herd_backup=\" "$example_time" '2001-01-01 00:00:00+00'
assert_output 'has no backup from before'
assert_equal "the start of db" "$before" "$(on ops100 docker inspect --format '{{.State.StartedAt}}' db)"

log "a database that has lost its directory gets every row back"
on ops100 sh -c 'docker stop db >/dev/null && rm -r /srv/db'
guide 0 'db-data$'
assert_notes 2000

log "a failed restore leaves it stopped, and an earlier time undoes a mistake and repeats a migration"
sleep 1
time=$(sql 'SELECT now()')
sql 'DELETE FROM notes'
change cluster.herd '(number int)' '(number int); CREATE TABLE IF NOT EXISTS later ()'
apply 0
guide 2 herd_backup=\" "$example_time" '2099-01-01 00:00:00+00' # which the WAL never reaches
assert_output 'db stays stopped' /srv/db.before-restore.
expect 0 ops100 sh -c 'test -e /srv/db.before-restore.*/pgdata/PG_VERSION'
guide 0 herd_backup=\" "$example_time" "$time"
assert_notes 2000
assert_equal "the table of the migration" 0 "$(sql 'SELECT count(*) FROM later')"
guide 0 --status
