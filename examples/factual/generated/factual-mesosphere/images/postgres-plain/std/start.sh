#!/bin/bash
# Entry point of the PostgreSQL image. Initializes the database on the first start, runs the server, and sets the
# passwords at each start and on SIGHUP. With --check, it only validates the roles file.
#
#   PG_USER             User to create at initialization (default: the superuser postgres)
#   PG_DATABASE         Database to create at initialization, owned by PG_USER (default: the name of the user)
#   PG_LOCALE           Locale that sorts strings, set at initialization (default: C.UTF-8)
#   PG_PASSWORD         Password of PG_USER
#   PG_PASSWORD_FILE    File that contains the password, such as /run/secrets/NAME
#   SHARED_BUFFERS      Size of the page cache, such as 2GB (default: 128MB)
#   MAX_CONNECTIONS     Maximum number of concurrent clients (default: 100)
#   WHITELIST_NETWORKS  Networks that may connect with a password, comma-separated (default: the private networks)
#   PG_RESTORE          `latest`, `partial` or a time, to which an empty volume is restored; pgbackrest.sh lists the
#                       other variables
#   SETTING_NAME        The parameter NAME of postgresql.conf
#
# Each line of the optional roles file is "FILE ROLE". The role logs in with the password in FILE, and acts as PG_USER.
#
# The database is stored in /data/pgdata. The script may start as root to take ownership of the volume, and then
# continues as 5432:5432.
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh
readonly config=/run/postgresql/postgresql.conf

# Takes ownership of the volume and drops privileges. Docker and Mesos create new volumes as root.
drop_privileges() {
  ((EUID == 0)) || return 0
  if [[ $(stat --format %u /data) != 5432 ]]; then
    [[ ! -e $data || $(stat --format %u "$data") == 5432 ]] || die "$data is owned by another user"
    chown 5432:5432 /data
  fi
  read_password # a delivered secret is readable only by the user that the container starts with
  unset PG_PASSWORD PG_PASSWORD_FILE
  password_on_stdin=yes exec setpriv --reuid=5432 --regid=5432 --clear-groups --no-new-privs "$0" "$@" <<<"$password"
}

# Prints postgresql.conf, where a later line overrides an earlier one. Settings may be secrets, so they are not passed
# as arguments.
write_config() {
  local entry value
  printf "include '%s'\n" "$data/postgresql.conf"
  # Parallel queries use files in the volume as shared memory, because Docker's 64 MB /dev/shm is too small.
  printf '%s\n' "shared_buffers = $SHARED_BUFFERS" "max_connections = $MAX_CONNECTIONS" \
    'dynamic_shared_memory_type = mmap'
  # The backup job reaches the server through the socket in the volume.
  if [[ -n ${BACKUP_TYPE-} ]]; then
    echo "unix_socket_directories = '/run/postgresql,/data'"
  fi
  while IFS= read -r -d '' entry; do
    value=${entry#*=} value=${value//\\/\\\\} value=${value//\'/\'\'}
    printf "%s = '%s'\n" "${entry%%=*}" "${value//$'\n'/\\n}"
  done < <(jq --join-output 'to_entries[] | "\(.key)=\(.value)\u0000"' "$settings_file")
}

# Runs the server until it exits, and passes on the signals. The container is healthy only with the current passwords.
# Bash 5.2 exits if a trap runs while it parses a command substitution, so only subshells have one.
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
    elif is_current=yes && (set_passwords); then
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
[[ $MAX_CONNECTIONS =~ ^[1-9][0-9]{0,5}$ ]] ||
  die "MAX_CONNECTIONS is $(printf %q "$MAX_CONNECTIONS"); it must be a number"
access=$(write_access host)
printf '%s\n' "$access" >/run/postgresql/pg_hba.conf
(umask 077 && print_settings on 'postgres-pgbackrest %p' >"$settings_file" && write_config >"$config")
configure_pgbackrest
claim_data
reset_overridden_settings
rm -f /data/.s.PGSQL.*
unset PG_PASSWORD PG_PASSWORD_FILE
serve
