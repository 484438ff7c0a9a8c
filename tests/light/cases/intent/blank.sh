# A declared restore on hosts that have neither containers nor a deployment record.
log "a move from a host that has left the source does not start with an empty volume"
declare_previous 'previous { at = ["ops90:/srv/rows"], data = "move" }'
refused 'may have data in ops90:/srv/rows' herdc deploy --yes
expect 1 ops100 test -e /srv/rows

log "neither does a restore that fails"
declare_previous 'previous { at = ["ops90:/srv/rows"], data = "restore" }'
change cluster.herd 'echo backup >/data/note' 'touch /data/part; exit 7'
refused 'restoring the backup with job fill' herdc deploy --yes
assert_output 'store: not done on ops100'
assert_empty "the container of db" on ops100 docker ps --all --quiet --filter 'name=^db$'

log "the next attempt restores the backup"
change cluster.herd 'touch /data/part; exit 7' 'echo backup >/data/note'
expect 0 workstation herdc build --images # the failed deployments have recorded no build
commit restore
deploy_clone
assert_note ops100 backup
expect 1 ops100 test -e /srv/rows/part

log "a second run keeps what was written since"
write_file ops100 /srv/rows/note <<<newer
deploy_clone
assert_output 'No changes.'
assert_note ops100 newer
