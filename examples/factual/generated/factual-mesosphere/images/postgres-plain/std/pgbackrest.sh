# shellcheck shell=bash
# shellcheck disable=SC2154 # lib.sh sets the variables
# Backups with pgBackRest. The variables are the `env` of a `std.backup.destination`, and:
#
#   BACKUP_NAME     Name of the stanza, and of its subdirectory
#   BACKUP_OPTIONS  Further lines of pgbackrest.conf, separated by semicolons
#
# Source of the options: https://pgbackrest.org/configuration.html

readonly tls=/run/postgresql/tls certificate_user=herd_replicator
# shellcheck disable=SC2034 # archive.sh writes this file of the repository, and backup.sh reads it
readonly archived_time_file=archived-until

# Under `herdc up`, a copy of the database must not touch the backups of production.
if [[ -n ${HERD_LOCAL-} ]]; then
  unset BACKUP_TYPE PG_RESTORE
fi

print_repository() {
  local access_key secret_key bucket
  case $BACKUP_TYPE in
    local) echo path=/backups ;;
    sftp)
      printf '%s\n' "$(<"$BACKUP_CREDENTIALS_FILE")" >/run/postgresql/ssh_key
      tr ';' '\n' <<<"$BACKUP_KNOWN_HOSTS" >/run/postgresql/known_hosts
      printf '%s\n' type=sftp "path=$BACKUP_PATH/$BACKUP_NAME" \
        sftp-host{"=$BACKUP_HOST","-port=$BACKUP_PORT","-user=$BACKUP_USER"} \
        sftp-{host-key-hash-type=sha256,private-key-file=/run/postgresql/ssh_key,known-host=/run/postgresql/known_hosts}
      ;;
    s3)
      IFS=: read -r access_key secret_key <<<"$(<"$BACKUP_CREDENTIALS_FILE")"
      IFS=/ read -r _ bucket _ <<<"$BACKUP_PATH"
      printf '%s\n' type=s3 "path=${BACKUP_PATH#"/$bucket"}/$BACKUP_NAME" "storage-port=$BACKUP_PORT" \
        s3-{"endpoint=$BACKUP_HOST","bucket=$bucket","region=$BACKUP_REGION",uri-style=path} \
        s3-{"key=$access_key","key-secret=$secret_key"} \
        ${BACKUP_CA_FILE:+"storage-ca-file=$BACKUP_CA_FILE"}
      ;;
  esac
}

