# A failing archive, a failed restore test, and a route whose servers are all healthy but fail its check.
run_on_primary() { # QUERY…
  local host
  for host in "${machines[@]}"; do
    if on "$host" docker exec db psql --quiet "${@/#/--command=}" app &>/dev/null; then return 0; fi
  done
  fail "no member accepts: $*"
}

on ops130 chmod 0 /home/admin/backups
run_on_primary 'ALTER TABLE visits RENAME TO lost' 'SELECT pg_switch_wal()'
expect 1 workstation herdc run db-test-restore
causes=(
  '.*db: the archive is [0-9]+ s behind'
  'db-test-restore failed at .* \(exit code [0-9]+\) \(on ops100\)'
  'route www.example.com of proxy edge has no healthy server \(on ops1'
)
expect_messages firing "${causes[@]}"

on ops130 chmod 0700 /home/admin/backups
run_on_primary 'ALTER TABLE lost RENAME TO visits' 'SELECT pg_switch_wal()'
expect 0 workstation herdc run db-test-restore
expect_messages resolved '.*db: ' "${causes[@]:1}"
expect_calm
