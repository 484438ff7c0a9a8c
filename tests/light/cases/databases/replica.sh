# The primary keeps a limited amount of WAL for a replica, and one that has lost its place recovers. The section
# `settings` has lowered the limit.
log "a paused cluster"
on ops100 docker exec db patronictl pause
await_status 1 'Patroni is paused'
on ops100 docker exec db patronictl resume

log "a replica is away for too long"
leader=$(primary) host=$(a_replica)
wait_for 120 "the archiver of the replica" has_archived "$host" db
on "$host" docker stop db
await_status 1 'only 1 of 2 replicas are streaming'
needed=$(sql "$leader" db 'SELECT pg_walfile_name(pg_current_wal_lsn() + 1)')
add_segments "$leader" db {1..8}
wait_for 120 "the archiver" has_archived "$leader" db
sql "$leader" db CHECKPOINT
on "$leader" test ! -e "/srv/db/pgdata/pg_wal/$needed" || fail "the primary has kept the WAL"

on "$host" docker start db
wait_for 300 "the rows on the replica" prints '1 2 3 4 5 6 7 8' rows "$host" db
await_status 0
assert_equal "the slot" reserved \
  "$(sql "$leader" db "SELECT wal_status FROM pg_replication_slots WHERE slot_name = '$host'")"
on_primary 'TRUNCATE notes'

# The disks are in memory, so a test restore that replayed all of this WAL would exceed its job's limit.
expect 0 workstation herdc run db-backup
