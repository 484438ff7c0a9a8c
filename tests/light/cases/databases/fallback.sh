# Another member makes the backup while the first one is down, and only then.
count_backups() { find "$backups/e2e/db/backup/db" -maxdepth 1 -name '2*' | wc -l; }
has_primary() { [[ $(primary) =~ ^ops ]]; }
# run_timers: runs the jobs of the further members, as their timers would.
run_timers() {
  expect 0 workstation herdc run db-backup-ops120
  assert_output 'makes the backup'
  expect 0 workstation herdc run db-backup-ops110
}

before=$(count_backups)
run_timers
assert_equal "the number of backups" "$before" "$(count_backups)"

power_off ops100
wait_for 180 "a primary" has_primary
run_timers
assert_equal "the number of backups" "$((before + 1))" "$(count_backups)"
power_on ops100
deploy "${slow[@]}"
await_status 0
