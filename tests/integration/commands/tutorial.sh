#!/usr/bin/env bash
# Runs the `sh host` blocks of the first tutorial against a real dockerd. tests/cli/general/docs.py runs the others.
#
# The tutorial's host is a simulated machine without network access, so its data directory comes from the cache of
# built images.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"

if [[ ${1-} == --on-host ]]; then
  WORK=$2
  start dockerd-host dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
  trap 'stop "$started"' EXIT
  wait_for 60 "dockerd on the host" "$docker" version
  cd "$WORK/shop"
  PATH=$WORK/bin:$PATH
  while read -r command <&3; do
    log "$command"
    bash -c "$command" || fail "$command failed"
    # Applies the tutorial's second diff, which follows the first deployment.
    sed -i 's/memory = 128MiB/memory = 256MiB/' cluster.herd
  done 3<"$WORK/commands" | tee "$WORK/output"
  grep -qF -f index.html "$WORK/output" || fail "curl did not print the page"
  [[ $("$docker" inspect --format '{{.HostConfig.Memory}}' site) == $((256 << 20)) ]] ||
    fail "herdc deploy did not apply the limit"
  curl --silent http://10.0.0.1:8080/ | grep -qF -f index.html || fail "the page is gone after herdc deploy"
  exit
fi

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap ip iptables curl
isolate "$@"

blocks() { code_blocks tutorial/first-service.md "$1"; }

data=$WORK/docker-data
mkdir -p "$WORK/shop" "$WORK/bin"
cp "$HERDC" "$WORK/bin/herdc"
blocks "herd cluster.herd" >"$WORK/shop/cluster.herd"
sed -i 's/^  on    = web/&, memory = 128MiB, cpus = 0.5/' "$WORK/shop/cluster.herd" # the tutorial's first diff
blocks "html index.html" >"$WORK/shop/index.html"
blocks "sh host" >"$WORK/commands"

pin_to_mirror "$WORK/shop"
"$HERDC" build "$WORK/shop/cluster.herd"
cached_images "$WORK/shop"
cp -a "$images/docker" "$data"

"$harness/virtual_host.sh" --name web1 --address 10.0.0.1/24 --work "$WORK" --bind "$data:/var/lib/docker" -- \
  "$integration/commands/tutorial.sh" --on-host "$WORK"
