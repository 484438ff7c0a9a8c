# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh and the scenarios
# Emulated machines on the switch. KVM is not used, because it hangs on some nested hosts. The disks of HOST are
# $WORK/HOST-NUMBER.raw, on a SATA controller, with the serial numbers HOST-NUMBER. Its serial console is
# $WORK/HOST.log.

ovmf=/usr/share/OVMF/OVMF
declare -A vm_pid=()

require_emulator() {
  require qemu-system-x86_64 sfdisk
  [[ -e ${ovmf}_CODE_4M.secboot.fd ]] || skip "OVMF is not installed (tests/packages.sh boot)"
}

blank_disks() { # HOST SIZE…
  local number
  rm -f "$WORK/$1"-?.raw
  for ((number = 1; number < $#; ++number)); do truncate --size "${*:number+1:1}" "$WORK/$1-$number.raw"; done
}

# switch_on HOST bios|uefi|secure-boot disk|network [OPTION…]: the third argument comes first in the boot order.
switch_on() {
  local host=$1 machine=q35,graphics=off rom='' position=9 disk number
  local code=${ovmf}_CODE_4M.fd variables=${ovmf}_VARS_4M.fd
  local -a options=("${@:4}")
  if [[ $3 != disk ]]; then
    position=0
  fi
  if [[ $2 == bios ]]; then
    machine+=,smm=off # otherwise the emulated SeaBIOS hangs while GRUB reads the kernel
  fi
  if [[ $2 == secure-boot ]]; then
    machine+=,smm=on code=${ovmf}_CODE_4M.secboot.fd variables=${ovmf}_VARS_4M.ms.fd
    options+=(-global 'driver=cfi.pflash01,property=secure,value=on')
  fi
  if [[ $2 != bios ]]; then
    cp "$variables" "$WORK/$host.vars"
    rom=,romfile= # the firmware's own PXE client loads iPXE from the boot server
    options+=(-drive "if=pflash,format=raw,readonly=on,file=$code" -drive "if=pflash,format=raw,file=$WORK/$host.vars"
      -fw_cfg 'name=opt/org.tianocore/IPv6PXESupport,string=n')
  fi
  for disk in "$WORK/$host"-?.raw; do
    number=${disk: -5:1}
    options+=(-drive "if=none,id=disk$number,format=raw,cache=unsafe,file=$disk"
      -device "ide-hd,bus=ide.$number,drive=disk$number,serial=$host-$number,bootindex=$number")
  done
  at_switch ip link show "$host" &>/dev/null ||
    at_switch ip -batch - <<<"tuntap add $host mode tap"$'\n'"link set $host master switch up"
  : >"$WORK/$host.log"
  start "$host-qemu" nsenter --net="$switch" qemu-system-x86_64 -accel tcg -machine "$machine" -m 2048 \
    -nodefaults -display none \
    -serial "file:$WORK/$host.log" -device virtio-rng-pci -netdev "tap,id=lan,ifname=$host,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=lan,mac=52:54:00:00:00:${host//[a-z]/},bootindex=$position$rom" "${options[@]}"
  vm_pid[$host]=$started
}

switch_off() { stop "${vm_pid[$1]}"; }

# await_console HOST REGEX: waits for a line on the console, and fails as soon as the installer gives up without it.
await_console() {
  wait_for 2400 "\"$2\" on the console of $1" grep -aqE -- "$2|herd: the installation has stopped" "$WORK/$1.log"
  grep -aqE -- "$2" "$WORK/$1.log" || fail "the installer of $1 has stopped: $(tail -n 20 "$WORK/$1.log")"
}

checksum_of_disks() { tar --create --sparse --mtime=@0 --directory "$WORK" "$1"-{1,2}.raw | sha256sum; } # HOST

# --- A server without an installation ---

# Builds a system like that of the other servers, with Debian's kernel. It also has Docker, whose installation takes
# minutes in the emulator.
make_bootable_server() { # DIRECTORY
  local system=$1/root
  mkdir "$system"
  machine_packages=("${server_packages[@]}" "${docker_packages[@]}" linux-image-amd64 udev apparmor chrony jq)
  make_machine_tree "$system" wireguard-tools conntrack curl
  finish_server "$system"
  chroot "$system" systemctl --quiet enable systemd-networkd
}

# new_virtual_server HOST: like new_server, but the server runs its own kernel. Use `over_ssh` instead of `on`.
new_virtual_server() {
  local host=$1 system=$WORK/$1-system
  cached bootable-server "$({ echo "$server" && declare -f make_bootable_server; } | key_of)" make_bootable_server
  cp -a "$cached/root" "$system"
  echo "$host" >"$system/etc/hostname"
  echo "127.0.0.1 localhost $host" >"$system/etc/hosts"
  printf '%s\n' '[Match]' 'Name=en*' '[Network]' "Address=$(address_of "$host")/24" \
    >"$system/etc/systemd/network/lan.network"
  create_host_identity "$host" "$system"
  install -D -m 0644 "$home/.ssh/id_ed25519.pub" "$system/home/admin/.ssh/authorized_keys"
  blank_disks "$host" 6G
  mkfs.ext4 -q -d "$system" "$WORK/$host-1.raw"
  switch_on "$host" bios disk -kernel "$system/vmlinuz" -initrd "$system/initrd.img" \
    -append 'root=/dev/sda rw console=ttyS0 systemd.default_device_timeout_sec=900'
  wait_for 900 "sshd on $host" over_ssh "$host" true
}
