# PostgreSQL with 1 GB of data and a service with uploads move to another host under a load of writes. Then that host
# is lost, and both come back from their backups. Each takes one edit and one command.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"
# shellcheck source=tests/light/writes/load.sh
source "$light/writes/load.sh"
require psql
create_sftp_keys
echo hunter2 | tee "$source/secrets/db" >"$source/secrets/backup"
cp -r "$light/project/web" "$source/"
cp /usr/bin/busybox "$source/web/"
accept_writes
use_library <"$light/cases/move-database/cluster.herd"
start_light_hosts ops100 ops110 ops120
on workstation git init --quiet
start_sftp_server
deploy --wait 300

# sql STATEMENT…: uses any server that answers.
sql() {
  printf '%s;\n' "$@" | at_switch env PGPASSWORD=hunter2 PGCONNECT_TIMEOUT=2 psql --no-psqlrc -Atq --username=postgres \
    --host="$network.100,$network.110,$network.120" --set=ON_ERROR_STOP=1
}
insert_rows() {
  local number
  for ((number = 0; ; ++number)); do
    if sql "INSERT INTO notes VALUES ($number)" 2>/dev/null; then echo "$number"; fi
    sql "UPDATE bulk SET number = 0 WHERE ctid = '($((RANDOM * 4)),1)'" 2>/dev/null || true # its file must change too
    sleep 0.5
  done
}
assert_no_lost_row() {
  sort "$WORK/inserts.log" >"$WORK/acknowledged"
  sql 'TABLE notes' | sort >"$WORK/stored"
  assert_empty "the lost rows" comm -23 "$WORK/acknowledged" "$WORK/stored"
}
has_more_rows() { (($(wc -l <"$WORK/inserts.log") > $1)); } # COUNT
has_archived() { [[ $(sql "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'") == 0 ]]; }
count_snapshots() { on "$1" ls /srv/backups/uploads-backup/snapshots | wc -l; } # HOST

declare_on() { # HOST
  at=$1
  sed -i "s/^let place = .*/let place = \"$at\"/" "$source/cluster.herd"
}

at=ops110
sql 'CREATE TABLE notes (number int)'
start inserts insert_rows
inserts=$started
start_writes
sections move restore
