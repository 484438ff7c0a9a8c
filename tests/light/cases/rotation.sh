# Rotates each secret of the standard library's components. The new value must work, and the old one must not.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"

# A new secret needs a check below. Those of Nomad are rotated by scenarios/deploy-nomad, those of Mesos and its
# frameworks by scenarios/deploy-mesos, and those of the alerts, which all restart Alertmanager, by light/alerts. Their
# exporter is the component `node` below. Nomad's `ca-key` reaches no host.
covered=(
  backup:{ca,credentials,key} etcd:ca_key nginx:deploy_key postgres:{password,roles} prometheus:{password,password}
  valkey:password nomad:{ca,ca-key,client-tls,gossip-key,reader-tls,server-tls,token}
  mesos:{agent_password,api_login,framework_password} marathon:api_login chronos:api_login
  prometheus:{heartbeat,login,node-login,node_password,password,password,secrets,slack,smtp_password,webhook}
)
declared=$(grep -oP '^ *(param \K\S+(?= *: [a-z(]*secret\b)|secret \K[a-z-]+)' "$root"/stdlib/*/*.herd)
assert_equal "the secrets of the library" "$(printf '%s\n' "${covered[@]}" | sort)" \
  "$(sed -E 's|.*/(.*)\.herd|\1|' <<<"$declared" | sort)"

rclone=$("$harness/conda.sh" rclone)/rclone
mkdir -p "$source" "$WORK"/{old,new,s3/bucket}
ssh-keygen -q -t ed25519 -N '' -f "$WORK/host_key"
cut -d ' ' -f 1,2 "$WORK/host_key.pub" | tr -d '\n' >"$source/host_key.pub"
use_library <"$light/cases/rotation/cluster.herd"
start_light_hosts ops100
address=$(address_of ops100)

# make_secrets old|new: writes a value of each secret to $WORK/old or $WORK/new. A password is VERSION-NAME.
make_secrets() (
  cd "$WORK/$1" || exit
  for name in db role backup cache metrics node; do echo "$1-$name" >"$name"; done
  echo "$1:$1-s3" >s3
  echo "staff:$(openssl passwd -6 "$1-users")" >users
  ssh-keygen -q -t ed25519 -N '' -f deploy
  openssl ecparam -genkey -noout -name prime256v1 >ca
  bash "$root/stdlib/debian/certificate.sh" ca . server "$network.1" "$address" www.example.com
  cp ca.pem s3-ca
  cat certificate.pem key.pem >tls
)

# serve_only old|new: starts the servers for S3 and SSH, which accept only that version of the secrets.
servers=()
serve_only() {
  local pid directory=$WORK/$1
  for pid in "${servers[@]}"; do stop "$pid"; done
  start s3 nsenter --net="$switch" "$rclone" serve s3 "$WORK/s3" --addr "$network.1:9000" --config /dev/null \
    --auth-key "$1,$1-s3" --cert "$directory/certificate.pem" --key "$directory/key.pem"
  servers=("$started")
  start ssh nsenter --net="$switch" "$rclone" serve sftp "$WORK/s3" --addr "$network.1:2222" --config /dev/null \
    --key "$WORK/host_key" --authorized-keys "$directory/deploy.pub" --verbose
  servers+=("$started")
  wait_for 60 "the S3 server" at_switch curl --insecure "https://$network.1:9000"
}

rotate() { (cd "$WORK/new" && cp "$@" "$home/secrets/") && deploy --wait 300; } # SECRET…

# assert_rotated COMMAND…: the command succeeds with the further argument `new`, and fails with `old`.
assert_rotated() {
  "$@" new >/dev/null || fail "$* rejects the new secret"
  if "$@" old &>/dev/null; then fail "$* still accepts the old secret"; fi
}

run_sql() { # SERVICE USER SECRET VERSION
  on ops100 docker exec --env "PGPASSWORD=$4-$3" "$1" psql -h 127.0.0.1 -U "$2" -d postgres -c 'SELECT 1'
}
ping_cache() { on ops100 docker exec --env "REDISCLI_AUTH=$1-cache" cache /usr/bin/valkey-cli -e ping; }
request() { on ops100 curl --silent --show-error --fail --max-time 30 "$@"; }
get_metrics() { request --user "prometheus:$3-$2" "http://$address:$1/metrics"; } # PORT SECRET VERSION
get_catalog() { request --cacert "/root/$1.pem" "https://$address:5000/v2/"; }
get_page() { # CA_VERSION PASSWORD_VERSION
  request --cacert "/root/$1.pem" --user "staff:$2-users" --resolve "www.example.com:443:$address" \
    https://www.example.com/
}
get_page_with_ca() { get_page "$1" new; }

# scrapes_node_since SECONDS: tests for a successful scrape after that time.
scrapes_node_since() {
  request --user prometheus:new-metrics "http://$address:9090/api/v1/query" \
    --data-urlencode "query=timestamp(up{job='node'}) > $1 and up == 1" | jq --exit-status '.data.result != []'
}

# assert_archives SERVICE: a new segment of the WAL arrives in the bucket.
assert_archives() {
  local segment
  segment=$(on ops100 docker exec "$1" psql -Atq -c 'CREATE TABLE notes AS SELECT 1' \
    -c 'SELECT pg_walfile_name(pg_switch_wal())')
  wait_for 120 "the segment $segment of $1" compgen -G "$WORK/s3/bucket/e2e/$1/archive/$1/*/*/$segment-*"
}

for version in old new; do
  make_secrets "$version"
  write_file ops100 "/root/$version.pem" <"$WORK/$version/ca.pem"
done
cp -r "$WORK/old" "$home/secrets"
serve_only old
start page nsenter --net="$switch" busybox httpd -f -p "$network.1:8080" -h "$WORK/s3"
echo page >"$WORK/s3/index.html"
deploy --wait 300
expect 0 workstation herdc run copy

log "the databases and the proxy reload their secrets, and the others restart"
before=$(instances single member edge)
rotate db role cache metrics tls users
assert_equal "the reloaded containers" "$before" "$(instances single member edge)"
for database in single member; do
  assert_rotated run_sql "$database" postgres db
  assert_rotated run_sql "$database" other role
done
assert_rotated ping_cache
assert_rotated get_metrics 9090 metrics
assert_rotated get_catalog
assert_rotated get_page new
assert_rotated get_page_with_ca

log "the secrets with which the services log in elsewhere"
serve_only new
cp "$WORK"/new/{s3-ca,deploy,node} "$home/secrets/"
refused "The deployment is complete" herdc deploy --yes --wait 300 # with the old key for S3
assert_output {single-first-backup,member-first-backup,copy-first}": its state is \`failed\`"
rotate s3
assert_archives single
assert_archives member
for job in single-backup member-backup copy; do expect 0 workstation herdc run "$job"; done
wait_for 60 "a login of git" grep -q 'SSH login from git' "$WORK/ssh.log"
assert_rotated get_metrics 9100 node
wait_for 60 "a scrape" scrapes_node_since "$EPOCHSECONDS"

log "the secrets that cannot be rotated are refused before anything changes"
before=$(instances single member etcd cache)
cp "$WORK/old/cache" "$WORK/new/backup" "$home/secrets/"
refused "BACKUP_KEY_FILE or the secret in it has changed" herdc deploy --yes
refused "BACKUP_LOCATION of single " herdc deploy --yes --only single
cp "$WORK/old/backup" "$WORK/new/ca" "$home/secrets/"
refused "the secret in CA_KEY_FILE has changed" herdc deploy --yes
assert_equal "the containers" "$before" "$(instances single member etcd cache)"
