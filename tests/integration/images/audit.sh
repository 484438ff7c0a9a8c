#!/usr/bin/env bash
# Audits the images and containers of a real engine, and the archives that Docker and skopeo write. Also tests each
# source from which `herdc lock --built` reads a build.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo jq ldd
isolate "$@"

export HOME=$WORK/home DOCKER_CONFIG=$WORK/client DOCKER_HOST=unix://$WORK/docker.sock
registry "$WORK/registry"
mirror_for_skopeo "$HOME"
printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' "$registry" >>"$HOME/.config/containers/registries.conf"
if [[ -d /etc/docker ]]; then
  mount -t tmpfs tmpfs /etc/docker # dockerd writes a key there, and the scenarios check /etc
fi
start dockerd dockerd --data-root "$WORK/data" --exec-root "$WORK/exec" \
  --pidfile "$WORK/dockerd.pid" --host "$DOCKER_HOST" \
  --bridge=none --iptables=false --ip-forward=false --ip-masq=false --registry-mirror "http://$registry" \
  --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 dockerd "$docker" version

# herdc STATUS ARGUMENT…: runs herdc, and writes its output to $WORK/out.
herdc() {
  local status=0
  "$HERDC" "${@:2}" >"$WORK/out" 2>&1 || status=$?
  [[ $status == "$1" ]] || fail "herdc ${*:2}: exit status $status, expected $1: $(cat "$WORK/out")"
}
# audit STATUS FILTER ARGUMENT…: runs an audit whose JSON report must satisfy the jq FILTER.
audit() {
  herdc "$1" audit --format=json "${@:3}"
  jq --exit-status "$2" "$WORK/out" >/dev/null || fail "expected $2 in: $(cat "$WORK/out")"
}

for file in /bin/dash /bin/sleep $(ldd /bin/dash /bin/sleep | grep -o '/[^ ]*' | grep -v : | sort -u); do
  install -D "$file" "$WORK/base/root${file/%dash/sh}"
done
printf 'FROM scratch\nCOPY root /\n' >"$WORK/base/Dockerfile"
"$docker" build --quiet --tag "$registry/library/tiny:1" "$WORK/base" >/dev/null
"$docker" push --quiet "$registry/library/tiny:1" >/dev/null

mkdir "$WORK/project"
cd "$WORK/project"
cat >cluster.herd <<HERD
cluster demo { domain = "test.example.com", registry = "$registry" }
machines core { hosts = "box7", address = "10.77.0.7" }
base tiny { repository = "docker.io/library/tiny", tag = "1" }
image tool { base = tiny, steps = [{ run = "echo tool >/tool" }] }
image web { base = tool, steps = [{ run = "echo web >/web" }], user = "1000:1000" }
service site { image = web, on = core, memory = 16MiB, cpus = 0.1, args = ["sleep", "1000"] }
HERD
herdc 0 lock
herdc 0 build
images=generated/demo/images
"$images/build.sh" --network host --push --bundle >"$WORK/build.log" 2>&1 || fail "$(tail -n 30 "$WORK/build.log")"
web=$(jq --raw-output .images.web.reference "$images/built.json")
audit 0 '[.images[].level] == ["matches"]' --docker "$web"

log "lock --built reads a build from its bundle, the registry or the engine"
cp herd.lock "$WORK/unrecorded.lock"
record() { cp "$WORK/unrecorded.lock" herd.lock && herdc "$1" lock --built; }
DOCKER_HOST=unix:///nonexistent record 0
rm -r "$images/bundle"
DOCKER_HOST=unix:///nonexistent record 0
skopeo copy --quiet "docker://$web" "oci:$WORK/layout:web"
stop "$registry_pid"
DOCKER_HOST=unix:///nonexistent record 1
grep -q HERD8009 "$WORK/out" || fail "$(cat "$WORK/out")"
record 0

log "archives of Docker and skopeo"
"$docker" save --output "$WORK/saved.tar" "$web"
skopeo copy --quiet "docker-archive:$WORK/saved.tar" "docker-archive:$WORK/skopeo.tar"
audit 0 '[.images[].level] == ["recorded", "recorded"]' "$WORK/saved.tar" "$WORK/skopeo.tar"
skopeo copy --quiet --dest-compress-format zstd "docker-archive:$WORK/saved.tar" "oci-archive:$WORK/zstd.tar"
# The conversion to OCI rewrites the configuration, which changes the ID.
audit 0 '[.images[].level] == ["matches", "matches"]' "$WORK/layout" "$WORK/zstd.tar"

log "a container of a recorded image passes"
"$docker" run --detach --stop-timeout 0 --network none --name site "$web" sleep 1000 >/dev/null
audit 0 '[.containers[].recorded] == [true] and .findings == []' --docker --running --require recorded

log "a committed container is reported with its layer and files, and so is a container of it (HERD8007)"
"$docker" run --interactive --network none --user 0 --name edited "$web" sh <<<'echo edited >/web'
"$docker" commit edited pet >/dev/null
"$docker" run --detach --stop-timeout 0 --network none --name stray pet sleep 1000 >/dev/null
audit 1 '[.findings[].code] == ["HERD8003", "HERD8007"]
  and [.containers[] | [.name, .recorded]] == [["site", true], ["stray", false]]
  and (.images[] | select(.names == ["pet:latest"]) | .evidence | .layer == 4 and .files == ["/web"])
  and ([.images[] | select(.level == "recorded")] | length == 3)' --docker

log "lock --built refuses the committed image"
sed -i \
  "s/$("$docker" inspect --format '{{.Id}}' "$web")/$("$docker" inspect --format '{{.Id}}' pet)/" "$images/built.json"
record 1
grep -q HERD8003 "$WORK/out" || fail "$(cat "$WORK/out")"
cmp herd.lock "$WORK/unrecorded.lock"

DOCKER_HOST=unix:///nonexistent herdc 2 audit --docker
herdc 2 audit --docker no-such-image
log passed
