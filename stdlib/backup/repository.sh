# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with generations.sh
# The restic repository of a backup, and the jobs that use it. The variables are the `env` of a
# `std.backup.destination`, and BACKUP_NAME. The host sets HERD_EMPTIED_VOLUMES if it records what the volumes hold. Its
# value names those that have lost nearly all of their files. A deployment sets HERD_LOST_HOSTS for a restore if no
# previous host of the data is working. Its value names those that are known, separated by commas.
#
# The jobs of one backup share the directory /runs, which they lock, so they run one at a time.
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
    mkdir -p /root/.ssh
    printf '%s\n' 'IdentityFile /tmp/ssh_key' 'UserKnownHostsFile /tmp/known_hosts' \
      'StrictHostKeyChecking yes' 'BatchMode yes' 'ServerAliveInterval 30' >/root/.ssh/config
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

# Runs a short command of restic. A deployment must not wait while restic 0.18 repeats a refused request for 15 minutes.
time_limit=()
ask_destination() { "${time_limit[@]}" env restic "${options[@]}" "$@"; } # ARGUMENT...

# shellcheck source=/dev/null # generations.sh
source "${BASH_SOURCE[0]%/*}/generations.sh"

readonly containers=/runs/containers
readonly locations=/runs/locations # those in which these jobs have used a repository
readonly has_backed_up=/runs/has-backed-up
readonly incomplete_status=3 # "Exit status codes" in https://restic.readthedocs.io/en/stable/040_backup.html
starts_over=''
declare -A inconsistent=() # why a file may be inconsistent, by its path in the next snapshot

# Waits for the other jobs of the backup. Afterwards, every other container in the file `containers` has ended.
wait_for_turn() {
  exec 9>>"$containers"
  flock --nonblock 9 || { echo "waiting for another job of $BACKUP_NAME" && flock 9; }
  echo "$HOSTNAME" >&9
  sync "$containers"
}

# Tests whether the owner of a lock is a job on a previous host of the data, which a restore is replacing. Such a job
# has the ID of its container as its host name, unless it uses the network of the host.
is_on_lost_host() { # HOSTNAME
  [[ -v HERD_LOST_HOSTS ]] || return 1
  # If no host is known, only one that has never had the data can tell that a container is not its own.
  [[ -n $HERD_LOST_HOSTS || ! -e $own_generation_file ]] || return 1
  [[ $1 =~ ^[0-9a-f]{12}$ || ,$HERD_LOST_HOSTS, == *,"${1%%.*}"[.,]* ]]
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
    grep -qxF -- "$owner" "$containers" || is_on_lost_host "$owner" || return 0
  done
  restic unlock --remove-all
}

has_backup() {
  local id
  id=$(find_latest_backup) || exit
  [[ -n $id ]]
}

can_read_repository() { ask_destination --no-lock cat config >/dev/null; }

open_repository() {
  if ! can_read_repository; then
    [[ -n $starts_over ]] || ! grep -qsxF -- "$BACKUP_LOCATION" "$locations" ||
      die "the earlier backups in $BACKUP_LOCATION are unreachable or gone; check \`credentials\`, or if they are" \
        "lost, run \`herdc run $BACKUP_NAME -- --start-over\`"
    # This refuses an existing repository.
    ask_destination init || die "cannot create a repository in $BACKUP_LOCATION; check \`url\` and \`credentials\`"
  fi
  grep -qsxF -- "$BACKUP_LOCATION" "$locations" || echo "$BACKUP_LOCATION" >>"$locations"
  remove_stale_locks
}

was_emptied() { [[ -n ${HERD_EMPTIED_VOLUMES-} ]]; }

# Makes a snapshot of what is left of the data. It must neither be the latest backup nor let another one expire.
save_emptied() { # ARGUMENT...
  restic backup --host="$BACKUP_NAME" --tag="emptied,$(generation_tag)" "$@"
  echo "volume $HERD_EMPTIED_VOLUMES was emptied, so no backup expires, and a restore uses this one only by its ID"
}

