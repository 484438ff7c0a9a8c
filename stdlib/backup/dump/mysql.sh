# shellcheck shell=bash
# MySQL and MariaDB, for main.sh. The dump has the databases that the user can see, without the server's own. It has no
# accounts, because the entry point of a new server creates them.

# MariaDB shows the directory lost+found of a disk as a database.
readonly own_schemas="'information_schema', 'mysql', 'performance_schema', 'sys', '#mysql50#lost+found'"

# The images of MariaDB 11 lack the names of MySQL's programs.
if command -v mariadb-dump >/dev/null; then
  readonly client=mariadb admin=mariadb-admin dumper=(mariadb-dump)
else
  # Those statements would need further privileges, and fail on a server that has run any transaction.
  readonly client=mysql admin=mysqladmin dumper=(mysqldump --set-gtid-purged=OFF)
fi

login=()

# Logs in as root if that is possible from another container, and otherwise as the user of the variables.
log_in() { # HOST
  local user=root root_host allows_empty is_random
  root_host=$(setting {MARIADB,MYSQL}_ROOT_HOST)
  allows_empty=$(setting MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MYSQL_ALLOW_EMPTY_PASSWORD)
  is_random=$(setting {MARIADB,MYSQL}_RANDOM_ROOT_PASSWORD)
  MYSQL_PWD=$(setting {MARIADB,MYSQL}_ROOT_PASSWORD)
  if [[ -z $MYSQL_PWD$allows_empty || -n $is_random || $root_host == localhost ]]; then
    user=$(setting {MARIADB,MYSQL}_USER)
    MYSQL_PWD=$(setting {MARIADB,MYSQL}_PASSWORD)
    [[ -n $user ]] || die "the variables of $1 have no login; set MYSQL_USER and MYSQL_PASSWORD in \`client_env\`"
  fi
  export MYSQL_PWD
  login=(--protocol=tcp "--host=$1" "--user=$user")
}

log_in_scratch() {
  export MYSQL_PWD=scratch
  login=(--protocol=tcp --host=127.0.0.1 --user=root)
}

is_ready() { "$admin" "${login[@]}" ping; } # which also succeeds if the password is wrong

sql() { "$client" "${login[@]}" --default-character-set=utf8mb4 --batch --raw --skip-column-names "$@"; }

count_tables() {
  sql --execute="SELECT count(*) FROM information_schema.tables WHERE table_schema NOT IN ($own_schemas)"
}

# Prints the number of tables, such as those of MyISAM and Aria, whose rows a transaction does not keep from changing.
# Those of MEMORY do not even survive a restart, so they are not worth a lock.
count_unversioned_tables() {
  sql --execute="SELECT count(*) FROM information_schema.tables JOIN information_schema.engines USING (engine)
    WHERE table_schema NOT IN ($own_schemas) AND transactions <> 'YES' AND engine NOT IN ('MEMORY', 'BLACKHOLE')"
}

dump_with() { # FLAG DATABASE...
  "${dumper[@]}" "${login[@]}" --default-character-set=utf8mb4 --max-allowed-packet=1G "$1" --routines --events \
    --hex-blob --no-tablespaces --add-drop-database --databases -- "${@:2}" >databases.sql
}

write_dump() {
  local names count error
  local -a databases
  names=$(sql --execute="SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN ($own_schemas)")
  : >databases.sql
  [[ -n $names ]] || return 0
  mapfile -t databases <<<"$names"
  count=$(count_unversioned_tables)
  if ((count > 0)); then
    echo "writers wait during the dump, because $count tables have no transactions"
    # The first lock needs the privilege RELOAD. The second one covers one database at a time.
    if dump_with --lock-all-tables "${databases[@]}" 2>/dev/null ||
      error=$(dump_with --lock-tables "${databases[@]}" 2>&1); then
      return 0
    fi
    # shellcheck disable=SC2034 # repository.sh reads it
    inconsistent["$PWD/databases.sql"]="cannot lock the tables without transactions: $error. Grant LOCK TABLES to"
    inconsistent["$PWD/databases.sql"]+=" the login of the backup, or convert them to InnoDB"
  fi
  dump_with --single-transaction "${databases[@]}"
}

load_dump() { sql --max-allowed-packet=1G --binary-mode <databases.sql; }

# Without the variables of the service, the server cannot become a replica of another one.
run_scratch() { # FLAG...
  local port=${MYSQL_TCP_PORT:-3306}
  unset "${!MARIADB_@}" "${!MYSQL_@}"
  MYSQL_ROOT_PASSWORD=scratch MYSQL_INITDB_SKIP_TZINFO=yes exec docker-entrypoint.sh --datadir=/scratch/data \
    --bind-address=127.0.0.1 "--port=$port" --max-allowed-packet=1G --skip-log-bin --event-scheduler=OFF "$@"
}

run_server() { # FLAG...
  exec docker-entrypoint.sh --bind-address=127.0.0.1 "--port=${MYSQL_TCP_PORT:-3306}" --max-allowed-packet=1G \
    --event-scheduler=OFF "$@"
}

data_directory() { # FLAG...
  local flag directory=/var/lib/mysql
  for flag; do
    if [[ $flag == --datadir=* ]]; then
      directory=${flag#*=}
    fi
  done
  echo "$directory"
}
