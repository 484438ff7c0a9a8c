# Volumes of a deployed cluster are lost, moved, restored and left behind.
declare_previous ''
deploy
commit first

log "two services have lost their volumes, and the hint of one is followed"
on ops100 sh -c 'docker stop db store && rm -r /srv/rows /srv/files'
refused --init-volume=ops100:rows herdc deploy --yes
refused --init-volume=ops100:files herdc deploy --yes --init-volume=ops100:rows
expect 1 ops100 test -e /srv/files
deploy --init-volume rows,files

log "the line from the refusal moves the data"
write_file ops100 /srv/rows/note <<<original
declare_on ops110
refused HERD7036 herdc plan
declare_previous "$(grep -m 1 -o 'previous {[^}]*}' <<<"$output")"
expect 0 workstation herdc plan
expect 0 workstation sh -c 'herdc build && git add --all && herdc check --staged'
commit move
deploy_clone
assert_note ops110 original
deploy_clone
assert_output 'No changes.'

log "a restore waits until the old host is lost"
declare_on ops100
change cluster.herd '"/srv/rows"' '"/srv/restored"'
declare_previous 'previous { at = ["ops110:/srv/rows"], data = "restore" }'
refused 'still has its data' herdc deploy --yes
power_off ops110
deploy
assert_note ops100 backup

log "it does not replace a disk that is missing later"
on ops100 sh -c 'docker stop db && mv /srv/restored /srv/unmounted'
refused 'no longer exists' herdc deploy --yes --limit ops100
on ops100 mv /srv/unmounted /srv/restored

log "data is left behind"
change cluster.herd '"/srv/restored"' '"/srv/empty"'
declare_previous 'previous { at = ["ops100:/srv/restored"], data = "leave" }'
deploy --limit ops100
expect 1 ops100 docker exec db test -e /data/note
expect 0 ops100 test -e /srv/restored/note
