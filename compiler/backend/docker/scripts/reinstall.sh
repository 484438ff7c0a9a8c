# shellcheck shell=bash
# --- Reinstalling the operating system ---
#
# The running system starts the installer with kexec, and puts everything that it needs into its initramfs. The installer
# then uses no network. pxe/install/install.sh describes those files.

readonly os_file=/etc/herd/os # "IMAGE ID OWNER GENERATION", written by the installer
readonly staging=/var/tmp/herd-reinstall
obstacles=()

report_os() {
  local name id
  local -a degraded
  [[ -r $os_file ]] && read -r name id _ <"$os_file" || return 0
  mapfile -t degraded < <(awk '/^md/ { name = $1 } /\[U*_[U_]*\]/ { print "the RAID array " name " is degraded" }' /proc/mdstat 2>/dev/null)
  report_string summary "$name"
  report_string image "$id"
  report_list drift "${degraded[@]}"
  report_list notes "${obstacles[@]}"
  print_report os "$host"
}

# --- Data that would be erased ---

readonly system_mounts=(/ /tmp /var /var/{cache,lib,log,tmp})
# Containers commonly mount these to look at the host, and the new system has them too.
readonly system_paths=(
  / /etc /etc/{group,hostname,hosts,localtime,machine-id,os-release,passwd,resolv.conf,ssl/certs,timezone} {,/usr}/lib/modules
  /usr/share/{ca-certificates,zoneinfo} /var/log /var/log/journal /var/lib/docker /var/lib/docker/containers
)
declare -A checked_paths=()

# is_erased PATH: tests whether PATH is on one of the file systems that the installer replaces.
is_erased() { stat --dereference --format %d -- "${system_mounts[@]}" | grep -qxF -- "$(stat --dereference --format %d -- "$1" 2>/dev/null)"; }

check_path() { # PATH SUBJECT
  local volume
  [[ -z ${checked_paths[$1]-} ]] || return 0
  checked_paths[$1]=yes
  if is_erased "$1" && find_data "$1" "$2"; then
    obstacles+=("$2 has data in $1, which would be erased; move it to a data disk, or delete it")
  fi
}

check_mount() { [[ " ${system_paths[*]} " == *" $1 "* ]] || check_path "$@"; } # PATH SUBJECT

# The records also cover the services that have left this host. herdc's own directories are carried over.
check_recorded_volumes() {
  local file name path
  for file in "$owners/$deployment"/volumes/*; do
    [[ -f $file ]] || continue
    while read -r name path; do
      if [[ $path == "$state_root"/data/* ]] && { [[ $name == - ]] || grep -qxF -- "${file##*/}" "$work/stateless"; }; then
        checked_paths[$path]=yes
      elif [[ $path == /* ]]; then
        check_path "$path" "volume $name of ${file##*/}"
      fi
    done <"$file"
  done
}

