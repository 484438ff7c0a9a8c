# docs/how-to/empty-rack.md and `herdc reinstall`, with herdc's own DHCP, TFTP and HTTP servers on ops100. node11 has a
# BIOS and a RAID 1 system, and boots from the network first. node12 has UEFI and a data disk, and runs with Secure
# Boot.
# A damaged image and a foreign disk change nothing. It needs an idle machine, and 40 to 90 minutes.
# shellcheck source=tests/harness/rigs/virtual_machines.sh
source "$harness/rigs/virtual_machines.sh"
require_emulator

machines=(ops100) nodes=(node11 node12)
slow=(--wait 900 --build-network host --ssh-option ConnectTimeout=60 --ssh-option ServerAliveInterval=60)
start_machines
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
cat >"$source/cluster.herd" <<END
cluster e2e { domain = "test.example.com" }
network lan { subnet = "$network.0/24", gateway = "$network.1", upstream_dns = ["$network.1"] }
machines ops { hosts = "ops100", address = "$(address_of ops100)", ssh { user = "admin" } }

image system { base = std.host.image }

component machines node {
  address  = "$network.\\(host.number)"
  mac      = "52:54:00:00:00:\\(host.number)"
  os       = system
  ssh_keys = ["$(<"$home/.ssh/id_ed25519.pub")"]
  ssh { user = "admin" }
  install_generation = 2
  # An emulated machine may exceed systemd's time limit for devices.
  kernel_args = ["console=ttyS0", "quiet", "systemd.default_device_timeout_sec=900", "probe=\\"a;b \$HOME&&c\\""]
}

machines mirrored from node {
  hosts = "node11"
  disk "/" { device { max_size = 5GiB }, mirror { max_size = 5GiB }, size = 3GiB }
  disk "/disk/ssd" { device { max_size = 5GiB }, mirror { max_size = 5GiB } }
}

machines plain from node {
  hosts = "node12"
  disk "/" { device { serial = "node12-1" } }
  disk "/disk/ssd" { device = "/dev/disk/by-path/pci-0000:00:1f.2-ata-3", filesystem = "xfs" }
}

image tools { base = std.debian.base, steps = [{ apt = ["busybox", "sqlite3"] }] }

component service httpd {
  image  = tools
  memory = 64MiB
  cpus   = 1
  args   = ["busybox", "httpd", "-f", "-p", "8080", "-h", "/data"]
  init   = true
  ports { http = { listen = 8080, allow_from = "10.77.0.0/24" } }
}

volume published { host_path = "/srv/generated" }
volume data { host_path = "/disk/ssd/db" }
service files from httpd { on = ops, mounts { "/data" = { volume = published, read_only = true } } }
service db from httpd { on = ["node11", "node12"], mounts { "/data" = data } }

secret token { file = "/etc/private/link", allow HERD3033 because "the directory is its own" }
job seed { image = tools, on = "node12", secrets = [token], \
  args = ["sh", "-c", "cat /run/secrets/token >>/data/seeded"], mounts { "/data" = data } }

dhcp kea { on = ops }
# The disk of ops100 is in memory, so the published image counts against the limit.
pxe boot { on = ops, memory = 2GiB, source = files, allow HERD4177 because "the test copies the files" }
END

publish() { tar -C "$tree" -c . | on ops100 tar -C /srv/generated -x; }
sql() { on workstation herdc exec db --host "$1" -- sqlite3 /data/db "$2"; }
answers() { at_switch curl --silent --fail --max-time 60 "http://$(address_of "$1"):8080/db" | grep -aq "row of $1"; }
has_arguments() { [[ $(over_ssh "$1" 'cat /proc/cmdline') == *"\"probe=a;b \$HOME&&c\""* ]]; }

log "the boot server"
deploy --limit ops100 "${slow[@]}"
publish

log "an image that cannot boot, or that has a host's identity, is refused"
cp "$source/cluster.herd" "$WORK/valid.herd"
damage='ssh-keygen -A; systemd-machine-id-setup; rm /boot/vmlinuz-* /sbin/init /usr/sbin/grub-install'
change cluster.herd 'std.host.image }' "std.host.image, steps = [{ run = \"$damage\" }] }"
refused --status 2 'no kernel' herdc deploy --yes --limit ops100 "${slow[@]}"
assert_output 'no init' 'no boot loader' 'an SSH host key' 'a machine ID'
cp "$WORK/valid.herd" "$source/cluster.herd"
deploy --limit ops100 "${slow[@]}"

log "another cluster's disk and a damaged image"
on ops100 docker pause boot-system # it would repair the damage
on ops100 dd if=/dev/zero of=/var/lib/herd/data/boot-system/current/root.tar.zst bs=1 count=8 seek=100000000 \
  conv=notrunc status=none
