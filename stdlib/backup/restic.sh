#!/bin/bash
# Entry point of the restic image. repository.sh lists its variables.
#
#   restic-job backup [FLAG...] [--start-over]
#                                 Back up /data, and delete the expired backups. --start-over accepts that the volume
#                                 has become empty, or that the earlier backups are gone.
#   restic-job first [FLAG...]    Do that unless there is a backup, and fail unless the destination is writable
#   restic-job test               Restore the latest backup to /herd-work, and verify its files and SQLite databases
#   restic-job restore [ID]       Restore a backup into /data, which must be empty
#   restic-job restore --print-time [ID]
#                                 Print the time of a backup
#   restic-job guard [--claim|--init]
#                                 Fail if /data is empty, but has a backup. --init accepts that, and --claim makes this
#                                 copy the current one. BACKUP_VOLUMES has the names of the volumes in /data. With
#                                 BACKUP_IS_TRANSIENT, they may be empty.
# shellcheck disable=SC2154 # variables are shared with repository.sh
set -euo pipefail
# shellcheck source=/dev/null # repository.sh
source /usr/local/lib/backup/repository.sh
# shellcheck source=/dev/null # sqlite.sh
source /usr/local/lib/backup/sqlite.sh

# herdc's marker identifies a disk, and must not move to another one with the data.
readonly marker='.herd-volume*'
readonly staging=/data/.herd-volume.restore
readonly max_copy_attempts=30

# Directories do not count, because a program that has lost its data creates them again.
is_empty() { # DIRECTORY
  [[ -z $(find "$1" \( -path "$1/lost+found" -o -path "$1/$marker" \) -prune -o ! -type d -print -quit) ]]
}

# A manual backup may contain the marker, which does not count.
latest_backup_has_files() {
  local id count
  id=$(find_latest_backup) || exit
  [[ -n $id ]] || return 1
  if is_incomplete "$id"; then
    return 0 # it may lack all of them
  fi
  count=$(restic --no-lock ls --json "$id" |
    awk '/"type":"(file|symlink)"/ && !/"path":"\/data\/\.herd-volume/ { ++count } END { print count + 0 }') || exit
  ((count > 0))
}

# Tests whether the host reports a loss of the volume's files. It cannot see those of a volume with a driver.
is_watched_by_host() { [[ -v HERD_EMPTIED_VOLUMES ]]; }

# Prints the checksum of each manifest, in which Valkey and Redis 7 list the files of their log.
describe_manifests() { find /data -maxdepth 2 -ignore_readdir_race -type f -name '*.aof.manifest' -exec cksum {} +; }

# Copies the volume to /herd-work/data. A rewrite of the log replaces its files, and could do so during every upload.
# While the manifest stays the same, the server only appends to the last file, and it accepts a truncated one.
# Source: "Backing up AOF persistence" in https://valkey.io/topics/persistence/
copy_between_rewrites() {
  local attempt before
  for ((attempt = 0; attempt < max_copy_attempts; ++attempt)); do
    rm -rf /herd-work/data
    before=$(describe_manifests)
    if cp --archive /data /herd-work/ && [[ $(describe_manifests) == "$before" ]]; then
      return 0
    fi
    echo "the copy is incomplete; trying again"
    sleep 1
  done
  die "cannot copy the volume: Docker's disk is full, or the server has rewritten its log during each attempt"
}

# translate_patterns ARRAY_NAME DIRECTORY: lets the flags of restic in an array match a copy of /data, because patterns
# match absolute paths. A pattern follows its flag after `=`, or as the next argument.
translate_patterns() {
  local -n translated=$1
  translated=("${translated[@]/#'/data/'/"$2/"}")
  translated=("${translated[@]/'exclude=/data/'/"exclude=$2/"}")
}

# Saves /data, with copies of the files that cannot be read while they change. A relative path such as `data` becomes
# /data in the snapshot.
save_volume() { # FLAG...
  local volume=/data
  local -a flags=("$@" "--exclude=/data/$marker")
  cd /herd-work
  copy_databases flags
  if [[ -n $(describe_manifests) ]]; then
    copy_between_rewrites
    translate_patterns flags /herd-work/data
    volume=data
  fi
  save "${flags[@]}" "$volume"
}

