# The checks of outcomes, with real mounts, processes and HAProxy. The volume is on a disk of 1 MiB with 100 inodes.
start_light_hosts ops100
on ops100 sh -c 'mkdir /srv/disk && mount -t tmpfs -o size=1m,nr_inodes=100 tmpfs /srv/disk'
declare_proxy_image
cp -r "$source/web" "$source/backup"
echo '# only the job has this image' >>"$source/backup/serve.sh"
change cluster.herd 'hermetic    = true' 'hermetic    = true
  checks {
    archive = ["false"]
    queue   = { command = "test ! -e /www/stuck || sleep 1000", timeout = 5s }
  }'
declare_in_project <<'END'
volume data { host_path = "/srv/disk/data", transient = true }
volume cache {}

service db from small {
  on = ops
  mounts { "/data" = data, "/cache" = cache }
  checks { archive = "test -e /data/archived || { echo the archive is behind; exit 1; }" }
}

service web from small {
  on       = ops
  replicas = 2
  ports { http = { listen = 8080, publish = false } }
  checks { archive = ["true"] }
}

# It starts after `web`, whose name it would otherwise look up in an unreachable DNS server.
proxy www {
  on    = ops
  image = proxy-image
  route "*" { to = web.ports.http, check = "/", interval = 1s }
}

image backup-image {
  name       = "backup"
  dockerfile = "backup/Dockerfile"
  hermetic   = true

  allow HERD6050 because "the tests copy the host's BusyBox"
}

job backup {
  image    = backup-image
  on       = ops.hosts[0]
  schedule = "manual"
  mounts { "/data" = { volume = data, read_only = true } }
  args = ["ls", "/data"]
}
END

# assert_failed_checks "SERVICE CHECK"...: these are all failed checks of `herdc status`.
assert_failed_checks() {
  expect 1 workstation sh -c 'herdc status --format json 2>/dev/null'
  assert_equal "the failed checks" "$*" \
    "$(jq -r '.services[] | "\(.service) \(.failed_checks[]?.name)"' <<<"$output" | sort | xargs)"
}

log "a failed check fails the deployment and its retry, and restarts nothing"
refused "ops100: db: check \`archive\` failed: the archive is behind" herdc deploy --yes
assert_output "Deployed to 1 host" "these failures are new" "Nothing was rolled back"
before=$(instances db)
refused "FAILED CHECK" herdc status
assert_matches '^ops100 +db +archive +the archive is behind$'
record_docker_calls ops100
refused "these failures were there before this deployment" herdc deploy --yes
assert_output "No changes"
assert_equal "the runs of that check" 1 "$(grep -c 'HERD_CHECK.*archived' "$WORK/ops100/calls")"
expect 0 workstation herdc history
assert_equal "the unhealthy deployments" 2 "$(grep -c ' unhealthy ' <<<"$output")"

log "another command replaces no container"
change cluster.herd /data/archived /data/row
on ops100 docker exec db touch /data/row
deploy
assert_equal "the container" "$before" "$(instances db)"
expect 0 workstation herdc status --usage
assert_matches '^ops100 +db +[0-9.]+ of 0.50 .* of 32MiB ' '/data: [0-9]+KiB of 1MiB'

log "a check that hangs is killed, and a proxy has marked a server down"
on ops100 docker exec db touch /www/stuck
on ops100 docker exec web-2 mv /www/index.html /www/away
wait_for 60 "the proxy" on ops100 sh -c 'docker logs www 2>&1 | grep "web-2.* is DOWN"'
assert_failed_checks "db queue" "www server"
assert_output "web-2 on ops100 fails the health check of route * of proxy www (L7STS)" "has not finished within 5 s"
[[ $(on ops100 docker exec db ps) != *sleep* ]] || fail "the check is still running"
on ops100 docker exec db rm /www/stuck
on ops100 docker exec web-2 mv /www/away /www/index.html

log "the disk is nearly full, and then read-only"
on ops100 docker exec db dd if=/dev/zero of=/data/large bs=1k count=950
assert_failed_checks "db space"
deploy
assert_output "warning: ops100: db: check \`space\` failed"
on ops100 docker exec db rm /data/large
on ops100 touch /srv/disk/data/small{1..90}
refused --on ops100 "% of its inodes" /var/lib/herd/tree/e2e/core/db.sh --status
on ops100 sh -c 'rm /srv/disk/data/small*; mount -o remount,ro /srv/disk'
assert_failed_checks "db mount"
assert_output "the disk of /srv/disk/data is read-only"
on ops100 mount -o remount,rw /srv/disk

log "a disk is mounted after the container has started"
on ops100 sh -c 'cp -a /srv/disk /srv/late && mount --bind /srv/late /srv/disk'
assert_failed_checks "db mount"
assert_output "/data in the container is not /srv/disk/data on the host"
expect 0 workstation herdc restart db
expect 0 workstation herdc status

log "the image of a job is pruned"
on ops100 docker system prune --all --force
refused "is missing" herdc status
assert_matches '^ops100 +backup .* image .*backup.* is missing'
deploy
expect 0 workstation herdc status
expect 0 workstation herdc run backup
assert_matches '^row$'

is_drained() { on ops100 test -s /run/herd/e2e.drained; }
has_ready_servers() { # the seventh column has the administrative state
  on ops100 docker exec --interactive www socat - UNIX-CONNECT:/run/haproxy/admin.sock <<<'show servers state' |
    awk '$4 ~ /local$/ { ++count; held += $7 != 0 } END { exit count != 2 || held }'
}
start_slow_update() { # OLD NEW
  change cluster.herd "$1" "$2"
  start_deployment --wait 10
  wait_for 60 "the drained server" is_drained
}

log "a cancelled job, which gets several signals, leaves no server drained"
start_slow_update 'replicas = 2' 'replicas = 2, ready = 8s, env { ROUND = "first" }'
send TERM
send HUP
wait "$deployment" || true
has_ready_servers || fail "a server is still drained"
deploy

log "neither does one that is killed"
start_slow_update '"first"' '"second"'
send KILL
wait_for 20 "the server to be drained" eval '! has_ready_servers'
wait_for 100 "the end of the lease" has_ready_servers
deploy
