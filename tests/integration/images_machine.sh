#!/usr/bin/env bash
# Inside the machine of images.sh. Two engines, `here` and `there`, stand for two machines that share a registry and a tree.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
WORK=$1
# shellcheck source=tests/integration/lib.sh
source "$here/lib.sh"
trap 'exit 143' TERM

project=$WORK/project
tree=$project/generated/demo
export DOCKER_CONFIG=$WORK/client HOME=$WORK/home
mkdir -p "$project" "$DOCKER_CONFIG" "$HOME"

# engine NAME DATA: a dockerd that `NAME COMMAND…` talks to.
engine() {
  start "dockerd-$1" dockerd --data-root "$2" --exec-root "/run/$1" --pidfile "/run/$1.pid" --host "unix:///run/$1.sock" \
    --bridge=none --iptables=false --ip-forward=false --ip-masq=false --registry-mirror "http://$registry" \
    --cgroup-parent "/${WORK##*/}-$1"
  engines+=("$started")
  until_true 60 "the engine $1" "$1" "$docker" version
}
engines=()
trap 'for pid in "${engines[@]}"; do stop "$pid"; done' EXIT
here() { DOCKER_HOST=unix:///run/here.sock "$@"; }
there() { DOCKER_HOST=unix:///run/there.sock "$@"; }

# base TEXT: a base with a shell and little else, pushed as docker.io/library/tiny:1. The text makes it another one.
base() {
  local directory=$WORK/base file
  rm -rf "$directory"
  mkdir -p "$directory/bin" "$directory/tmp"
  for file in /bin/dash /bin/sleep $(ldd /bin/dash /bin/sleep | grep -o '/[^ ]*' | grep -v : | sort -u); do
    mkdir -p "$directory${file%/*}"
    cp -L "$file" "$directory$file"
  done
  mv "$directory/bin/dash" "$directory/bin/sh"
  printf '%s\n' "$1" >"$directory/text"
  tar -C "$directory" -c . | here "$docker" import - "$registry/library/tiny:1" >/dev/null
  here "$docker" push --quiet "$registry/library/tiny:1" >/dev/null
}

# expect CODE COMMAND…: its output is in $WORK/out.
expect() {
  local code=$1 found=0
  shift
  "$@" >"$WORK/out" 2>&1 || found=$?
  [[ $found == "$code" ]] || fail "$*: exit code $found, expected $code: $(cat "$WORK/out")"
}
says() { grep -qF -- "$1" "$WORK/out" || fail "expected \"$1\" in: $(cat "$WORK/out")"; }

herdc() { expect 0 "$HERDC" "$@"; }
compile() { herdc build "$project/cluster.herd"; }
take() { herdc lock --built "$project/cluster.herd"; }
service=$tree/core/work.sh
image_of() { "$docker" container inspect --format '{{.Image}}' work; }
recorded() { sed -n 's/^recorded_id=//p' "$service"; }
reference() { sed -n 's/^image=//p' "$service"; }
images() { "$docker" image ls --all --quiet --no-trunc | sort -u; }
without_image() { # as on a machine that never had it
  "$docker" rm --force work >/dev/null 2>&1 || true
  "$docker" image prune --all --force >/dev/null
}

registry "$WORK/registry"
mirror_for_skopeo "$HOME"
engine here /var/lib/docker
engine there /var/lib/docker-there
base first
cat >"$project/cluster.herd" <<HERD
cluster demo { domain = "test.example.com", registry = "$registry" }
machines core { hosts = "box7", address = "10.77.0.\\(host.number)" }
base tiny { repository = "docker.io/library/tiny", tag = "1" }
image tool { base = tiny, steps = [{ run = "echo built >/built" }] }
image other { base = tiny, steps = [{ run = "echo other >/built" }] }
service work {
  image   = tool
  on      = core
  memory  = 16MiB
  cpus    = 0.1
  network = "host"
  allow HERD4110 because "these engines have no bridge"
  args    = ["/bin/sleep", "1000000"]
}
service rest {
  image   = other
  on      = core
  memory  = 16MiB
  cpus    = 0.1
  network = "host"
  allow HERD4110 because "these engines have no bridge"
  args    = ["/bin/sleep", "1000000"]
}
HERD
herdc lock "$project/cluster.herd"
compile

say "before a first build: no image, and a sentence"
expect 2 here "$service"
says "nowhere to be had"

# commit_onto_tag: tags a modified container as the image of `work`, and prints its ID. The container runs the command
# of the image's step, so the classic builder could also use it as a cache entry.
commit_onto_tag() {
  local container
  container=$("$docker" create "$registry/library/tiny:1" /bin/sh -c 'echo built >/built')
  "$docker" cp "$project/cluster.herd" "$container:/pet"
  "$docker" commit "$container" "$(reference)"
  "$docker" rm "$container" >/dev/null
}
built_id() { grep -B 1 -F "$(reference)" "$tree/images/built.json" | grep -o 'sha256:[0-9a-f]*'; }
pushed_id() {
  skopeo inspect --raw --tls-verify=false "docker://$(reference)" | grep -o -m 1 'sha256:[0-9a-f]*' | head -n 1
}

say "a container committed onto the tag before the first build is neither recorded nor pushed"
pet=$(here commit_onto_tag)
expect 0 here "$tree/images/build.sh" --plan
says "tool: build"
expect 0 here "$tree/images/build.sh" --push
genuine=$(built_id)
[[ $genuine != "$pet" && $(pushed_id) == "$genuine" ]] || fail "the commit was recorded or pushed: $(cat "$WORK/out")"
expect 0 here "$docker" run --rm --network none "$genuine" /bin/sh -c 'test -e /built && test ! -e /pet'

say "after a commit between the build and \`herdc lock --built\`, the tag is restored"
here commit_onto_tag >/dev/null
expect 0 here "$tree/images/build.sh" --push
says "tool: already built"
[[ $(built_id) == "$genuine" && $(pushed_id) == "$genuine" ]] || fail "the commit was recorded or pushed: $(cat "$WORK/out")"

say "built, pushed, started by its tag"
expect 0 here "$tree/images/build.sh" --push
expect 0 here "$service"
container=$(here "$docker" container inspect --format '{{.Id}} {{.State.StartedAt}}' work)
first=$(here image_of)

say "its id is taken into herd.lock: the container stays as it is"
take
compile
[[ $(recorded) == "$first" ]] || fail "the script names $(recorded), and $first runs"
expect 0 here "$service" --plan
says "keep"
expect 0 here "$service"
[[ $(here "$docker" container inspect --format '{{.Id}} {{.State.StartedAt}}' work) == "$container" ]] ||
  fail "the container was touched: $(cat "$WORK/out")"
before=$(stat --format '%i %Y' "$tree/images/built.json")
expect 0 here "$tree/images/build.sh"
[[ $(stat --format '%i %Y' "$tree/images/built.json") == "$before" ]] || fail "built.json was written again"

say "somebody puts another image under the tag, here and in the registry: the id wins"
other=$(sed -n 's/^image=//p' "$tree/core/rest.sh")
here "$docker" tag "$other" "$(reference)"
here "$docker" push --quiet "$(reference)" >/dev/null
here "$docker" rm --force work >/dev/null
expect 0 here "$service"
[[ $(here image_of) == "$first" ]] || fail "the tag won: $(cat "$WORK/out")"
expect 0 there "$service" --plan
says "image: pull"
[[ -z $(there images) ]] || fail "--plan fetched something"
expect 0 there "$service"
[[ $(there image_of) == "$first" ]] || fail "the registry's tag won: $(cat "$WORK/out")"
expect 0 here "$tree/images/build.sh" --push # puts the tag right

say "images/build.sh on a machine without it: fetched, not built a second time"
there without_image
expect 0 there "$tree/images/build.sh"
says "tool: image: pull"
[[ $(there "$docker" image inspect --format '{{.Id}}' "$(reference)") == "$first" ]] || fail "another image was built"

say "the registry is stopped: nowhere, then from the bundle"
stop "$registry_pid"
there without_image
expect 2 there "$service" --plan
expect 2 there "$service"
says "this machine: "
says "registry: $registry/tool@sha256:"
says "bundle: "
expect 0 here "$tree/images/build.sh" --bundle
bundles=$tree/images/bundle
cp -r "$bundles" "$WORK/bundles"
expect 0 there "$service" --plan
says "image: load"
[[ -z $(there images) ]] || fail "--plan loaded something"

# refused WHAT WORDS: the bundle is not taken.
refused() {
  expect 2 there "$service"
  says "$2"
  ! there "$docker" container inspect work >/dev/null 2>&1 || fail "$1: a container was made"
  rm -rf "$bundles"
  cp -r "$WORK/bundles" "$bundles"
}
say "a bundle with a flipped byte, one cut off, one of another image, one that lies"
printf 'x' | dd of="$bundles/tool.tar" bs=1 seek=70000 conv=notrunc status=none
refused "a flipped byte" "is damaged"
truncate --size=-4096 "$bundles/tool.tar"
refused "a truncated one" "is damaged"
for end in tar tar.sha256; do cp "$bundles/other.$end" "$bundles/tool.$end"; done
refused "another image" "holds another image"
[[ -z $(there images) ]] || fail "one of them was loaded"
cp "$bundles/other.tar" "$bundles/tool.tar"
printf '# %s %s\n%s  tool.tar\n' "$first" "$(reference)" "$(sha256sum <"$bundles/tool.tar" | cut -d ' ' -f 1)" >"$bundles/tool.tar.sha256"
refused "one that lies" "gave another image"
there without_image
expect 0 there "$service"
[[ $(there image_of) == "$first" ]] || fail "the bundle gave another image"
compile # a build of the tree keeps them
cmp "$bundles/tool.tar" "$WORK/bundles/tool.tar" || fail "herdc build changed a bundle"

say "a refreshed base: all images are built anew, and the old id is nowhere"
start registry docker-registry serve "$WORK/registry/config.yml"
registry_pid=$started
until_true 20 "the registry" bash -c ": </dev/tcp/127.0.0.1/${registry#*:}"
base second
herdc lock --refresh docker.io/library/tiny:1 "$project/cluster.herd"
compile
! grep -rqF "$first" "$tree" --include='*.sh' "$project/herd.lock" || fail "the id of the earlier image is still named"
expect 0 here "$tree/images/build.sh" --push
take
compile
expect 0 here "$service"
second=$(here image_of)
[[ $second != "$first" && $second == "$(recorded)" ]] || fail "$second runs; before it was $first"

say "images/gc.sh leaves the way back, and what is not ours"
here "$docker" build --quiet --tag mine:latest - <<<"FROM $(reference)
LABEL mine=yes" >/dev/null
expect 0 here "$tree/images/gc.sh" --plan
says "keep (the way back of a service)"
expect 0 here "$tree/images/gc.sh"
here "$docker" image inspect "$first" >/dev/null || fail "the way back is gone: $(cat "$WORK/out")"

say "the same source built again, for newer packages"
herdc lock --refresh tool "$project/cluster.herd"
compile
expect 0 here "$tree/images/build.sh" --push
take
compile
expect 0 here "$service"
third=$(here image_of)
[[ $third != "$second" ]] || fail "the earlier build was taken over"
expect 0 here "$tree/images/gc.sh" --plan
says "remove"
here "$docker" image inspect "$first" >/dev/null || fail "--plan removed something"
expect 0 here "$tree/images/gc.sh"
! here "$docker" image inspect "$first" >/dev/null 2>&1 || fail "an image that nobody needs is still there: $(cat "$WORK/out")"
for image in "$second" "$third" mine:latest "$registry/library/tiny:1"; do
  here "$docker" image inspect "$image" >/dev/null || fail "$image is gone: $(cat "$WORK/out")"
done

say "two people build one source: the second one is told"
herdc lock --refresh tool "$project/cluster.herd"
compile
cp -r "$project" "$WORK/colleague"
expect 0 here "$tree/images/build.sh"
take
expect 0 there "$WORK/colleague/generated/demo/images/build.sh"
cp "$project/herd.lock" "$WORK/colleague/"
expect 1 "$HERDC" lock --built "$WORK/colleague/cluster.herd"
says HERD7009
