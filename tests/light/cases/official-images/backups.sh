snapshots() { on ops100 ls "/srv/backups/$1-backup/snapshots"; } # SERVICE

in_db 'CREATE ROLE reader'
in_db 'CREATE DATABASE "the other=one"'
in_db 'CREATE TABLE more AS SELECT 7 AS number; GRANT SELECT ON more TO reader' "dbname='the other=one'"
for service in db maria; do
  log "$service is backed up, and the test loads its tables"
  run_job "$service-backup"
  run_job "$service-backup-test"
  assert_matches 'the server has [12] tables'
  refused "has tables" herdc run "$service-backup-restore"
  "in_$service" 'DELETE FROM notes'
  run_job "$service-backup-restore" -- --replace
  assert_notes "$service"
done
expect 1 ops100 grep -r precious /srv/backups

log "a dump that fails midway makes no snapshot"
before=$(snapshots db && snapshots maria)
in_db "CREATE TABLE torn AS SELECT 1" postgres
on ops100 rm "/srv/db/$(in_db "SELECT pg_relation_filepath('torn')" postgres)"
refused "could not open file" herdc run db-backup
in_maria 'CREATE TABLE gone (number int); CREATE VIEW torn AS SELECT * FROM gone; DROP TABLE gone'
refused "references invalid table" herdc run maria-backup
assert_equal "the snapshots" "$before" "$(snapshots db && snapshots maria)"

log "a server that has lost its data is not backed up, but restored"
on ops100 sh -c 'docker stop db maria && find /srv/db /srv/maria -mindepth 1 ! -name ".herd-volume*" -delete'
echo newer-db >"$home/db" # the backup has another password
deploy --init-volume data-db,data-maria
for service in db maria; do
  refused "has no tables" herdc run "$service-backup"
  run_job "$service-backup-restore"
  assert_notes "$service"
done
assert_equal "the other database" 7 "$(in_db 'SET ROLE reader; SELECT * FROM more' "dbname='the other=one'")"

log "a server that Docker has started from scratch does not make the latest backup"
on ops100 sh -c 'docker stop db maria && find /srv/db /srv/maria -mindepth 1 -delete && docker start db maria'
for service in db maria; do
  wait_for 120 "$service" "in_$service" 'CREATE TABLE notes (note text)' # as a client does
  run_job "$service-backup"
  assert_output "volume data-$service was emptied, so no backup expires"
done
refused "volume data-db has lost nearly all files" herdc status
assert_output "volume data-maria has lost nearly all files"
deploy --restore data-db,data-maria
assert_notes db
assert_notes maria

log "a deployment restores the dumps into new volumes"
change cluster.herd '"/srv/\(name)"' '"/srv/new/\(name)"'
deploy --restore data-db,data-maria
assert_output "The latest backup of data-db is from"
for service in db maria; do
  assert_notes "$service"
  refused "is not empty" herdc run "$service-backup-recover"
done
refused "not in a volume of maria" herdc run maria-backup-recover -- --datadir=/data
sed -i 's|/srv/new/|/srv/|' "$source/cluster.herd"
deploy --move data-db,data-maria --delete-old-copy data-db,data-maria
assert_notes db
assert_notes maria

log "the test fails for a dump that cannot be loaded"
in_db "CREATE FUNCTION allowed() RETURNS bool LANGUAGE sql RETURN true; ALTER TABLE notes ADD CHECK (allowed());
  CREATE OR REPLACE FUNCTION allowed() RETURNS bool LANGUAGE sql RETURN false"
in_maria 'CREATE TABLE bad (n int CHECK (n > 0)); SET check_constraint_checks = 0; INSERT INTO bad VALUES (0)'
run_job db-backup
refused "violates check constraint" herdc run db-backup-test
run_job maria-backup
refused "CONSTRAINT" herdc run maria-backup-test
in_db 'DROP FUNCTION allowed CASCADE'

log "the key cannot change"
echo other >"$home/backup"
refused "BACKUP_KEY_FILE or the secret in it has changed" herdc deploy --yes
echo old-backup >"$home/backup"
