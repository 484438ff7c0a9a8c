# The dead host returns. It serves its outdated data, and backs that up after the latest backup of the other host.
backup_time=$EPOCHSECONDS
back_up
boot_server ops110
wait_for 180 "the outdated site" request ops110 outdated --fail --request PUT
on ops110 docker exec --user postgres db psql --command 'SELECT pg_switch_wal()' app >/dev/null
for job in db-backup uploads-backup; do
  run ops110 sh -c "bash /var/lib/herd/releases/*/services/$job/core/$job.sh --run" # as its timer does
done

change cluster.herd $'\n  retired = ["ops110"]' ''
release "Take ops110 back"
assert_equal "the hosts of db and web" "ops100 ops100" "$(hosts_of db) $(hosts_of web)"
request ops110 rows --fail >"$WORK/stored"
! grep -qx outdated "$WORK/stored" || fail "the proxy on ops110 serves the outdated data"
assert_no_loss "the return of the host"
