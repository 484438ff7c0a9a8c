# shellcheck shell=bash
# Reinstalling the operating system.
#
# The running system starts the installer with kexec, and puts everything that it needs into its initramfs. The
# installer then uses no network. pxe/install/install.sh describes those files. Besides the files that
# reinstall_blockers.sh names, the caller sends the list `kept-files`.
import common/capture common/messages common/paths common/report common/this_host docker/client
import deploy/reboot deploy/reinstall_blockers deploy/session host/inventory host/volume_files

# Reports the image of a host that herdc has installed, and the blockers that have been found.
report_os() {
  local name id
  local -a drift
  [[ -r $os_file ]] && read -r name id _ <"$os_file" || return 0
  mapfile -t drift < <(
    print_degraded_arrays || true # a kernel without RAID has no /proc/mdstat
    print_outdated_settings
  )
  report_string summary "$name"
  report_string image "$id"
  report_list drift "${drift[@]}"
  report_list notes "${reinstall_blockers[@]}"
  print_report os "$host"
}

# In /proc/mdstat, `[U_]` describes an array with one working and one missing disk.
print_degraded_arrays() {
  awk '/^md/ { name = $1 }
    /\[U*_[U_]*\]/ { print "the RAID array " name " is degraded" }' "$system_root/proc/mdstat" 2>/dev/null
}

# Prints the differences from the installer's settings, if the caller has sent them. No deployment applies those.
print_outdated_settings() {
  local settings=$work/herd/settings.sh
  [[ -f $settings ]] || return 0
  bash --norc -c "${runtime_files['deploy/compare_installation.sh']}" deploy/compare_installation.sh \
    "$settings" "$host" "$system_root" ||
    echo "its SSH keys, disks and kernel arguments cannot be compared"
}

# Reports why this host cannot be reinstalled.
check_reinstall() {
  find_reinstall_blockers
  report_os
}

# --- Downloading the image ---

# read_os SERVICE: prints the checksums of the image that a service on this boot server has published. Its link
# `current` names a directory next to it; see stdlib/host/image/std/herd-image.sh.
read_os() {
  local storage=${path_of[storage]/<service>/$1} directory
  { directory=$(readlink -- "$storage/current") &&
    read_volume_file "$storage" "$directory/SHA256SUMS" '# [[:print:]]*|[0-9a-f]{64}  [a-z.]+' >&"$report_fd"; } ||
    die "$failed" "$1 has not published an image"
}

# fetch_os URL: downloads an image. The caller's file SHA256SUMS, which has come over SSH, authenticates it.
fetch_os() {
  local url=$1
  rm -rf -- "$reinstall_directory"
  install -d -m 0700 -- "$reinstall_directory" "$reinstall_directory/herd"
  cd "$reinstall_directory/herd" || exit
  cp -- "$work/SHA256SUMS" .
  if download_os "$url" && sha256sum --quiet --check SHA256SUMS >&2 && mv vmlinuz initrd.img ..; then
    return 0
  fi
  rm -rf -- "$reinstall_directory"
  die "$failed" "cannot download an intact image from $url"
}

# download_os URL: writes the files of an image to the working directory.
download_os() {
  curl --silent --show-error --fail --fail-early --noproxy '*' --connect-timeout 10 --speed-limit 1024 --speed-time 60 \
    --remote-name-all "$1"/{vmlinuz,initrd.img,root.tar.zst} |
    perl -e "${runtime_files['common/download_progress.pl']}" vmlinuz initrd.img root.tar.zst >&2
}

# --- Starting the installer ---

