# The real PostgreSQL, Patroni, pgBackRest, etcd and Valkey of the standard library. `db` is a cluster that has its
# backups on the SFTP server ops130, and `solo` is a single server that has them in a directory.
# The sections check settings and their drift, a replica that lacks WAL, restores after failovers while archiving fails,
# gaps in the archive, and the checks of outcomes.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this test needs Debian 13"
require openssl
create_sftp_keys
openssl ecparam -genkey -noout -name prime256v1 >"$source/secrets/ca"
echo hunter2 | tee "$source/secrets/db" >"$source/secrets/backup"
use_library <"$light/cases/databases/cluster.herd"
start_light_hosts ops100 ops110 ops120
on workstation git init --quiet

start_sftp_server

slow=(--wait 300)
# sql HOST SERVICE STATEMENT…
sql() { printf '%s;\n' "${@:3}" | on "$1" docker exec --interactive "$2" psql -Atq --set=ON_ERROR_STOP=1; }
prints() { [[ $("${@:2}") == "$1" ]]; } # OUTPUT COMMAND…
primary() {
  local host
  for host in "${machines[@]}"; do
    if prints f sql "$host" db 'SELECT pg_is_in_recovery()' 2>/dev/null; then
      echo "$host"
    fi
  done
}
a_replica() { printf '%s\n' "${machines[@]}" | grep -vxF "$(primary)" | head -n 1; }
on_primary() { sql "$(primary)" db "$@"; } # STATEMENT…
# add_segments HOST SERVICE NUMBER…: commits each row in a WAL segment of its own.
add_segments() {
  local number
  for number in "${@:3}"; do
    sql "$1" "$2" "INSERT INTO notes VALUES ($number)" 'SELECT pg_switch_wal()' >/dev/null
  done
}
rows() { sql "$1" "$2" 'TABLE notes ORDER BY 1' | xargs; } # HOST SERVICE
has_archived() { prints 0 sql "$1" "$2" "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"; }

# await_status STATUS [MESSAGE]: waits until `herdc status` exits with STATUS and prints MESSAGE.
await_status() {
  local deadline=$((SECONDS + 180))
  until run workstation herdc status && [[ $code == "$1" && $output == *"${2-}"* ]]; do
    ((SECONDS < deadline)) || fail "the status is $code, and not $1 with '${2-}': $output"
    sleep 5
  done
}

deploy "${slow[@]}"
on_primary 'CREATE TABLE notes (number int)'
sql ops100 solo 'CREATE TABLE notes (number int)'
await_status 0
sections settings replica fallback failover single stores
