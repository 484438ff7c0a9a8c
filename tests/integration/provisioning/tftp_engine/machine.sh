#!/usr/bin/env bash
# Runs on the virtual host of tftp_engine.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

address=10.78.0.7

# expect_boot STATUS VARIANT STRING: runs the server's script, which must exit with STATUS and print STRING.
expect_boot() {
  expect "$1" "$WORK/$2/core/boot.sh"
  show_output
  assert_output "$3"
}
get() { curl --silent --fail --noproxy '*' --max-time 60 "http://$address:8069/$1"; }
serves() { get "$1" | cmp -s - "$2" || fail "/$1 is not $2"; } # PATH FILE
lacks() { ! get "$1" >/dev/null; }

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "the first run serves iPXE and the boot scripts, and a second one changes nothing"
expect_boot 0 first boot
expect_boot 0 first ': keep'
for file in undionly.kpxe snponly.efi; do
  curl --silent --fail "tftp://$address/$file" | cmp - <("$docker" exec boot cat "/usr/lib/ipxe/$file") ||
    fail "TFTP lacks $file"
done
for file in boot.ipxe mac/01-52-54-00-ab-00-21.ipxe install/nodes/settings.sh; do
  serves "$file" "$WORK/first/pxe/$file"
done
lacks mac/01-52-54-00-ab-00-99.ipxe || fail "an unknown MAC address has a script"

echo kernel >/var/lib/herd/data/boot-stub/vmlinuz
serves images/stub/vmlinuz /var/lib/herd/data/boot-stub/vmlinuz

log "a changed MAC address causes a reload"
expect_boot 0 replaced ': reload'
serves mac/01-52-54-00-cd-00-21.ipxe "$WORK/replaced/pxe/mac/01-52-54-00-cd-00-21.ipxe"
lacks mac/01-52-54-00-ab-00-21.ipxe || fail "the previous MAC address still has a script"

log "an invalid script changes nothing, and a modified copy is repaired"
cp -r "$WORK/replaced" "$WORK/invalid"
echo bogus >"$WORK/invalid/pxe/mac/01-52-54-00-cd-00-21.ipxe"
expect_boot 1 invalid 'not an iPXE script'
expect_boot 0 replaced ': keep'
rm /var/lib/herd/config/boot/mac/01-52-54-00-cd-00-21.ipxe
expect_boot 0 replaced 'were modified'
expect_boot 0 replaced ': keep'

log "10,000 MAC addresses"
cp -r "$WORK/replaced" "$WORK/large"
for number in {0000..9999}; do
  printf '#!ipxe\necho %s\n' "$number" >"$WORK/large/pxe/mac/01-52-54-00-ef-${number:0:2}-${number:2}.ipxe"
done
TIMEFORMAT='%0U + %0S' # CPU time, which does not depend on the load of this machine
{ time expect_boot 0 large ': reload' 2>&1; } 2>"$WORK/seconds"
(($(<"$WORK/seconds") < 20)) || fail "the script used $(<"$WORK/seconds") seconds of CPU time"
[[ $(get mac/01-52-54-00-ef-99-99.ipxe) == *9999 ]] || fail "the last script is missing"
expect_boot 0 replaced ': reload'
"$docker" stop boot >/dev/null