check_docker_data() {
  local row id name path listing
  read_containers && listing=$(docker volume ls --quiet) || return
  for name in $listing; do
    path=$(docker volume inspect --format '{{if .Options.device}}{{.Options.device}}{{else}}{{.Mountpoint}}{{end}}' "$name" 2>/dev/null ||
      docker volume inspect --format '{{.Mountpoint}}' "$name") || return
    [[ $path != /* ]] || check_path "$path" "the Docker volume $name"
  done
  for row in "${container_rows[@]}"; do
    read -r id name _ <<<"$row"
    [[ -n ${service_of[$id]-} || ! $name =~ $scheduled_name ]] || continue # see check_task_data
    while IFS= read -r path; do
      [[ -z $path || $path == "$state_root"/* ]] || check_mount "$path" "the container $name"
    done < <(docker container inspect --format '{{range .Mounts}}{{if eq .Type "bind"}}{{println .Source}}{{end}}{{end}}' "$id")
  done
}

# Mesos keeps persistent volumes in volumes/roles below its work directory or a disk, and Nomad in host_volumes.
check_task_data() {
  local path
  while IFS= read -r path; do check_mount "$path" "an app or a job"; done < <(
    cat -- "$work/task-paths"
    find "${system_mounts[@]}" -xdev -path /var/lib/docker -prune -o -type d \( -path '*/volumes/roles/*/*' -o -path '/var/lib/nomad/host_volumes/*' \) -prune -print
  )
}

# `overwrite_serial` lets the installer erase a disk, but not one that is in use.
check_disks() {
  local decision device path
  cp -- "$os_file" "$work/herd/previous"
  decision=$(herd_host=$host sh "$work/herd/install.sh" decide 2>&1) || { obstacles+=("${decision#*no disk was changed: }") && return; }
  while read -r device; do
    while read -r path; do
      [[ $path != /* || " ${system_mounts[*]} /boot/efi " == *" $path "* ]] ||
        obstacles+=("$device would be erased, but is mounted at $path; copy its data elsewhere, and unmount it")
    done < <(lsblk --noheadings --list --output MOUNTPOINT -- "$device")
  done < <(sed -n 's/^create //p' <<<"$decision")
}

find_obstacles() {
  local file
  [[ -r $os_file ]] || return 0
  for file in "$owners"/*/history; do
    [[ $file == "$owners/$deployment/history" ]] || obstacles+=("it also belongs to $(basename -- "${file%/*}"), which would not be deployed again")
  done
  check_recorded_volumes
  check_docker_data || obstacles+=("Docker is not responding, so its volumes cannot be checked")
  check_task_data
  check_disks
}

# Reports why this host cannot be reinstalled. It receives herd/{install.sh,settings.sh}, and three lists: `stateless`
# services, `task-paths` that apps and jobs mount, and `kept-files`.
check_reinstall() {
  find_obstacles
  report_os
}

# --- Starting the installer ---

# Prints the checksums of the image that a service on this boot server has published.
read_os() { cat -- "$state_root/data/$1/current/SHA256SUMS" >&"$report_fd"; } # SERVICE

# Downloads an image from URL. The file SHA256SUMS, which has come over SSH, authenticates it.
fetch_os() { # URL
  rm -rf -- "$staging"
  install -d -m 0700 -- "$staging" "$staging/herd"
  cd "$staging/herd"
  cp -- "$work/SHA256SUMS" .
  curl --silent --show-error --fail --fail-early --noproxy '*' --connect-timeout 10 --speed-limit 1024 --speed-time 60 \
    --remote-name-all "$1"/{vmlinuz,initrd.img,root.tar.zst} && sha256sum --quiet --check SHA256SUMS >&2 && mv vmlinuz initrd.img .. && return
  rm -rf -- "$staging"
  die "$failed" "cannot download an intact image from $1"
}

# Prints the files that the user has placed here, the targets of links, and the directories that protect them.
list_user_files() {
  local file path
  while IFS= read -r file; do
    [[ -f $file ]] || continue
    for path in "$file" "$(realpath -- "$file")"; do
      is_erased "${path%/*}/" || continue
      while [[ -n $path ]]; do
        [[ -L $path && -d $path ]] || printf '%s\n' "${path#/}"
        path=${path%/*}
      done
    done
  done <"$work/kept-files"
}

# The new system keeps the identity of this one, the records that guard its data, and those of the jobs that run only once.
# A Nomad client that keeps its ID stays drained.
archive_kept_files() {
  local path
  local -a archive=(--file "$staging/herd/kept.tar" --directory / --numeric-owner --verbatim-files-from)
  for path in /etc/ssh/ssh_host_* "$state_root"/{owners,volumes,data,jobs} /var/lib/nomad/client/{client,secret}-id; do
    [[ ! -e $path ]] || ! is_erased "$path" || printf '%s\n' "${path#/}"
  done | tar --create "${archive[@]}" --exclude-caches --exclude="${state_root#/}/jobs/*/definition" --files-from - || (($? == 1)) || return
  list_user_files | sort -u | tar --append "${archive[@]}" --dereference --no-recursion --files-from -
}

load_installer() (
  cd "$staging"
  cp -- "$work"/herd/* herd/ && cp -- /etc/resolv.conf herd/ && archive_kept_files || exit
  cp initrd.img installer.img && truncate --size %4 installer.img && find herd | cpio --quiet --create --format newc >>installer.img || exit
  # In MiB: twice the initramfs, which the kernel holds twice while it unpacks it, and 400 for the installer.
  needed=$(($(stat --format %s installer.img) / 524288 + 400))
  (($(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo) >= needed)) || die "$failed" "the installer needs $needed MiB of memory"
  kexec --kexec-syscall-auto --load vmlinuz --initrd=installer.img \
    --command-line="$(</proc/cmdline) boot=herd panic=60 rootfstype=ramfs herd_host=$host"
)

# The containers are removed, because Docker would start them without their files if its directory is on a data disk.
reinstall() {
  find_obstacles
  ((${#obstacles[@]} == 0)) || die "$failed" "${obstacles[0]}"
  # Otherwise the next reboot would start the installer.
  trap 'kexec --kexec-syscall-auto --unload; rm -rf -- "$staging"' EXIT
  capture as_log load_installer || die "$failed" "cannot load the installer; nothing was erased"
  rm -rf -- "$staging" && mkdir -- "$staging" # `rebooted` finds it if this system comes back
  if ((${#service_of[@]} > 0)); then
    { docker_quiet stop "${!service_of[@]}" && docker_quiet rm "${!service_of[@]}"; } ||
      die "$failed" "cannot remove the containers; nothing was erased, and \`herdc deploy\` starts them again"
  fi
  shut_down kexec
  trap - EXIT
}
