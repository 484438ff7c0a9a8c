# An outdated copy makes no backup, and archives no WAL.
generations() { # prints that of the database at the destination, and that of the uploads on their host
  { find "$backups"/e2e/db/generations -type f -printf '%f\n' | sort -n | tail -n 1 &&
    on "$at" cat /var/lib/herd/data/uploads-backup/generation; } | xargs
}
list_archive() { find "$backups"/e2e/db/{archive,backup} -name '00000001*' | sort; }
# run_there HOST JOB: runs a job as its timer would.
run_there() { run "$1" "/var/lib/herd/releases/e2e/services/$2/core/$2.sh" --run; }
assert_equal "the generations" '1 0' "$(generations)"

log "a move whose destination refuses the new generation returns to the old copy"
declare_on ops100
chmod a-w "$backups/e2e/db/generations"
refused "db is running on its old copy again" herdc deploy --yes --move db-data,uploads "${slow[@]}"
chmod u+w "$backups/e2e/db/generations"

log "a move raises the generation"
deploy --move db-data,uploads --delete-old-copy db-data,uploads "${slow[@]}"
assert_equal "the generations" '2 1' "$(generations)"
add_data 2

log "the announced time is that of the data, although the WAL was archived later"
chmod -R a-w "$backups/e2e/db/archive"
sql "$at" 'INSERT INTO notes VALUES (3)' 'SELECT pg_switch_wal()' >/dev/null
sleep 2
unarchived=$(date +%s)
sleep 2
chmod -R u+w "$backups/e2e/db/archive"
wait_for 120 "the archiver" has_archived
expect 0 workstation herdc run db-restore -- --print-time
announced=$(sed -n 's/^backup-time //p' <<<"$output")
((announced < unarchived && announced > unarchived - 10)) || fail "$announced is not just before $unarchived"

log "a restore raises it"
lost=$at
power_off "$lost"
declare_on ops110
change cluster.herd 'on         = "ops100"' 'on         = "ops110"'
deploy --restore db-data,uploads "${slow[@]}"
assert_equal "the generations" '3 2' "$(generations)"
assert_equal "the rows" '1 2 3' "$(rows)"

log "the lost host returns"
archive=$(list_archive)
power_on "$lost"
wait_for 60 "the outdated database" sql "$lost" 'INSERT INTO notes VALUES (-1)' 'SELECT pg_switch_wal()'
wait_for 60 "the refusal" on "$lost" sh -c 'docker logs db 2>&1 | grep -q "this copy is outdated"'
write_file "$lost" /srv/uploads/note <<<outdated
for job in db-backup uploads-backup; do
  run_there "$lost" "$job"
  assert_output 'this copy is outdated'
done
assert_equal "the archive" "$archive" "$(list_archive)"

log "a backup that it had already begun does not become the latest one"
on "$lost" /var/lib/herd/releases/e2e/services/uploads-backup/core/uploads-backup.sh --exec --rm -- bash -c \
  'source /usr/local/lib/backup/repository.sh; restic backup --host=uploads-backup --tag=generation-1 /data' >/dev/null
on "$at" rm /srv/uploads/note
expect 0 "$at" /var/lib/herd/releases/e2e/services/uploads-backup-restore/core/uploads-backup-restore.sh --run
assert_equal "the upload" 2 "$(on "$at" cat /srv/uploads/note)"
deploy "${slow[@]}"
