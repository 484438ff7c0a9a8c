# A real ClusterD agent on cgroup v2, in a virtual machine with Debian's kernel. With the default flags, it runs the tasks
# of both containerizers within their memory limits, also after a reboot.
# shellcheck source=tests/scenarios/deploy/mesos.sh
source "$scenarios/deploy/mesos.sh"
require_programs HERDC_CLUSTERD
require qemu-system-x86_64 mkfs.ext4

# The packages that a deployment would install are already there, because the machine is emulated.
make_vm_tree() {
  machine_packages=("${server_packages[@]}" linux-image-cloud-amd64 udev dbus docker.io apparmor chrony curl jq ca-certificates)
  read -ra more < <(dpkg-deb --field "$HERDC_CLUSTERD" Depends | sed 's/([^)]*)//g; s/,/ /g')
  machine_packages+=("${more[@]}")
  make_machine_tree "$1"
  chroot "$1" useradd --create-home --shell /bin/bash admin
  chroot "$1" systemctl --quiet enable systemd-networkd
  echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$1/etc/sudoers.d/admin"
}

machines=(ops100)
agent=cow201 system=$WORK/system
start_mesos_network
new_mesos_server ops100

log "boot the virtual machine"
cached vm "$({ echo "$stamp" && declare -f make_vm_tree; } | key_of)" make_vm_tree
cp -a "$cached" "$system"
echo "$agent" >"$system/etc/hostname"
echo "127.0.0.1 localhost $agent" >"$system/etc/hosts"
echo "nameserver $network.1" >"$system/etc/resolv.conf"
echo deb http://deb.debian.org/debian bookworm main >"$system/etc/apt/sources.list"
printf '%s\n' '[Match]' Driver=virtio_net '[Network]' "Address=$(address_of "$agent")/24" "Gateway=$network.1" >"$system/etc/systemd/network/lan.network"
install -D -m 0644 "$home/.ssh/id_ed25519.pub" "$system/home/admin/.ssh/authorized_keys"
echo "$agent,$(address_of "$agent") $(<"$system/etc/ssh/ssh_host_ed25519_key.pub")" >>"$home/.ssh/known_hosts"
mkfs.ext4 -q -d "$system" "$WORK/disk" 8G
at_switch ip tuntap add vm mode tap
at_switch ip link set vm master switch up
start qemu at_switch qemu-system-x86_64 -accel tcg -machine q35 -m 2048 -nodefaults -display none -serial stdio -device virtio-rng-pci \
  -netdev tap,id=lan,ifname=vm,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile= \
  -drive "if=virtio,format=raw,cache=unsafe,file=$WORK/disk" -kernel "$system/vmlinuz" -initrd "$system/initrd.img" \
  -append 'root=/dev/vda rw console=ttyS0 quiet'
wait_for 600 "the virtual machine" over_ssh "$agent" 'systemctl is-active docker'
assert_equal "the version of cgroups" cgroup2fs "$(over_ssh "$agent" 'stat --file-system --format %T /sys/fs/cgroup')"

{
  cat <<END
cluster e2e { debian_tag = "${base_tags[1]}" }
machines ops { hosts = "ops100", address = "$(address_of ops100)", ssh { user = "admin" } }
slaves cattle {
  hosts   = "$agent"
  address = "$(address_of "$agent")"
  masters = mesos-master
  ssh { user = "admin" }
  flags { containerizers = ["docker", "mesos"] }
}
END
  sed -n '/^volume zookeeper-data /,/^service marathon/p' "$root/examples/factual/cluster.herd" | sed '$d'
} >"$source/cluster.herd"
deploy --build-network host
add_task_image "$agent"
assert_tasks

log "reboot"
boot_id=$(over_ssh "$agent" 'cat /proc/sys/kernel/random/boot_id')
over_ssh "$agent" 'systemctl start --no-block reboot.target' || true
wait_for 600 "the next boot" over_ssh "$agent" "! grep -q $boot_id /proc/sys/kernel/random/boot_id"
wait_for 600 "the agent to register" on workstation herdc status
assert_tasks