# Writes pgbackrest.conf, with the given lines in the section of the stanza.
configure_pgbackrest() { # [LINE...]
  local passphrase
  [[ -n ${BACKUP_TYPE-} ]] || return 0
  export PGBACKREST_STANZA=$BACKUP_NAME
  passphrase=$(password_in "$BACKUP_KEY_FILE")
  if (($# == 0)); then
    set -- "pg1-path=$data"
  fi
  (
    umask 077
    { # The last value of an option counts, because pgBackRest refuses a second one.
      printf '%s\n' log-level-{console=warn,file=off} compress-type=zst start-fast=y \
        repo1-{bundle=y,cipher-type=aes-256-cbc,"cipher-pass=$passphrase"} \
        repo1-{retention-full-type=time,"retention-full=$BACKUP_KEEP_DAYS"}
      print_repository | sed 's/^/repo1-/'
      if [[ -d $tls ]]; then
        echo archive-mode-check=n # see patroni/archive.sh
        printf 'tls-server-%s\n' 'address=*' "auth=$certificate_user=$BACKUP_NAME" \
          "ca-file=$tls/ca.pem" "cert-file=$tls/certificate.pem" "key-file=$tls/key.pem"
      fi
      tr ';' '\n' <<<"${BACKUP_OPTIONS-}"
    } | tac | awk -F = 'BEGIN { print "[global]" } NF && !seen[$1]++' >/run/postgresql/pgbackrest.conf
    printf '%s\n' "[$BACKUP_NAME]" "$@" >>/run/postgresql/pgbackrest.conf
  )
}

# Prints the backups as a JSON array, oldest first. Status 99 means that the repository could not be read.
list_backups() {
  pgbackrest info --output=json |
    jq --exit-status '.[0] | if .status.code == 99 then error(.repo[0].status.message) else .backup end'
}

# A new database would hide the loss of the old one. Only the guard of a single server has BACKUP_VOLUME.
require_no_backup() {
  local backups
  [[ -n ${BACKUP_TYPE-} ]] || return 0
  backups=$(list_backups) || die "cannot tell whether there is a backup to restore"
  [[ $backups != '[]' ]] || return 0
  [[ -z ${BACKUP_VOLUME-} ]] ||
    die "volume $BACKUP_VOLUME is empty, but $BACKUP_NAME has backups. Restore the latest one with" \
      "\`herdc deploy --restore $BACKUP_VOLUME\`, or start empty with \`herdc deploy --init-volume $BACKUP_VOLUME\`"
  die "the volume is empty, but $BACKUP_NAME has backups;" \
    "deploy with \`--restore\` or \`restore = \"latest\"\`, or move them away to start an empty database"
}

# Starts a private server on `new_data`, and waits until it has replayed the WAL. Sets `server`.
recover() { # [OPTION...]
  local prepared
  prepared=$(pg_controldata "$new_data" | sed -n 's/^max_prepared_xacts setting: *//p')
  postgres -D "$new_data" -c config_file=/dev/null -c listen_addresses= \
    -c unix_socket_directories=/tmp -c hot_standby=off \
    -c dynamic_shared_memory_type=mmap -c max_prepared_transactions="$prepared" -c log_checkpoints=off "$@" &
  server=$!
  until grep -qs '^ready' "$new_data/postmaster.pid"; do
    kill -0 "$server" 2>/dev/null || die "the recovery has failed"
    sleep 0.5
  done
}

stop_recovered() { kill -s INT "$server" && wait "$server"; }

# Reads a stanza of `pgbackrest info`, and prints the directory of its present WAL archive.
archive_directory() { jq --raw-output '"archive/\(.name)/\(.db[-1].version)-\(.db[-1].id)"'; }

find_archive() { pgbackrest info --output=json | jq '.[0]' | archive_directory; }

# Prints the timeline that was current at a time. PostgreSQL would follow the latest one, which an earlier restore may
# have forked off before that time. A timeline has begun by the date of its history file. That of a failover may have
# been archived long after, but it continues its parent, so it is always followed.
timeline_at() { # TIME
  local seconds archive files name date fork timeline=1
  seconds=$(date --date="$1" +%s) || return
  archive=$(find_archive) || return
  files=$(pgbackrest repo-ls "$archive" --filter='\.history$' --output=json |
    jq --raw-output 'del(.["."]) | to_entries[] | "\(.key) \(.value.time)"') || return
  while read -r name date && [[ -n $name ]]; do
    if ((date > seconds)); then
      fork=$(pgbackrest repo-get "$archive/$name" | tail -n 1) || return
      [[ $fork == "$timeline"$'\t'*$'\tno recovery target specified' ]] || continue
    fi
    timeline=$((16#${name:0:8}))
  done <<<"$files"
  echo "$timeline"
}

# Prints the last WAL segment in the archive, or the last one of a timeline.
archive_end() { # [TIMELINE]
  local archive prefix='[0-9A-F]{8}'
  if [[ -n ${1-} ]]; then
    printf -v prefix %08X "$1"
  fi
  archive=$(find_archive) || return
  pgbackrest repo-ls "$archive" --recurse --filter="/${prefix}[0-9A-F]{16}-[0-9a-f]{40}(\.[a-z0-9]+)?\$" |
    tail -n 1 | cut -c 18-41
}

# Exits unless the server of `recover` has replayed a segment. PostgreSQL takes the first file that is missing, or that
# pgBackRest cannot read, for the end of the archive.
require_replayed() { # SEGMENT
  local last timeline
  last=$(query --host=/tmp <<<'SELECT pg_walfile_name(pg_last_wal_replay_lsn() - 1)')
  timeline=$(tail -n 1 "$new_data/pg_wal/${last:0:8}.history" | cut -f 1) # the server has begun a new one
  printf -v last %08X%s "$timeline" "${last:8}"
  [[ $last < $1 ]] || return 0
  stop_recovered
  die "the archive continues to $1, but the WAL after $last is missing or unreadable, so the latest transactions" \
    "cannot be restored; make a new backup, or set \`restore = \"partial\"\` to restore without them"
}

# Restores the point in PG_RESTORE to `new_data`.
restore_database() {
  local server end='' timeline=${PG_RESTORE_TIMELINE-}
  local -a target=()
  if [[ $PG_RESTORE == latest ]]; then
    end=$(archive_end "$timeline")
  elif [[ $PG_RESTORE != partial ]]; then
    target=(--type=time --target="$PG_RESTORE" --target-action=promote)
    if [[ -z $timeline ]]; then
      timeline=$(timeline_at "$PG_RESTORE")
    fi
  fi
  target+=(${timeline:+"--target-timeline=$timeline"})
  pgbackrest restore --pg1-path="$new_data" --log-level-console=info "${target[@]}"
  # Patroni's files would not suit a single server, and a member writes them again.
  if [[ -e $new_data/postgresql.base.conf ]]; then
    mv "$new_data"/postgresql{.base,}.conf
  fi
  rm -f "$new_data/patroni.dynamic.json"
  recover -c archive_mode=on # without a command, so that the real server archives the new timeline
  if [[ -n $end ]]; then
    require_replayed "$end"
  fi
  printf 'ALTER SYSTEM RESET %s;\n' restore_command recovery_target_{time,action,timeline} |
    psql --host=/tmp --no-psqlrc --quiet --set=ON_ERROR_STOP=1
  stop_recovered
  printf '%s\n' "$PG_RESTORE" >"$new_data/herd_restored"
  printf 'postgres: restored the backup to %s\n' "$PG_RESTORE"
}

# A restore must not seem to succeed on data that was left in the volume.
require_restored() {
  [[ -n ${PG_RESTORE-} ]] || { rm -f "$data/herd_restored" && return; }
  [[ $(cat "$data/herd_restored" 2>/dev/null) == "$PG_RESTORE" ]] ||
    die "$data has not been restored to $PG_RESTORE; move it out of the volume, or remove \`restore\`"
}
