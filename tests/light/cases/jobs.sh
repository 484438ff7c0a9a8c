# A migration runs once for each definition, whatever fails or is interrupted. Each run appends a line to a file in
# /srv/runs on ops110.
start_light_hosts ops100 ops110
on workstation git init --quiet
declare_in_project <<'END'
secret token { command = ["echo", "hunter2"] }
volume runs { host_path = "/srv/runs" }
let version = "first"

service web from small { on = "ops100", env { VERSION = version } }

job migrate {
  image   = web-image
  on      = "ops110"
  secrets = [token]
  mounts { "/runs" = runs }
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
END
runs() { on ops110 cat "/srv/runs/$1" 2>/dev/null | paste -s -d ' '; }
has_run() { [[ $(runs "$1") == *"$2" ]]; } # JOB LAST_LINE
deployed_version() { on ops100 docker exec web cat /www/index.html; }

deploy
assert_matches 'migrate: run \('
commit first
deploy
assert_output "No changes"
expect 0 workstation herdc status
assert_matches '^ops110 +migrate +succeeded +[0-9a-f]{12} .*none$'
assert_matches '^ops110 +migrate +2.* UTC \([0-9]+ min ago\) +-$'

log "neither a rebuilt image nor other limits run the migration again"
change cluster.herd 'before = [web]' 'before = [web], memory = 64MiB'
deploy --rebuild web
assert_output "has already succeeded"
assert_equal "the migrations" first "$(runs migrate)"

log "a failed migration stops the deployment, and a rollback does not run the old one"
change cluster.herd '"first"' '"broken"'
refused "no such table" herdc deploy --yes --only web
assert_output "exit code 7"
[[ $output != *hunter2* ]] || fail "the output contains a secret"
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

# The script is a fork of the session, so only its child identifies it.
kill_waiting_script() {
  # shellcheck disable=SC2016 # expanded by the shell on the host
  on ops110 bash -c 'child=$(grep -lsaP "^timeout\0.*\0docker\0wait\0" /proc/[0-9]*/cmdline)
    read -r _ _ _ parent _ <"${child%/*}/stat" && kill -s KILL "$parent"'
}

log "a migration outlives its deployment and its script"
change cluster.herd '"first"' '"slow"'
start_deployment
wait_for 120 "the migration to start" has_run migrate slow
send KILL
wait_for 60 "the script to wait for its container" kill_waiting_script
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

log "a new image runs the migration again"
echo '# another image' >>"$source/web/serve.sh"
deploy
assert_equal "the migrations" "first broken slow slow slow" "$(runs migrate)"

log "a run keeps its secret while a deployment replaces it"
declare_in_project <<'END'
secret key { command = ["echo", "old-key"] }

job report {
  image    = web-image
  on       = "ops110"
  schedule = "manual"
  secrets  = [key]
  mounts { "/runs" = reports }
  args = ["sh", "-c", """
    echo started >>/runs/log
    until test -e /runs/go; do sleep 1; done
    echo $(cat /run/secrets/key) >>/runs/log
    """]
}

volume reports { host_path = "/srv/reports" }
END
deploy
start job on ops110 /var/lib/herd/tree/e2e/core/report.sh --run
report=$started
wait_for 60 "the report to start" on ops110 test -s /srv/reports/log
change cluster.herd old-key new-key
deploy
on ops110 touch /srv/reports/go
wait "$report" || fail "the run failed: $(<"$WORK/job.log")"
expect 0 workstation herdc run report
assert_equal "the runs" "started old-key started new-key" "$(on ops110 cat /srv/reports/log | xargs)"
