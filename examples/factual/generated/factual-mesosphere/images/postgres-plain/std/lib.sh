# shellcheck shell=bash
# shellcheck disable=SC2034 # the scripts that source this file read the variables
# Functions of all entry points. start.sh lists the variables.
export LC_ALL=C

version=$(basename "$(realpath /opt/postgresql)")
readonly version data=/data/pgdata new_data=/data/.pgdata.new
readonly roles_file=/etc/postgres-roles ready_file=/run/postgresql/ready user=${PG_USER:-postgres}
password=''

die() {
  printf 'postgres: %s\n' "$*" >&2
  exit 1
}

# shellcheck source=/dev/null # pgbackrest.sh
source /usr/local/lib/postgres/pgbackrest.sh
# shellcheck source=/dev/null # generations.sh
source /usr/local/lib/postgres/generations.sh
# shellcheck source=/dev/null # settings.sh
source /usr/local/lib/postgres/settings.sh

readonly script_options=(--no-psqlrc --quiet --tuples-only --no-align --set=ON_ERROR_STOP=1)

# Runs the statements on the standard input in this container's server. Exits with status 2 if that fails.
query() { psql "${script_options[@]}" "$@" || exit 2; } # [OPTION...]

# Fails a check of an outcome.
fail() { echo "$*" && exit 1; } # MESSAGE

# Runs `query`, and fails a check with its result unless that is empty.
report_rows() { # [OPTION...]
  local rows
  rows=$(query "$@")
  [[ -z $rows ]] || fail "$rows"
}

password_in() { # FILE
  local value
  [[ -r $1 ]] || die "cannot read the password file $(printf %q "$1")"
  value=$(<"$1")
  [[ -n $value && $value != *$'\n'* ]] || die "$(printf %q "$1") must contain a password on one line"
  printf %s "$value"
}

# Sets `password` to that of PG_USER, which may be empty if the database exists.
read_password() {
  password=${PG_PASSWORD-}
  if [[ -n ${password_on_stdin-} ]]; then
    IFS= read -r password
  fi
  if [[ -n ${PG_PASSWORD_FILE-} ]]; then
    [[ -z $password ]] || die "both PG_PASSWORD and PG_PASSWORD_FILE are set"
    password=$(password_in "$PG_PASSWORD_FILE")
  fi
  [[ $password != *$'\n'* ]] || die "the password has more than one line"
}

identifier() { printf '"%s"' "${1//\"/\"\"}"; }
literal() { printf "'%s'" "${1//\'/\'\'}"; }

# Prints the statements that create the user and its database.
user_statements() {
  local database=${PG_DATABASE:-$user}
  if [[ $user != postgres ]]; then
    echo "CREATE ROLE $(identifier "$user") LOGIN"
  fi
  if [[ $database != postgres ]]; then
    echo "CREATE DATABASE $(identifier "$database")"
  fi
  echo "ALTER DATABASE $(identifier "$database") OWNER TO $(identifier "$user")"
}

# Prints a psql script that sets all passwords. A role that has left the roles file can no longer log in.
password_statements() {
  local file role value comment="'listed in $roles_file'"
  echo "SELECT format('ALTER ROLE %I NOLOGIN', rolname) FROM pg_roles" \
    "WHERE shobj_description(oid, 'pg_authid') = $comment \\gexec"
  if [[ -n $password ]]; then
    echo "ALTER ROLE $(identifier "$user") PASSWORD $(literal "$password");"
  fi
  [[ -f $roles_file ]] || return 0
  while read -r file role; do
    [[ -n $file ]] || continue
    value=$(password_in "$file") || return
    if [[ $role != "$user" ]]; then
      echo "SELECT format('CREATE ROLE %I IN ROLE %I', $(literal "$role"), $(literal "$user"))
        WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = $(literal "$role")) \\gexec"
      echo "ALTER ROLE $(identifier "$role") LOGIN; COMMENT ON ROLE $(identifier "$role") IS $comment;"
      echo "ALTER ROLE $(identifier "$role") SET role = $(literal "$user"); -- so that PG_USER owns what it creates"
    fi
    echo "ALTER ROLE $(identifier "$role") PASSWORD $(literal "$value");"
  done <"$roles_file"
}

