# std.backup.files with the real restic: killed runs, a volume that is a mount point, another key, and an emptied one.
use_library <<END
cluster e2e {}
machines ops { hosts = "ops100", address = "$network.100" }
secret key for name in ["first", "second"] { command = ["cat", "/root/\\(name)"] }
volume uploads { host_path = "/srv/uploads", requires_mount = "/srv/uploads" }
group nearby from std.backup.destination { url = "/srv/backups", key = key["first"] }
job copy from std.backup.files {
  on = ops, source = uploads, to = nearby, schedule = "manual", test_schedule = "manual"
}
END
start_light_hosts ops100
echo one >"$home/first"
echo two >"$home/second"
on workstation git init --quiet

new_disk() { on ops100 sh -ec 'mount --mkdir -t tmpfs disk /srv/uploads; mkdir /srv/uploads/lost+found'; }
run_job() { expect 0 workstation herdc run "$@"; }
assert_restored() { assert_equal "the file" precious "$(on ops100 cat /srv/uploads/2026/note)"; }
locks() { on ops100 ls /srv/backups/copy/locks; }
has_lock() { [[ -n $(locks) ]]; }

new_disk
deploy
commit first
run_job copy # a volume that never had files is no error
run_job copy-test
write_file ops100 /srv/uploads/2026/note <<<precious
run_job copy

log "an emptied mount point is not backed up, but restored"
refused "the volume is not empty" herdc run copy-restore
on ops100 rm /srv/uploads/2026/note
run_job copy
assert_output "volume uploads has lost nearly all files" "there is nothing to back up"
run_job copy-restore
assert_output "restored 1 file with 9 bytes in /srv/uploads"
assert_restored

log "a backup that lacks an unreadable file is restored only by its ID"
refused "lacks the unreadable files" herdc run copy -- /proc/1/mem # reading it fails even for root
on ops100 rm /srv/uploads/2026/note
refused "lacks files that could not be read" herdc run copy-test
refused "lacks files that could not be read" herdc deploy --yes --restore uploads
run_job copy-restore -- "$(grep -oP 'backup of copy, \K\w+' <<<"$output" | head -n 1)"
assert_restored
run_job copy -- --exclude=incomplete --exclude=emptied # which are no tags
run_job copy-test

log "a backup without any readable file does not let the volume start empty"
refused "lacks the unreadable files" herdc run copy -- --exclude=note /proc/1/mem
on ops100 mv /srv/uploads/2026/note /root/note
refused "is empty, but copy has backups" herdc run copy-guard
on ops100 mv /root/note /srv/uploads/2026/note
run_job copy

log "a new disk keeps its own marker, also if a manual backup contains another one"
repository=(--no-cache --repo=/backups --password-file=/run/secrets/key-first)
marker=$(on ops100 cat /srv/uploads/.herd-volume)
write_file ops100 /srv/uploads/.herd-volume <<<'e2e other ops110'
expect 0 workstation herdc exec --rm copy -- restic "${repository[@]}" backup --host=copy --tag=generation-1 /data
on ops100 umount /srv/uploads
new_disk
deploy --only copy-restore --init-volume uploads
run_job copy-restore
assert_restored
assert_equal "the marker" "$marker" "$(on ops100 cat /srv/uploads/.herd-volume)"

# hold_lock CONTAINER ARGUMENT…: runs restic, which takes its lock and then blocks, because its output is a full pipe.
hold_lock() {
  # shellcheck disable=SC2016 # the shell in the container expands it
  on ops100 docker exec --detach "$1" \
    sh -c '{ head -c 65536 /dev/zero; restic "$@"; } | sleep infinity' - "${repository[@]}" "${@:2}"
  wait_for 60 "the lock" has_lock
}

# start_locking_run ARGUMENT…: starts a backup that waits for its list of files, and holds a lock in its container.
start_locking_run() {
  start run on workstation herdc run copy -- --files-from=/runs/fifo
  locking_run=$started
  wait_for 60 "the backup" on ops100 sh -c 'docker top copy | grep -q "restic .* backup --host"'
  hold_lock copy "$@"
}

kill_run() {
  on ops100 docker kill copy >/dev/null
  if wait "$locking_run"; then fail "a killed run has succeeded"; fi
}
on ops100 mkfifo /var/lib/herd/data/copy/fifo
exclusive=(forget --keep-last=100)

log "each job removes the lock of a killed run"
for job in copy copy-test; do
  start_locking_run "${exclusive[@]}"
  kill_run
  run_job "$job"
  assert_empty "the locks" locks
done
start_locking_run snapshots # a shared lock would prevent the deletion of expired backups
kill_run
run_job copy

log "a restore waits for a live run, and continues when that is killed"
start_locking_run "${exclusive[@]}"
lock=$(locks)
on ops100 rm /srv/uploads/2026/note
start restore on workstation herdc run copy-restore
restore=$started
wait_for 60 "the restore to wait" on ops100 sh -c 'docker logs copy-restore | grep -q "waiting for another job"'
assert_equal "the locks" "$lock" "$(locks)"
kill_run
wait "$restore" || fail "the restore has failed: $(<"$WORK/restore.log")"
assert_restored

log "the lock of another program stays"
start manual on workstation herdc exec --rm copy -- sleep infinity
wait_for 60 "the container" on ops100 sh -c 'docker ps | grep -q copy.exec'
manual=$(on ops100 docker ps --quiet --filter name=copy.exec)
hold_lock "$manual" "${exclusive[@]}"
on ops100 docker kill "$manual" >/dev/null # the job cannot know that
lock=$(locks)
refused "already locked" herdc run copy
assert_equal "the locks" "$lock" "$(locks)"
expect 0 workstation herdc exec --rm copy -- restic "${repository[@]}" unlock --remove-all

log "another key needs another destination"
echo three >"$home/first"
refused "BACKUP_KEY_FILE or the secret in it has changed" herdc deploy --yes
echo one >"$home/first"
change cluster.herd 'key["first"]' 'key["second"]'
refused HERD7053 herdc plan
refused HERD7053 herdc deploy --yes
change cluster.herd /srv/backups /srv/backups2
deploy --allow-data-change copy-directory
on ops100 rm /srv/uploads/2026/note
run_job copy-restore # the deployment has made the first backup
assert_restored

log "the loss of the backups, or of all files, must be accepted"
on ops100 sh -c 'rm -r /srv/backups2/copy/*'
refused "unreachable or gone" herdc run copy
run_job copy -- --start-over
on ops100 rm /srv/uploads/2026/note
refused "volume uploads has lost nearly all files" herdc status
deploy --init-volume uploads
run_job copy
run_job copy-test
expect 0 workstation herdc status

sections emptied
