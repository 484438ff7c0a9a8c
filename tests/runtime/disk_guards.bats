#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The mounts that make Docker refuse a container without its disk. scenarios/deploy-reboot shows their effect.
load service

export disk=$HERD_ROOT/mnt/disk

setup() { :; } # each test or row restores the host that it needs

setup_file() {
  new_host
  add_images
  mkdir -p "$disk/data"
  save_host empty
}

mount_disk() {
  write_file "$FAKE/mounts" "$disk"
  stub findmnt '[[ $3 == TARGET && $(realpath "$5") == "$disk"* && -s $FAKE/mounts ]] && echo "$disk" || echo /'
}

# write_volume directory|named_volume PATH [NOTE...]
write_volume() {
  local mount=type=bind,source=$2 storage=$2
  if [[ $1 == named_volume ]]; then
    mount=type=volume,source=v storage=v
    set -- "$@" option=o=bind "option=device=$2"
  fi
  write_service web "--restart=always --mount=$mount,target=/data web:1" \
    "directories() { $1 $storage 0:0 0750 ${*:3}; }"
}

# Prints the mounts of the guards, with KEY for their key.
guards() {
  docker fake get web flags | sed -nE "s#$HERD_ROOT##; s/[0-9a-f]{16}/KEY/g; s/^--mount=type=bind,\"source=//p" |
    sed 's/",target=/ at /; s/,readonly$//' | sort | paste -s -d ';'
}

check_mounts() { # PREPARATION VOLUME MOUNTS
  restore_host empty
  eval "$1"
  eval "write_volume $2"
  web
  assert_status 0
  assert_equal "${3-}" "$(guards)"
  web --dry-run
  assert_log keep
}

@test "a directory on a data disk gets a guard, which is never a source that the container can replace" {
  local beside='/mnt/disk/.herd-volume.KEY at /.herd-disks/KEY'
  local inside='/mnt/disk at /.herd-disks/KEY;/var/lib/herd/volumes/.guards/KEY at /.herd-disks/KEY/.herd-volume.KEY'
  each_row check_mounts <<END
    :          | directory $disk/data volume=v                |
    mount_disk | directory $disk/data volume=v                | $beside
    mount_disk | directory $disk volume=v                     | $inside
    mount_disk | directory $disk/data read-only               |
    mount_disk | directory $disk read-only mounted=$disk      | $inside
    mount_disk | named_volume $disk/data volume=v             | $beside
    mount_disk; rmdir $disk/data | named_volume $disk volume=v |
    mount_disk; ln -s mnt/disk/data $HERD_ROOT/link | directory $HERD_ROOT/link volume=v | $beside
END
}

@test "a container without its guard is replaced once" {
  restore_host empty
  write_volume directory "$disk/data" volume=v
  web
  mount_disk
  web --dry-run
  assert_log replace "disk of $disk/data: optional -> required for a start"
  web
  [[ -n $(guards) ]]
  web --print
  assert_output target=/.herd-disks/
}

@test "a mount point that is filled after the start is a forecast of the status, and no difference" {
  restore_host empty
  mount_disk
  rmdir "$disk/data"
  write_volume named_volume "$disk" volume=v
  web
  touch "$disk/upload"
  web --status --json --checks
  assert_output '"action":"keep"' '"is_forecast":true,"name":"guard"'
  web --dry-run --json --checks
  assert_output '"action":"replace"'
  web
  web --status --json --checks
  refute_output '"name":"guard"'
}

check_lost_guard() { # VOLUME PREPARATION OPTION STATUS
  restore_host empty
  mount_disk
  eval "write_volume $1"
  web
  docker stop web
  rm "$disk"/.herd-volume.*
  eval "$2"
  web ${3:+"$3"}
  assert_status "$4"
  if (($4 == 0)); then
    compgen -G "$disk/.herd-volume.*"
  else
    assert_output 'so that disk is not mounted or is a different one'
    assert_untouched
  fi
}

@test "a lost guard is written again only if a marker or the user vouches for the disk" {
  each_row check_lost_guard <<END
    directory $disk/data volume=v                  | :                |               | 0
    directory $disk/data volume=v                  | rm $FAKE/mounts  |               | 2
    directory $disk/data read-only mounted=$disk   | :                |               | 2
    named_volume $disk/data volume=v               | :                |               | 2
    named_volume $disk/data volume=v               | :                | --init-volume=v | 0
END
}

@test "a reader of a directory needs the guard of its writer" {
  restore_host empty
  mount_disk
  write_volume directory "$disk/data" volume=v
  web
  write_volume directory "$disk/data" read-only
  rm "$disk"/.herd-volume.*
  web --allow-data-change=v
  assert_status 2
  assert_output 'so that disk is not mounted or is a different one'
}

check_unguarded() { # VOLUME
  restore_host empty
  mount_disk
  rmdir "$disk/data"
  eval "write_volume $1"
  web
  assert_equal '' "$(guards)"
  web --status
  assert_status 0

  : >"$FAKE/mounts"
  web --status
  assert_status 1
  assert_output "$disk was on the disk at $disk, which is not mounted"
  web --status --json --checks
  assert_output 'which is not mounted'
  web --restart
  assert_status 2
  assert_untouched

  mount_disk
  web --status
  assert_status 0
  : >"$FAKE/mounts"
  web --dry-run --json "--init-volume=$disk" # herdc runs only the scripts that report a change
  assert_output "$disk no longer needs its disk"
  web "--init-volume=$disk"
  web --status
  assert_status 0
}

@test "a missing disk is noticed even if it cannot have a guard" {
  each_row check_unguarded <<END
    named_volume $disk volume=v
    named_volume $disk read-only
    directory $disk read-only
END
}

@test "the status records a disk that no deployment has recorded" {
  restore_host empty
  mount_disk
  rmdir "$disk/data"
  write_volume named_volume "$disk" volume=v
  web
  rm -r "$HERD_ROOT/var/lib/herd/volumes/.mounts"
  web --status
  : >"$FAKE/mounts"
  web --status
  assert_status 1
}

check_other_disk() { # NEW_MOUNT_POINT STATUS
  restore_host empty
  mount_disk
  write_volume directory "$disk/data" read-only
  web
  write_file "$FAKE/mounts" "$1"
  stub findmnt "[[ \$5 == '$disk'* ]] && echo '$1' || echo /"
  web --status
  assert_status "$2"
}

@test "a disk further down may replace a disk without a guard, but not the one that it was mounted on" {
  each_row check_other_disk <<END
    $disk/data     | 0
    $HERD_ROOT/mnt | 1
END
}

@test "the boot unit retries a volume that Docker cannot mount" {
  restore_host empty
  write_service web web:1
  on_docker 'start *' 'fail "error while mounting volume '\''/v'\'': failed to mount local volume"'
  web
  assert_status 2
}
