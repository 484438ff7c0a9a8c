#!/usr/bin/env bash
# Usage: init.sh CGROUP [COMMAND…]
# Replaces process 1 of a virtual host (virtual_host.sh) with COMMAND, which defaults to systemd, in a new cgroup
# with the name CGROUP.
#
# systemd configures the kernel, the devices and the cgroups that it finds. This script first hides those of the real
# host or makes them read-only, and drops the capabilities to set the clock and to load modules.
set -euo pipefail

# ClusterD, which is packaged for Debian 12, does not start with the hybrid layout, so those servers get only cgroup v1.
hidden='' layout=()
if (($# == 1)) && grep -qs bookworm /etc/os-release; then
  hidden=/sys/fs/cgroup/unified layout=(systemd.legacy_systemd_cgroup_controller=1)
fi

# Prints the mount point, type and options of each cgroup hierarchy.
hierarchies() {
  awk -v hidden="$hidden" '$2 ~ "^/sys/fs/cgroup" && $2 != hidden && $3 ~ /^cgroup/ { print $2, $3, $4 }' /proc/mounts
}

# Moves this process to a new cgroup in each hierarchy. With cgroup v1, that is a child of the current one, so that its
# limits still apply. cgroup v2 gives no controllers to the children of a cgroup that has processes.
enter_cgroups() {
  local path type options parent file
  while read -r path type options; do
    parent=$path$(awk -F : -v options=",$options," 'index(options, "," $2 ",") { print $3 }' /proc/self/cgroup)
    if [[ -d $parent/$1 ]]; then find "$parent/$1" -depth -type d -delete; fi # from before a reboot
    mkdir "$parent/$1"
    for file in cpuset.cpus cpuset.mems; do
      if [[ $type == cgroup && -e $parent/$file ]]; then cat "$parent/$file" >"$parent/$1/$file"; fi
    done
    echo 0 >"$parent/$1/cgroup.procs"
  done < <(hierarchies)
}

# Mounts the same hierarchies as the real host, with the new cgroup as their root.
protect_sys() {
  local mounts path type options
  mounts=$(hierarchies)
  umount --lazy /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs -o mode=0755 tmpfs /sys/fs/cgroup
  while read -r path type options; do
    mkdir -p "$path"
    mount -t "$type" -o "$(sed -E 's/,release_agent=[^,]*//' <<<"$options")" "$type" "$path"
  done <<<"$mounts"
}

protect_proc() {
  local path
  mount --bind /proc/sys/net /proc/sys/net # belongs to the network namespace, and dockerd writes to it
  for path in /proc/sys /proc/sysrq-trigger; do
    [[ -e $path ]] || continue
    mount --rbind "$path" "$path"
    mount -o remount,bind,ro "$path"
  done
}

protect_dev() {
  local device
  umount --lazy /dev
  mount -t tmpfs -o mode=0755 tmpfs /dev
  for device in 'null 1 3' 'zero 1 5' 'full 1 7' 'random 1 8' 'urandom 1 9' 'tty 5 0'; do
    # shellcheck disable=SC2086 # the major and minor numbers are separate arguments
    (umask 0 && mknod "/dev/${device%% *}" c ${device#* }) # Rust's mknod applies the umask even to --mode
  done
  mkdir /dev/pts /dev/shm /dev/net
  mknod /dev/net/tun c 10 200 # for wireguard-go
  mount -t devpts -o newinstance,ptmxmode=0666,mode=0620,gid=5 devpts /dev/pts
  ln -s pts/ptmx /dev/ptmx
}

if [[ $1 != --entered ]]; then
  enter_cgroups "$1"
  exec unshare --cgroup "$0" --entered "${@:2}"
fi
shift
protect_sys
protect_proc
protect_dev
mount --make-rshared /
# Since version 256, systemd refuses to start on cgroup v1 without these arguments.
if (($# == 0)) && [[ -d /sys/fs/cgroup/memory ]]; then
  set -- /lib/systemd/systemd SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1 systemd.unified_cgroup_hierarchy=0 "${layout[@]}"
fi
exec env -i container=other setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-syslog,-wake_alarm \
  "${@:-/lib/systemd/systemd}"
