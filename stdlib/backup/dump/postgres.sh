# shellcheck shell=bash
# PostgreSQL, for main.sh. POSTGRES_USER is a superuser, so the dump has all roles and databases.

log_in() { # HOST
  PGUSER=$(setting POSTGRES_USER)
  PGPASSWORD=$(setting POSTGRES_PASSWORD)
  export PGHOST=$1 PGUSER=${PGUSER:-postgres} PGPASSWORD PGDATABASE=template1
}

log_in_scratch() { log_in 127.0.0.1; }

is_ready() { pg_isready; }

sql() { psql --no-psqlrc --no-password --quiet --tuples-only --no-align --set=ON_ERROR_STOP=1 "$@"; }

# for_each_database COMMAND...: sets PGDATABASE for each call, because an argument could be a connection string.
for_each_database() {
  local name query="SELECT datname FROM pg_database WHERE datallowconn AND datname <> 'template1' ORDER BY 1"
  sql --record-separator-zero --command="$query" >/tmp/databases || exit
  while IFS= read -r -d '' name; do
    PGDATABASE=$name "$@" </dev/null || exit
  done </tmp/databases
}

count_tables() {
  local counts
  counts=$(for_each_database sql --command='SELECT count(*) FROM pg_stat_user_tables') || exit
  echo "$((${counts//$'\n'/+}))"
}

write_dump() {
  pg_dumpall --no-password --database=template1 --roles-only >roles.sql
  for_each_database pg_dump --no-password --create --clean --if-exists --no-tablespaces >databases.sql
}

# A role that exists keeps its password, which the service and its clients may have changed since the backup.
load_dump() {
  sql --command="SELECT format(E'CREATE ROLE %1\$I;\\nALTER ROLE %1\$I WITH ', rolname) FROM pg_roles" >/tmp/existing
  grep -vF -f /tmp/existing roles.sql | sql >/dev/null
  sql --file=databases.sql >/dev/null
}

run_scratch() { # FLAG...
  PGDATA=/scratch/data POSTGRES_INITDB_WALDIR='' \
    exec docker-entrypoint.sh postgres -c listen_addresses=127.0.0.1 -c fsync=off "$@"
}

run_server() { exec docker-entrypoint.sh postgres -c listen_addresses=127.0.0.1 "$@"; } # FLAG...

data_directory() { echo "$PGDATA"; }
