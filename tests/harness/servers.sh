# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Servers that boot with systemd and accept SSH, and the workstation that deploys to them.

home=$WORK/workstation/home # the workstation's /root
workstation_mirror=127.0.0.1:5000

# new_server HOST [blank]: boots a server without Docker, and adds its host key to the workstation's known_hosts. To
# save time, its disk already has the images from the standard library, unless it is `blank`.
new_server() {
  local disk=$disks/$1 system=$disks/$1/root/upper
  make_disk "$1" "$disk"
  mkdir -p "$WORK/$1" "$disk"/{data,containerd} "$system/etc/ssh"
  if [[ ${2-} == blank ]]; then mkdir "$disk/docker"; else cp -a "$images/docker" "$disk/"; fi
  create_host_identity "$1" "$system"
  boot_server "$1"
  on "$1" runuser -u admin -- sh -c 'mkdir ~/.ssh && cat >~/.ssh/authorized_keys' <"$home/.ssh/id_ed25519.pub"
  flush_disks "$1"
}

# create_host_identity HOST ROOT: writes a machine ID, and an SSH host key that the workstation trusts.
create_host_identity() {
  local host=$1 system=$2
  tr -d - </proc/sys/kernel/random/uuid >"$system/etc/machine-id"
  ssh-keygen -q -t ed25519 -N '' -f "$system/etc/ssh/ssh_host_ed25519_key"
  echo "$host,$(address_of "$host") $(<"$system/etc/ssh/ssh_host_ed25519_key.pub")" >>"$home/.ssh/known_hosts"
}

# boot_server HOST: powers on a server and waits for its SSH server.
boot_server() {
  local disk=$disks/$1
  cp "$harness/init.sh" "$WORK/$1/"
  start "$1" "$harness/virtual_host.sh" --name "$1" --address "$(address_of "$1")/24" \
    --switch "$switch" --work "$WORK/$1" \
    --tree "$server/root" --disk "$disk/root" --bind "$disk/docker:/var/lib/docker" --bind "$disk/data:/disk/ssd" \
    --bind "$disk/containerd:/var/lib/containerd" -- "$WORK/$1/init.sh" "${WORK##*/}-$1"
  machine_process[$1]=$started
  wait_for 60 "sshd on $1" runs_sshd "$1"
}

runs_sshd() { machine_pid[$1]=$(pgrep -x systemd -P "${machine_process[$1]}") && on "$1" systemctl is-active ssh; }

# reboot_server HOST: shuts a server down in order and boots it again. `power_off HOST` cuts the power instead.
reboot_server() {
  on "$1" systemctl start --no-block reboot.target
  await_reboot "$1"
}

await_reboot() { # HOST
  wait_for 600 "$1 to shut down" test ! -e "/proc/${machine_pid[$1]}"
  wait "${machine_process[$1]}" || true
  at_switch ip link delete "$1" 2>/dev/null || true
  boot_server "$1"
}

# Starts the workstation: an overlay of the real host with its own home directory, SSH key and dockerd, and the project
# in /srv/herd. A registry on its loopback interface mirrors Docker Hub and has only the base image.
start_workstation() {
  local disk=$disks/workstation registry=$workstation_mirror
  mkdir -p "$home/.ssh" "$disk"
  cp -a "$images/docker" "$disk/"
  ssh-keygen -q -t ed25519 -N '' -f "$home/.ssh/id_ed25519"
  printf '[user]\nname = Test\nemail = test@example.com\n' >"$home/.gitconfig"
  mirror_for_skopeo "$home"
  start workstation "$harness/virtual_host.sh" --name workstation --address "$network.2/24" --switch "$switch" \
    --work "$WORK/workstation" --bind "$home:/root" --bind "$source:/srv/herd" --bind "$disk/docker:/var/lib/docker" \
    --bind "$base/registry/data:/var/lib/docker-registry" -- \
    bash -c 'touch /run/booted; while :; do sleep infinity & wait; done'
  machine_process[workstation]=$started
  wait_for 20 "the workstation" booted workstation
  on workstation install /dev/stdin /usr/bin/herdc <"$HERDC"
  on workstation sh -c "echo nameserver $network.1 >/etc/resolv.conf"
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: /var/lib/docker-registry } }," \
    "http: { addr: '$registry' } }" \
    >"$home/registry.yml"
  start workstation-registry on workstation docker-registry serve /root/registry.yml
  start_workstation_docker
}

