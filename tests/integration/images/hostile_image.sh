#!/usr/bin/env bash
# Passes the hostile strings in hostile.tsv through the compiler, the generated Dockerfile, images/build.sh and a real
# engine. They must arrive byte for byte in the image's variables, labels, entry point and command.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo python3
isolate "$@"

export HERDC HOME=$WORK/home DOCKER_CONFIG=$WORK/home DOCKER_HOST=unix://$WORK/docker.sock
registry "$WORK/registry"
mirror_for_skopeo "$HOME"
"$integration/images/tiny_image.py" "$WORK/tiny" >/dev/null
skopeo copy --quiet --dest-tls-verify=false "oci:$WORK/tiny" "docker://$registry/library/tiny:1.0"
if [[ -d /etc/docker ]]; then
  mount -t tmpfs tmpfs /etc/docker # dockerd writes a key there, and the scenarios check /etc
fi
start dockerd dockerd --data-root "$WORK/data" --exec-root "$WORK/exec" --pidfile "$WORK/dockerd.pid" \
  --host "$DOCKER_HOST" --bridge=none --iptables=false --ip-forward=false --ip-masq=false \
  --registry-mirror "http://$registry"
wait_for 60 "dockerd" "$docker" version

# All projects share one herd.lock, which pins only the base.
mkdir "$WORK/projects" "$WORK/locked"
cat >"$WORK/locked/cluster.herd" <<'HERD'
cluster odd { domain = "test.example.com" }
base tiny { repository = "docker.io/library/tiny", tag = "1.0" }
HERD
"$HERDC" lock "$WORK/locked/cluster.herd" >"$WORK/lock.out" 2>&1 || fail "herdc lock: $(cat "$WORK/lock.out")"
"$integration/images/hostile_image.py" write "$harness/strings/hostile.tsv" "$WORK/projects"
for project in "$WORK/projects"/*/; do cp "$WORK/locked/herd.lock" "$project"; done
status=0
"$integration/images/hostile_image.py" check "$harness/strings/hostile.tsv" "$WORK/projects" || status=1

# Two Dockerfiles in one directory: each image is built from its own.
mkdir -p "$WORK/two/app"
cp "$WORK/locked/herd.lock" "$WORK/two/"
cat "$WORK/locked/cluster.herd" - >"$WORK/two/cluster.herd" <<'HERD'
image app { dockerfile = "app/Dockerfile" }
image app-dev { dockerfile = "app/Dockerfile.dev" }
HERD
printf 'FROM tiny\nLABEL which=usual\n' >"$WORK/two/app/Dockerfile"
printf 'FROM tiny\nLABEL which=dev\n' >"$WORK/two/app/Dockerfile.dev"
"$HERDC" build "$WORK/two/cluster.herd" >"$WORK/two.out" 2>&1 || fail "$(cat "$WORK/two.out")"
"$WORK/two/generated/odd/images/build.sh" >"$WORK/two.out" 2>&1 || fail "$(cat "$WORK/two.out")"
for pair in usual:odd.invalid/app dev:odd.invalid/app-dev; do
  found=$("$docker" image ls --filter "label=which=${pair%%:*}" --format '{{.Repository}}' | sort -u) # it has two tags
  [[ $found == "${pair#*:}" ]] || fail "the image from the Dockerfile '${pair%%:*}' is '$found', expected '${pair#*:}'"
done

stop "$started"
exit "$status"
