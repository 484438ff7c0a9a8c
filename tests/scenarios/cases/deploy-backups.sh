# The life of a single database: backups to a directory and to S3, a restore, a major upgrade, and the conversion to a
# cluster. Also the backups of a volume.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this scenario needs Debian 13"
rclone=$("$harness/conda.sh" rclone)/rclone
machines=(ops100 ops110) has_both_releases=yes
start_machines
rm -r "${source:?}"/{web,web.vault,generated}
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
mkdir -p "$source/secrets" "$WORK/s3/bucket" && echo '*' >"$source/secrets/.gitignore"
for name in db backup; do echo "it's \$a \"$name\" #$RANDOM" >"$source/secrets/$name"; done
echo 'identity:Ohng5/ei+Xa' >"$source/secrets/s3"
openssl ecparam -genkey -noout -name prime256v1 >"$source/secrets/ca"
bash "$root/stdlib/debian/certificate.sh" "$source/secrets/ca" "$WORK/tls" s3 "$network.1"
cp "$WORK/tls/ca.pem" "$source/secrets/s3-ca"
start s3 nsenter --net="$switch" "$rclone" serve s3 "$WORK/s3" --addr "$network.1:9000" \
  --auth-key 'identity,Ohng5/ei+Xa' --cert "$WORK/tls/certificate.pem" --key "$WORK/tls/key.pem" --config /dev/null

cat >"$source/cluster.herd" <<END
cluster e2e { debian_tag = "${base_tags[0]}" }
machines ops { hosts = ["ops100", "ops110"], address = "$network.\\(host.number)", ssh { user = "admin" } }
secret key for name in ["ca", "db", "backup", "s3", "s3-ca"] { command = ["cat", "secrets/\\(name)"] }
volume data for name in ["db", "etcd", "files"] { host_path = "/srv/\\(name)" }
group nearby from std.backup.destination { url = "/srv/backups", key = key["backup"] }
group bucket from std.backup.destination {
  url = "s3://$network.1:9000/bucket/shop", key = key["backup"], credentials = key["s3"], ca = key["s3-ca"]
}
service db from std.postgres.server {
  on = "ops100", memory = 512MiB, cpus = 1, username = "app", password = key["db"], backup = nearby
  mounts { "/data" = data["db"] }
}
END
slow=(--build-network host --wait 300)
sql() {
  on "${2:-ops100}" docker exec --env PGPASSWORD="$(<"$source/secrets/db")" db psql -h 127.0.0.1 -U app -Atqc "$1"
}
assert_row_count() { assert_equal "the rows" "$1" "$(sql 'SELECT count(*) FROM notes' "${2-}")"; }

log "backups to a directory"
use_cached_images
deploy "${slow[@]}"
sql 'CREATE TABLE notes AS SELECT md5(n::text) AS note FROM generate_series(1, 1000) n; CREATE INDEX ON notes (note)'
expect 0 workstation herdc run db-backup
expect 0 workstation herdc run db-test-restore
sql "INSERT INTO notes VALUES ('only in the WAL')"

log "the data is lost"
on ops100 sh -c 'docker stop db && rm -r /srv/db/pgdata'
refused 'is empty, but db has backups' herdc run db-guard
change cluster.herd 'backup = nearby' 'backup = nearby, restore = "latest"'
deploy --init-volume data-db "${slow[@]}"
assert_row_count 1001

log "a restore to a time that is too early, and then to the right one"
early=$(sql 'SELECT now()')
sql "INSERT INTO notes VALUES ('late')"
late=$(sql 'SELECT now()')
sql 'DROP TABLE notes'
change cluster.herd '"latest"' "\"$early\""
refused 'has not been restored' herdc deploy --yes "${slow[@]}"
for rows in 1001 1002; do
  on ops100 sh -c 'docker stop db && rm -r /srv/db/pgdata'
  deploy --init-volume data-db "${slow[@]}"
  assert_row_count "$rows"
  if [[ $rows != 1002 ]]; then
    change cluster.herd "$early" "$late"
  fi
