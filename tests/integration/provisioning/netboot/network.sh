# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the script that sources this file
# A private network with a boot server and one QEMU machine at a time. Source it after sandbox.sh, and call in order:
#
#   require_netboot; isolate "$@"; start_network; (herdc build); start_servers TREE HOST; boot_vm …
#
# The servers are the hooks of std.kea and std.tftp under herd-pull, with this machine's Kea, tftpd and nginx. Their
# logs are $WORK/dhcp.log and $WORK/pxe.log, which includes every HTTP request. The network has no route to the outside.

server_address=10.79.0.1 # in a /24; the project's `dhcp` and `pxe` blocks must run on a host with this address
server_port=8069
ovmf=/usr/share/OVMF/OVMF

require_netboot() {
  require_herdc
  require ip nsenter curl jq socat nginx kea-dhcp4
  local file
  for file in /usr/bin/qemu-system-x86_64 /usr/sbin/in.tftpd /usr/lib/ipxe/snponly.efi "${ovmf}_CODE_4M.fd"; do
    [[ -e $file ]] || skip "$file is not installed (tests/packages.sh boot)"
  done
}

# Creates the network. "${inside[@]}" COMMAND… then runs a command in it. The server's interface is the bridge `lan`.
# An idle veth pair gives it a carrier before a machine starts, which Kea requires.
start_network() {
  touch "$WORK/netns"
  unshare --net="$WORK/netns" true
  inside=(nsenter --net="$WORK/netns")
  "${inside[@]}" ip -batch - <<COMMANDS
link set lo up
link add lan type bridge
link add idle type veth peer name idle-peer
link set idle master lan up
link set idle-peer up
tuntap add vm mode tap
link set vm master lan up
address add $server_address/24 dev lan
link set lan up
COMMANDS
}

# start_server FOLDER MODULE TREE HOST [NAME=VALUE…]: runs one server on a folder of a generated directory. Sets
# $started.
start_server() {
  local -a pull=("${inside[@]}" env PULL_FOLDER="$1" PULL_HOOK="$root/stdlib/$2/hook.sh" PULL_DELIVERED="$3/$1"
    PULL_STATE="$WORK/$1-state" HOST_NAME="$4" HOST_ADDRESS="$server_address" HTTP_PORT="$server_port" "${@:5}"
    bash "$root/stdlib/pull/pull.sh")
  start "$1" "${pull[@]}"
  wait_for 60 "the $1 server" "${pull[@]}" health
}

# start_servers TREE HOST: starts DHCP, TFTP and HTTP. Sets $dhcp_pid and $pxe_pid. After a
# rebuild of TREE, SIGHUP makes them load the new files.
start_servers() {
  start_server dhcp kea "$@"
  dhcp_pid=$started
  start_server pxe tftp "$@"
  pxe_pid=$started
}

# boot_vm bios|uefi MAC DISK [OPTION…]: starts a machine that boots from the network first, and then from DISK. DISK is
# a raw image, which is /dev/vda with the serial number "disk0"; OPTIONs are for QEMU. Sets $vm_pid. The serial console
# goes to $WORK/console.log. UEFI variables persist in DISK.vars.
#
# KVM is not used, because it hangs on some nested hosts. Under UEFI, the firmware's own PXE client loads snponly.efi
# over TFTP. Under BIOS, QEMU's boot ROM already is iPXE and skips TFTP, unless the options include "${plain_pxe[@]}".
boot_vm() {
  local firmware=$1 mac=$2 disk=$3 rom=''
  shift 3
  if [[ $firmware == uefi ]]; then
    if [[ ! -e $disk.vars ]]; then
      cp "${ovmf}_VARS_4M.fd" "$disk.vars"
    fi
    set -- -drive "if=pflash,format=raw,readonly=on,file=${ovmf}_CODE_4M.fd" \
      -drive "if=pflash,format=raw,file=$disk.vars" -fw_cfg name=opt/org.tianocore/IPv6PXESupport,string=n "$@"
    rom=,romfile=
  fi
  : >"$WORK/console.log"
  start qemu "${inside[@]}" qemu-system-x86_64 -accel tcg -machine q35,graphics=off -m 1536 -nodefaults -display none \
    -serial "file:$WORK/console.log" -device virtio-rng-pci \
    -netdev tap,id=lan,ifname=vm,script=no,downscript=no -device "virtio-net-pci,netdev=lan,mac=$mac,bootindex=1$rom" \
    -drive "if=none,id=disk,format=raw,cache=unsafe,file=$disk" \
    -device virtio-blk-pci,drive=disk,serial=disk0,bootindex=2 "$@"
  vm_pid=$started
}

# Options of boot_vm for a BIOS machine whose PXE client does not identify itself as iPXE.
plain_pxe=(-kernel /usr/lib/ipxe/ipxe.lkrn -append 'set user-class firmware && autoboot')

# wait_for_console SECONDS PATTERN: waits for text on the serial console.
wait_for_console() { wait_for "$1" "\"$2\" on the console" grep -aq -- "$2" "$WORK/console.log"; }
