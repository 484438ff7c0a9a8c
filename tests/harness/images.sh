# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Fixtures of the scenarios and the integration tests: a Debian root file system with Docker, a base image, and the
# images of a project. They are cached in $cache under a hash of their inputs.

base_tags=(bookworm-20260824-slim trixie-20261123-slim) # that of Mesos, and the default; both name one image
unlocked_tag=trixie-slim                                # names that image too, but herdc ships no pin for it
lock_version=2                                          # a cached herd.lock of another version means an upgrade

# Packages that a host has before prepare.sh runs, in addition to Debian's essential ones.
docker_packages=(docker.io docker-cli)
if [[ ${HERDC_DEBIAN-} == bookworm ]]; then
  docker_packages=(docker.io)
fi
machine_packages=("${docker_packages[@]}" iproute2 chrony jq procps)

# cached KIND KEY FUNCTION: sets $cached to a cache directory. On a cache miss, calls FUNCTION DIRECTORY to fill it.
# FUNCTION runs in a subshell, so that a hit and a miss leave the same variables.
cached() {
  local lock
  cached=$cache/$1-$2
  exec {lock}>"$cached.lock"
  flock "$lock"
  if [[ ! -d $cached ]]; then
    log "building the cache entry $cached"
    rm -rf --one-file-system "$cached.new"
    mkdir -p "$cached.new"
    ("$3" "$cached.new")
    mv -T "$cached.new" "$cached"
  fi
  touch "$cached"
  find "$cache" -maxdepth 1 -name "$1-*" -mtime +14 -exec rm -rf --one-file-system {} +
  exec {lock}>&-
}

key_of() { sha256sum | cut -c 1-16; }

# Sets $machine_tree and $images, and writes herd.lock to $source.
prepare_fixtures() {
  prepare_base
  cached machine "$(key_of <<<"$stamp ${machine_packages[*]}")" make_machine_tree
  machine_tree=$cached
  pin_to_mirror "$source"
  compile
  cached_images "$source"
}

# Sets $debian to the tarball of a minimal Debian, $stamp to its version, and $base to the base image's cache entry.
prepare_base() {
  debian=$("$harness/debian.sh")
  stamp=$(stat -c '%s %Y' "$debian")
  cached base "$(key_of <<<"$stamp ${base_tags[*]} $unlocked_tag${has_both_releases-} $lock_version")" make_base
  base=$cached
}

# pin_to_mirror PROJECT: replaces the project's herd.lock with one that pins the tests' base image, whose digest differs
# from that of the image on Docker Hub.
pin_to_mirror() {
  prepare_base
  cp "$base/herd.lock" "$1/"
}

# Prints the directory of a registry that serves the base image.
mirror() {
  mkdir -p "$WORK/mirror"
  ln -sfn "$base/registry/data" "$WORK/mirror/data"
  echo "$WORK/mirror"
}

