#!/bin/bash
# Entry point of the PostgreSQL image. Initializes the database on the first start, runs the server, and sets the
# passwords at each start and on SIGHUP. With --check, it only validates the roles file.
#
#   PG_USER             User to create at initialization (default: the superuser postgres)
#   PG_DATABASE         Database to create at initialization, owned by PG_USER (default: the name of the user)
#   PG_PASSWORD         Password of PG_USER
#   PG_PASSWORD_FILE    File that contains the password, such as /run/secrets/NAME
#   SHARED_BUFFERS      Size of the page cache, such as 2GB (default: 128MB)
#   MAX_CONNECTIONS     Maximum number of concurrent clients (default: 100)
#   WHITELIST_NETWORKS  Networks that may connect with a password, comma-separated (default: the private networks)
#   SETTING_NAME        The parameter NAME of postgresql.conf
#
# Each line of the optional roles file is "FILE ROLE". The role logs in with the password in FILE, and acts as PG_USER.
#
# The database is stored in /data/pgdata. The script may start as root to take ownership of the volume, and then
# continues as 5432:5432.
set -euo pipefail
export LC_ALL=C

version=$(basename "$(realpath /opt/postgresql)")
readonly version data=/data/pgdata config=/run/postgresql/postgresql.conf
readonly roles_file=/etc/postgres-roles ready_file=/run/postgresql/ready user=${PG_USER:-postgres}

die() {
  printf 'postgres: %s\n' "$*" >&2
  exit 1
}

# Takes ownership of the volume and drops privileges. Docker and Mesos create new volumes as root.
drop_privileges() {
  ((EUID == 0)) || return 0
  [[ $(stat --format %u /data) == 5432 ]] || {
    [[ ! -e $data || $(stat --format %u "$data") == 5432 ]] || die "$data is owned by another user"
    chown 5432:5432 /data
  }
  read_password # a delivered secret is readable only by the user that the container starts with
  unset PG_PASSWORD PG_PASSWORD_FILE
  password_on_stdin=yes exec setpriv --reuid=5432 --regid=5432 --clear-groups --no-new-privs "$0" "$@" <<<"$password"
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
  [[ -z ${password_on_stdin-} ]] || IFS= read -r password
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
  [[ $user == postgres ]] || echo "CREATE ROLE $(identifier "$user") LOGIN"
  [[ $database == postgres ]] || echo "CREATE DATABASE $(identifier "$database")"
  echo "ALTER DATABASE $(identifier "$database") OWNER TO $(identifier "$user")"
}

# Prints a psql script that sets all passwords. A role that has left the roles file can no longer log in.
password_statements() {
  local file role value comment="'listed in $roles_file'"
  echo "SELECT format('ALTER ROLE %I NOLOGIN', rolname) FROM pg_roles WHERE shobj_description(oid, 'pg_authid') = $comment \\gexec"
  [[ -z $password ]] || echo "ALTER ROLE $(identifier "$user") PASSWORD $(literal "$password");"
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
  PGOPTIONS='-c log_statement=none -c log_min_error_statement=panic -c log_min_duration_statement=-1 -c standard_conforming_strings=on
    -c default_transaction_read_only=off -c synchronous_commit=local -c role=none' \
    psql --host=/run/postgresql --username=postgres --dbname=postgres --no-psqlrc --quiet --single-transaction \
    --set=ON_ERROR_STOP=1 --set=VERBOSITY=terse --file=- <<<"$statements" >/dev/null
}

