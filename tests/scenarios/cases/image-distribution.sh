# Images are built on ops100 and reach the others by registry. Somebody puts another image under a tag, a base is refreshed,
# the registry stops, and an empty machine gets its images as files.
guard "an image is found by its id, and not by its tag" core/lib.sh '/^is_here() {/a found_id=$(id_of_image "$1"); return'

# new_base WORD: what docker.io/library/tiny:1 is from now on.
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
same_everywhere() { for host in "${machines[@]}"; do same "the image on $host" "$1" "$(beacon_image "$host")"; done; }
without_images() { for host in "$@"; do on "$host" docker image prune --all --force >/dev/null; done; }

# The machines share the files of their images, and docker cannot push those.
own_files() {
  local layer
  for layer in "$disks/$1"/docker/overlay2/*/diff; do
    if [[ -L $layer ]]; then rm "$layer" && cp -a "$images/layers/$(basename "${layer%/diff}")" "$layer"; fi
  done
}

own_files ops100
start_registry
registry_process=$started registry=$network.1:5000 pushed=registry.test.example.com:5000
mirror_for_skopeo "$WORK/home"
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
expect 0 ops110 core/zookeeper.sh --plan
has "image: pull $pushed/zookeeper@sha256:"
since=$SECONDS
cluster_runs
took=$((SECONDS - since))
first=$(beacon_image ops100)
same_everywhere "$first"

say "somebody puts another image under the tag: on ops120, and in the registry, where ops110 has to get it again"
tag=$(image_of ops120 beacon)
on ops120 docker tag "$(image_of ops120 zookeeper)" "$tag"
on ops120 docker push --quiet "$tag" >/dev/null
for host in ops110 ops120; do on "$host" docker rm --force beacon >/dev/null; done
without_images ops110
converge core/beacon.sh
same_everywhere "$first"

say "the base is refreshed"
cp "$source/herd.lock" "$WORK/herd.lock"
new_base second
lock --refresh docker.io/library/tiny:1
build_and_push
converge core/beacon.sh
second=$(beacon_image ops100)
[[ $second != "$first" ]] || fail "the refreshed base made no new image"
same_everywhere "$second"

say "the registry stops: the commit before needs none, an empty machine does"
stop "$registry_process"
cp "$WORK/herd.lock" "$source/herd.lock"
commit
converge core/beacon.sh
same_everywhere "$first"

power_off ops110
new_machine ops110
without_images ops110
expect 3 ops110 machines/ops/prepare.sh # its docker ran before
expect 2 ops110 core/ops-up.sh
has "nowhere to be had"
expect 0 ops100 images/build.sh --bundle
on ops100 tar -C images -c bundle | on ops110 tar -C images -x
expect 0 ops110 core/ops-up.sh
has "image: load"
same_everywhere "$first"
nothing_lost 2
measured "three machines, two of them without images, to a first write in $took s"
