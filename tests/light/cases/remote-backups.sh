# std.backup.files with an S3 server: the rows of `herdc status`, wrong credentials, and the lock of a dead host.
require ansible-playbook
rclone=$("$harness/conda.sh" rclone)/rclone
ansible=$(dirname "$(command -v ansible-playbook)")
# shellcheck source=tests/harness/rigs/playbook.sh
source "$harness/rigs/playbook.sh"
use_library <<END
cluster e2e {}
machines ops { hosts = "ops[100..110 step 10]", address = "$network.\\(host.number)" }
secret key for name in ["backup", "s3", "ca"] { command = ["cat", "/root/\\(name)"] }
volume uploads { host_path = "/srv/uploads" }
group bucket from std.backup.destination {
  url = "s3://$network.1:9000/bucket", key = key["backup"], credentials = key["s3"], ca = key["ca"]
}

service app {
  image      = std.backup.restic
  on         = "ops110"
  memory     = 32MiB
  cpus       = 0.5
  init       = true
  entrypoint = ["sh", "-c", "test -e /data/note || echo precious >/data/note; exec sleep infinity"]
  mounts { "/data" = uploads }
}
job copy from std.backup.files {
  of = app, source = uploads, to = bucket, schedule = "manual", test_schedule = "manual"
}
volume blank { host_path = "/srv/blank" } # its guard runs in each of the deployments
job idle from std.backup.files {
  on = "ops100", source = blank, to = bucket, schedule = "manual", test_schedule = "manual"
}
job later { image = std.backup.restic, on = "ops100", after = [app], entrypoint = ["echo", "v1"] }
END
start_light_hosts ops100 ops110
on workstation git init --quiet

mkdir -p "$WORK/s3/bucket"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=s3 \
  -addext "subjectAltName=IP:$network.1" -keyout "$WORK/key.pem" -out "$home/ca" 2>/dev/null
echo passphrase >"$home/backup"
echo user:right >"$home/s3"
serve() { # [OPTION…]
  start s3 nsenter --net="$switch" "$rclone" serve s3 "$WORK/s3" --addr "$network.1:9000" --config /dev/null \
    --auth-key user,right --auth-key reader,right --cert "$home/ca" --key "$WORK/key.pem" "$@"
  server=$started
  wait_for 60 "the S3 server" at_switch curl --insecure "https://$network.1:9000"
}
serve

locks() { find "$WORK/s3" -type f -path '*/copy/locks/*'; }
has_lock() { [[ -n $(locks) ]]; }
time='2...-..-.. ..:..:.. UTC'
last_success() { on workstation herdc status | grep -oP "^ops110 +copy +\K$time"; }

log "a backup has one row, which includes the first backup"
deploy
expect 0 workstation herdc status
assert_matches '^ops100 +idle +- +- +-$' # its first job has had nothing to back up
assert_equal "the rows" 1 "$(grep -c copy <<<"$output")"
assert_matches "^ops110 +copy +$time \([0-9]+ min ago\) +- +-$"
expect 0 workstation herdc run copy-test
expect 0 workstation herdc status
assert_matches "^ops110 +copy +$time .* $time "
first_backup=$(last_success)

log "mistyped credentials fail the deployment, but block nothing"
echo user:wrong >"$home/s3"
change cluster.herd '"v1"' '"v2"'
change cluster.herd 'sleep infinity' 'sleep 1d'
before=$(instances app)
refused "ops110: copy-first: its state is \`failed\`" herdc deploy --yes
assert_output "The deployment is complete"
[[ $(instances app) != "$before" ]] || fail "app was not updated"
assert_equal "the later job" v2 "$(on ops100 docker logs later)"
expect 0 workstation herdc logs copy-first
assert_output "check \`credentials\`"

log "so do credentials that can only read, also in the playbook"
stop "$server"
serve --read-only
echo reader:right >"$home/s3"
change cluster.herd '"v2"' '"v3"'
secrets=$(jq --null-input --arg ca "$(<"$home/ca")" \
  '{herd_secrets: {"key-backup": "passphrase", "key-s3": "reader:right", "key-ca": $ca}}')
play 2 --extra-vars "$secrets"
assert_output "copy-first: its state is"
assert_equal "the later job" v3 "$(on ops100 docker logs later)"
expect 0 workstation herdc logs copy-first
assert_output "cannot write to"

log "the proof for correct credentials does not count as a backup"
stop "$server"
serve
echo user:right >"$home/s3"
deploy
assert_equal "the last success" "$first_backup" "$(last_success)"
deploy
assert_output "No changes"

log "the lock of a host that may be working stays"
# restic takes its lock and then blocks, because its output is a full pipe.
start pruning on workstation herdc exec --rm copy -- bash -c 'source /usr/local/lib/backup/repository.sh
  { head -c 65536 /dev/zero; restic forget --keep-last=100; } | sleep infinity'
wait_for 60 "the lock" has_lock
lock=$(locks)
change cluster.herd 'on         = "ops110"' 'on         = "ops100"'
refused "already locked" herdc deploy --yes --restore uploads
assert_equal "the locks" "$lock" "$(locks)"

log "a restore removes that of a dead host, which is only a warning although it is retired"
power_off ops110
change cluster.herd 'machines ops {' 'machines ops { retired = ["ops110"],'
deploy --restore uploads
assert_output "warning: continuing without ops110" "restored 1 file" "later deployments fail"
assert_empty "the locks" locks
expect 0 workstation herdc run copy
refused "ops110: this retired host did not answer" herdc deploy --yes
change cluster.herd ' retired = ["ops110"],' ''
change cluster.herd 'ops[100..110 step 10]' ops100
deploy