# Initializes the database in a temporary directory and renames it, so that a partial database is never used.
initialize_database() {
  local name new=/data/.pgdata.new
  [[ -n $password ]] || die "PG_PASSWORD is required to initialize the database"
  name=$(find /data -maxdepth 4 -path "$new" -prune -o -name PG_VERSION -print -quit 2>/dev/null) || true
  [[ -z $name ]] || die "$(printf %q "${name%/*}") already holds a database; stop its server, and move it to $data"
  rm -rf "$new"
  initdb --pgdata="$new" --username=postgres --encoding=UTF8 --locale=C.UTF-8 --auth-local=peer \
    --auth-host=scram-sha-256 >/dev/null
  if [[ -e /usr/share/postgresql/$version/extension/postgis.control ]]; then
    # New databases are copied from template1.
    for name in postgres template1; do
      postgres --single -D "$new" -c log_min_messages=error "$name" <<<'CREATE EXTENSION postgis' >/dev/null
    done
  fi
  user_statements | postgres --single -D "$new" -c exit_on_error=on -c log_min_messages=error postgres >/dev/null
  mv "$new" "$data"
  printf 'postgres: initialized a database in %s\n' "$data"
}

claim_data() {
  [[ -w /data ]] || die "/data is not writable by user $(id -u)"
  if [[ ! -e $data ]]; then
    initialize_database
  elif [[ $(<"$data/PG_VERSION") != "$version" ]]; then
    die "$data was created by PostgreSQL $(printf %q "$(<"$data/PG_VERSION")"), but this is version $version; migrate it with pg_upgrade"
  fi
}

write_access() {
  local network
  local -a networks
  IFS=, read -r -a networks <<<"${WHITELIST_NETWORKS:-10.0.0.0/8,172.16.0.0/12,192.168.0.0/16}"
  printf 'local all all peer\nhost all all 127.0.0.1/32 scram-sha-256\n'
  for network in "${networks[@]}"; do
    [[ $network =~ ^[0-9a-fA-F.:]+/[0-9]{1,3}$ ]] || die "$(printf %q "$network") in WHITELIST_NETWORKS is not a valid network"
    printf 'host all all %s scram-sha-256\n' "$network"
  done
}

# Prints postgresql.conf, where a later line overrides an earlier one. Settings may be secrets, so they are not passed as
# arguments. Bash has no variables for names that contain a dot, such as those of extensions.
write_config() {
  local entry value
  printf "include '%s'\n" "$data/postgresql.conf"
  # Parallel queries use files in the volume as shared memory, because Docker's 64 MB /dev/shm is too small.
  printf '%s\n' "shared_buffers = $SHARED_BUFFERS" "max_connections = $MAX_CONNECTIONS" 'dynamic_shared_memory_type = mmap'
  while IFS= read -r -d '' entry; do
    entry=${entry#SETTING_}
    value=${entry#*=} value=${value//\\/\\\\} value=${value//\'/\'\'}
    printf "%s = '%s'\n" "${entry%%=*}" "${value//$'\n'/\\n}"
  done < <(env -0 | grep -z '^SETTING_' | sort -z)
}

# Runs the server until it exits, and passes on the signals. The container is healthy only with the current passwords.
serve() {
  local server signal is_current='' status=0
  rm -f "$ready_file"
  postgres -D "$data" -c config_file="$config" -c listen_addresses='*' -c hba_file=/run/postgresql/pg_hba.conf &
  server=$!
  for signal in INT TERM QUIT; do
    # shellcheck disable=SC2064 # each trap names its own signal
    trap "kill -s $signal $server 2>/dev/null || true" "$signal"
  done
  trap 'is_current=; kill -s HUP "$server" 2>/dev/null || true' HUP
  while kill -0 "$server" 2>/dev/null; do
    if [[ -n $is_current ]]; then
      wait "$server" || true # or until a signal arrives
    elif ! pg_isready --quiet --host=/run/postgresql; then
      sleep 0.2
    elif is_current=yes && set_passwords; then
      : >"$ready_file"
    else
      rm -f "$ready_file"
      echo "postgres: cannot set the passwords; trying again" >&2
      is_current='' && sleep 2
    fi
  done
  wait "$server" || status=$?
  exit "$status"
}

password=''
if [[ ${1-} == --check ]]; then
  password_statements >/dev/null
  exit
fi
drop_privileges "$@"
read_password
for name in primary_conninfo primary_slot_name; do
  [[ ! -v SETTING_$name || -e $data/standby.signal ]] || die "$name is set, but the image does not set up a standby"
done
for name in shared_buffers max_connections; do
  [[ ! -v ${name^^} || ! -v SETTING_$name ]] || die "both ${name^^} and the setting $name are set; remove ${name^^}"
done
SHARED_BUFFERS=${SHARED_BUFFERS:-128MB} MAX_CONNECTIONS=${MAX_CONNECTIONS:-100}
[[ $SHARED_BUFFERS =~ ^[1-9][0-9]{0,8}(kB|MB|GB)$ ]] ||
  die "SHARED_BUFFERS is $(printf %q "$SHARED_BUFFERS"); it must be a size such as 512MB or 2GB"
[[ $MAX_CONNECTIONS =~ ^[1-9][0-9]{0,5}$ ]] || die "MAX_CONNECTIONS is $(printf %q "$MAX_CONNECTIONS"); it must be a number"
access=$(write_access)
printf '%s\n' "$access" >/run/postgresql/pg_hba.conf
(umask 077 && write_config >"$config")
claim_data
unset PG_PASSWORD PG_PASSWORD_FILE
serve
