#!/usr/bin/env bash
# Runs on the virtual host of tftp_engine.sh.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
WORK=$1
# shellcheck source=tests/integration/lib.sh
source "$here/lib.sh"
trap 'exit 143' TERM

address=10.78.0.7

# run STATUS VARIANT PATTERN: runs the server's script, which must exit with STATUS and print PATTERN.
run() {
  local code=0
  "$WORK/$2/core/boot.sh" >"$WORK/script.log" 2>&1 || code=$?
  sed 's/^/          | /' "$WORK/script.log"
  [[ $code == "$1" ]] || fail "exit status $code, expected $1"
  grep -q -- "$3" "$WORK/script.log" || fail "the output lacks: $3"
}
get() { curl --silent --fail --noproxy '*' --max-time 60 "http://$address:8069/$1"; }
serves() { get "$1" | cmp -s - "$2" || fail "/$1 is not $2"; } # PATH FILE
lacks() { ! get "$1" >/dev/null; }
logged() { [[ $("$docker" logs boot 2>&1) == *"$1"* ]]; }
files_of() { sed -n 's|^set files [^/]*/||p' "$WORK/first/pxe/installers/$1.ipxe"; }

debian=$(files_of debian-12)
ubuntu=$(files_of ubuntu-24.04)
echo forged >"$WORK/mirror/server.iso"
start mirror python3 -m http.server --bind "$address" --directory "$WORK/mirror" 9001
mirror=$started
start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "the script refuses to start a server without pins"
run 1 unpinned 'does not pin an installer'

log "the first run serves iPXE and the boot scripts, and a second one changes nothing"
run 0 first boot
run 0 first ': keep'
for file in undionly.kpxe snponly.efi; do
  curl --silent --fail "tftp://$address/$file" | cmp - <("$docker" exec boot cat "/usr/lib/ipxe/$file") || fail "TFTP lacks $file"
done
for file in boot.ipxe mac/01-52-54-00-ab-00-11.ipxe install/debian/preseed.cfg; do serves "$file" "$WORK/first/pxe/$file"; done
lacks mac/01-52-54-00-ab-00-99.ipxe || fail "an unknown MAC address has a script"

log "an installer is served only if it matches its checksum"
wait_for 300 "Debian's installer" get "$debian/linux"
[[ $(get "$debian/linux" | tail -c +515 | head -c 4 || true) == HdrS ]] || fail "this is not a Linux kernel"
get "$debian/initrd" | gzip --test || fail "the initrd is damaged"
wait_for 60 "the rejection" logged 'rejected ubuntu-24.04/live-server.iso'
lacks "$ubuntu/live-server.iso" || fail "the forged image is served"
cp "$WORK/server.iso" "$WORK/mirror/server.iso"
wait_for 120 "Ubuntu's installer" get "$ubuntu/linux"
serves "$ubuntu/linux" "$WORK/iso/casper/vmlinuz"
serves "$ubuntu/initrd" "$WORK/iso/casper/initrd"
serves "$ubuntu/live-server.iso" "$WORK/server.iso"

log "a changed MAC address causes a reload"
run 0 replaced ': reload'
serves mac/01-52-54-00-cd-00-21.ipxe "$WORK/replaced/pxe/mac/01-52-54-00-cd-00-21.ipxe"
lacks mac/01-52-54-00-ab-00-21.ipxe || fail "the previous MAC address still has a script"

log "an invalid script changes nothing, and a modified copy is repaired"
cp -r "$WORK/replaced" "$WORK/invalid"
echo bogus >"$WORK/invalid/pxe/mac/01-52-54-00-ab-00-11.ipxe"
run 1 invalid 'not an iPXE script'
run 0 replaced ': keep'
rm /var/lib/herd/config/boot/mac/01-52-54-00-ab-00-11.ipxe
run 0 replaced 'were modified'
run 0 replaced ': keep'

log "10,000 MAC addresses"
cp -r "$WORK/replaced" "$WORK/large"
for number in {0000..9999}; do
  printf '#!ipxe\necho %s\n' "$number" >"$WORK/large/pxe/mac/01-52-54-00-ef-${number:0:2}-${number:2}.ipxe"
done
TIMEFORMAT='%0U + %0S' # CPU time, which does not depend on the load of this machine
{ time run 0 large ': reload' 2>&1; } 2>"$WORK/seconds"
(($(<"$WORK/seconds") < 20)) || fail "the script used $(<"$WORK/seconds") seconds of CPU time"
[[ $(get mac/01-52-54-00-ef-99-99.ipxe) == *9999 ]] || fail "the last script is missing"
run 0 replaced ': reload'

log "after a restart without the mirror, intact installers are served and damaged ones are not"
stop "$mirror"
"$docker" stop boot >/dev/null
echo damage >>"/var/lib/herd/data/boot/$ubuntu"
run 0 replaced boot
wait_for 300 "Debian's installer" get "$debian/linux"
wait_for 60 "a new download" logged 'cannot download ubuntu-24.04'
lacks "$ubuntu/live-server.iso" || fail "the damaged image is served"

log "an installer that is no longer needed is deleted"
run 0 smaller ': reload'
wait_for 30 "the deletion" test ! -e "/var/lib/herd/data/boot/$ubuntu"
"$docker" stop boot >/dev/null
