# Which copy of the data owns the backups: PostgreSQL and uploads move, are restored while their host is away, and meet
# blank hosts. The project is that of move-database, with a migration.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"
# shellcheck source=tests/light/writes/load.sh
source "$light/writes/load.sh"
create_sftp_keys
echo hunter2 | tee "$source/secrets/db" >"$source/secrets/backup"
cp -r "$light/project/web" "$source/"
cp /usr/bin/busybox "$source/web/"
accept_writes
{
  sed 's/= nearby/= offsite/; s/100\.\.120/100..110/' "$light/cases/move-database/cluster.herd"
  cat <<'END'
job migrate {
  image      = std.postgres.plain
  on         = "ops100"
  entrypoint = ["psql", "--username=postgres", "--command=CREATE TABLE IF NOT EXISTS notes (number int)"]
  env { PGHOST = db.name, PGPASSWORD = key["db"] }
  before     = [web]
}
END
} >"$WORK/project.herd"
use_library <"$WORK/project.herd"
start_light_hosts ops100 ops110
on workstation git init --quiet
start_sftp_server

slow=(--wait 300)
at=ops110
declare_on() { # HOST
  at=$1
  sed -i "s/^let place = .*/let place = \"$at\"/" "$source/cluster.herd"
}
sql() { printf '%s;\n' "${@:2}" | on "$1" docker exec --interactive db psql -Atq --set=ON_ERROR_STOP=1; } # HOST SQL…
rows() { sql "$at" 'TABLE notes ORDER BY 1' | xargs; }
has_archived() { [[ $(sql "$at" "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'") == 0 ]]; }

# add_data NUMBER: writes a row and an upload, and backs both up.
add_data() {
  sql "$at" "INSERT INTO notes VALUES ($1)" 'SELECT pg_switch_wal()' >/dev/null
  write_file "$at" /srv/uploads/note <<<"$1"
  expect 0 workstation herdc run uploads-backup
  wait_for 120 "the archiver" has_archived
}

deploy "${slow[@]}"
add_data 1
sections outdated migrations blank
