# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # read after the oracles' lib.sh, by scripts that set and read these
# Three machines and the switch between them. Each has its own name, network, processes, disk and root, and a
# containerd and a dockerd as Debian's units start them.

machines=(ops100 ops110 ops120)
declare -A machine_pid=() # process 1 of each machine, as seen from here
network=10.77.0

address_of() { printf '%s.%s' "$network" "${1#ops}"; }

# The switch is a bridge in a network namespace of its own, where this machine's firewall does not see its frames.
start_switch() {
  unshare --net sleep infinity &
  switch=/proc/$!/ns/net
  until_true 10 "a network namespace" own_network "$switch"
  at_switch ip link set lo up
  # An address of its own: a bridge takes that of a port, and another one when the machine there is switched off. The others
  # would send to nobody for half a minute.
  at_switch ip link add switch address 02:00:0a:4d:00:01 type bridge
  at_switch ip addr add "$network.1/24" dev switch
  at_switch ip link set switch up
  at_switch sysctl -qw net.bridge.bridge-nf-call-iptables=0 2>/dev/null || true
}

own_network() { [[ $(readlink "$1") != "$(readlink /proc/self/ns/net)" ]]; }

# at_switch COMMAND…: on the network of the machines, with everything else as here.
at_switch() { nsenter --net="$switch" "$@"; }

# new_machine HOST: an empty disk, but for docker's images. Disks are memory: gone with the test, however it ends.
new_machine() {
  mkdir -p "$disks"
  mountpoint -q "$disks" || mount -t tmpfs -o size=12g tmpfs "$disks"
  rm -rf "${disks:?}/$1"
  mkdir -p "$disks/$1/root" "$disks/$1/data" "$WORK/$1"
  cp -a "$images/docker" "$disks/$1/docker"
  boot "$1"
  deliver "$1"
}

# five_machines: two more for the days that need them, here and in the source.
five_machines() {
  local host
  edit "120 step 10" "140 step 10"
  for host in ops130 ops140; do
    machines+=("$host")
    new_machine "$host"
  done
}

# boot HOST [DATA]: as when somebody presses the button: docker starts, and with it what it started before. At /disk/ssd
# is the machine's data disk, or the directory DATA; with `-` nothing is mounted there.
boot() {
  local disk=$disks/$1 data=${2:-$disks/$1/data}
  local -a data_disk=(--bind "$data:/disk/ssd")
  if [[ $data == - ]]; then data_disk=(); fi
  start "$1" "$here/machine.sh" --name "$1" --address "$(address_of "$1")/24" --switch "$switch" --work "$WORK/$1" \
    --tree "$machine_tree" --disk "$disk/root" --bind "$disk/docker:/var/lib/docker" "${data_disk[@]}" \
    --bind "$images/layers:/var/lib/layers" -- \
    bash -c 'touch /run/booted; while :; do sleep infinity & wait; done'
  machine_process[$1]=$started
  until_true 20 "machine $1" booted "$1"
  start_docker "$1"
}

declare -A machine_process=() # what ends a machine when it is killed

booted() {
  machine_pid[$1]=$(pgrep -P "${machine_process[$1]}") && on "$1" test -e /run/booted
}

# power_off HOST: without a word to anybody.
power_off() {
  kill -KILL "${machine_process[$1]}"
  wait "${machine_process[$1]}" 2>/dev/null || true
  until_true 20 "the end of $1" test ! -e "/proc/${machine_pid[$1]}"
  at_switch ip link delete "$1" 2>/dev/null || true
}

# on HOST COMMAND…: as root on that machine, in the generated tree; only what is on the machine is there.
on() {
  local host=$1
  shift
  nsenter --target "${machine_pid[$host]}" --mount --uts --ipc --net --pid -- \
    /usr/bin/env -i HOME=/root LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    sh -c 'cd /srv/herd 2>/dev/null || cd /; exec "$@"' - "$@"
}

# By Debian's own init script, since no systemd runs here. Every call of docker's API is a line in dockerd.log.
start_docker() {
  on "$1" tee /etc/default/docker >/dev/null <<END
DOCKER_LOGFILE=$WORK/$1/dockerd.log
DOCKER_OPTS="--debug --registry-mirror http://$network.1:5000 --insecure-registry registry.test.example.com:5000
  --containerd /run/containerd/containerd.sock --cgroup-parent /${WORK##*/}"
ulimit() { :; } # where this test runs, root may not be allowed to raise one
END
  # shellcheck disable=SC2016 # the machine's shell expands it
  on "$1" sh -c '
    grep -qsx containerd /proc/[0-9]*/comm || setsid containerd >>"$1/containerd.log" 2>&1 &
    service docker start >/dev/null
  ' - "$WORK/$1"
  until_true 60 "dockerd on $1" on "$1" docker version
}

# kill_dockerd HOST: the daemon alone; its containers are containerd's.
# shellcheck disable=SC2016 # the machine's shell expands it
kill_dockerd() { on "$1" sh -c 'kill -KILL "$(cat /var/run/docker.pid)" && rm -f /var/run/docker*.pid'; }

cut_off() { at_switch ip link set "$1" down; }
connect() { at_switch ip link set "$1" up; }

# start_registry: registry.test.example.com, with the base that the images are built on.
start_registry() {
  local host
  cp -r "$base/registry" "$disks/registry"
  sed -i "s|rootdirectory: .*/data|rootdirectory: $disks/registry/data|; s/addr: .*[0-9]/addr: $network.1:5000/" \
    "$disks/registry/config.yml"
  start registry nsenter --net="$switch" docker-registry serve "$disks/registry/config.yml"
  for host in "${machines[@]}"; do
    on "$host" tee -a /etc/hosts <<<"$network.1 registry.test.example.com" >/dev/null
  done
  until_true 20 "the registry" at_switch curl --fail --silent "http://$network.1:5000/v2/"
}
