# shellcheck shell=bash
# The reasons against reinstalling this host, most of which are data that the installer would erase.
#
# The caller sends herd/install.sh, herd/settings.sh, and two lists: the `stateless` services, and the `task-paths` that
# apps and jobs mount.
import common/lists common/paths common/project common/this_host docker/containers docker/volumes
import deploy/session host/data host/inventory

readonly os_file=${path_of[os]} # "IMAGE ID OWNER GENERATION", written by the installer

# The installer replaces the file systems of these directories.
declare -gra system_mounts=("$system_root"{/,/tmp,/var,/var/{cache,lib,log,tmp}})

# Containers commonly mount these to look at the host, and the new system has them too.
declare -gra system_paths=(
  "$system_root"{/,/etc,/lib/modules,/usr/lib/modules}
  "$system_root"/etc/{group,hostname,hosts,localtime,machine-id,os-release,passwd,resolv.conf,ssl/certs,timezone}
  "$system_root"/usr/share/{ca-certificates,zoneinfo}
  "$system_root"/var/{log,log/journal,lib/docker,lib/docker/containers}
)

reinstall_blockers=()           # the result of find_reinstall_blockers
declare -gA is_examined_path=() # so that each path is reported once

# Sets `reinstall_blockers`, and reads the inventory. Does nothing on a host that herdc has not installed.
find_reinstall_blockers() {
  [[ -r $os_file ]] || return 0
  examine_other_deployments
  examine_recorded_volumes
  if read_inventory && examine_docker_volumes; then
    examine_bind_mounts
  else
    reinstall_blockers+=("Docker is not responding, so its volumes cannot be checked")
  fi
  examine_task_data
  examine_disks
}

examine_other_deployments() {
  local file other
  local -a histories
  list_files histories history
  for file in "${histories[@]}"; do
    other=$(basename -- "${file%/*}")
    if [[ $other != "$deployment" ]]; then
      reinstall_blockers+=("it also belongs to $other, which would not be deployed again")
    fi
  done
}

# --- Data that would be erased ---

# is_erased PATH: tests whether a path is on one of the file systems that the installer replaces.
is_erased() {
  local device
  local -a system_devices
  device=$(stat --dereference --format %d -- "$1" 2>/dev/null) || return 1
  mapfile -t system_devices < <(stat --dereference --format %d -- "${system_mounts[@]}")
  is_listed "$device" "${system_devices[@]}"
}

# examine_path PATH SUBJECT: adds a blocker if the path has data that would be erased. SUBJECT is its user.
examine_path() {
  local path=$1 subject=$2
  [[ -z ${is_examined_path[$path]-} ]] || return 0
  is_examined_path[$path]=yes
  if is_erased "$path" && has_files "$path"; then
    reinstall_blockers+=("$subject has data in $path, which would be erased; move it to a data disk, or delete it")
  fi
}

# examine_mounted_path PATH SUBJECT: like examine_path, but accepts the paths that the new system has too.
examine_mounted_path() {
  local path=$1 subject=$2
  if [[ -n $path ]] && ! is_listed "$path" "${system_paths[@]}"; then
    examine_path "$path" "$subject"
  fi
}

# The records also cover the services that have left this host.
examine_recorded_volumes() {
  local file service_name name path
  for file in "${path_of[volumes]%/*}"/*; do
    [[ -f $file ]] || continue
    service_name=${file##*/}
    while read -r name path; do
      if is_carried_over "$service_name" "$name" "$path"; then
        is_examined_path[$path]=yes
      elif [[ $path == /* ]]; then
        examine_path "$path" "volume $name of $service_name"
      fi
    done <"$file"
  done
}

# is_carried_over SERVICE VOLUME PATH: tests whether a volume is one of herdc's own directories, which the new system
# receives. The name of the volume is `-` if it holds no data.
is_carried_over() {
  local service_name=$1 name=$2 path=$3
  [[ $path == "${path_of[storage]%/*}"/* ]] || return 1
  [[ $name == - ]] || grep -qxF -- "$service_name" "$work/stateless"
}

# Fails if Docker does not respond.
examine_docker_volumes() {
  local listing name path
  local -a names
  listing=$(docker volume ls --quiet) || return
  [[ -n $listing ]] || return 0
  mapfile -t names <<<"$listing"
  inspect_volumes "${names[@]}" || return

  for name in "${names[@]}"; do
    path=${docker_volume[$name.device]:-${docker_volume[$name.mountpoint]}}
    if [[ $path == /* ]]; then
      examine_path "$path" "the Docker volume $name"
    fi
  done
}

# Examines the containers of all owners, apart from the tasks of schedulers; see examine_task_data.
examine_bind_mounts() {
  local id number path
  local -a ids=()
  for id in "${container_ids[@]}"; do
    if [[ -n ${service_of[$id]-} ]] || ! is_scheduled "$id"; then
      ids+=("$id")
    fi
  done
  inspect_containers "${ids[@]}" || true # one may have been removed in the meantime

  for id in "${ids[@]}"; do
    for number in ${container[$id.all_mounts]-}; do
      path=${container[$id.mount.$number.source]}
      if [[ ${container[$id.mount.$number.type]} == bind && $path != "$state_root"/* ]]; then
        examine_mounted_path "$path" "the container ${container[$id.name]}"
      fi
    done
  done
}

examine_task_data() {
  local path
  while IFS= read -r path; do
    examine_mounted_path "$path" "an app or a job"
  done < <(print_task_paths)
}

# Mesos keeps persistent volumes in volumes/roles below its work directory or a disk, and Nomad in host_volumes.
print_task_paths() {
  cat -- "$work/task-paths"
  find "${system_mounts[@]}" -xdev -path "$system_root/var/lib/docker" -prune -o \
    -type d \( -path '*/volumes/roles/*/*' -o -path "$system_root/var/lib/nomad/host_volumes/*" \) -prune -print
}

# Runs the installer's own check of the disks. `overwrite_serial` lets it erase a disk, but not one that is in use.
examine_disks() {
  local decision device path
  cp -- "$os_file" "$work/herd/previous"
  if ! decision=$(herd_host=$host sh "$work/herd/install.sh" decide 2>&1); then
    reinstall_blockers+=("${decision#*no disk was changed: }")
    return 0
  fi

  while read -r device; do
    while read -r path; do
      if [[ $path == /* ]] && ! is_listed "$path" "${system_mounts[@]}" "$system_root/boot/efi"; then
        reinstall_blockers+=(
          "$device would be erased, but is mounted at $path; copy its data elsewhere, and unmount it"
        )
      fi
    done < <(lsblk --noheadings --list --output MOUNTPOINT -- "$device")
  done < <(sed -n 's/^create //p' <<<"$decision")
}
