# A single server: its locale, its settings, and backups that cannot be restored completely.
assert_equal "the checksums" on "$(sql ops100 solo 'SHOW data_checksums')"

log "the locale"
assert_equal "the order" 'a B z ä' "$(sql ops100 solo "SELECT unnest('{ä,z,B,a}'::text[]) ORDER BY 1" | xargs)"
change cluster.herd '"sv_SE.UTF-8"' '"C.UTF-8"'
refused PG_LOCALE herdc deploy --yes
change cluster.herd '"C.UTF-8"' '"sv_SE.UTF-8"'

log "ALTER SYSTEM is drift"
sql ops100 solo "ALTER SYSTEM SET work_mem = '1MB'" "ALTER SYSTEM SET archive_command = 'true'" \
  'SELECT pg_reload_conf()'
await_status 1 'archive_command, work_mem'
add_segments ops100 solo 1
wait_for 120 "the archiver" has_archived ops100 solo
refused 'the cluster is unhealthy' herdc deploy --yes "${slow[@]}"
assert_equal "work_mem" 8MB "$(sql ops100 solo 'SHOW work_mem')"

log "that has left a gap in the archive"
add_segments ops100 solo 2
wait_for 120 "the archiver" has_archived ops100 solo
await_status 1 'the archive lacks the WAL file'
refused 'is missing or unreadable' herdc run solo-test-restore
expect 0 workstation herdc run solo-backup
expect 0 workstation herdc run solo-test-restore
await_status 0

log "an old backup, and one that has lost files"
expect 1 ops100 docker exec solo postgres-check backup 0
assert_output 'more than 0 days old'
on ops100 sh -c 'rm /srv/backups/solo/backup/solo/*F/bundle/1'
await_status 1 'files of the backup'
expect 0 workstation herdc run solo-backup -- --type=full
await_status 0

log "a restore stops at a gap only if that is requested"
add_segments ops100 solo 3
segment=$(sql ops100 solo 'INSERT INTO notes VALUES (4)' 'SELECT pg_walfile_name(pg_switch_wal())')
add_segments ops100 solo 5
on ops100 sh -c "docker stop solo && rm -r /srv/solo/pgdata /srv/backups/solo/archive/solo/*/*/$segment-*"
change cluster.herd '= nearby' '= nearby, restore = "latest"'
refused 'is missing or unreadable' herdc deploy --yes --init-volume data-solo "${slow[@]}"
change cluster.herd '"latest"' '"partial"'
deploy --init-volume data-solo "${slow[@]}"
assert_equal "the rows" '1 2 3' "$(rows ops100 solo)"
await_status 0
