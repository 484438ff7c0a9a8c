# shellcheck shell=bash
# Making Docker refuse a container whose disk is missing or is a different one.
#
# Docker starts containers without these scripts: at boot, after a crash, and for `docker start`. So each directory on a
# data disk has a guard, a file that only this disk has, and its containers have a mount that fails without the file.
#
# The guard is .herd-volume.KEY, where KEY identifies the directory and the host. It is next to the directory, and is
# the source of the mount. If the directory is a mount point, the guard is inside, where a container could replace it
# with a link, which Docker would follow on the host. That guard is therefore the target of the mount, in a read-only
# view of the directory. Docker resolves a target inside the container, and cannot create it there.
#
# Some directories cannot have a guard. The host records their mount points, so that at least the scripts notice.
import common/files common/messages common/paths docker/containers host/ownership host/records host/volume_files
import service/container/options service/container/settings

readonly guard_index=${path_of[guards]} # has a file KEY for each directory that has ever had a guard

# The results of locate_guard.
declare -gA guard=([key]='' [directory]='' [file]='' [is_inside]='')

# locate_guard PATH: sets `guard` for a directory.
locate_guard() {
  local path=$1 owner_name owner_host digest
  read -r owner_name owner_host _ <<<"${owner_history[0]}" # a take-over replaces no container
  digest=$(sha256sum <<<"$owner_name $owner_host $path")
  path=$(realpath --canonicalize-missing -- "$path")
  guard=([key]=${digest:0:16} [directory]=${path%/*}/ [is_inside]='')
  if mountpoint -q -- "$path"; then
    guard[directory]=$path/
    guard[is_inside]=yes
  fi
  guard[file]=${guard[directory]}.herd-volume.${guard[key]}
}

# was_guarded PATH: sets `guard`, and tests whether the directory has ever had it.
was_guarded() { [[ -d $guard_index ]] && locate_guard "$1" && [[ -e $guard_index/${guard[key]} ]]; }

# is_on_data_disk PATH: tests whether a directory exists, on a file system that the host can boot without.
is_on_data_disk() {
  local mount_point
  [[ -d $1 ]] && mount_point=$(findmnt --noheadings --output TARGET --target "$1") || return 1
  [[ $mount_point != / && $mount_point != "$(findmnt --noheadings --output TARGET --target "$state_root")" ]]
}

# needs_guard PATH: tests whether a directory should have a guard, and then sets `guard`.
needs_guard() {
  local path=$1
  if was_guarded "$path"; then
    return 0
  fi
  is_on_data_disk "$path" && locate_guard "$path" && [[ -w ${guard[directory]} ]] || return 1
  # Docker copies the files and the owner from the image only to a named volume that is completely empty.
  [[ -z ${guard[is_inside]} || -n $(find "${guard[directory]}" -mindepth 1 -print -quit) ]]
}

# require_guard PATH: exits if a directory has lost its guard or its disk.
require_guard() {
  local path=$1 problem
  if may_be_empty "$path"; then
    return 0
  elif was_guarded "$path"; then
    ! has_entry "${guard[file]}" || return 0
    problem="$path was on a disk with the file ${guard[file]##*/}, so that disk is not mounted or is a different one"
  else
    find_missing_disk "$path" || return 0
    problem=$REPLY
  fi
  die "$could_not_run" "$problem; nothing was changed. Mount it, or use $(init_option "$path") to start $service" \
    "without it"
}

# find_missing_disk PATH: tests whether the recorded disk of a directory without a guard is gone, and then describes
# that in REPLY. Another disk may take its place at a mount point further down.
find_missing_disk() {
  local path=$1 recorded present
  [[ -d ${path_of[unguarded_disks]} ]] && locate_guard "$path" || return 1
  read -r recorded 2>/dev/null <"${path_of[unguarded_disks]}/${guard[key]}" || return 1
  ! was_guarded "$path" && ! mountpoint -q -- "$recorded" || return 1
  if is_on_data_disk "$path"; then
    present=$(findmnt --noheadings --output TARGET --target "$path" | tail -n 1)
    [[ $recorded == "$present"/* ]] || return 1
  fi
  REPLY="$path was on the disk at $recorded, which is not mounted"
}

# record_disk PATH: records the disk of a directory without a guard, or that it has none. It must not be missing.
record_disk() {
  local path=$1 mount_point=''
  if ! was_guarded "$path" && is_on_data_disk "$path"; then
    mount_point=$(findmnt --noheadings --output TARGET --target "$path" | tail -n 1)
  fi
  [[ -n $mount_point || -d ${path_of[unguarded_disks]} ]] || return 0
  locate_guard "$path"
  update_record "${path_of[unguarded_disks]}/${guard[key]}" ${mount_point:+"$mount_point"}
}

# write_guard PATH: creates the guard of a checked directory, if it needs one.
write_guard() {
  local path=$1
  needs_guard "$path" || return 0
  if [[ -L ${guard[file]} || ! -f ${guard[file]} ]]; then
    write_volume_file "${guard[directory]%/}" "${guard[file]##*/}" 'Containers do not start without this file.' ||
      die "$could_not_run" "cannot write ${guard[file]}"
  fi
  if [[ ! -e $guard_index/${guard[key]} ]]; then
    write_durably "$guard_index/${guard[key]}" 0644 "$path" || die "$could_not_run" "cannot write to $guard_index"
  fi
}

# guard_mounts ARRAY_NAME: fills an associative array with the sources of the mounts for `guard`, by target.
guard_mounts() {
  local -n source_at=$1
  local target=$guard_targets/${guard[key]}
  source_at=(["$target"]=${guard[file]})
  if [[ -n ${guard[is_inside]} ]]; then
    source_at=(["$target"]=${guard[directory]%/} ["$target/${guard[file]##*/}"]=$guard_index/${guard[key]})
  fi
}
