# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with the scripts that source this file
# Fixtures of the scenarios: a Debian root file system with Docker, and the cluster's images, built by the generated
# images/build.sh. They are cached in $cache under a hash of their inputs.

base_tags=(bookworm-20260824-slim trixie-20261123-slim) # the default, and that of `herdc init`; both name one image

# Packages that a host has before prepare.sh runs, in addition to Debian's essential ones.
docker_packages=(docker.io docker-cli)
[[ ${HERDC_DEBIAN-} != bookworm ]] || docker_packages=(docker.io)
machine_packages=("${docker_packages[@]}" iproute2 chrony jq procps)

# cached KIND KEY FUNCTION: sets $cached to a cache directory. On a cache miss, calls FUNCTION DIRECTORY to fill it.
cached() {
  local lock
  cached=$cache/$1-$2
  exec {lock}>"$cache/.lock-$1"
  flock "$lock"
  if [[ ! -d $cached ]]; then
    log "building the cache entry $cached"
    rm -rf --one-file-system "$cached.new"
    mkdir -p "$cached.new"
    "$3" "$cached.new"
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
  cp "$base/herd.lock" "$source/"
  compile
  cached images "$(cd "$tree/images" && find . -type f -print0 | sort -z | xargs -0 sha256sum | key_of)" make_images
  images=$cached
  cp "$images/built.json" "$tree/images/" # images/build.sh reuses only the images that this file lists
}

# Sets $debian to the tarball of a minimal Debian, $stamp to its version, and $base to the base image's cache entry.
prepare_base() {
  debian=$("$root/tests/debian.sh")
  stamp=$(stat -c '%s %Y' "$debian")
  cached base "$(key_of <<<"$stamp ${base_tags[*]}${has_both_releases-}")" make_base
  base=$cached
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

# Creates a registry that contains the base image, and a herd.lock with its digest. If `has_both_releases` is set, each tag
# names an image of its own release.
make_base() {
  local tag
  builder "$1/registry"
  [[ -n ${has_both_releases-} ]] || base debian
  mirror_for_skopeo "$WORK/home"
  echo 'cluster e2e {}' >"$1/cluster.herd"
  for tag in "${base_tags[@]}"; do
    [[ -z ${has_both_releases-} ]] || HERDC_DEBIAN=${tag%%-*} base debian
    "$docker" tag debian "$registry/library/debian:$tag"
    "$docker" push --quiet "$registry/library/debian:$tag" >/dev/null
    echo "base ${tag%%-*} { repository = \"docker.io/library/debian\", tag = \"$tag\" }" >>"$1/cluster.herd"
  done
  HOME=$WORK/home "$HERDC" lock "$1/cluster.herd"
  end_builder
}

# Builds the images on the real host, which can reach the Debian mirror, and loads them into a Docker data directory.
make_images() {
  builder "$base/registry"
  "$tree/images/build.sh" --network host >"$WORK/images.log" 2>&1 || fail "images/build.sh: $(tail -n 30 "$WORK/images.log")"
  cp "$tree/images/built.json" "$1/"
  local -a names
  mapfile -t names < <("$docker" image ls --format '{{.Repository}}:{{.Tag}}' | grep -v '<none>')
  "$docker" save --output "$WORK/images.tar" "${names[@]}"
  end_builder
  data=$1/docker
  engine loading
  "$docker" load --quiet --input "$WORK/images.tar" >/dev/null
  stop "$dockerd"
  rm "$WORK/images.tar"
  share_layers "$1"
}

# Shares the read-only image layers between the hosts, which avoids copying 16,000 files for each.
share_layers() {
  local layer
  mkdir "$1/layers"
  for layer in "$1"/docker/overlay2/*/diff; do
    mv -T "$layer" "$1/layers/$(basename "${layer%/diff}")"
    ln -s "/var/lib/layers/$(basename "${layer%/diff}")" "$layer"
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
