# examples/web on three servers: a page from a private database, a migration that runs once, and a backup that restores.
start_machines
rm -r "${source:?}"/{web,web.vault,generated,cluster.herd}
cp -r "$root/examples/web"/{app,db,cluster.herd} "$source/"
change cluster.herd 10.0.0.0/24 "$network.0/24"
change cluster.herd '0 3 * * *' '* * * * *'
echo "export DB_PASSWORD=$secret_marker" >>"$home/environment"
start debian-mirror python3 "$scenarios/deploy/debian_mirror.py" "$switch" "$network.1"

visit() { at_switch curl --silent --fail --max-time 10 --header 'Host: www.example.com' "http://$(address_of "$1")/"; }
sql() { on ops100 docker exec --user postgres db psql --no-align --tuples-only --command "$1" app; }
connects() { on "$1" timeout 3 bash -c ": </dev/tcp/$(address_of "$2")/$3" 2>/dev/null; }

# The workstation is the fourth machine.
assert_private() {
  connects ops120 ops100 5432 || fail "a server cannot reach the database"
  connects workstation ops100 80 || fail "the workstation cannot reach the proxy"
  ! connects workstation ops100 5432 || fail "the workstation can reach the database"
  ! connects workstation ops110 8000 || fail "the workstation can bypass the proxy"
}

# Each run of the migration leaves a row.
echo 'CREATE TABLE IF NOT EXISTS runs (); INSERT INTO runs DEFAULT VALUES;' >>"$source/db/schema.sql"
deploy --build-network host
commit "First deployment"
count=0
for host in "${machines[@]}"; do
  assert_equal "the page on $host" "Hello from herdc! This is visit number $((++count))." "$(visit "$host")"
done
assert_private

change app/app.py 'Hello from' 'Greetings from'
deploy --build-network host
commit "Change the greeting"
[[ $(visit ops110) == Greetings* ]] || fail "the update was not deployed"
on workstation git revert --no-edit HEAD
deploy --locked
[[ $(visit ops110) == Hello* ]] || fail "the update was not rolled back"
assert_equal "runs of the migration" 1 "$(sql 'SELECT count(*) FROM runs')"

# The port is probed throughout the reboot, because the rules must be in place before Docker starts the database.
while :; do ! at_switch timeout 1 bash -c ": </dev/tcp/$(address_of ops100)/5432" 2>/dev/null || touch "$WORK/exposed"; sleep 0.1; done &
prober=$!
reboot_server ops100
reboot_server ops110
wait_for 180 "the page after the reboots" visit ops100
wait_for 60 "the page after the reboots" visit ops110
kill "$prober"
[[ ! -e $WORK/exposed ]] || fail "the database was reachable during the reboot"
assert_private
assert_equal "runs of the migration after a reboot" 1 "$(sql 'SELECT count(*) FROM runs')"

visits=$(sql 'SELECT count(*) FROM visits')
on ops110 touch /run/last-visit
has_new_dump() { [[ $(on ops110 find /srv/shop/backups -name '*.dump' -newer /run/last-visit | wc -l) -ge 2 ]]; }
wait_for 200 "the timer" has_new_dump # the first dump may have started before the last visit
change cluster.herd '* * * * *' '0 3 * * *'
deploy
expect 0 workstation herdc status
assert_matches '^server2 +backup +succeeded '
expect 0 workstation herdc logs backup
assert_output "wrote "
expect 0 workstation herdc run backup

log "a backup on a full disk fails, and keeps the last good dump even if it has expired"
on ops110 sh -ec 'cp -a /srv/shop /root/ && mount -t tmpfs -o size=1m small /srv/shop && cp -a /root/shop /srv/
  touch --date "30 days ago" /srv/shop/backups/latest && ! cat /dev/zero >/srv/shop/filler 2>/dev/null'
refused herdc run backup

sql 'DELETE FROM visits'
expect 0 workstation herdc run restore
assert_equal "visits after a restore" "$visits" "$(sql 'SELECT count(*) FROM visits')"

log "the database's disk is lost"
on ops100 sh -c 'docker rm --force db && rm -r /srv/shop/db'
# A route that dies during a deployment fails it, so the proxies must notice the outage first.
all_routes_are_down() { [[ $(on workstation herdc status | grep -c '(route)') == 3 ]]; }
wait_for 120 "the outage" all_routes_are_down
deploy --only db --service-option=--init-volume
expect 0 workstation herdc run restore
assert_equal "the page after a restore" "Hello from herdc! This is visit number $((visits + 1))." "$(visit ops120)"