reinstall_host() {
  find_reinstall_blockers
  ((${#reinstall_blockers[@]} == 0)) || die "$failed" "${reinstall_blockers[0]}"

  trap unload_installer EXIT # otherwise the next reboot would start it
  capture as_log load_installer || die "$failed" "cannot load the installer; nothing was erased"
  rm -rf -- "$reinstall_directory" && mkdir -- "$reinstall_directory" # confirm_reboot finds it if this system returns

  # Docker would start the containers without their files if its directory is on a data disk.
  if ((${#service_of[@]} > 0)); then
    { docker_quiet stop "${!service_of[@]}" && docker_quiet rm "${!service_of[@]}"; } ||
      die "$failed" "cannot remove the containers; nothing was erased, and \`herdc deploy\` starts them again"
  fi
  shut_down kexec
  trap - EXIT
}

unload_installer() {
  kexec --kexec-syscall-auto --unload
  rm -rf -- "$reinstall_directory"
}

# Appends the directory herd/ to the installer's initramfs, and loads that and the kernel into memory.
load_installer() (
  cd "$reinstall_directory" || exit
  cp -- "$work"/herd/* "$system_root/etc/resolv.conf" herd/ || exit
  archive_kept_files "$reinstall_directory/herd/kept.tar" || exit

  # An initramfs is a sequence of archives, each of which starts at a multiple of four bytes.
  cp initrd.img installer.img || exit
  truncate --size %4 installer.img || exit
  find herd | cpio --quiet --create --format newc >>installer.img || exit

  require_installer_memory installer.img
  kexec --kexec-syscall-auto --load vmlinuz --initrd=installer.img \
    --command-line="$(<"$system_root/proc/cmdline") boot=herd panic=60 rootfstype=ramfs herd_host=$host"
)

# require_installer_memory INITRAMFS: the kernel holds that file twice while it unpacks it, and the installer itself
# needs 400 MiB.
require_installer_memory() {
  local bytes needed_mib total_mib
  bytes=$(stat --format %s -- "$1")
  needed_mib=$((2 * bytes / 1024 / 1024 + 400))
  total_mib=$(awk '$1 == "MemTotal:" { print int($2 / 1024) }' "$system_root/proc/meminfo")
  ((total_mib >= needed_mib)) || die "$failed" "the installer needs $needed_mib MiB of memory"
}

# --- The files that the new system keeps ---

# archive_kept_files ARCHIVE
archive_kept_files() {
  local status=0 definitions=${path_of[jobs]/<service>/*}/definition
  local -a tar_options=(--file "$1" --directory "$system_root/" --numeric-owner --verbatim-files-from)
  print_kept_state | tar --create "${tar_options[@]}" --exclude-caches --exclude="${definitions#"$system_root"/}" \
    --files-from - || status=$?
  ((status <= 1)) || return "$status" # 1 means that a file has changed while tar was reading it

  print_user_files | sort -u | tar --append "${tar_options[@]}" --dereference --no-recursion --files-from -
}

# Prints the relative paths of this host's identity, of the records that guard its data, and of those of the jobs that
# run only once. A Nomad client that keeps its ID stays drained.
print_kept_state() {
  local path
  for path in "$system_root"/etc/ssh/ssh_host_* "${path_of[version]}" "${path_of[records]%/*}" \
    "${path_of[known_volumes]%/*}" "${path_of[storage]%/*}" "${path_of[jobs]%/*}" \
    "$system_root"/var/lib/nomad/client/{client,secret}-id; do
    if [[ -e $path ]] && is_erased "$path"; then
      printf '%s\n' "${path#"$system_root"/}"
    fi
  done
}

# Prints the relative paths of the files that the user has placed here, and of the targets of those that are links.
print_user_files() {
  local file path
  while IFS= read -r file; do
    [[ -f $file ]] || continue
    for path in "$file" "$(realpath -- "$file")"; do
      if is_erased "${path%/*}/"; then
        print_with_parents "$path"
      fi
    done
  done <"$work/kept-files"
}

# print_with_parents PATH: prints the relative paths of a file and of the directories whose modes protect it.
print_with_parents() {
  local path=$1
  while [[ $path == "$system_root"/* ]]; do
    if [[ ! -L $path || ! -d $path ]]; then # a link such as /lib must not become a directory
      printf '%s\n' "${path#"$system_root"/}"
    fi
    path=${path%/*}
  done
}
