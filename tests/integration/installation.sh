#!/usr/bin/env bash
# Installs a virtual machine from the network, from an empty disk to a running service:  installation.sh [bios|uefi]
#
# It runs only on request, because it needs a complete Debian mirror and occupies a CPU for a long time. The
# network comes first in the boot order, so after the installation the installer starts again and must hand over to the
# installed system.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/netboot/lib.sh
source "$here/netboot/lib.sh"

require_netboot
require python3 docker-registry skopeo ansible-playbook ssh-keygen apt-get sfdisk
isolate "$@"

firmware=${1:-bios} node=10.79.0.11 project=$WORK/project tree=$WORK/project/generated/install

# Pushes an image with BusyBox to a registry in the test network, and pins it.
publish_image() {
  local files=$WORK/image
  (cd "$WORK" && apt-get --quiet=2 download busybox-static 2>download.log) || fail "$(<"$WORK/download.log")"
  dpkg-deb --extract "$WORK"/busybox-static_*.deb "$files"
  ln -s busybox "$files/bin/sh"
  tar -C "$files" -cf "$files.tar" .
  echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $WORK/registry } }, http: { addr: ':5000' } }" >"$WORK/registry.yml"
  start registry "${inside[@]}" docker-registry serve "$WORK/registry.yml"
  wait_for 30 "the registry" "${inside[@]}" skopeo copy --dest-tls-verify=false --digestfile "$WORK/digest" \
    "tarball:$files.tar" "docker://$server_address:5000/busybox:1"
  jq --rawfile digest "$WORK/digest" ".bases[\"$server_address:5000/busybox:1\"] = \$digest" "$project/herd.lock" >"$WORK/lock"
  mv "$WORK/lock" "$project/herd.lock"
}

get() { "${inside[@]}" curl --silent --fail --max-time 10 "http://$node:$1"; }
on_node() { "${inside[@]}" ssh -F "$WORK/ssh_config" -o BatchMode=yes "admin@$node" "$@"; }
is_installed() { sfdisk --dump "$WORK/system.raw" | grep 'name="herd:1:root@[0-9a-f]*"'; }

mkdir "$project"
ssh-keygen -q -t ed25519 -N '' -f "$WORK/key"
printf 'IdentityFile %s\nUserKnownHostsFile %s\n' "$WORK/key" "$WORK/known_hosts" >"$WORK/ssh_config"
sed "s|\"KEY\"|\"$(<"$WORK/key.pub")\"|" "$here/installation/source.herd" >"$project/cluster.herd"
pin_installer "$project"
start_network
publish_image
"$HERDC" build "$project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
start mirror python3 "$root/tests/scenarios/deploy/debian_mirror.py" "$WORK/netns" "$server_address"
start source "${inside[@]}" python3 -m http.server --directory "$tree" 8000
start_servers "$tree" server1

truncate -s 8G "$WORK/system.raw"
truncate -s 1G "$WORK/data.raw"
boot_vm "$firmware" 52:54:00:ab:00:11 "$WORK/system.raw" -serial "file:$WORK/second-console.log" \
  -drive "if=none,id=data,format=raw,cache=unsafe,file=$WORK/data.raw" -device virtio-blk-pci,drive=data
wait_for_request 900 /install/nodes/settings.sh
log "the installer has started install.sh"
until is_installed >/dev/null 2>&1; do
  ((SECONDS < 7200)) || fail "the installation did not finish"
  ! grep -aq '\[!!\]' "$WORK/console.log" || fail "the installer waits for input: $(tail -c 4000 "$WORK/console.log" | sed 's|\x1b[[(][0-9;?]*[A-Za-z0]| |g' | tr -s " ")"
  sleep 10
done
log "the installation has finished"

wait_for 1800 "the first boot" grep -q herd.manifest.json "$WORK/source.log"
[[ $(grep -c 'GET /install/install.sh' "$WORK/pxe.log") == 2 ]] || fail "the installer did not start exactly twice"
log "the installer has handed over to the installed system"
wait_for_console 3600 'first boot has finished'
[[ $(get 8080/) == cattle ]] || fail "the first service does not answer"
! get 8081/token || fail "the service with a secret was started"
log "the first service answers"

"${inside[@]}" ansible-playbook --inventory "$tree/ansible/inventory.yml" "$tree/ansible/site.yml" --limit node11 --timeout 120 \
  --ssh-common-args "-F $WORK/ssh_config -o StrictHostKeyChecking=accept-new" -e '{"herd_secrets": {"token": "hay"}}' >"$WORK/deploy.log" 2>&1 ||
  fail "$(cat "$WORK/deploy.log")"
[[ $(get 8081/token) == hay ]] || fail "the deployment did not start the service with a secret"
[[ $(on_node 'hostname; findmnt --noheadings --output SOURCE /disk/ssd') == $'node11\n/dev/vdb1' ]] ||
  fail "the machine lacks its name or its data disk"
log passed
