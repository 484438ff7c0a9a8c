# The second member makes the backup while the first one is down, and only then.
count_backups() { find "$backups/e2e/db/backup/db" -maxdepth 1 -name '2*' | wc -l; }
has_primary() { [[ $(primary) =~ ^ops ]]; }

before=$(count_backups)
expect 0 workstation herdc run db-backup-fallback
assert_equal "the number of backups" "$before" "$(count_backups)"

power_off ops100
wait_for 180 "a primary" has_primary
expect 0 ops110 /var/lib/herd/releases/e2e/services/db-backup-fallback/core/db-backup-fallback.sh --run
assert_equal "the number of backups" "$((before + 1))" "$(count_backups)"
power_on ops100
deploy "${slow[@]}"
await_status 0
