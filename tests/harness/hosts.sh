# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Virtual hosts and the switch that connects them. Each host has its own name, network, processes, disk and root file
# system, and runs containerd and dockerd as Debian configures them.

machines=(ops100 ops110 ops120)
declare -A machine_pid=() # each host's init process, in our PID namespace
network=10.77.0

address_of() { printf '%s.%s' "$network" "${1##*[a-z]}"; }

# The switch is a bridge in its own network namespace, out of reach of the real host's firewall.
start_switch() {
  unshare --net sleep infinity &
  switch=/proc/$!/ns/net
  wait_for 10 "a network namespace" own_network "$switch"
  at_switch ip link set lo up
  # Use a fixed MAC address. Otherwise the bridge takes that of a port and changes it when that host powers off, which
  # leaves stale ARP entries on the others for half a minute.
  at_switch ip link add switch address 02:00:0a:4d:00:01 type bridge
  at_switch ip addr add "$network.1/24" dev switch
  at_switch ip link set switch up
  at_switch sysctl -qw net.bridge.bridge-nf-call-iptables=0 2>/dev/null || true
}

own_network() { [[ $(readlink "$1") != "$(readlink /proc/self/ns/net)" ]]; }

# at_switch COMMAND…: runs a command in the network namespace of the switch.
at_switch() { nsenter --net="$switch" "$@"; }

# from_host HOST COMMAND…: does the same in that of a host. Unlike the switch, it is admitted to the cluster's ports.
from_host() { nsenter --target "${machine_pid[$1]}" --net "${@:2}"; }

# new_machine HOST: boots a host whose disk has only the Docker images. Disks are in tmpfs, so they never outlive the
# test.
new_machine() {
  mkdir -p "$disks"
  mountpoint -q "$disks" || mount -t tmpfs -o size=12g tmpfs "$disks"
  rm -rf "${disks:?}/$1"
  mkdir -p "$disks/$1/root" "$disks/$1/data" "$WORK/$1"
  cp -a "$images/docker" "$disks/$1/docker"
  boot "$1"
  deliver "$1"
}

# Adds two more hosts, both to the network and to the source.
five_machines() {
  local host
  edit "120 step 10" "140 step 10"
  for host in ops130 ops140; do
    machines+=("$host")
    new_machine "$host"
  done
}

# boot HOST [DATA]: powers on a host and starts Docker, which restarts its containers. /disk/ssd is the host's data
# disk, the directory DATA, or unmounted if DATA is `-`.
boot() {
  local disk=$disks/$1 data=${2:-$disks/$1/data}
  local -a data_disk=(--bind "$data:/disk/ssd")
  if [[ $data == - ]]; then data_disk=(); fi
  start "$1" "$harness/virtual_host.sh" --name "$1" --address "$(address_of "$1")/24" \
    --switch "$switch" --work "$WORK/$1" \
    --tree "$machine_tree" --disk "$disk/root" --bind "$disk/docker:/var/lib/docker" "${data_disk[@]}" -- \
    bash -c 'touch /run/booted; while :; do sleep infinity & wait; done'
  machine_process[$1]=$started
  wait_for 20 "host $1" booted "$1"
  start_docker "$1"
}

declare -A machine_process=() # killing this process powers off the host

booted() {
  machine_pid[$1]=$(pgrep -P "${machine_process[$1]}") && on "$1" test -e /run/booted
}

# power_off HOST: simulates a power failure. Only a host in `hosts_with_real_disks` loses what it has not flushed.
power_off() {
  local disk
  local -a loop_disks
  read -r -a loop_disks <<<"${loop_disks_of[$1]-}"
  if ((${#loop_disks[@]} > 0)); then
    "$harness/python/shut_down_disks.py" "${loop_disks[@]}" || fail "cannot shut down the disks of $1"
  fi
  kill -KILL "${machine_process[$1]}"
  wait "${machine_process[$1]}" 2>/dev/null || true
  wait_for 20 "$1 to power off" test ! -e "/proc/${machine_pid[$1]}"
  at_switch ip link delete "$1" 2>/dev/null || true
  for disk in "${loop_disks[@]}"; do
    umount "$disk"
    wait_for 30 "the release of $disk.img" is_detached "$disk.img" # otherwise `mount` would reuse the stopped one
    mount -o loop "$disk.img" "$disk"
  done
}

# These hosts have loop-mounted ext4, so `power_off` loses what they have not flushed. Cut the power at once, because
# another test's `sync` hides a fault.
hosts_with_real_disks=()    # set it before the hosts start
declare -A loop_disks_of=() # the mount points of each of those hosts, separated by spaces

# make_disk HOST DIRECTORY: creates a directory for a host's files. For a host in `hosts_with_real_disks`, it is an ext4
# file system on a loop device, which is released with the test's mount namespace.
make_disk() {
  local host=$1 disk=$2
  mkdir -p "$disk"
  if [[ " ${hosts_with_real_disks[*]} " == *" $host "* ]]; then
    require mkfs.ext4 losetup python3
    truncate --size=8G "$disk.img"
    mkfs.ext4 -q "$disk.img"
    mount -o loop "$disk.img" "$disk" || skip "cannot mount a loop device"
    loop_disks_of[$host]+=" $disk"
  fi
}

# flush_disks HOST: makes the files that the test itself has written survive `power_off`.
flush_disks() {
  local disk
  for disk in ${loop_disks_of[$1]-}; do
    sync --file-system "$disk"
  done
}

is_detached() { [[ -z $(losetup --associated "$1") ]]; }

# on HOST COMMAND…: runs a command as root on the host, in /srv/herd and with the variables that
# /root/environment exports.
on() {
  local host=$1
  shift
  nsenter --target "${machine_pid[$host]}" --mount --uts --ipc --net --pid -- \
    /usr/bin/env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    sh -c 'cd /srv/herd 2>/dev/null || cd /; [ ! -e /root/environment ] || . /root/environment; exec "$@"' - "$@"
}

# Starts Docker with Debian's init script, because systemd is not running. dockerd.log records every API call.
start_docker() {
  on "$1" tee /etc/default/docker >/dev/null <<END
DOCKER_LOGFILE=$WORK/$1/dockerd.log
DOCKER_OPTS="--debug --registry-mirror http://$network.1:5000 --insecure-registry registry.test.example.com:5000
  --containerd /run/containerd/containerd.sock --cgroup-parent /${WORK##*/}"
ulimit() { :; } # where this test runs, root may not be allowed to raise one
END
  # shellcheck disable=SC2016 # expanded by the shell on the host
  on "$1" sh -c '
    grep -qsx containerd /proc/[0-9]*/comm || setsid containerd >>"$1/containerd.log" 2>&1 &
    service docker start >/dev/null
  ' - "$WORK/$1"
  wait_for 60 "dockerd on $1" on "$1" docker version
}

# kill_dockerd HOST: kills only the daemon. Its containers keep running under containerd.
# shellcheck disable=SC2016 # expanded by the shell on the host
kill_dockerd() { on "$1" sh -c 'kill -KILL "$(cat /var/run/docker.pid)" && rm -f /var/run/docker*.pid'; }

disconnect() { at_switch ip link set "$1" down; }

# connect HOST: an ARP request from before may still time out, which would fail the next connection.
connect() {
  at_switch ip link set "$1" up
  on "$1" ip neighbour flush nud incomplete nud failed
}