back_up() { # FLAG...
  # Otherwise, the backups of a volume that has lost its data would replace the good ones.
  if is_empty /data && [[ -z $starts_over ]]; then
    if ! is_watched_by_host && latest_backup_has_files; then
      die "the volume is empty; stop its service and run \`herdc run $BACKUP_NAME-restore\`, or accept that with" \
        "\`herdc run $BACKUP_NAME -- --start-over\`"
    fi
    echo "the volume is empty, so there is nothing to back up"
    return 0
  fi
  save_volume "$@"
}

restore_to() { # ID TARGET
  local -a flags=(--verify)
  if [[ $(restic restore --help) == *--sparse* ]]; then # the restic of Debian 12 lacks it
    flags+=(--sparse)
  fi
  restic restore "$1" --target="$2/" --exclude="/data/$marker" "${flags[@]}"
}

test_latest() {
  local id
  id=$(resolve_backup latest)
  restore_to "$id" /herd-work
  check_databases
}

require_empty_volume() { is_empty /data || die "the volume is not empty; stop its service, and move its files away"; }

move_contents() { find "$1" -mindepth 1 -maxdepth 1 -exec mv --target-directory="$2" {} +; } # DIRECTORY TARGET

# The files get their places only when all are there, because a service may start as soon as its volume has any.
restore() { # [ID]
  local id modified
  require_empty_volume
  id=$(resolve_backup "${1:-latest}")
  trap 'rm -rf "$staging"' EXIT
  rm -rf "$staging"
  mkdir "$staging"
  setfacl --remove-default "$staging" # or all files would inherit the access list of the empty volume
  restore_to "$id" "$staging"
  modified=$(stat --format=%y "$staging/data")
  put_databases_in_place "$staging"
  ! is_empty "$staging/data" || die "the backup $id has no files"
  require_empty_volume
  raise_generation "$id" # not earlier, because that makes it the latest backup
  find /data -mindepth 1 -depth -type d -empty ! -path "/data/$marker" ! -path /data/lost+found -delete
  if [[ -e /data/lost+found ]]; then
    rm -rf "$staging/data/lost+found"
  fi
  # /data is a mount point, so it cannot be replaced. It gets all attributes of the emptied copy instead.
  mkdir "$staging/contents"
  move_contents "$staging/data" "$staging/contents"
  setfacl --remove-all --remove-default /data
  cp --archive --no-target-directory "$staging/data" /data
  move_contents "$staging/contents" /data
  rm -r "$staging"
  touch --date="$modified" /data
  sync --file-system /data
}

# --- The guard ---

# Has the latest backup at the time of --init. A later run accepts the empty volume until there is another backup.
readonly given_up_backup=/runs/given-up

# The guard of a dump has each volume in a subdirectory.
has_data() { [[ -n $(find /data \( -name lost+found -o -name "$marker" \) -prune -o ! -type d -print -quit) ]]; }

start_empty() {
  starts_over=yes # the backups may have been lost too
  open_repository
  raise_generation
  find_latest_backup >"$given_up_backup"
  sync "$given_up_backup"
}

require_no_backup() {
  local id
  open_repository
  id=$(find_latest_backup)
  if [[ $id != "$(cat "$given_up_backup" 2>/dev/null)" ]] && latest_backup_has_files; then
    die "volume $BACKUP_VOLUMES is empty, but $BACKUP_NAME has backups. Restore the latest one with" \
      "\`herdc deploy --restore $BACKUP_VOLUMES\`, or start empty with \`herdc deploy --init-volume $BACKUP_VOLUMES\`"
  fi
  join_generations
}

# Tests whether the volume has been empty since this host found a repository without backups.
was_always_empty() { [[ ! -e $has_backed_up ]] && grep -qsx 0 "$own_generation_file"; }

# The update of a service that has its data does not depend on the destination.
guard() { # [--claim|--init]
  if [[ ${1-} == --claim ]]; then
    open_repository
    raise_generation
  elif [[ -z $BACKUP_VOLUMES ]]; then
    echo "the service has no declared volume"
  elif ! has_data && [[ ${1-} == --init ]]; then
    start_empty
  elif ! has_data && [[ -z ${BACKUP_IS_TRANSIENT-} ]]; then
    if was_always_empty && ! can_read_repository; then
      echo "the destination cannot be read, but the volume has never had a backup"
    else
      require_no_backup
    fi
  fi
}

mkdir -p /herd-work
# The container is kept after the run, and these files are not encrypted.
trap 'rm -rf /herd-work/{data,"$consistent","$verbatim"}' EXIT
run_job "$@"