# No statement is logged, because it may hold a password. A standby receives the passwords from its primary.
set_passwords() {
  local statements
  [[ ! -e $data/standby.signal ]] || return 0
  statements=$(password_statements) || return
  PGOPTIONS='-c log_statement=none -c log_min_error_statement=panic -c log_min_duration_statement=-1
    -c standard_conforming_strings=on
    -c default_transaction_read_only=off -c synchronous_commit=local -c role=none' \
    psql --host=/run/postgresql --username=postgres --dbname=postgres --no-psqlrc --quiet --single-transaction \
    --set=ON_ERROR_STOP=1 --set=VERBOSITY=terse --file=- <<<"$statements" >/dev/null
}

initialize_database() {
  local name language=${PG_LOCALE%%.*}
  local -a locale=(--locale="$PG_LOCALE")
  [[ -n $password ]] || die "PG_PASSWORD is required to initialize the database"
  # The server includes all locales of ICU, whereas those of the C library would add 230 MB to the image.
  if [[ $language != C && $language != POSIX ]]; then
    locale=(--locale=C.UTF-8 --locale-provider=icu --icu-locale="${language//_/-}")
  fi
  initdb --pgdata="$new_data" --username=postgres --encoding=UTF8 "${locale[@]}" --data-checksums \
    --auth-local=peer --auth-host=scram-sha-256 >/dev/null
  if [[ -e /usr/share/postgresql/$version/extension/postgis.control ]]; then
    # New databases are copied from template1.
    for name in postgres template1; do
      postgres --single -D "$new_data" -c log_min_messages=error "$name" <<<'CREATE EXTENSION postgis' >/dev/null
    done
  fi
  user_statements | postgres --single -D "$new_data" -c exit_on_error=on -c log_min_messages=error postgres >/dev/null
  printf 'postgres: initialized a database in %s\n' "$data"
}

# Creates the database in a temporary directory and renames it, so that a partial database is never used. With
# --beside-backups, a new database may replace one that has backups.
# shellcheck disable=SC2120 # backup.sh passes the option
create_data() { # [--beside-backups]
  local name
  rm -rf "$new_data"
  if [[ -n ${PG_RESTORE-} ]]; then
    restore_database
  else
    name=$(find /data -maxdepth 4 -name PG_VERSION -print -quit 2>/dev/null) || true
    [[ -z $name ]] || die "$(printf %q "${name%/*}") already holds a database; stop its server, and move it to $data"
    if [[ ${1-} == --beside-backups ]]; then
      initialize_database
      # This adds the new database to the history of the stanza. The earlier backups stay until they expire.
      pgbackrest stanza-upgrade --no-online --pg1-path="$new_data"
    else
      require_no_backup
      initialize_database
    fi
  fi
  raise_generation "$new_data"
  mv "$new_data" "$data"
}

claim_data() {
  [[ -w /data ]] || die "/data is not writable by user $(id -u)"
  if [[ ! -e $data ]]; then
    create_data
  elif [[ $(<"$data/PG_VERSION") != "$version" ]]; then
    die "$data was created by PostgreSQL $(printf %q "$(<"$data/PG_VERSION")"), but this is version $version;" \
      "migrate it with std.postgres.upgrade"
  fi
  require_restored
}

# Prints the lines of pg_hba.conf. TYPE is `host` or `hostssl`.
write_access() { # TYPE
  local network
  local -a networks
  IFS=, read -r -a networks <<<"${WHITELIST_NETWORKS:-10.0.0.0/8,172.16.0.0/12,192.168.0.0/16}"
  printf 'local all all peer\nhost all all 127.0.0.1/32 scram-sha-256\n'
  for network in "${networks[@]}"; do
    [[ $network =~ ^[0-9a-fA-F.:]+/[0-9]{1,3}$ ]] ||
      die "$(printf %q "$network") in WHITELIST_NETWORKS is not a valid network"
    printf '%s all all %s scram-sha-256\n' "$1" "$network"
  done
}