refused 'container boot-system is paused' herdc status --limit ops100
assert_matches '^ops100 +boot-system +unknown'
blank_disks node11 4G 4G
blank_disks node12 6G 1G
machine=$(sed -n 's/.* machine=//p' "$tree/pxe/install/mirrored/settings.sh")
sfdisk --quiet "$WORK/node11-2.raw" <<<$'label: gpt\n'"name=herd:0123abcd:1:root@$machine"
before=$(checksum_of_disks node11 && checksum_of_disks node12)
switch_on node11 bios network
switch_on node12 uefi disk
await_console node11 'no disk was changed: .* has content that this cluster did not install'
await_console node12 'no disk was changed: the image is damaged'
for host in "${nodes[@]}"; do
  await_console "$host" 'restarts in 5 minutes'
  switch_off "$host"
done
assert_equal "the disks" "$before" "$(checksum_of_disks node11 && checksum_of_disks node12)"
on ops100 docker unpause boot-system
wait_for 600 "the image to be repaired" on ops100 docker exec boot-system herd-image health

log "the installations"
blank_disks node11 4G 4G
switch_on node11 bios network
switch_on node12 uefi disk -no-reboot
accepted=()
for host in "${nodes[@]}"; do
  await_console "$host" 'its SSH host key is SHA256:.{43}'
  accepted+=(--accept-new-host "$host=$(grep -aom 1 'SHA256:.\{43\}' "$WORK/$host.log")")
done
wait "${vm_pid[node12]}"
on ops100 sh -c 'rm -r /srv/generated/*' # the first boot needs no server
switch_on node12 secure-boot disk
await_console node11 'starting the system on /dev/md'
for host in "${nodes[@]}"; do await_console "$host" 'first boot has finished'; done
refused 'no mirror is available' herdc status --limit ops100
publish

log "the deployment"
refused /etc/private/link herdc deploy --yes "${accepted[@]}" "${slow[@]}"
over_ssh node12 'install -d -m 0700 /etc/private && echo once >/opt/token && ln -s /opt/token /etc/private/link'
deploy "${slow[@]}"
for host in "${nodes[@]}"; do
  sql "$host" "create table notes as select 'row of $host'"
  answers "$host" || fail "the service on $host does not answer"
  has_arguments "$host" || fail "$host has not received its kernel arguments unchanged"
done
assert_equal "Secure Boot, and the version of cgroups" $'SecureBoot enabled\ncgroup2fs' \
  "$(over_ssh node12 'mokutil --sb-state; stat --file-system --format %T /sys/fs/cgroup')"
expect 137 workstation herdc exec db --host node12 --rm -- sh -c 'head -c 200M /dev/zero | tail'
expect 0 workstation herdc status
assert_matches '^node12 +\(os\) +system +[0-9a-f]{12}'

log "the mirrored host boots without its first disk, which a blank one has replaced"
over_ssh node11 'mdadm --wait /dev/md?* || true; systemd-run --on-active=1 systemctl poweroff'
wait "${vm_pid[node11]}"
rm "$WORK/node11-1.raw"
truncate --size 4G "$WORK/node11-3.raw"
switch_on node11 bios disk

log "a reinstallation that would erase data is refused"
over_ssh node12 'docker volume create cache && touch /var/lib/docker/volumes/cache/_data/file /var/lib/pet'
refused 'cannot reinstall node12: the Docker volume cache has data' \
  herdc reinstall node12 ops100 --yes --limit '!node11' "${slow[@]}"
assert_output 'cannot reinstall ops100'
over_ssh node12 'docker volume rm cache'

wait_for 1800 "the row on the remaining disk" answers node11
refused degraded herdc status
assert_matches '^node11 +\(os\) .*degraded'

log "a reinstallation with another image"
change cluster.herd 'std.host.image }' 'std.host.image, steps = [{ apt = ["tree"] }] }'
expect 0 workstation herdc reinstall node11 node12 --yes "${slow[@]}"
! grep -q 'herdc undrain' <<<"$output" || fail "the reinstallation advises an undrain that it has done itself"
for host in "${nodes[@]}"; do
  answers "$host" || fail "the service on $host does not answer"
  assert_equal "the row" "row of $host" "$(sql "$host" 'select * from notes')"
  over_ssh "$host" 'tree --version && ! test -e /var/lib/pet' || fail "the system of $host was not replaced"
done
assert_equal "the job's runs, and the secret's directory" $'once\n700' \
  "$(over_ssh node12 'cat /disk/ssd/db/seeded; stat --format %a /etc/private')"
over_ssh node11 'mdadm --wait /dev/md?* || true'
expect 0 workstation herdc status
expect 0 workstation herdc reinstall mirrored plain --outdated --yes "${slow[@]}"
! grep -q Reinstall <<<"$output" || fail "an up-to-date host was reinstalled"
