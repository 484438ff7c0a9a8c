# What a failed restore has left does not become the latest backup.
in_db "CREATE FUNCTION allowed() RETURNS bool LANGUAGE sql RETURN true; ALTER TABLE notes ADD CHECK (allowed());
  CREATE OR REPLACE FUNCTION allowed() RETURNS bool LANGUAGE sql RETURN false"
run_job db-backup
refused "violates check constraint" herdc run db-backup-restore -- --replace
refused "a restore has failed" herdc run db-backup
assert_matches 'db-backup-restore -- [0-9a-f]+ --replace'

log "the user repairs the data, and accepts it"
in_db "DROP FUNCTION allowed CASCADE; INSERT INTO notes VALUES ('precious')"
run_job db-backup -- --start-over

log "a restore that succeeds does not stop the backups"
run_job db-backup-restore -- --replace
run_job db-backup
assert_notes db
