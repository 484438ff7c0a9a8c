#!/bin/bash
# Entry point of the restic image. Its variables are the `env` of a `std.backup.destination`, and BACKUP_NAME.
#
#   restic-job backup [FLAG...] [--start-over]
#                                 Back up /data, and delete the expired backups. --start-over accepts that the volume
#                                 has become empty, or that the earlier backups are gone.
#   restic-job first [FLAG...]    Back up /data, unless it has a backup
#   restic-job test               Restore the latest backup to /scratch, and verify it
#   restic-job restore [ID]       Restore a backup into /data, which must be empty
#
# The jobs of one volume share the directory /runs, which they lock, so they run one at a time.
set -euo pipefail
umask 077

die() { printf 'restic: %s\n' "$*" >&2 && exit 1; }

options=(--no-cache)
export RESTIC_PASSWORD_FILE=$BACKUP_KEY_FILE
case $BACKUP_TYPE in
  local) export RESTIC_REPOSITORY=/backups ;;
  sftp)
    export RESTIC_REPOSITORY=sftp://$BACKUP_USER@$BACKUP_HOST:$BACKUP_PORT/$BACKUP_PATH/$BACKUP_NAME
    printf '%s\n' "$(<"$BACKUP_CREDENTIALS_FILE")" >/tmp/ssh_key
    tr ';' '\n' <<<"$BACKUP_KNOWN_HOSTS" >/tmp/known_hosts
    printf '%s\n' 'IdentityFile /tmp/ssh_key' 'UserKnownHostsFile /tmp/known_hosts' \
      'StrictHostKeyChecking yes' 'BatchMode yes' 'ServerAliveInterval 30' >/etc/ssh/ssh_config.d/backup.conf
    ;;
  s3)
    export RESTIC_REPOSITORY=s3:https://$BACKUP_HOST:$BACKUP_PORT$BACKUP_PATH/$BACKUP_NAME \
      AWS_DEFAULT_REGION=$BACKUP_REGION
    IFS=: read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY <<<"$(<"$BACKUP_CREDENTIALS_FILE")"
    export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    options+=(${BACKUP_CA_FILE:+"--cacert=$BACKUP_CA_FILE"})
    ;;
esac

restic() { command restic "${options[@]}" "$@"; }

# herdc's marker identifies a disk, and must not move to another one with the data.
readonly marker='.herd-volume*' containers=/runs/containers
readonly locations=/runs/locations # those in which these jobs have used a repository
readonly has_backed_up=/runs/has-backed-up
readonly staging=/data/.herd-volume.restore

# Directories do not count, because a program that has lost its data creates them again.
is_empty() { # DIRECTORY
  [[ -z $(find "$1" \( -path "$1/lost+found" -o -path "$1/$marker" \) -prune -o ! -type d -print -quit) ]]
}

# Waits for the other jobs of the volume. Afterwards, every other container in the file `containers` has ended.
wait_for_turn() {
  exec 9>>"$containers"
  flock --nonblock 9 || { echo "waiting for another job of $BACKUP_NAME" && flock 9; }
  echo "$HOSTNAME" >&9
  sync "$containers"
}

# Removes the locks of killed runs. restic cannot tell that another container has ended, so it takes such a lock for
# stale only when it has not been refreshed for 30 minutes. It cannot remove single locks either.
# Source: `Stale` in internal/restic/lock.go of restic 0.14 and 0.18.
remove_stale_locks() {
  local locks lock owner
  restic unlock
  locks=$(restic list locks)
  [[ -n $locks ]] || return 0
  for lock in $locks; do
    owner=$(restic --no-lock cat lock "$lock" | sed -n 's/^ *"hostname": "\(.*\)",$/\1/p') || return 0
    grep -qxF -- "$owner" "$containers" || return 0
  done
  restic unlock --remove-all
}

has_backup() {
  local snapshots
  snapshots=$(restic snapshots --json) || exit
  [[ $snapshots != '[]' ]]
}

# An earlier version has backed up the marker too.
latest_backup_has_files() {
  local count
  has_backup || return 1
  count=$(restic ls --json latest |
    awk '/"type":"(file|symlink)"/ && !/"path":"\/data\/\.herd-volume/ { ++count } END { print count + 0 }') || exit
  ((count > 0))
}

open_repository() {
  if ! restic --no-lock cat config >/dev/null; then
    [[ -n $starts_over ]] || ! grep -qsxF -- "$BACKUP_LOCATION" "$locations" ||
      die "the earlier backups in $BACKUP_LOCATION are unreachable or gone; if they are lost, run" \
        "\`herdc run $BACKUP_NAME -- --start-over\`"
    restic init # which refuses an existing repository
  fi
  grep -qsxF -- "$BACKUP_LOCATION" "$locations" || echo "$BACKUP_LOCATION" >>"$locations"
  remove_stale_locks
}

back_up() { # FLAG...
  # Otherwise, the backups of a volume that has lost its data would replace the good ones.
  if is_empty /data && [[ -z $starts_over ]]; then
    ! latest_backup_has_files ||
      die "the volume is empty; stop its service and run \`herdc run $BACKUP_NAME-restore\`, or accept that with" \
        "\`herdc run $BACKUP_NAME -- --start-over\`"
    return 0
  fi
  restic backup --host="$BACKUP_NAME" --exclude="/data/$marker" "$@" /data
  touch "$has_backed_up"
  restic forget --keep-within="${BACKUP_KEEP_DAYS}d" --prune
}

restore_to() { restic restore "$1" --target="$2/" --exclude="/data/$marker" --verify; } # ID TARGET

require_empty_volume() { is_empty /data || die "the volume is not empty; stop its service, and move its files away"; }

# The files get their places only when all are there, because a service may start as soon as its volume has any.
restore_volume() { # ID
  require_empty_volume
  trap 'rm -rf "$staging"' EXIT
  rm -rf "$staging"
  restore_to "$1" "$staging"
  ! is_empty "$staging/data" || die "the backup $1 has no files"
  require_empty_volume
  find /data -mindepth 1 -depth -type d -empty ! -path "/data/$marker" ! -path /data/lost+found -delete
  chown --reference="$staging/data" /data
  chmod --reference="$staging/data" /data
  if [[ -e /data/lost+found ]]; then
    rm -rf "$staging/data/lost+found"
  fi
  find "$staging/data" -mindepth 1 -maxdepth 1 -exec mv --target-directory=/data {} +
  sync --file-system /data
}

action=${1-} starts_over=''
shift || true
if [[ ${*: -1} == --start-over ]]; then
  starts_over=yes
  set -- "${@:1:$#-1}"
fi

wait_for_turn
case $action in
  backup)
    open_repository
    back_up "$@"
    ;;
  first)
    open_repository
    if ! has_backup; then
      back_up "$@"
    fi
    ;;
  test)
    trap 'rm -rf /scratch/data' EXIT
    remove_stale_locks
    if has_backup; then
      restore_to latest /scratch
    elif [[ -e $has_backed_up ]]; then
      die "the backups are gone; run \`herdc run $BACKUP_NAME\`"
    fi
    ;;
  restore)
    remove_stale_locks
    restic snapshots
    restore_volume "${1:-latest}"
    ;;
  *) die "expected backup, first, test or restore" ;;
esac
