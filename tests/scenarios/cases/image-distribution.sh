# Images are built on ops100 and distributed through a registry. Then a tag is overwritten, a base image is refreshed,
# the registry stops, and an empty host loads its images from bundles.

# new_base LABEL: publishes a new docker.io/library/tiny:1.
new_base() {
  on ops100 docker build --quiet --tag "$pushed/library/tiny:1" - <<<"FROM $debian_image"$'\n'"LABEL edition=$1" >/dev/null
  on ops100 docker push --quiet "$pushed/library/tiny:1" >/dev/null
}

lock() { at_switch env HOME="$WORK/home" "$HERDC" lock "$@" "$source/cluster.herd" >/dev/null; }
commit() { compile && deliver "${machines[@]}"; }

build_and_push() {
  commit
  expect 0 ops100 images/build.sh --push
  on ops100 cat images/built.json >"$tree/images/built.json"
  lock --built
  commit
}

beacon_image() { on "$1" docker inspect --format '{{.Image}}' beacon; }
assert_image_everywhere() { for host in "${machines[@]}"; do assert_equal "the image on $host" "$1" "$(beacon_image "$host")"; done; }
without_images() { for host in "$@"; do on "$host" docker image prune --all --force >/dev/null; done; }

# Gives a host its own copy of the image layers, because Docker cannot push the shared ones.
own_files() {
  local layer
  for layer in "$disks/$1"/docker/overlay2/*/diff; do
    if [[ -L $layer ]]; then rm "$layer" && cp -a "$images/layers/$(basename "${layer%/diff}")" "$layer"; fi
  done
}

# ZooKeeper's large image would only add time.
remove_ensemble
own_files ops100
start_registry
registry_process=$started registry=$network.1:5000 pushed=registry.test.example.com:5000
mirror_for_skopeo "$WORK/home"
# `herdc lock --built` does not run on the build host, so it reads the images from the registry.
printf '[[registry]]\nprefix = "%s"\nlocation = "%s"\ninsecure = true\n' "$pushed" "$registry" \
  >>"$WORK/home/.config/containers/registries.conf"
debian_image=$(on ops100 sed -n 's/^image=//p' core/beacon.sh)
without_images ops110 ops120

new_base first
sed -i 's/std.debian.image/tool/' "$source/cluster.herd"
cat >>"$source/cluster.herd" <<'HERD'
base tiny { repository = "docker.io/library/tiny", tag = "1" }
image tool { base = tiny, steps = [{ run = "date >/built" }] }
HERD
lock
build_and_push
expect 0 ops110 core/beacon.sh --plan
assert_output "image: pull $pushed/tool@sha256:"
start_cluster
first=$(beacon_image ops100)
assert_image_everywhere "$first"

log "the tag is overwritten on ops120 and in the registry, from which ops110 has to pull again"
tag=$(image_of ops120 beacon)
on ops120 docker commit beacon "$tag" >/dev/null
on ops120 docker push --quiet "$tag" >/dev/null
for host in ops110 ops120; do on "$host" docker rm --force beacon >/dev/null; done
without_images ops110
converge core/beacon.sh
assert_image_everywhere "$first"

log "the base is refreshed"
cp "$source/herd.lock" "$WORK/herd.lock"
new_base second
lock --refresh docker.io/library/tiny:1
build_and_push
converge core/beacon.sh
second=$(beacon_image ops100)
[[ $second != "$first" ]] || fail "refreshing the base did not produce a new image"
assert_image_everywhere "$second"

log "the registry stops: a rollback does not need it, but an empty host does"
stop "$registry_process"
cp "$WORK/herd.lock" "$source/herd.lock"
commit
converge core/beacon.sh
assert_image_everywhere "$first"

power_off ops110
new_machine ops110
without_images ops110
expect 3 ops110 machines/ops/prepare.sh # dockerd was already running and needs a restart
expect 2 ops110 core/ops-up.sh
assert_output "not found locally, in the registry or in a bundle"
expect 0 ops100 images/build.sh --bundle
on ops100 tar -C images -c bundle | on ops110 tar -C images -x
expect 0 ops110 core/ops-up.sh
assert_output "image: load"
assert_image_everywhere "$first"