done
sql "DELETE FROM notes WHERE note = 'late'"
change cluster.herd ", restore = \"$late\"" ''

log "a major upgrade"
change cluster.herd "${base_tags[0]}" "${base_tags[1]}"
echo 'job upgrade from std.postgres.upgrade { of = db }' >>"$source/cluster.herd"
upgrade=(--skip-check db=HERD7053 "${slow[@]}")
refused 'the server is running' herdc deploy --yes "${upgrade[@]}"
assert_row_count 1001
on ops100 docker stop db
deploy "${upgrade[@]}"
assert_row_count 1001
assert_equal "the versions" $'17\n15' "$(on ops100 cat /srv/db/pgdata{,.15}/PG_VERSION)"
expect 0 workstation herdc run db-test-restore
sed -i '/^job upgrade/d' "$source/cluster.herd"

log "a damaged backup fails the test restore"
on ops100 sh -c 'find /srv/backups/db/backup -path "*/bundle/*" -type f -exec truncate --size 100 {} +'
refused "job db-test-restore failed" herdc run db-test-restore
refused failed herdc status
assert_matches '^ops100 +db-test-restore +failed '
expect 0 workstation herdc run db-backup -- --type=full
expect 0 workstation herdc run db-test-restore

log "the server becomes the first member of a cluster, with backups to S3"
cat >>"$source/cluster.herd" <<'END'
service etcd from std.etcd.server { on = "ops100", memory = 256MiB, cpus = 1, ca_key = key["ca"],
  mounts { "/data" = data["etcd"] } }
END
change cluster.herd std.postgres.server std.postgres.patroni
change cluster.herd 'backup = nearby' 'backup = bucket, etcd = etcd'
deploy --prune --allow-data-change db-backups "${slow[@]}"
assert_row_count 1001
change cluster.herd 'on = "ops100", memory = 512MiB' 'on = ["ops110", "ops100"], memory = 512MiB'
deploy --prune --allow-data-change db-backups "${slow[@]}"
assert_row_count 1001 ops110
expect 0 workstation herdc run db-test-restore

log "new members of etcd found no second cluster while the first one is unreachable"
on ops100 docker exec etcd etcdctl put kept yes
new_server ops120
change cluster.herd '["ops100", "ops110"]' '["ops100", "ops110", "ops120"]'
change cluster.herd 'etcd.server { on = "ops100"' 'etcd.server { on = ops'
deploy --limit ops100 "${slow[@]}"
on ops100 docker stop etcd
refused "The deployment stopped" herdc deploy --yes --only etcd --limit ops110,ops120 --wait 10
[[ $(on ops110 docker logs etcd 2>&1) == *"has no data, and waits for https://$(address_of ops100):"* ]] ||
  fail "a new member does not wait"
deploy "${slow[@]}"
for host in ops110 ops120; do
  assert_equal "the key" yes "$(on "$host" docker exec etcd etcdctl get kept --print-value-only)"
done

log "a volume"
cat >>"$source/cluster.herd" <<'END'
job copy for name, repository in { near = nearby, far = bucket } from std.backup.files {
  on = "ops110", source = data["files"], to = repository
}
END
deploy "${slow[@]}"
on ops110 sh -c 'echo precious >/srv/files/note && chown 1234:5678 /srv/files/note'
for job in copy-{near,far}; do
  expect 0 workstation herdc run "$job"
  expect 0 workstation herdc run "$job-test"
  refused "job $job-restore failed" herdc run "$job-restore"
  on ops110 rm /srv/files/note
  expect 0 workstation herdc run "$job"
  assert_output "has lost nearly all files"
  expect 0 workstation herdc run "$job-restore"
  assert_equal "the file" $'precious\n1234:5678' \
    "$(on ops110 sh -c 'cat /srv/files/note; stat --format %u:%g /srv/files/note')"
done
