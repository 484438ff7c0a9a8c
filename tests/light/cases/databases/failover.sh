# The destination refuses the WAL, the primary changes twice, and the destination returns. The first primary is lost
# with its disk, so only the replicas have its WAL.
has_other_primary() { [[ $(primary) =~ ^ops && $(primary) != "$1" ]]; } # HOST
has_synchronous_replica() { prints 1 on_primary "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'"; }
lose_data() { on "$1" sh -c 'docker kill db; rm -r /srv/db/pgdata'; } # HOST

add_segments "$(primary)" db 1
wait_for 120 "the archiver" has_archived "$(primary)" db
chmod -R a-w "$backups"
add_segments "$(primary)" db 2 3 4
await_status 1 'the WAL will fill the disk'

log "a failover"
lost=$(primary)
lose_data "$lost"
wait_for 180 "a new primary" has_other_primary "$lost"
add_segments "$(primary)" db 5 6

log "a switchover"
wait_for 120 "a synchronous replica" has_synchronous_replica
host=$(primary)
on "$host" docker restart db
wait_for 180 "a new primary" has_other_primary "$host"
add_segments "$(primary)" db 7
during=$(on_primary 'SELECT now()')
add_segments "$(primary)" db 8

log "the destination returns"
chmod -R u+w "$backups"
add_segments "$(primary)" db 9
after=$(on_primary 'SELECT now()')
add_segments "$(primary)" db 10
deploy --init-volume "$lost:data-db" "${slow[@]}"
await_status 0
add_segments "$(primary)" db 11
for host in "${machines[@]}"; do
  wait_for 180 "the archiver on $host" has_archived "$host" db
done
expect 0 workstation herdc run db-test-restore

# restore_to TIME ROWS
restore_to() {
  for host in "${machines[@]}"; do lose_data "$host"; done
  sed -i "s/= offsite.*/= offsite, restore = \"$1\"/" "$source/cluster.herd"
  deploy --init-volume all:data-db "${slow[@]}"
  assert_equal "the rows" "$2" "$(rows "$(primary)" db)"
}
log "a restore to a time after that, and to one at which the destination refused the history of the timelines"
restore_to "$after" '1 2 3 4 5 6 7 8 9'
restore_to "$during" '1 2 3 4 5 6 7'
await_status 0
