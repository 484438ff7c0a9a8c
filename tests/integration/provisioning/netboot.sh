#!/usr/bin/env bash
# Boots virtual machines from the generated DHCP, TFTP and HTTP services, with BIOS and with UEFI. A machine that cannot
# start an installer must boot from its disk. The scenario deploy-rack covers the installation.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/provisioning/netboot/network.sh
source "$integration/provisioning/netboot/network.sh"

require_netboot
isolate "$@"

mkdir "$WORK/project"
cp "$integration/provisioning/netboot/source.herd" "$WORK/project/cluster.herd"
cp "$root/tests/support/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
tree=$WORK/project/generated/netboot
start_network
start_servers "$tree" server1

declare -A macs=([bios]=52:54:00:ab:00:11 [uefi]=52:54:00:ab:00:12)
declare -A loaders=([bios]=undionly.kpxe [uefi]=snponly.efi)

# falls_through FIRMWARE MAC: boots a machine, and waits until its firmware tries the disk.
falls_through() {
  local disk=$WORK/own-$1.raw
  rm -f "$disk" "$disk.vars"
  if [[ $1 == bios ]]; then
    # A boot sector that writes "OWN" to the serial port and halts.
    printf '\xba\xf8\x03\xb0O\xee\xb0W\xee\xb0N\xee\xf4\xeb\xfd' >"$disk"
    truncate -s 510 "$disk" && printf '\x55\xaa' >>"$disk" && truncate -s 1M "$disk"
    boot_vm bios "$2" "$disk" "${plain_pxe[@]}"
    wait_for_console 180 OWN
  else
    truncate -s 1M "$disk"
    boot_vm uefi "$2" "$disk"
    wait_for_console 600 'failed to load Boot.*Misc Device'
  fi
  stop "$vm_pid"
}

for firmware in bios uefi; do
  log "$firmware: an unknown MAC address boots from its disk"
  before=$(grep -c /images/ "$WORK/pxe.log" || true)
  falls_through "$firmware" 52:54:00:ab:00:99
  [[ $(grep -c /images/ "$WORK/pxe.log") == "$before" ]] || fail "an unknown machine requested an image"

  log "$firmware: a known machine boots from its disk if the server lacks its image"
  falls_through "$firmware" "${macs[$firmware]}"
  grep -aq "${loaders[$firmware]}" "$WORK/console.log" || fail "${loaders[$firmware]} was not loaded over TFTP"
  (($(grep -c 'GET /images/host/current/vmlinuz' "$WORK/pxe.log") > before)) || fail "the kernel was not requested"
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
