#!/usr/bin/env bash
# Runs on the virtual host of checkout.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

export PATH=$WORK/bin:${docker%/*}:$PATH DOCKER_CONFIG=$WORK/client HOME=$WORK/home
mkdir -p "$WORK/project"/{deploy,'src/@types'} "$DOCKER_CONFIG" "$HOME"
cd "$WORK/project"
tree=generated/demo

registry "$WORK/registry"
mirror_for_skopeo "$HOME"
printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' "$registry" >>"$HOME/.config/containers/registries.conf"
start dockerd dockerd --bridge=none --iptables=false --ip-forward=false --ip-masq=false \
  --registry-mirror "http://$registry" --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 dockerd docker version

# buildah's defaults need systemd, overlayfs and higher resource limits than a test may have.
export CONTAINERS_STORAGE_CONF=$WORK/storage.conf CONTAINERS_CONF=$WORK/containers.conf BUILDAH_RUNTIME=runc
export CONTAINERS_REGISTRIES_CONF=$HOME/.config/containers/registries.conf
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/buildah"\nrunroot = "/run/buildah"\n' "$WORK" \
  >"$CONTAINERS_STORAGE_CONF"
printf \
  '[containers]\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\n[engine]\ncgroup_manager = "cgroupfs"\n' \
  >"$CONTAINERS_CONF"

herdc() { expect 0 "$HERDC" "$@"; }
build() { expect 0 "$tree/images/build.sh" --network host "$@"; }
commit() { git add -A && git -c user.name=Test -c user.email=test@example.com commit --quiet -m "$1"; }
inside() { expect 0 docker exec work /bin/sh -c "$1"; }
marathon_image() { grep -o "$registry/derived@sha256:[0-9a-f]*" "$tree/marathon/web.json"; }
roll_out() { # VERSION BUILD-OPTION…
  build --push "${@:2}"
  herdc lock --built
  herdc build
  expect 0 "$tree/core/work.sh"
  inside "read -r version <'/app/src/[id].js' && test \$version = $1"
  commit "$1"
}

for file in /bin/dash /bin/sleep $(ldd /bin/dash /bin/sleep | grep -o '/[^ ]*' | grep -v : | sort -u); do
  install -D "$file" "$WORK/base/root${file/dash/sh}"
done
printf 'FROM scratch\nCOPY root /\n' >"$WORK/base/Dockerfile"
expect 0 docker build --tag "$registry/library/tiny:1" "$WORK/base"
expect 0 docker push "$registry/library/tiny:1"

log "wrapped instructions keep their meaning with each builder"
"$integration/images/wrapped_image.py" "$WORK/wrapped"

cat >cluster.herd <<HERD
cluster demo { domain = "test.example.com", registry = "$registry" }
machines core { hosts = "box7", address = "10.77.0.\\(host.number)" }
image shop {
  dockerfile = "deploy/shop.Dockerfile"
  context    = "."
  target     = "release"
  platform   = "linux/$(docker version --format '{{.Server.Arch}}')"
  build_args { GREETING = "it's \$HOME" }
}
image derived { base = shop, hermetic = true, \
  steps = [{ run = "while read -r line; do echo \$line; done </proc/net/dev >/network" }] }
service work {
  image   = derived
  on      = core
  memory  = 16MiB
  cpus    = 0.1
  network = "host"
  allow HERD4110 because "this engine has no bridge"
  args    = ["/bin/sleep", "1000000"]
}
app web { image = derived, memory = 32MiB, cpus = 0.1, args = ["/bin/sleep", "1000000"] }
HERD
cat >deploy/shop.Dockerfile <<'DOCKERFILE'
FROM tiny:1 AS release
ARG GREETING
COPY . /app
RUN --mount=type=cache,target=/cache echo "$GREETING" >/greeting && \
  while read -r line; do echo $line; done </proc/net/dev >/online
FROM release
RUN exit 1
DOCKERFILE
echo one >'src/[id].js'
echo types >'src/@types/a b.ts'
ln -s '@types/a b.ts' src/link
git init --quiet
herdc lock
herdc build

log "the first build applies the options, and a hermetic step has no network"
roll_out one
first=$(docker container inspect --format '{{.Image}}' work) first_name=$(marathon_image)
check_contents() {
  # shellcheck disable=SC2016 # the container's shell expands these
  inside 'read -r text </greeting && echo "$text" && test -L /app/src/link && test -f /app/src/link &&
    echo /app/* /app/.[a-z]*'
  assert_output "it's \$HOME"
  assert_output '/app/cluster.herd /app/deploy /app/src /app/.[a-z]*'
  docker cp work:/online - | grep -aq herd0 || fail "--network host had no effect"
  ! docker cp work:/network - | grep -aq herd0 || fail "the hermetic step had a network"
}
check_contents

log "recording the build, and another umask, leave the images up to date"
(umask 077 && git clone --quiet . "$WORK/clone")
expect 0 "$WORK/clone/$tree/images/build.sh"
assert_output "shop: already built"
assert_output "derived: already built"
herdc plan
assert_output "no changes"

log "editing the application changes no generated file, but both images are out of date"
echo two >'src/[id].js'
herdc build --check
herdc plan
assert_output "image \`shop\` is out of date"
assert_output "image \`derived\` is out of date"
expect 1 "$HERDC" lock --built
assert_output HERD7011
build --dry-run
assert_output "shop: out of date"
assert_output "derived: out of date"

log "the new build replaces the container, and Marathon gets a new digest that is in the registry"
roll_out two
[[ $(marathon_image) != "$first_name" ]] || fail "the app would keep running $first_name"
skopeo inspect --raw --tls-verify=false "docker://$first_name" | grep -q "$first" || fail "$first_name was overwritten"
expect 0 skopeo inspect --raw --tls-verify=false "docker://$(marathon_image)"

log "after a rollback to the first commit, its image is pulled instead of rebuilt"
docker image prune --all --force >/dev/null
git checkout --quiet HEAD~1
build
assert_output "derived: image: pull"
refute_output ": build ("
expect 0 "$tree/core/work.sh"
[[ $(docker container inspect --format '{{.Image}}' work) == "$first" ]] || fail "the first image is not running"
git checkout --quiet --force -

log "a copy of the generated directory uses the recorded builds, or the checkout that --project names"
cp -r "$tree" "$WORK/copy"
expect 0 env --chdir=/ "$WORK/copy/images/build.sh"
assert_output "shop: no checkout found"
echo three >'src/[id].js'
expect 0 env --chdir=/ "$WORK/copy/images/build.sh" --dry-run --project "$WORK/project"
assert_output "shop: out of date"

log "$(buildah --version) builds the same contents"
roll_out three --builder buildah
check_contents

log "an edited ignore file is refused until herdc has read it"
echo deploy >.dockerignore
expect 2 "$tree/images/build.sh"
assert_output "run \`herdc build\` first"
rm .dockerignore

log "a builder that is too old is reported before anything is built"
echo four >'src/[id].js'
mkdir "$WORK/project/modern"
printf 'FROM derived\nRUN <<END\necho here-document >/greeting\nEND\n' >modern/Dockerfile
echo 'image modern { dockerfile = "modern/Dockerfile" }' >>cluster.herd
herdc build
if [[ $(docker version --format '{{.Server.Version}}') == 20.* ]]; then
  expect 2 "$tree/images/build.sh" --builder docker
  assert_output "requires docker 23.0 or later"
  refute_output ": build ("
fi
if [[ $(buildah --version) == *' 1.28.'* ]]; then
  expect 2 "$tree/images/build.sh" --builder buildah
  assert_output "requires buildah"
else
  build
  expect 0 docker run --rm --network none "$(grep -o "$registry/modern:[0-9a-f]*" "$tree/images/built.json")" \
    /bin/sh -c "read -r text </greeting && test \$text = here-document"
fi
