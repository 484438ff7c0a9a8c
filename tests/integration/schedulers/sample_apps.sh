#!/usr/bin/env bash
# Builds the two sample apps of examples/factual, and runs their generated definitions on a real engine. provision.sh
# installs their secrets, and the Ruby app is cloned from a real SSH server. A fake takes the place of the Mesos agent.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap git ip iptables curl jq python3 ssh-keygen
isolate "$@"

data=$WORK/docker-data
mkdir -p "$WORK/project" "$WORK/debs"
{
  cat "$integration/schedulers/sample_apps/platform.herd"
  # The database's address is on the proxy, which needs a scheduler. scenarios/deploy-mesos connects through it.
  sed -n "/^# The post's two sample apps/,/^proxy /p" "$root/examples/factual/cluster.herd" | sed '$d; /DATABASE_URL/d'
} >"$WORK/project/cluster.herd"

pin_to_mirror "$WORK/project"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.log" 2>&1 || fail "$(<"$WORK/build.log")"
tree=$WORK/project/generated/demo
cached_images "$WORK/project"
cp -a "$images/docker" "$data"

log "unpack sshd, Rack and WEBrick from Debian, so that the test needs no rubygems.org"
(cd "$WORK/debs" && apt-get download -qq libwrap0 openssh-server ruby-rack ruby-webrick 2>/dev/null) ||
  fail "cannot download the packages"
for package in "$WORK"/debs/*.deb; do dpkg-deb --extract "$package" "$WORK/debs"; done

"$harness/virtual_host.sh" --name cow00001 --address 10.0.0.1/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/schedulers/sample_apps/machine.sh" "$WORK" "$tree"
log passed
