#!/usr/bin/env bash
# Boots a real systemd. The generated boot unit must start the services after Docker is up, and must not wait for a
# missing disk. Docker and the service scripts are stubs that log their calls. scenarios/deploy-reboot has real ones.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require debootstrap unshare
isolate "$@"

unit=herd-factual-mesosphere-ops.service

make_boot_tree() {
  machine_packages=(systemd systemd-sysv iproute2)
  make_machine_tree "$1"
}

# Installs the boot unit, and stubs for everything that it refers to.
install_stubs() {
  local machine=$1 tree=$1/var/lib/herd/tree service
  mkdir -p "$tree"
  cp -r "$WORK/generated/factual-mesosphere" "$tree/"
  cp "$tree/factual-mesosphere/machines/ops/$unit" "$machine/etc/systemd/system/"
  for service in "$tree/factual-mesosphere/core/ops-up.d"/*.conf; do
    echo '#!/bin/sh' >"$tree/factual-mesosphere/core/$(basename "$service" .conf).sh"
  done
  for service in edge zookeeper mesos-master marathon; do
    # shellcheck disable=SC2016 # expanded in the booted system
    printf '#!/bin/sh\nmountpoint -q /disk/ssd && disk=" with its disk"\necho "%s$disk" >>/var/log/order\nexit 3\n' \
      "$service" |
      install -m 0755 /dev/stdin "$tree/factual-mesosphere/core/$service.sh"
  done
  ln -s true "$machine/usr/bin/docker"
  cat >"$machine/etc/systemd/system/docker.service" <<'END'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'sleep 1; echo docker >>/var/log/order'
END
  cat >"$machine/etc/systemd/system/last.service" <<END
[Unit]
After=$unit
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'systemctl show $unit -p Result -p ExecMainStatus >/var/log/result; \
  systemctl show $unit -p SubState >/var/log/state; systemctl poweroff --force'
[Install]
WantedBy=multi-user.target
END
  chroot "$machine" systemctl --quiet enable "$unit" last.service
}

# shellcheck disable=SC2016 # the inner shell expands these
boot='
  mount --bind "$1" "$1" && cd "$1"
  mount -t proc proc proc && mount -t sysfs -o ro sysfs sys && mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs tmpfs run && mount -t tmpfs tmpfs dev && mkdir dev/shm dev/pts
  for device in null zero full random urandom; do touch dev/$device && mount --bind /dev/$device dev/$device; done
  hostname ops110
  ip link set lo up && ip address add 10.0.0.110/24 dev lo
  pivot_root . mnt && umount --lazy /mnt
  exec env -i container=other PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    /lib/systemd/systemd --log-target=null --show-status=no'

# boots ROOT FSTAB_LINE: boots the system with this entry for the data disk.
boots() {
  printf '%s\n' "$2" >"$1/etc/fstab"
  rm -f "$1"/var/log/{order,result}
  timeout --kill-after=5 120 unshare --mount --pid --uts --ipc --net --cgroup --fork \
    --kill-child --propagation private sh -ec "$boot" sh "$1" >"$WORK/boot.log" 2>&1 || true
  [[ -s $1/var/log/result ]] || fail "the machine did not boot: $(tail -n 20 "$WORK/boot.log")"
}

"$HERDC" build --quiet --locked --output "$WORK/generated" "$root/examples/factual/cluster.herd"
debian=$("$harness/debian.sh")
cached boot "$(stat -c '%s %Y' "$debian" | key_of)" make_boot_tree
machine=$WORK/machine
cp -a "$cached" "$machine"
install_stubs "$machine"

boots "$machine" 'tmpfs /disk/ssd tmpfs defaults'
expected=$'docker\nedge with its disk\nzookeeper with its disk\nmesos-master with its disk\nmarathon with its disk'
[[ $(<"$machine/var/log/order") == "$expected" ]] || fail "started in this order: $(<"$machine/var/log/order")"
[[ $(<"$machine/var/log/result") == $'Result=success\nExecMainStatus=3' ]] ||
  fail "unexpected result of the unit: $(<"$machine/var/log/result")"
log "started after docker and the disk, in order"

# The address is added only after the first attempt has failed.
up=/var/lib/herd/tree/factual-mesosphere/core/ops-up.sh
cp "$machine/etc/systemd/system/last.service" "$WORK/last.service"
cat >"$machine/usr/local/bin/late-address" <<END
#!/bin/sh
until [ "\$(systemctl show $unit -p ExecMainStatus --value)" = 2 ]; do sleep 0.2; done
ip address add 10.0.0.110/24 dev lo
for _ in \$(seq 200); do
  [ "\$(systemctl show $unit -p ActiveState --value)" = activating ] || break
  sleep 0.2
done
END
chmod +x "$machine/usr/local/bin/late-address"
echo $'[Service]\nExecStartPre=/usr/local/bin/late-address' >>"$machine/etc/systemd/system/last.service"
boot=${boot/ && ip address add 10.0.0.110\/24 dev lo/} boots "$machine" 'tmpfs /disk/ssd tmpfs defaults'
[[ $(<"$machine/var/log/order") == "$expected" ]] ||
  fail "with a late address, these started: $(<"$machine/var/log/order")"
cp "$WORK/last.service" "$machine/etc/systemd/system/last.service"
log "the unit retries until the address is there"

# Use a broken mount option instead of a missing device, because systemd ignores devices in a container.
boots "$machine" 'tmpfs /disk/ssd tmpfs size=broken,nofail'
assert_equal "the scripts that ran without the disk" "${expected// with its disk/}" "$(<"$machine/var/log/order")"
log "each script decides whether it needs the disk"

printf '#!/bin/sh\necho failed >>/var/log/order\nexit 1\n' >"$machine$up"
boots "$machine" 'tmpfs /disk/ssd tmpfs defaults'
grep -qx SubState=failed "$machine/var/log/state" || fail "a failed deployment is retried: $(<"$machine/var/log/state")"
log "a failed deployment is not retried"
