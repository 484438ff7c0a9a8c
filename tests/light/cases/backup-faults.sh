# Backups that could be useless without anybody noticing: Valkey rewrites its log, and a destination loses its files.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "Debian 12 has no Valkey"
use_library <<END
cluster e2e { debian_tag = "${base_tags[1]}" }
machines ops { hosts = "ops100", address = "$network.100" }
allow HERD4211 because "light hosts have no timers"
secret password { command = ["echo", "hunter2"] }
secret key { command = ["echo", "passphrase"] }
group nearby from std.backup.destination { url = "/srv/backups", key = key }
volume keys { host_path = "/srv/cache" }
volume rows { host_path = "/srv/db" }

service cache from std.valkey.server {
  on = ops, memory = 512MiB, cpus = 1, password = password, mounts { "/data" = keys }
}
job copy from std.backup.files {
  of = cache, source = keys, to = nearby, schedule = "manual", test_schedule = "manual"
  # Uploading the first file of the log takes longer than a rewrite.
  flags = ["--read-concurrency=1", "--pack-size=4", "--limit-upload=4096", "--exclude=/data/junk"]
}
service db from std.postgres.server {
  on = ops, memory = 256MiB, cpus = 1, password = password, mounts { "/data" = rows }
  backup = nearby, backup_schedule = "manual", test_schedule = "manual"
}
END
start_light_hosts ops100
deploy
valkey() { on ops100 docker exec --interactive cache valkey-cli "$@"; }

log "Valkey is backed up while it rewrites its log"
head --bytes=50M /dev/urandom | valkey -x set large
valkey set note precious </dev/null
on ops100 touch /srv/cache/junk
on ops100 docker exec --detach cache sh -c 'while sleep 2; do valkey-cli bgrewriteaof; done'
expect 0 workstation herdc run copy
change cluster.herd /srv/cache /srv/restored
deploy --restore keys
assert_equal "the restored key" precious "$(valkey get note </dev/null)"
expect 1 ops100 test -e /srv/restored/junk

log "PostgreSQL reports that its backups are gone, and makes a new one"
on ops100 sh -c 'rm -r /srv/backups/db/*'
refused "has no earlier one" herdc run db-backup
expect 0 workstation herdc run db-test-restore
expect 0 workstation herdc run db-backup
