# Moves and restores that the source declares, deployed as CI would, and overrides that name one volume.
start_light_hosts ops100 ops110
declare_in_project <<'END'
allow HERD4101 because "each service has one host"

volume rows {
  host_path = "/srv/rows"
  # previous
}
volume files { host_path = "/srv/files" }

service db from small {
  on = "ops100" # db
  mounts { "/data" = rows }
}

service store from small {
  on = "ops100"
  mounts { "/data" = files }
}

job fill {
  image    = web-image
  on       = db.hosts[0]
  schedule = "manual"
  restores = [rows]
  args     = ["sh", "-c", "if [ $# = 0 ]; then echo backup >/data/note; else echo backup-time 1700000000; fi", "-"]
  mounts { "/data" = rows }
}
END
on workstation git init --quiet
deploy
commit first

declare_on() { sed -i "s/on = .* # db/on = \"$1\" # db/" "$source/cluster.herd"; }      # HOST
declare_previous() { sed -i "s|.*# previous|  $1 # previous|" "$source/cluster.herd"; } # BLOCK
assert_note() { assert_equal "the note on $1" "$2" "$(on "$1" docker exec db cat /data/note)"; }

deploy_clone() {
  expect 0 workstation sh -c \
    'rm -rf ~/clone && git clone --quiet . ~/clone && cd ~/clone && herdc deploy --locked --yes'
}

log "two services have lost their volumes, and the hint of one is followed"
on ops100 sh -c 'docker stop db store && rm -r /srv/rows /srv/files'
refused --init-volume=rows herdc deploy --yes
refused --init-volume=files herdc deploy --yes --init-volume=rows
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
