#!/usr/bin/env bash
# Runs the generated first_boot.sh on virtual hosts with fakes for systemd, apt and Mesos: for an agent of
# examples/factual, and for services with data. Usage: mesos_first_boot.sh [STEP…]
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require python3 ip curl jq dpkg-deb dockerd iptables
isolate "$@"

mkdir -p "$WORK/package/DEBIAN"
printf '%s\n' 'Package: aventer-mesos' 'Version: 0.0-test' 'Architecture: all' 'Maintainer: test' 'Description: fake' \
  >"$WORK/package/DEBIAN/control"
dpkg-deb --build "$WORK/package" "$WORK/mesos.deb" >/dev/null
jq --arg digest "sha256:$(sha256sum <"$WORK/mesos.deb" | cut -c -64)" \
  '.debs[] += {$digest, url: "http://127.0.0.1:8000/mesos.deb"}' "$root/tests/support/herd.lock" >"$WORK/herd.lock"
cp "$HERDC" "$WORK/herdc"

if (($# == 0)); then
  set -- joins own_secret equal_policy kept_volumes services
fi
for step in "$@"; do
  "$harness/virtual_host.sh" --name cow00001 --address 10.0.1.1/16 --work "$WORK" -- \
    "$integration/schedulers/mesos_first_boot/machine.sh" "$step" "$WORK"
done