# The engine has no default network, unless $workstation_bridge is set and empty.
start_workstation_docker() {
  start workstation-dockerd on workstation dockerd --bridge="${workstation_bridge-none}" --iptables=false \
    --registry-mirror "http://$workstation_mirror" --cgroup-parent "/${WORK##*/}"
  workstation_dockerd=$started
  wait_for 60 "dockerd on the workstation" on workstation docker version
}

# Gives the workstation the images of the project in its current state, from the cache. Call it before the first
# deployment, which then builds nothing but still sends the images to the servers.
use_cached_images() {
  local images=$images disk=$disks/workstation # new servers keep getting only the images of start_machines
  compile
  cached_images "$source" "$images"
  on workstation sh -c 'xargs kill </run/docker.pid'
  wait "$workstation_dockerd"
  find "$disk/docker" -mindepth 1 -delete
  cp -a "$images/docker" "$disk/"
  start_workstation_docker
}

# start_kubernetes_node ADDRESS: starts a node with the helpers of rigs/kubernetes.sh, and gives the
# workstation kubectl. The node pulls the base image from a mirror of Docker Hub on its loopback interface.
start_kubernetes_node() {
  start_kubernetes node "$1/24" --switch "$switch"
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: '$base/registry/data' } }," \
    "http: { addr: '127.0.0.1:5000' } }" >"$WORK/registry.yml"
  start node-registry on_node docker-registry serve "$WORK/registry.yml"
  allow_registry 127.0.0.1:5000
  mv "$WORK/kubernetes/registries"/{127.0.0.1:5000,docker.io}
  mkdir "$home/.kube"
  kubectl config view --flatten >"$home/.kube/config"
  on workstation install /dev/stdin /usr/bin/kubectl <"$WORK/bin/kubectl"
}

# --- Servers without prepared images ---

# Starts the switch, with a way to Debian's mirror.
start_network() {
  prepare_base
  prepare_server
  mkdir -p "$disks" "$home/.ssh"
  mount -t tmpfs -o size=12g tmpfs "$disks"
  ssh-keygen -q -t ed25519 -N '' -f "$home/.ssh/id_ed25519"
  start_switch
  start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
}

# new_online_server HOST: boots a blank server whose apt reaches Debian's mirror. Docker Hub is redirected to a registry
# on its loopback interface, which has only the base image.
new_online_server() {
  local registry=127.0.0.1:5000
  new_server "$1" blank
  on "$1" ip route add default via "$network.1"
  on "$1" sh -c "echo nameserver $network.1 >/etc/resolv.conf"
  echo \
    "{ version: 0.1, storage: { filesystem: { rootdirectory: $base/registry/data } }, http: { addr: '$registry' } }" \
    >"$WORK/registry.yml"
  start "$1-registry" nsenter --target "${machine_pid[$1]}" --net docker-registry serve "$WORK/registry.yml"
  mirror_for_skopeo "$WORK/mirror-home"
  on "$1" install -D /dev/stdin /root/.config/containers/registries.conf \
    <"$WORK/mirror-home/.config/containers/registries.conf"
  on "$1" install -D -m 0644 /dev/stdin /etc/docker/daemon.json <<<"{ \"registry-mirrors\": [\"http://$registry\"] }"
}

# new_desktop HOST: also installs herdc, and lets apt use the whole archive.
new_desktop() {
  local library
  new_online_server "$1"
  on "$1" sh -c "echo deb http://deb.debian.org/debian ${HERDC_DEBIAN:-trixie} main >/etc/apt/sources.list"
  on "$1" install /dev/stdin /usr/bin/herdc <"$HERDC"
  for library in $(on "$1" ldd /usr/bin/herdc | awk '/not found/ { print $1 }'); do
    on "$1" install /dev/stdin "/usr/lib/$library" <"$(ldd "$HERDC" | awk -v name="$library" '$1 == name { print $3 }')"
  done
}
