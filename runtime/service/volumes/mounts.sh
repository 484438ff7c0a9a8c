# shellcheck shell=bash
# The check `mount`: whether a running container has the directories that are at the paths of its volumes now.
#
# A container keeps the directory that it was started with, even if the host mounts or unmounts a disk there later.
# Only the kernel is asked, so the image needs no program. Source: proc_pid_mountinfo(5).
import common/lists common/outcomes common/paths docker/containers docker/volumes host/space service/container/settings
import service/volumes/volumes

readonly max_mounts=1000

declare -gA mount_options=() # of the container's mounts and their file systems, by their paths below /proc/PID/root
declare -gA file_id=()       # DEVICE:INODE, by path

# check_mounts ID: checks each volume of an inspected, running container.
check_mounts() {
  local id=$1 process=$system_root/proc/${container[$1.pid]} number
  local -A sources=()
  for number in ${container[$id.all_mounts]}; do
    if is_checked_mount "$id" "$number"; then
      sources[$number]=${container[$id.mount.$number.source]}
    fi
  done
  ((${#sources[@]} > 0)) && read_mount_options "$process" || return 0

  if ! read_file_ids "${sources[@]}" "${!mount_options[@]}"; then
    report_check "$service" mount '' "a disk of the container does not respond"
  elif [[ -d $process/root/ ]]; then # the process may have exited in the meantime
    for number in "${!sources[@]}"; do
      check_mount "$id" "$number"
    done
  fi
}

# is_checked_mount ID NUMBER: tests for a declared directory or a local Docker volume. The directories of other drivers
# need not be visible on the host, and a program replaces a file or a socket whenever it likes.
is_checked_mount() {
  local name=${container[$1.mount.$2.volume]} source=${container[$1.mount.$2.source]}
  if [[ -n $name ]]; then
    inspect_volumes "$name" && [[ ${docker_volume[$name.driver]} == local ]]
  else
    is_listed "$source" "${volume_storage[@]}" && [[ -d $source || ! -e $source ]]
  fi
}

# read_mount_options PROCESS: sets `mount_options` from a directory of /proc. Fails if this user may not look into the
# process, or if that has changed its root directory and therefore lists only some of its mounts.
read_mount_options() {
  local process=$1 target options rest
  mount_options=()
  [[ -d $process/root/ ]] || return 1
  while read -r _ _ _ _ target options rest; do
    printf -v target %b "${target//\\/\\0}" # a space is \040
    mount_options["$process/root$target"]=,$options,${rest##* },
  done < <(head -n "$max_mounts" -- "$process/mountinfo" 2>/dev/null)
  [[ -n ${mount_options["$process/root/"]-} ]]
}

# read_file_ids PATH...: sets `file_id` for the paths that exist. Fails if a file system does not respond.
read_file_ids() {
  local entry status=0
  file_id=()
  while IFS= read -r -d '' entry; do
    file_id[${entry#* }]=${entry%% *}
  done < <(timeout --kill-after=1 "$disk_seconds" stat --dereference --printf='%d:%i %n\0' -- "$@" 2>/dev/null)
  wait "$!" || status=$?
  ((status <= 1))
}

# check_mount ID NUMBER: Docker resolves the links in the target, so any mount of the right directory counts.
check_mount() {
  local id=$1 number=$2 path message='' is_found='' is_writable=''
  local source=${container[$1.mount.$2.source]} target=${container[$1.mount.$2.target]}
  for path in "${!mount_options[@]}"; do
    [[ ${file_id[$path]-} == "${file_id[$source]-missing}" ]] || continue
    is_found=yes
    if [[ ! ${mount_options[$path]} =~ ,(ro|emergency_ro), ]]; then # ext4 sets the latter after an error
      is_writable=yes
    fi
  done

  if [[ -z $is_found ]]; then
    message="$target in the container is not $source on the host: a disk was mounted or unmounted, or the directory"
    message+=" was replaced, after the container started; find out which one has the data before you restart $service"
  elif [[ -z $is_writable && "${container[$id.mounts]} " == *" $number "* ]]; then
    message="the disk of $source is read-only; look for its errors in the kernel's log"
  fi
  report_check "$service" mount "$source" "$message"
}
