# The first deployment waits for the locks of apt and dpkg. An update follows, after ufw has loaded its rules again.

# hold_lock FILE: locks a file on ops100 as apt and dpkg do.
hold_lock() {
  start "${1//\//-}" on ops100 python3 -c 'import fcntl, os, sys, time
fcntl.lockf(file := open(sys.argv[1], "w"), fcntl.LOCK_EX)
open(sys.argv[1] + ".held", "w").close()
while os.path.exists(sys.argv[1] + ".held"): time.sleep(0.2)' "$1"
  wait_for 30 "the lock $1" on ops100 test -e "$1.held"
}

# deploy_despite_locks FILE…: deploys while the files are locked, and unlocks each once herdc shows that it waits.
deploy_despite_locks() {
  local lock deployment
  for lock in "$@"; do hold_lock "$lock"; done
  start deployment on workstation herdc deploy --yes "${sudo[@]}"
  deployment=$started
  for lock in "$@"; do
    wait_for 900 "the progress for $lock" shows_wait "${lock##*/}"
    on ops100 rm "$lock.held"
  done
  wait "$deployment" || fail "the deployment failed: $(<"$WORK/deployment.log")"
}

# shows_wait NAME: dpkg writes "frontend lock" where apt names the file. An error ends the wait too.
shows_wait() { grep -qE "^error|waiting for another package manager.*${1#lock-}" "$WORK/deployment.log"; }

refused "check the password" herdc deploy --yes --sudo-password-file /root/vault-password
deploy_despite_locks /var/lib/apt/lists/lock /var/lib/dpkg/lock-frontend
assert_equal "the page" "Hello from herdc! This is visit number 1." "$(visit ops100)"
assert_equal "the input of a command" input "$(echo input | on workstation herdc exec web "${sudo[@]}" -- cat)"
expect 0 workstation herdc logs web "${sudo[@]}"
assert_output 'GET / HTTP'
expect 0 ops100 docker exec web getent hosts deb.debian.org # through systemd-resolved, or its servers

log "containers reach only the ports of the services, and other machines only those that ufw allows"
connects_from_web 8000 || fail "the app cannot reach its published port"
on ops100 timeout 3 bash -c ": </dev/tcp/$(address_of ops100)/5355" # systemd-resolved listens there
! connects_from_web 5355 || fail "a container reaches a port that ufw closes"
for port in 5355 5432 8000; do
  ! at_switch timeout 3 bash -c ": </dev/tcp/$(address_of ops100)/$port" || fail "port $port is open"
done

log "an update, after ufw was reloaded, and enabled again with another policy"
on ops100 sh -c 'ufw reload && ufw disable && ufw default reject && ufw --force enable && ufw default deny'
assert_in_sync
on ops100 apt-mark unhold runc # so that the update has to wait for dpkg too
change cluster.herd '  image  = app' '  image  = app, args = ["gunicorn", "--bind=:8000", "app"]'
before=$(instances web)
deploy_despite_locks /var/lib/dpkg/lock-frontend
[[ $(instances web) != "$before" ]] || fail "web was not replaced"
assert_equal "the page" "Hello from herdc! This is visit number 2." "$(visit ops100)"
