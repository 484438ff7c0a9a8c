# A scheduled job runs without overlap, also after a reboot, which does not repeat a migration. light/jobs has the other
# tests of migrations. Each run appends a line to a file in /srv/runs on ops110.
machines=(ops100 ops110)
start_machines
cat >"$source/cluster.herd" <<'END'
cluster e2e { domain = "test.example.com" }
machines ops { hosts = "ops[100..110 step 10]", address = "10.77.0.\(host.number)", ssh { user = "admin" } }
image web-image { name = "web", dockerfile = "web/Dockerfile", replication = "single" }
secret token { from_env = "TOKEN" }
volume runs { host_path = "/srv/runs" }
let version = "first"

service web { image = web-image, on = "ops100", memory = 64MiB, cpus = 1, env { VERSION = version } }

component job logged {
  image   = web-image
  on      = "ops110"
  secrets = [token]
  mounts { "/runs" = runs }
}
job migrate from logged {
  env    = web.env
  before = [web]
  args   = ["sh", "-c", "echo $VERSION >>/runs/migrate"]
}
job backup from logged {
  schedule = "0 3 1 1 *"
  args     = ["sh", "-c",
    "test -s /run/secrets/token && echo ran >>/runs/backup && echo saved; while test -e /runs/hold; do sleep 1; done"]
}
job restore from logged { schedule = "manual", timeout = 2s,
  args = ["sh", "-c", "trap 'exit 0' TERM; sleep 60 & wait"] }
END
runs() { on ops110 cat "/srv/runs/$1" 2>/dev/null | paste -s -d ' '; }
has_run() { [[ $(runs "$1") == *"$2" ]]; } # JOB LAST_LINE
timer=herd-e2e-job-backup

deploy
assert_matches 'migrate: run \('
deploy
assert_output "No changes"
expect 0 workstation herdc status
assert_matches '^ops110 +migrate +succeeded +[0-9a-f]{12} .*none$'
assert_matches '^ops110 +migrate +2.* UTC \([0-9]+ min ago\) +-$'
assert_matches '^ops110 +backup +scheduled .*none$'
assert_matches '^ops110 +backup +- +- +2...-01-01 03:00:00 UTC$'
assert_matches '^ops110 +restore +manual '

log "runs on demand, and a timeout"
expect 0 workstation herdc run backup
assert_output saved
expect 1 workstation herdc run restore
assert_output "timed out after 2 s"
expect 1 workstation herdc status
assert_matches '^ops110 +restore +failed '
change cluster.herd "0 3 1 1 *" "* * * * *"
expect 1 workstation herdc run backup
assert_output "herdc deploy --only backup"

log "the timer fires after a reboot, and runs do not overlap"
change web/server.pl "'v1'" "'v2'"
deploy
assert_equal "the migrations" "first first" "$(runs migrate)"
on ops110 docker system prune --force >/dev/null
reboot_server ops110
on ops110 sh -c 'touch /srv/runs/hold; rm /srv/runs/backup'
wait_for 90 "the timer" has_run backup ran
expect 1 workstation herdc run backup
assert_output "already running"
expect 0 workstation herdc logs backup
assert_output saved
change cluster.herd "* * * * *" "0 4 1 1 *"
deploy
assert_equal "the backups" ran "$(runs backup)"
assert_equal "the state of the backup" running "$(on ops110 docker inspect --format '{{.State.Status}}' backup)"
on ops110 rm /srv/runs/hold
assert_equal "the migrations" "first first" "$(runs migrate)"

log "--prune removes the timer"
change cluster.herd "$(sed -n '/^job backup/,$p' "$source/cluster.herd")" ""
deploy
assert_output "backup is no longer declared"
deploy --prune
assert_empty "the units" \
  on ops110 sh -c "find /etc/systemd -name '$timer*'; systemctl list-timers --no-legend '$timer*'"
assert_empty "the containers" on ops110 docker ps --all --format '{{.Names}}'
expect 0 workstation herdc status
