#!/usr/bin/env bash
# Runs the real image of a `pxe` block on a real engine, with Debian's real installer package and a small ISO image in
# place of Ubuntu's. core/boot.sh must deliver the boot scripts quickly, and the server must serve only verified installers.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap python3 ip iptables curl jq
isolate "$@"

cluster=$WORK/cluster
data=$WORK/docker-data
mkdir -p "$cluster" "$data" "$WORK"/{client,iso/casper,mirror/debian/pool}
cp "$here/tftp_engine/cluster.herd" "$cluster/"
export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client

log "start a private registry and dockerd, and create a base image"
registry "$WORK/registry"
engine building
base "$registry/library/debian:bookworm-20260824-slim"
"$docker" push --quiet "$registry/library/debian:bookworm-20260824-slim" >/dev/null
mirror_for_skopeo "$WORK/home"
# The proxy does not exist, so only the base image is pinned.
HOME=$WORK/home https_proxy=http://127.0.0.1:1 "$HERDC" lock "$cluster/cluster.herd" || [[ $? == 2 ]]

# tree NAME SED: builds an edited copy of the source.
tree() {
  cp -r "$cluster" "$WORK/$1-source"
  sed -i "$2" "$WORK/$1-source/cluster.herd"
  "$HERDC" build "$WORK/$1-source/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$1: $(cat "$WORK/build.out")"
  cp -r "$WORK/$1-source/generated/boot-engine" "$WORK/$1"
}
tree unpinned ''

log "images/build.sh builds the images"
"$WORK/unpinned/images/build.sh" --network host >"$WORK/build.log" 2>&1 || fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"

log "create the mirror"
echo kernel >"$WORK/iso/casper/vmlinuz"
echo initrd >"$WORK/iso/casper/initrd"
"$docker" run --rm --network none --volume "$WORK/iso:/iso:ro" --entrypoint bash \
  "$("$docker" images --format '{{.Repository}}:{{.Tag}}' | grep -m 1 tftp:)" \
  -c 'bsdtar -c -f /tmp/iso --format iso9660 -C /iso casper && cat /tmp/iso' >"$WORK/server.iso"
stop "$dockerd"
stop "$registry_pid"
(cd "$WORK/mirror/debian/pool" && apt-get -qq -o APT::Sandbox::User=root download debian-installer-12-netboot-amd64 && mv ./*.deb netboot.deb)
digest() { printf 'sha256:%s' "$(sha256sum <"$1" | cut -d ' ' -f 1)"; }
jq --arg deb "$(digest "$WORK/mirror/debian/pool/netboot.deb")" --arg iso "$(digest "$WORK/server.iso")" '.installers = {
    "debian-12/netboot.deb": {digest: $deb, url: "https://packages.invalid/debian/pool/netboot.deb", version: "1"},
    "ubuntu-24.04/live-server.iso": {digest: $iso, url: "http://10.78.0.7:9001/server.iso", version: "1"}}' \
  "$WORK/unpinned-source/herd.lock" >"$cluster/herd.lock"
tree first ''
tree replaced 's/52:54:00:ab:00:21/52:54:00:cd:00:21/'
tree smaller '/^machines ubuntu/,/^}/d'

"$here/machine.sh" --name boot7 --address 10.78.0.7/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$here/tftp_engine/machine.sh" "$WORK"
log passed
