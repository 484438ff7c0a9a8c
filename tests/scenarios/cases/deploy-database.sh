# examples/database under a write load: failovers, a rolling update, the replacement of an etcd member, and a restore to
# a point in time on a blank host. ops130 keeps the backups.
# shellcheck source=tests/harness/rigs/database.sh
source "$harness/rigs/database.sh"

visit() {
  at_switch curl --silent --fail --max-time 10 --header 'Host: www.example.com' "http://$(address_of ops110)/"
}
# Runs a program with PostgreSQL's client on the workstation, which reaches the database only through the proxies.
client() { # PORT COMMAND…
  on workstation docker run --rm --interactive --network host \
    --env PGHOST="$(addresses | paste -sd ,)" --env PGPORT="$1" \
    --env PGUSER=app --env PGPASSWORD="$(stored_secret key-db)" --env PGCONNECT_TIMEOUT=2 "${@:2}"
}
has_targets() {
  at_switch nsenter --target "${machine_pid[ops110]}" --net curl --silent \
    --user "prometheus:$(stored_secret alerts-login)" \
    "http://$(address_of ops110):9090/api/v1/targets" |
    jq -e '[.data.activeTargets[] | select(.health == "up")] | length == 13'
}

log "the deployment"
use_cached_images
deploy "${slow[@]}"
assert_equal "the page" "This is visit number 1." "$(visit)"
wait_for 120 "the replicas" is_in_sync
wait_for 120 "three exporters, three members of etcd and of the database, and two servers twice" has_targets
image=$(jq -r '.images.shop["postgres-client"].id' "$source/herd.lock")
assert_equal "the primary's route" 'f|t' \
  "$(client 5000 "$image" psql -Atc 'SELECT pg_is_in_recovery(), ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')"
assert_equal "the replicas' route" t "$(client 5001 "$image" psql -Atc 'SELECT pg_is_in_recovery()')"

log "nothing answers without credentials"
! client 5000 --env PGSSLMODE=disable "$image" psql --command '' 2>/dev/null ||
  fail "the database accepts a connection without TLS"
for request in "https://$(address_of ops110)":{2379,2380}/version "http://$(address_of ops110)":{9090,9100}/metrics \
  "--request POST https://$(address_of ops110):8008/reload"; do
  # shellcheck disable=SC2086 # several words
  ! on ops100 docker exec db curl --silent --fail --insecure $request || fail "$request needs no credentials"
done
[[ $(on ops100 docker exec cache /usr/bin/valkey-cli get visits) == NOAUTH* ]] || fail "Valkey needs no password"
! on workstation timeout 3 bash -c ": </dev/tcp/$(address_of ops100)/2381" 2>/dev/null ||
  fail "etcd is open to the outside"

sql "$(primary)" 'SET role = app; CREATE TABLE load (number int PRIMARY KEY)'
written=$WORK/written
client 5000 --name writer "$image" bash <"$scenarios/cases/deploy-database/writer.sh" >"$written" &
has_written_since() { awk -v since="$1" 'END { exit !($1 > since) }' "$written"; }
# begin_event and end_event NAME: the writes resume, and every acknowledged one is there.
begin_event() { began=$EPOCHREALTIME && sleep 10 && wait_for 60 "a write" has_written_since "$EPOCHREALTIME"; }
end_event() {
  wait_for 180 "the writes to resume after $1" has_written_since "$EPOCHREALTIME"
  cut -d ' ' -f 2 "$written" | sort >"$WORK/acknowledged"
  assert_equal "the lost writes" "" \
    "$(client 5000 "$image" psql -Atc 'TABLE load' | sort | comm -23 "$WORK/acknowledged" -)"
  report \
    "$1: no write for $(awk -v since="$began" '$1 > since { if (last && $1 - last > gap) gap = $1 - last; last = $1 }
    END { printf "%.1f", gap }' "$written") s, and none of $(grep -c . "$WORK/acknowledged") lost"
}

log "the primary's host loses its power"
begin_event
host=$(primary)
power_off "$host"
sleep 6 # a write that was in progress has ended
end_event "a power failure"
refused "the member on $host" herdc restart db --wait 5 --limit "!$host"
boot_server "$host"
wait_for 300 "the former primary to follow" is_in_sync

