#!/usr/bin/env bash
# Boots virtual machines from the generated DHCP, TFTP and HTTP services, with BIOS and with UEFI. On an empty disk, the
# real Debian installer must fetch its preseed file. Any machine without a boot script must boot from its disk.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/netboot/lib.sh
source "$here/netboot/lib.sh"

require_netboot
isolate "$@"

mkdir "$WORK/project"
cp "$here/netboot/source.herd" "$WORK/project/cluster.herd"
pin_installer "$WORK/project"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
tree=$WORK/project/generated/netboot
start_network
start_servers "$tree" server1

declare -A macs=([bios]=52:54:00:ab:00:11 [uefi]=52:54:00:ab:00:12)
declare -A addresses=([bios]=10.79.0.11 [uefi]=10.79.0.12)
declare -A loaders=([bios]=undionly.kpxe [uefi]=snponly.efi)

# falls_through FIRMWARE MAC: boots a machine whose disk has a boot loader, and waits for that loader's output.
falls_through() {
  local disk=$WORK/own-$1.raw before
  before=$(grep -c /downloads/ "$WORK/pxe.log") || true
  rm -f "$disk" "$disk.vars"
  if [[ $1 == bios ]]; then
    # A boot sector that writes "OWN" to the serial port and halts.
    printf '\xba\xf8\x03\xb0O\xee\xb0W\xee\xb0N\xee\xf4\xeb\xfd' >"$disk"
    truncate -s 510 "$disk" && printf '\x55\xaa' >>"$disk" && truncate -s 1M "$disk"
    boot_vm bios "$2" "$disk"
    wait_for_console 180 OWN
  else
    install -D "/$installer_files/grubx64.efi" "$WORK/esp/EFI/BOOT/BOOTX64.EFI"
    truncate -s 1M "$disk"
    boot_vm uefi "$2" "$disk" -drive "if=none,id=own,format=raw,readonly=on,file=fat:$WORK/esp" \
      -device virtio-blk-pci,drive=own,bootindex=3
    wait_for_console 600 'Welcome to GRUB'
  fi
  stop "$vm_pid"
  [[ $(grep -c /downloads/ "$WORK/pxe.log") == "$before" ]] || fail "$2 requested an installer"
}

for firmware in bios uefi; do
  log "$firmware: an unknown MAC address boots from its disk"
  falls_through "$firmware" 52:54:00:ab:00:99

  log "$firmware: the installer of a known machine with an empty disk fetches its preseed file"
  truncate -s 8G "$WORK/$firmware.raw"
  options=()
  [[ $firmware == uefi ]] || options=("${plain_pxe[@]}")
  boot_vm "$firmware" "${macs[$firmware]}" "$WORK/$firmware.raw" "${options[@]}"
  wait_for_request 180 "/mac/01-${macs[$firmware]//:/-}.ipxe"
  grep -aq "${loaders[$firmware]}" "$WORK/console.log" || fail "${loaders[$firmware]} was not loaded over TFTP"
  wait_for 900 "the preseed file" \
    grep -Eq "^${addresses[$firmware]} .*\"GET /install/nodes/preseed.cfg [^\"]*\" 200 .*debian-installer" "$WORK/pxe.log"
  grep -aqF "probe=\"a;b \$HOME&&'c'\"" "$WORK/console.log" || fail "the kernel did not receive kernel_args unchanged"
  stop "$vm_pid"
done

log "a machine that DHCP sends to a server without its script boots from its disk"
rm "$tree"/pxe/mac/*
kill -HUP "$pxe_pid"
wait_for 30 "the reload" test ! -e "$WORK/pxe-state/current/mac/01-52-54-00-ab-00-11.ipxe"
for firmware in bios uefi; do
  falls_through "$firmware" "${macs[$firmware]}"
  grep -aq "Not installing ${macs[$firmware]}" "$WORK/console.log" || fail "boot.ipxe did not run under $firmware"
done
log passed
