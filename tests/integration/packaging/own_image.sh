#!/usr/bin/env bash
# Builds cmake/Dockerfile on a real engine, and runs its pre-commit hooks on an example.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"

require "$docker" dockerd debootstrap git pre-commit
isolate "$@"

data=$WORK/docker-data
export PATH=${docker%/*}:$PATH HOME=$WORK/home DOCKER_HOST=unix://$WORK/docker.sock
mkdir -p "$data" "$HOME"
registry=127.0.0.1:1 # nothing is pulled
engine building
HERDC_DEBIAN=bookworm base debian:bookworm

log "build the image"
docker build --network host --build-arg BASE=debian:bookworm --file "$root/cmake/Dockerfile" --tag herdc \
  "$root" >"$WORK/out" 2>&1 ||
  fail "$(tail -n 30 "$WORK/out")"

log "run the hooks"
commit() {
  git -C "$1" add --all && git -C "$1" -c user.name=t -c user.email=t@example.com commit --quiet --message first
}
mkdir "$WORK/hooks"
cp "$root/.pre-commit-hooks.yaml" "$WORK/hooks/"
git init --quiet "$WORK/hooks" && commit "$WORK/hooks"
cp -r "$root/examples/one-machine" "$WORK/project"
cd "$WORK/project"
docker run --rm --volume "$PWD:/src" herdc herdc build
git init --quiet && commit .
pre-commit try-repo --all-files "$WORK/hooks" herdc-fmt-docker
pre-commit try-repo --all-files "$WORK/hooks" herdc-check-docker
docker run --rm --user 1000 --volume "$PWD:/src" herdc herdc plan
echo 'let broken = unknown' >>cluster.herd
git add cluster.herd
! pre-commit try-repo --all-files "$WORK/hooks" herdc-check-docker >"$WORK/out" || fail "the hook accepts an error"
grep -q HERD2002 "$WORK/out" || fail "$(cat "$WORK/out")"
stop "$dockerd"
log passed
