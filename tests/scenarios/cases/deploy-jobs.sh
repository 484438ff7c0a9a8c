# A migration runs once for each definition, whatever fails or is interrupted. A scheduled job runs without overlap,
# also after a reboot. Each run appends a line to a file in /srv/runs on ops110.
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
  args   = ["sh", "-c", """
    echo $VERSION >>/runs/migrate
    case $VERSION in
      broken) echo no such table; cat /run/secrets/token; exit 7 ;;
      slow) until test -e /runs/go; do sleep 1; done ;;
    esac
    """]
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
deployed_version() { on ops100 docker exec web printenv VERSION; }
timer=herd-e2e-job-backup

deploy
assert_matches 'migrate: run \('
commit first
deploy
assert_output "No changes"
expect 0 workstation herdc status
assert_matches '^ops110 +migrate +succeeded +[0-9a-f]{12} +2.* UTC \([0-9]+ min ago\) +- +none'
assert_matches '^ops110 +backup +scheduled .* - +2...-01-01 03:00:00 UTC +none'
assert_matches '^ops110 +restore +manual '

log "neither a rebuilt image nor other limits run the migration again"
change cluster.herd 'before = [web]' 'before = [web], memory = 64MiB'
deploy --rebuild web
assert_output "has already succeeded"
assert_equal "the migrations" first "$(runs migrate)"

log "a failed migration stops the deployment, and a rollback does not run the old one"
change cluster.herd '"first"' '"broken"'
refused "no such table" herdc deploy --yes --only web
assert_output "exit code 7"
[[ $output != *"$secret_marker"* ]] || fail "the output contains a secret"
refused "job migrate must succeed first" herdc deploy --yes --limit ops100
assert_equal "the version of web" first "$(deployed_version)"
refused failed herdc status
assert_matches '^ops110 +migrate +failed '
# Outside the releases, the group's script runs the newest scripts, as on a host that is deployed manually.
on ops110 cp -aL /var/lib/herd/tree/e2e /root/tree
expect 1 ops110 env HERD_BOOT=yes /root/tree/core/ops-up.sh
assert_output "jobs do not run at boot"
assert_output "the remaining services were skipped"
on workstation git checkout --quiet .
deploy
expect 0 workstation herdc status
assert_equal "the migrations" "first broken" "$(runs migrate)"

log "a migration outlives its deployment and its script"
change cluster.herd '"first"' '"slow"'
start deployment on workstation setsid --wait sh -c 'echo $$ >/root/group; exec herdc deploy --yes'
wait_for 120 "the migration to start" has_run migrate slow
# shellcheck disable=SC2016 # expanded by the shell on the host
on workstation bash -c 'kill -s KILL -- "-$(</root/group)"'
# shellcheck disable=SC2016 # expanded by the shell on the host
on ops110 bash -c 'for p in /proc/[0-9]*; do
  ! grep -qaP "core/migrate[.]sh\0" $p/cmdline || kill -s KILL ${p#/proc/}
done 2>/dev/null; true'
start deployment on workstation herdc deploy --yes
deployment=$started
wait_for 120 "the next deployment" grep -q "Run migrate" "$WORK/deployment.log"
sleep 3
assert_equal "the version of web" first "$(deployed_version)"
on ops110 touch /srv/runs/go
wait "$deployment" || fail "the deployment failed: $(<"$WORK/deployment.log")"
assert_equal "the version of web" slow "$(deployed_version)"
assert_equal "the migrations" "first broken slow" "$(runs migrate)"

log "a run whose container is deleted has failed"
on ops110 rm /srv/runs/go
start job on ops110 /var/lib/herd/tree/e2e/core/migrate.sh --run
wait_for 60 "the migration to start" has_run migrate "slow slow"
on ops110 docker rm --force migrate
if wait "$started"; then fail "the run succeeded: $(<"$WORK/job.log")"; fi
on ops110 touch /srv/runs/go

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
assert_equal "the migrations" "first broken slow slow slow" "$(runs migrate)"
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
assert_equal "the migrations" "first broken slow slow slow" "$(runs migrate)"

log "--prune removes the timer"
change cluster.herd "$(sed -n '/^job backup/,$p' "$source/cluster.herd")" ""
deploy
assert_output "backup is no longer declared"
deploy --prune
assert_empty "the units" \
  on ops110 sh -c "find /etc/systemd -name '$timer*'; systemctl list-timers --no-legend '$timer*'"
assert_empty "the containers" on ops110 docker ps --all --format '{{.Names}}'
expect 0 workstation herdc status
