# The project of `herdc init` on two servers: dumps, password changes, versions that fail late, and a job that hangs.
machines=(ops100 ops110)
start_machines
init_starter
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
shorten_route_intervals

visit() { at_switch curl --silent --show-error --fail --max-time 10 "http://$(address_of "$1")/"; }
assert_site_works() { for host in "${machines[@]}"; do wait_for 30 "the page on $host" visit "$host"; done; }
logs_in() {
  on ops100 docker exec --env PGPASSWORD="$2" db psql --host 127.0.0.1 --username "$1" --command '' app 2>/dev/null
}
new_password() { # SECRET
  old=$(stored_secret "$1" 2>/dev/null) || true
  echo "it's \\ :new \$$RANDOM" | store_secret "$1"
}
sql() { on ops100 docker exec --user postgres db psql --no-align --tuples-only --command "$1" app; }

# Adds the jobs `backup` and `restore` of examples/web. Their volume is renamed, because the project has its own
# `backups`.
add_dump_jobs() {
  cp "$root/examples/web/db/backup.sh" "$source/db/"
  sed -e '/^volume backups/,$!d' \
    -e 's/\(volume\|=\) backups/\1 dumps/' \
    -e 's/"server2"/"ops110"/' \
    -e 's/backup_schedule/"0 3 1 1 *"/' \
    "$root/examples/web/cluster.herd" >>"$source/cluster.herd"
}

add_dump_jobs
deploy --build-network host
assert_site_works

log "a dump on a full disk fails, and keeps the last good dump even if it has expired"
visits=$(sql 'SELECT count(*) FROM visits')
expect 0 workstation herdc run backup
assert_output "wrote "
on ops110 sh -e <<'END'
cp -a /srv/shop /root/
mount -t tmpfs -o size=1m small /srv/shop
cp -a /root/shop /srv/
END
expect 0 workstation herdc run backup # writes the guard of the new disk, without which no job starts
on ops110 sh -e <<'END'
touch --date "30 days ago" /srv/shop/backups/latest
! cat /dev/zero >/srv/shop/filler 2>/dev/null
END
refused "job backup failed" herdc run backup

log "the dump replaces a table, and fills an empty database"
for loss in 'DELETE FROM visits' 'DROP TABLE visits'; do
  sql "$loss"
  expect 0 workstation herdc run restore
  assert_equal "the visits after a restore" "$visits" "$(sql 'SELECT count(*) FROM visits')"
done
on ops110 umount /srv/shop
on ops110 rm -r /var/lib/herd/volumes/.guards # otherwise the jobs would require that disk from now on
expect 0 workstation herdc run backup         # its failed run would fail each deployment
assert_site_works

log "a new password"
new_password db-password
deploy
for host in "${machines[@]}"; do visit "$host"; done
! logs_in app "$old" || fail "the old password still works"

log "a new password together with a version that is rolled back"
new_password db-password
change cluster.herd '  image  = app' '  image  = app, args = ["false"]'
refused "The deployment stopped" herdc deploy --yes
assert_matches '^error: ops[0-9]+: web'
assert_site_works
change cluster.herd ', args = ["false"]' ''
deploy

log "a rotation with two roles, under load"
while :; do
  visit ops110 >>"$WORK/pages" 2>>"$WORK/failures" || true
  sleep 0.1
done &
load=$!
echo 'secret next-password {}' >>"$source/cluster.herd"
new_password next-password
change cluster.herd '  password = db-password' '  password = db-password, roles = { next = next-password }'
change cluster.herd 'PGUSER     = db.username' 'PGUSER     = "next"'
change cluster.herd 'PGPASSWORD = db-password' 'PGPASSWORD = next-password'
deploy
new_password db-password
deploy
kill "$load"
assert_equal "the failed requests" "" "$(<"$WORK/failures")"
! logs_in app "$old" || fail "the old password still works"
logs_in app "$(stored_secret db-password)" || fail "the new password does not work"

log "a value that only initialization reads"
change cluster.herd 'username = "app"' 'username = "other"'
refused "only when it initializes its data" herdc deploy --yes
change cluster.herd 'username = "other"' 'username = "app"'

log "a version that fails only the route's check is rolled back"
change cluster.herd '  image  = app' '  image  = app, args = ["gunicorn", "--bind=127.0.0.1:8000", "app"]'
refused "web: rolled back" herdc deploy --yes --wait 20
assert_site_works
change cluster.herd ', args = ["gunicorn", "--bind=127.0.0.1:8000", "app"]' ''

log "a mistyped check is rolled back before it reaches the second proxy"
change cluster.herd 'check = "/health"' 'check = "/healthz"'
refused "no server passes the health check of route" herdc deploy --yes
assert_site_works
change cluster.herd 'check = "/healthz"' 'check = "/health"'

log "a wrong port is rolled back on the first host"
change cluster.herd 'listen = 8000' 'listen = 8001'
refused "fails the new health check" herdc deploy --yes --wait 20
assert_output "web: rolled back"
assert_site_works

log "a new port that accepts connections, but fails the route's check, is rolled back too"
change cluster.herd '  image  = app' \
  '  image  = app, args = ["sh", "-c", "python3 -m http.server 8001 & exec gunicorn --bind=:8000 app"]'
refused "fails the new health check" herdc deploy --yes --wait 20
assert_site_works
change cluster.herd ', args = ["sh", "-c", "python3 -m http.server 8001 & exec gunicorn --bind=:8000 app"]' ''
change cluster.herd 'listen = 8001' 'listen = 8000'
deploy

log "a new password for the database alone"
new_password next-password # which the web service uses since the rotation
refused "would keep its old value" herdc deploy --yes --only db
assert_site_works
deploy
assert_site_works

log "an emptied data directory"
rows=$(on ops100 docker inspect --format '{{range .Mounts}}{{if eq .Destination "/data"}}{{.Source}}{{end}}{{end}}' db)
on ops100 sh -c "docker stop db && find $rows -mindepth 1 -delete"
refused "which is now empty" herdc deploy --yes
refused "is empty, but db has backups" herdc run db-guard
change cluster.herd '  backup   = backups' '  backup   = backups, restore = "latest"'
deploy --wait 300 --init-volume db-data
assert_site_works

log "a service that crashes after its first health check, and a job that hangs"
cat >>"$source/cluster.herd" <<'END'
service late { image = app, on = servers, memory = 64MiB, cpus = 1,
  args = ["sleep", "999"], health { command = ["true"], interval = 1s }, init = true }
job stuck { image = app, on = db.hosts, schedule = "* * * * *", args = ["sleep", "999"] }
END
deploy
change cluster.herd '["sleep", "999"], health' '["sh", "-c", "sleep 4; exit 1"], health'
refused "late has crashed after its update" herdc deploy --yes
status_shows() { run workstation herdc status && ((code == 1)) && grep -qE "$1" <<<"$output"; }
wait_for 120 "the crash loop in the status" status_shows ' late +crash loop '
wait_for 240 "the overdue job in the status" status_shows ' stuck +overdue '
report "none of $(wc -l <"$WORK/pages") requests failed during the rotation"
