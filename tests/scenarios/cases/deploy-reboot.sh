# The project of `herdc init` on one server, whose two data disks are mounted manually: a shutdown stops the containers
# in order, and none starts without its disk, whoever starts it.
machines=(ops100)
start_machines
init_starter
change cluster.herd 'host_path = "/srv/\(cluster.name)/db"' 'host_path = "/mnt/db", requires_mount = "/mnt/db"'
cat >>"$source/cluster.herd" <<'END'
component service small { image = std.postgres.client, on = servers, memory = 64MiB, cpus = 1, user = "0:0" }

# Writes a row when it is stopped, which needs the database and the network.
service client from small {
  restart = "unless-stopped"
  after   = [db]
  env     = database
  args    = ["sh", "-c", "trap 'sleep 2; psql -c \"INSERT INTO notes VALUES (2)\"; exit' TERM; sleep infinity & wait"]
}

volume below { host_path = "/mnt/files/below", requires_mount = "/mnt/files" }
volume bound { external { driver = "local", options { type = "none", o = "bind", device = "/mnt/files/bound" } } }
let log_start = ["sh", "-c", "echo started >>/data/starts; trap exit TERM; sleep infinity & wait"]
service with-path from small { args = log_start, restart = "unless-stopped", mounts { "/data" = below } }
service with-name from small { args = log_start, mounts { "/data" = bound } }
job report {
  image    = std.postgres.client
  on       = "ops100"
  user     = "0:0"
  schedule = "0 3 1 1 *"
  args     = ["sh", "-c", "trap 'exit 0' TERM; sleep infinity & wait"]
  mounts { "/data" = { volume = below, read_only = true } }
}
END
guarded=(db with-path with-name)

# mount_disks SET: mounts the directories in /disk/ssd/SET, which stand for disks.
mount_disks() { for disk in db files; do on ops100 mount --bind "/disk/ssd/$1/$disk" "/mnt/$disk"; done; }
unmount_disks() { on ops100 umount --lazy /mnt/db /mnt/files; }
is_in_state() { [[ $(on ops100 docker inspect --format '{{.State.Status}}' "${@:2}" | sort --unique) == "$1" ]]; }
sql() { on ops100 docker exec --user postgres db psql --no-align --tuples-only --command "$1" app; }
has_starts() { [[ $(on ops100 sh -c 'cat /disk/ssd/own/files/*/starts | wc -l') == "$1" ]]; }

assert_refused() {
  for name in "${guarded[@]}"; do expect 1 ops100 docker start "$name"; done
  assert_empty "the files in the mount points" on ops100 find /mnt -type f
}

await_data() { # ROWS
  wait_for 120 "the containers with disks" is_in_state running "${guarded[@]}"
  wait_for 120 "the database" sql 'SELECT 1'
  assert_equal "the rows" "$1" "$(sql 'SELECT * FROM notes ORDER BY 1' | paste -s -d ' ')"
}

# The directories also exist without the disks, and on those of another host.
# shellcheck disable=SC2016 # expanded on the host
on ops100 sh -ec 'for top in /mnt /disk/ssd/own /disk/ssd/other; do
  install -d -o 5432 -g 5432 $top/db; mkdir -p $top/files/below $top/files/bound; done'
mount_disks own
deploy
sql 'CREATE TABLE notes (n int); GRANT ALL ON notes TO app; INSERT INTO notes VALUES (1)' >/dev/null
deploy
assert_output "No changes"

log "a restart of Docker or of the units stops nothing"
before=$(instances "${guarded[@]}" client web)
on ops100 systemctl restart docker
on ops100 sh -c 'cd /etc/systemd/system && systemctl restart herd-*.watcher.service herd-*-servers.service'
assert_equal "the containers" "$before" "$(instances "${guarded[@]}" client web)"
keeps_disks() { on ops100 systemctl show --property=After 'herd-*.watcher.service' | grep -w mnt-db.mount; }
wait_for 60 "the order of the unit and the disks" keeps_disks

log "a shutdown stops the containers in reverse order"
on ops100 sh -c 'cd /etc/systemd/system && systemctl start --no-block herd-*-job-report.service'
wait_for 60 "the job" is_in_state running report
reboot_server ops100

log "without the disks, only the other services start"
wait_for 120 "the other services" is_in_state running client edge
assert_refused
on ops100 sh -c 'cd /etc/systemd/system && ! systemctl start herd-*-job-report.service'
assert_empty "the files in the mount points" on ops100 find /mnt -type f
expect 1 workstation herdc status
assert_output "no disk is mounted at /mnt/db"

log "the disks of another host are refused"
on ops100 sh -ec 'cd /disk/ssd/other; touch db/.herd-volume.0123456789abcdef files/.herd-volume.0123456789abcdef'
mount_disks other
for name in "${guarded[@]}"; do expect 1 ops100 docker start "$name"; done
unmount_disks

log "the containers start when their disks are mounted"
on ops100 sh -c 'cd /etc/systemd/system && systemctl stop herd-*-servers.service' # its retries would start them too
mount_disks own
await_data "1 2"
expect 0 ops100 docker logs db
assert_output "database system is shut down"
[[ $output != *'not properly shut down'* ]] || fail "PostgreSQL had to recover"
wait_for 60 "one more start of each service" has_starts 4

log "after a crash, Docker does not restart them without their disks"
unmount_disks
# shellcheck disable=SC2016,SC2046 # one word for each process
on ops100 bash -c 'kill -KILL "$@"' - $(on ops100 docker inspect --format '{{.State.Pid}}' "${guarded[@]}")
wait_for 60 "the refusal" is_in_state exited "${guarded[@]}"
on ops100 systemctl restart docker
assert_refused
mount_disks own
await_data "1 2"

log "a link in place of the guard exposes no file of the host"
on ops100 docker stop db >/dev/null
on ops100 sh -ec 'echo private >/etc/victim; ln -sf /etc/victim /mnt/db/.herd-volume.*'
run ops100 docker start db
run ops100 docker exec --user 0 db sh -c 'cat /.herd-disks/*/.herd-volume.* /etc/victim'
[[ $output != *private* ]] || fail "the container can read a file of the host"