# make_machine_tree DIRECTORY [DOWNLOAD…]: installs Debian with $machine_packages. The packages DOWNLOAD and their
# dependencies are left in its var/cache/apt/archives.
make_machine_tree() {
  tar --numeric-owner -C "$1" -xf "$debian"
  cp -L /etc/resolv.conf "$1/etc/"
  apt-config dump Acquire | grep -Ei '^Acquire::(ftp|https?)::' >"$1/etc/apt/apt.conf.d/01host" || true
  printf '#!/bin/sh\nexit 101\n' | install -m 0755 /dev/stdin "$1/usr/sbin/policy-rc.d"
  chroot "$1" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive sh -ec "
    apt-get -q update
    apt-get -q install --yes --no-install-recommends ${machine_packages[*]}
    apt-get clean
    apt-get -q install --yes --no-install-recommends --download-only ${*:2}" >"$WORK/machine-tree.log" 2>&1 ||
    fail "failed to install packages for the hosts: $(tail "$WORK/machine-tree.log")"
  echo '# docker finds its cgroups mounted' >"$1/etc/fstab"
  rm -rf "$1/usr/sbin/policy-rc.d" "$1/etc/resolv.conf" "$1/var/lib/apt/lists"/*
}

# Creates a registry that contains the base image, and a herd.lock with its digest. If `has_both_releases` is set, each
# tag names an image of its own release.
make_base() {
  local tag
  builder "$1/registry"
  if [[ -z ${has_both_releases-} ]]; then
    base debian
  fi
  mirror_for_skopeo "$WORK/home"
  echo 'cluster e2e {}' >"$1/cluster.herd"
  for tag in "${base_tags[@]}"; do
    if [[ -n ${has_both_releases-} ]]; then
      HERDC_DEBIAN=${tag%%-*} base debian
    fi
    "$docker" tag debian "$registry/library/debian:$tag"
    "$docker" push --quiet "$registry/library/debian:$tag" >/dev/null
    echo "base ${tag%%-*} { repository = \"docker.io/library/debian\", tag = \"$tag\" }" >>"$1/cluster.herd"
  done
  "$docker" tag debian "$registry/library/debian:$unlocked_tag"
  "$docker" push --quiet "$registry/library/debian:$unlocked_tag" >/dev/null
  HOME=$WORK/home "$HERDC" lock --update "$1/cluster.herd" # replaces the pins that herdc ships
  end_builder
}

# cached_images PROJECT [PARENT]: sets $images to the cache entry with the images of a compiled project, which must be
# pinned to the mirror. A copy of $images/docker is the data directory of an engine that has built these images. The
# project receives the matching built.json, so images/build.sh reuses them until their build files change.
#
# PARENT is another such entry. The new one includes its images, and builds only those that it lacks.
cached_images() {
  local project=$1 parent=${2-} generated
  generated=$(echo "$project"/generated/*/images)
  cached images "$(describe_images | key_of)" make_images
  images=$cached
  cp "$images/built.json" "$generated/"
}

# Prints the inputs of make_images. The scripts at the top of $generated are left out, because they change often and do
# not affect the images. The Dockerfiles contain the digest of the base image.
describe_images() {
  local context
  echo "$cache" # the links to the layers are absolute
  dockerd --version
  declare -f make_images share_layers
  if [[ -n $parent ]]; then
    cat "$parent/built.json"
  fi
  (cd "$generated" && checksums . -mindepth 2)
  sed -n 's/^ *context=//p' "$generated"/build.d/* | while read -r context; do
    (cd "$project" && checksums "$context")
  done
}

checksums() { find "$@" -type f -print0 | sort -z | xargs -0 sha256sum; } # FIND_ARGUMENT…

# Builds the images on the real host, which can reach the Debian mirror. Keeps the builder's data directory, because
# `docker save` would drop the digest of the base image and the build cache.
make_images() {
  if [[ -n $parent ]]; then
    cp -a "$parent/docker" "$WORK/builder"
    cp "$parent/built.json" "$generated/"
  fi
  builder "$(mirror)"
  PATH=${docker%/*}:$PATH # the virtual hosts use this client, and another one may not fill the same build cache
  "$generated/build.sh" --network host >"$WORK/images.log" 2>&1 ||
    fail "images/build.sh: $(tail -n 30 "$WORK/images.log")"
  cp "$generated/built.json" "$1/"
  stop "$dockerd"
  mv "$data" "$1/docker"
  end_builder
  share_layers "$1"
}

# Replaces the read-only image layers with links into the cache entry, which avoids copying 16,000 files for each host.
share_layers() {
  local file id layer
  mkdir "$1/layers"
  for file in "$1"/docker/image/overlay2/layerdb/sha256/*/cache-id; do
    id=$(<"$file")
    layer=$1/docker/overlay2/$id/diff
    [[ ! -L $layer ]] || continue # it belongs to the parent
    mv -T "$layer" "$1/layers/$id"
    ln -s "$cached/layers/$id" "$layer"
    touch "${layer%/diff}/committed" # otherwise `docker save` mounts a top layer as writable, which fails for a link
  done
}

# builder REGISTRY: starts a dockerd and a registry on the real host's network.
builder() {
  export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client
  data=$WORK/builder
  mkdir -p "$data" "$DOCKER_CONFIG"
  registry "$1"
  engine builder
}

end_builder() {
  stop "$dockerd"
  stop "$registry_pid"
  rm -rf --one-file-system "$data"
}
