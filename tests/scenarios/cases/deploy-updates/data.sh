# Changes that endanger the data of a service, and a bad secret while another host is down.
cat >>"$source/cluster.herd" <<'END'

volume notes { host_path = "/srv/one" }

service keeper {
  image   = web-image
  on      = ops
  memory  = 80MiB
  cpus    = 1
  secrets = [from-command]
  ports { http = { listen = 8080, host_port = 9091 } }
  mounts { "/data" = notes }
  health {
    command      = ["grep", "--quiet", "from-command", "/run/secrets/from-command"]
    interval     = 1s
    start_period = 1s
  }
}
END
deploy

log "a new data directory"
on ops100 touch /srv/one/note
keepers=$(instances keeper)
change cluster.herd /srv/one /srv/two
refused "--allow-data-change notes" herdc deploy --yes --only keeper
assert_equal "the keepers" "$keepers" "$(instances keeper)"
change cluster.herd /srv/two /srv/one

log "a bad secret while a host is down"
on ops120 docker stop keeper >/dev/null
untouched=$(instances keeper | grep ^ops110)
cp "$home/from-command" "$WORK/good"
echo wrong >"$home/from-command"
refused "error: ops100: keeper" herdc deploy --yes --only keeper --limit 'all:!ops120' --wait 8
on ops100 docker exec keeper cat /run/secrets/from-command | cmp - "$WORK/good" || fail "the secret was not rolled back"
assert_equal "the second host" "$untouched" "$(instances keeper | grep ^ops110)"
cp "$WORK/good" "$home/from-command"

log "the service moves away from its data"
change cluster.herd $'on      = ops\n  memory  = 80MiB' $'on      = "ops100"\n  memory  = 80MiB'
deploy --prune
change cluster.herd 'on      = "ops100"' 'on      = "ops110"'
refused "keeper would start on ops110 without its data on ops100" herdc deploy --yes --prune
expect 0 ops100 docker exec keeper test -e /data/note
on ops110 touch /srv/one/note
deploy --prune --allow-data-change notes
expect 0 ops110 docker exec keeper test -e /data/note
