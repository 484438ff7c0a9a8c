#!/bin/bash
# Entry point of the restic image. Its variables are the `env` of a `std.backup.destination`, and BACKUP_NAME.
#
#   restic-job backup [FLAG...]   Back up /data, and delete the expired backups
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

restore_to() { # ID TARGET
  restic restore "$1" --target="$2/" --exclude="/data/$marker" --verify
  ! is_empty "$2/data" || die "the backup $1 has no files"
}

wait_for_turn
case ${1-} in
  backup)
    restic --no-lock cat config >/dev/null || restic init # which refuses an existing repository
    remove_stale_locks
    if is_empty /data; then
      # Otherwise, the backups of a volume that has lost its data would replace the good ones.
      [[ $(restic snapshots --json) == '[]' ]] ||
        die "the volume is empty; restore it with \`herdc run $BACKUP_NAME-restore\`"
    else
      restic backup --host="$BACKUP_NAME" --exclude="/data/$marker" "${@:2}" /data
      restic forget --keep-within="${BACKUP_KEEP_DAYS}d" --prune
    fi
    ;;
  test)
    trap 'rm -rf /scratch/data' EXIT
    remove_stale_locks
    restore_to latest /scratch
    ;;
  restore)
    remove_stale_locks
    restic snapshots
    is_empty /data || die "the volume is not empty; stop its service, and move its files away"
    restore_to "${2:-latest}" ''
    ;;
  *) die "expected backup, test or restore" ;;
esac
