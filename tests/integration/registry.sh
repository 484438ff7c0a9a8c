#!/usr/bin/env bash
# The standard library's registry, built on a real engine: it comes up from its bundle on a machine that has no image and reaches
# no registry, and then serves what another engine pushes and a third one pulls. As engine.sh is for ZooKeeper.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"

need_herdc
need "$docker" dockerd docker-registry skopeo debootstrap curl openssl ip iptables
contained "$@"

project=$WORK/project
data=$WORK/builder
mkdir -p "$project" "$data" "$WORK/box7" "$WORK/other" "$WORK/disk" "$WORK/client"
cp "$here/registry/cluster.herd" "$project/"
export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client

say "a dockerd of this test's own, and a base for it"
registry "$WORK/registry"
engine building
base "$registry/library/debian:bookworm-20260824-slim"
"$docker" push --quiet "$registry/library/debian:bookworm-20260824-slim" >/dev/null
mirror_for_skopeo "$WORK/home"
HOME=$WORK/home "$HERDC" lock "$project/cluster.herd"
"$HERDC" build "$project/cluster.herd" >/dev/null

say "images/build.sh builds the images, and saves the registry's as a file"
"$project/generated/images/images/build.sh" --network host --bundle=registry >"$WORK/build.log" 2>&1 ||
  fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"
stop "$dockerd"
stop "$registry_pid"

say "the machine box7, whose docker is empty"
"$here/machine.sh" --name box7 --address 10.77.0.7/24 --work "$WORK" --bind "$WORK/box7:/var/lib/docker" \
  --bind "$data:/var/lib/docker-builder" --bind "$WORK/other:/var/lib/docker-other" --bind "$WORK/disk:/disk" -- \
  env HERDC="$HERDC" "$here/registry_machine.sh" "$WORK"
say "fine"
