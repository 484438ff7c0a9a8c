#!/bin/bash
# Entry point of the restic image. Its variables are the `env` of a `std.backup.destination`, and BACKUP_NAME.
#
#   restic-job backup [FLAG...]   Back up /data, and delete the expired backups
#   restic-job test               Restore the latest backup to /scratch, and verify it
#   restic-job restore [ID]       Restore a backup into /data, which must be empty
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
is_empty() { [[ -z $(find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit) ]]; }

case ${1-} in
  backup)
    restic cat config >/dev/null || restic init # which refuses an existing repository
    restic unlock                               # only the locks of runs that were killed
    # Otherwise, the backups of a volume that has lost its data would replace the good ones.
    ! is_empty /data || [[ $(restic snapshots --json) == '[]' ]] ||
      die "the volume is empty; restore it with \`herdc run $BACKUP_NAME-restore\`"
    is_empty /data || restic backup --host="$BACKUP_NAME" "${@:2}" /data
    restic forget --keep-within="${BACKUP_KEEP_DAYS}d" --prune
    ;;
  test)
    trap 'rm -rf /scratch/data' EXIT
    restic restore latest --target=/scratch --verify
    ;;
  restore)
    restic snapshots
    is_empty /data || die "the volume is not empty; stop its service, and move its files away"
    restic restore "${2:-latest}" --target=/ --verify
    ;;
  *) die "expected backup, test or restore" ;;
esac