# Exits after restic has saved a snapshot that lacks a good copy of some files.
fail_incomplete() { # PROBLEM
  local id
  id=$(find_latest_backup)
  restic tag --add=incomplete "$id"
  die "the backup $1, so no backup expires, and a restore uses this one only by its ID"
}

# Prints the reasons for the `inconsistent` files of the latest snapshot. A pattern may have excluded the others.
describe_inconsistent() {
  local id path paths
  for path in "${!inconsistent[@]}"; do
    id=$(find_latest_backup) || exit
    paths=$(restic --no-lock ls "$id" "$path") || exit
    if [[ $paths$'\n' == *$'\n'"$path"$'\n'* || $paths == "$path" ]]; then
      echo "${inconsistent[$path]}"
    fi
  done
}

# Makes a snapshot, and deletes the expired ones.
save() { # ARGUMENT...
  local status=0 reasons
  if was_emptied; then
    save_emptied "$@"
    return
  fi

  restic backup --host="$BACKUP_NAME" --tag="$(generation_tag)" "$@" || status=$?
  ((status == 0 || status == incomplete_status)) || exit "$status"
  require_current_generation # it may have been raised meanwhile
  reasons=$(describe_inconsistent)
  printf %s "${reasons:+$reasons$'\n'}" >&2
  if ((status == incomplete_status)); then
    fail_incomplete "lacks the unreadable files above"
  elif [[ -n $reasons ]]; then
    fail_incomplete "has everything, but the data above may be inconsistent"
  fi
  touch "$has_backed_up"
  restic forget --group-by=host --keep-within="${BACKUP_KEEP_DAYS}d" --prune # the path can differ between backups
}

# Prints the time of a backup, as the fields `restores` and `backup_role` of a job require it.
print_backup_time() { # ID
  local time
  time=$(TZ=UTC restic --no-lock snapshots --compact "$1" |
    grep -oE '[0-9]{4}-[0-9-]{5} [0-9:]{8}' | sort | tail -n 1)
  echo "backup-time $(date -u -d "$time" +%s)"
}

# Proves that the destination accepts writes, and makes a backup unless there is one.
start_backups() { # ARGUMENT...
  local id
  open_repository
  # This creates and deletes a lock.
  ask_destination cat config >/dev/null || die "cannot write to $BACKUP_LOCATION; check \`credentials\`"
  join_generations
  if ! has_backup; then
    require_current_generation
    back_up "$@"
  fi
  id=$(find_latest_backup)
  if [[ -n $id ]] && ! is_incomplete "$id"; then
    print_backup_time "$id"
  fi
}

# run_job backup|first|test|restore|recover|guard [ARGUMENT...] [--start-over|--print-time]: calls the function
# `back_up`, `test_latest`, `restore`, `recover` or `guard` of the entry point.
run_job() {
  local action=${1-} id
  shift || true
  if [[ ${*: -1} == --start-over ]]; then
    starts_over=yes
    set -- "${@:1:$#-1}"
  fi

  if [[ $action == first || $action == guard ]]; then
    time_limit=(timeout 30)
  fi

  wait_for_turn
  case $action in
    backup)
      open_repository
      require_current_generation
      back_up "$@"
      ;;
    first) start_backups "$@" ;;
    test)
      remove_stale_locks
      if has_backup; then
        test_latest "$@"
      elif [[ -e $has_backed_up ]]; then
        die "the backups are gone; run \`herdc run $BACKUP_NAME\`"
      fi
      ;;
    restore | recover)
      if [[ ${*: -1} == --print-time ]]; then
        id=$(resolve_backup latest)
        restic --no-lock snapshots
        print_backup_time "$id"
      elif [[ $action == restore && ${1-} == --print-time ]]; then
        id=$(resolve_backup "$2")
        print_backup_time "$id"
      elif [[ " $* " == *' --print-time '* ]]; then
        die "this job loads only the latest backup; for another one, run the job $BACKUP_NAME-restore with" \
          "\`-- ${*: -1} --replace\`"
      else
        remove_stale_locks
        restic snapshots
        "$action" "$@"
      fi
      ;;
    guard) guard "$@" ;;
    *) die "expected backup, first, test, restore or guard" ;;
  esac
}
