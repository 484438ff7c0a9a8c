#!/usr/bin/env bash
# Runs a command on a temporary virtual host, with its own host name, network, processes and root file system.
#
#   virtual_host.sh --name HOST --address IP/BITS --work DIR [--bind FROM:TO]…
#                   [--tree DIR --disk DIR] [--switch NETNS] -- COMMAND…
#
# The root file system is an in-memory overlay of the real one. The --work directory is shared, under the same path.
# So is the tests' cache, which has the layers of the cached images.
# --bind mounts another real directory at TO, which dockerd needs because its data cannot be on an overlay. The network
# has loopback and one isolated interface. All processes end when the command exits or this script is killed. Requires
# root or passwordless sudo.
#
# With --tree, the overlay is based on the Debian system in that directory, and changes persist in --disk. With
# --switch, the interface is attached to the bridge `switch` in that network namespace.
#
# Exits with the command's status, or with 77 if the namespaces cannot be created.
set -euo pipefail

name='' address='' work='' lower=/ disk='' switch=''
binds=()
arguments=("$@")
while (($#)); do
  case $1 in
    --name) name=$2 ;;
    --address) address=$2 ;;
    --work) work=$2 ;;
    --bind) binds+=("$2") ;;
    --tree) lower=$2 ;;
    --disk) disk=$2 ;;
    --switch) switch=$2 ;;
    --) shift && break ;;
    *) printf 'virtual_host.sh: unknown option %s\n' "$1" >&2 && exit 2 ;;
  esac
  shift 2
done
: "${name:?}" "${address:?}" "${work:?}" "${1:?no command}"

if [[ ${HERDC_MACHINE-} != "$name" ]]; then
  # A user namespace is not enough: it cannot mount an overlay on a root that has submounts.
  as_root=(env)
  if ((EUID != 0)); then as_root=(sudo -n env); fi
  namespaces=(--mount --net --uts --ipc --pid --fork --kill-child --propagation private)
  if ! "${as_root[@]}" unshare "${namespaces[@]}" true 2>/dev/null; then
    printf 'SKIP: cannot create a virtual host; this requires namespaces, and root or passwordless sudo\n'
    exit 77
  fi
  exec "${as_root[@]}" HERDC_MACHINE="$name" unshare "${namespaces[@]}" "${BASH_SOURCE[0]}" "${arguments[@]}"
fi

# Creates the interface. Falls back to a veth pair if the kernel has no dummy driver.
network() {
  ip link set lo up
  if [[ -n $switch ]]; then
    # The MAC address must survive a reboot, because the other hosts have cached it.
    ip link add herd0 address "02$(md5sum <<<"$name" | cut -c -10 | sed 's/../:&/g')" \
      type veth peer name "$name" netns "$switch"
    nsenter --net="$switch" ip link set "$name" master switch up
  elif ! ip link add herd0 type dummy 2>/dev/null; then
    ip link add herd0 type veth peer name herd1
    ip link set herd1 up
  fi
  ip addr add "$address" dev herd0
  ip link set herd0 up
}

root_file_system() {
  mount -t tmpfs tmpfs "$root"
  mkdir "$root/tree"
  mkdir -p "$disk/upper" "$disk/scratch"
  mount -t overlay overlay -o "lowerdir=$lower,upperdir=$disk/upper,workdir=$disk/scratch" "$root/tree"
  local tree=$root/tree directory pair
  for directory in /usr /etc /var /opt /home; do # an overlay does not include the submounts of its lower directory
    if [[ $lower == / ]] && mountpoint -q "$directory"; then mount --rbind -o ro "$directory" "$tree$directory"; fi
  done
  mount -t proc proc "$tree/proc"
  mount --rbind /sys "$tree/sys"
  mount --rbind /dev "$tree/dev"
  mount -t tmpfs tmpfs "$tree/run"
  mount -t tmpfs tmpfs "$tree/tmp"
  # The checkout may be under /tmp or on a separate mount.
  if [[ $lower == / ]]; then binds+=("$checkout:$checkout"); fi
  if [[ -d $cache ]]; then binds+=("$cache:$cache"); fi
  for pair in "$work:$work" ${binds+"${binds[@]}"}; do
    mkdir -p "$tree${pair#*:}"
    mount --bind "${pair%%:*}" "$tree${pair#*:}"
  done
}

checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
# shellcheck source=tests/harness/cache.sh
source "$checkout/tests/harness/cache.sh"
root=$work/.machine
disk=${disk:-$root}
mkdir -p "$root"
network
root_file_system
hostname "$name"
if [[ ! -e $disk/upper/etc/hosts ]]; then
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$name" >"$root/tree/etc/hosts"
fi
# Use pivot_root instead of chroot. A container engine enters containers through their mount namespace, and with chroot
# it would find the real root there.
cd "$root/tree"
mkdir .outside
pivot_root . .outside
umount --lazy /.outside
rmdir /.outside
# Leave /usr/local out of PATH, because it may have another Docker client.
exec env -i HOME=/root LANG=C.UTF-8 TERM=dumb ${CI:+CI=true} PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"