log "the primary's host is cut off"
begin_event
host=$(primary)
disconnect "$host"
sleep 6
end_event "a partition"
connect "$host"
wait_for 300 "the former primary to follow" is_in_sync
wait_for 120 "all services to be healthy" on workstation herdc status

log "a rolling update"
begin_event
before=$(primary)
change cluster.herd '  backup   = offsite' '  backup   = offsite
  settings { max_connections = 120, work_mem = "8MB" }'
deploy "${slow[@]}"
end_event "a rolling update"
[[ $(primary) != "$before" ]] || fail "the primary was not switched over"
assert_equal "the host that was updated last" "$before" "$(instances db | sort -k 4 | tail -n 1 | cut -d ' ' -f 1)"
for host in "${machines[@]}"; do
  assert_equal "the settings on $host" '120|8MB' \
    "$(sql "$host" "SELECT current_setting('max_connections'), current_setting('work_mem')")"
done

log "the gate of etcd waits for an unhealthy member, and a new host replaces that"
begin_event
on ops100 docker exec etcd etcdctl put kept yes
on ops120 docker pause etcd
refused 'the member on ops120' herdc restart etcd --wait 10 --limit ops100
on ops120 docker unpause etcd
on ops120 docker stop etcd
others=$(container ops100 etcd)
change cluster.herd $'etcd.server {\n  on     = servers' $'etcd.server {\n  on     = ["ops100", "ops110", "ops130"]'
echo "machines spare { hosts = \"ops130\", address = \"$(address_of ops130)\", ssh { user = \"admin\" } }" \
  >>"$source/cluster.herd"
refused 'pass --prune' herdc deploy --yes "${slow[@]}"
deploy --prune "${slow[@]}"
voters() { on ops130 docker exec etcd etcdctl member list | awk -F ', ' '$6 == "false" { print $3 }' | sort | xargs; }
assert_equal "the members" "ops100 ops110 ops130" "$(voters)"
assert_equal "a remaining member" "$others" "$(container ops100 etcd)"

log "a member of etcd loses its data, and all are updated"
on ops110 sh -c 'docker stop etcd && rm -r /srv/shop/etcd/etcd'
change cluster.herd '  ca_key = key["ca"]' '  ca_key = key["ca"], settings { snapshot-count = 5000 }'
deploy --init-volume ops110:data-etcd "${slow[@]}"
assert_equal "the members" "ops100 ops110 ops130" "$(voters)"
assert_equal "the key" yes "$(on ops110 docker exec etcd etcdctl get kept --print-value-only)"
end_event "the changes of etcd"
on workstation docker rm --force writer

log "backups"
expect 0 workstation herdc run db-backup
expect 0 workstation herdc run db-test-restore
expect 0 workstation herdc run cache-backup
expect 0 workstation herdc run cache-backup-test
expect 0 workstation herdc status
assert_matches '^ops100 +db-backup .* ago.* ago'
sql "$(primary)" "INSERT INTO load VALUES (-1)"
rows=$(sql "$(primary)" 'TABLE load ORDER BY 1') time=$(sql "$(primary)" 'SELECT now()')
sql "$(primary)" 'DELETE FROM load'
on "$(primary)" docker exec db pgbackrest --stanza=db check
! on ops130 grep -rqa 'PG_VERSION' /home/admin/backups || fail "the backups are not encrypted"

log "all hosts are lost, and a blank one restores a point in time"
for host in "${machines[@]}"; do power_off "$host"; done
machines=(ops140)
new_server ops140
{
  sed -n '1,/^service cache/p' "$source/cluster.herd" | sed '$d; s/ops\[100..120 step 10\]/ops140/'
} | sed 's/on     = \[.*/on = servers/' >"$WORK/recovery.herd"
cp "$WORK/recovery.herd" "$source/cluster.herd"
rm -r "$source/generated"
refused 'the volume is empty, but db has backups' herdc deploy --yes "${slow[@]}"
change cluster.herd '  backup   = offsite' "  backup   = offsite, restore = \"$time\""
deploy "${slow[@]}"
assert_equal "the rows" "$rows" "$(sql ops140 'TABLE load ORDER BY 1')"
expect 0 workstation herdc run db-test-restore
