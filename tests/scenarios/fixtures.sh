# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # read after the oracles' lib.sh, by scripts that set and read these
# What the machines stand on: a Debian with docker, and the images of the cluster, built by the generated
# images/build.sh. Made once and kept in $cache under a name that says what it was made from.

cache=${HERDC_CACHE:-/var/cache/herdc-tests}
base_tag=library/debian:bookworm-20260824-slim

# What a machine has before prepare.sh ran, beside Debian's essential packages.
machine_packages=(docker.io iproute2 chrony procps)

# kept KIND KEY FUNCTION: sets $kept to the directory of this kind and key; FUNCTION DIRECTORY fills it when it is new.
kept() {
  local lock
  kept=$cache/$1-$2
  exec {lock}>"$cache/.lock-$1"
  flock "$lock"
  if [[ ! -d $kept ]]; then
    say "making $kept, once"
    rm -rf --one-file-system "$kept.new"
    mkdir -p "$kept.new"
    "$3" "$kept.new"
    mv -T "$kept.new" "$kept"
  fi
  touch "$kept"
  find "$cache" -maxdepth 1 -name "$1-*" -mtime +14 -exec rm -rf --one-file-system {} +
  exec {lock}>&-
}

key_of() { sha256sum | cut -c 1-16; }

# ground: sets $machine_tree and $images, and puts herd.lock beside the cluster in $source.
ground() {
  mkdir -p "$cache"
  debian=$(HERDC_CACHE=$cache "$root/tests/debian.sh")
  local day
  day=$(stat -c '%s %Y' "$debian")
  kept machine "$(key_of <<<"$day ${machine_packages[*]}")" make_machine_tree
  machine_tree=$kept
  kept base "$(key_of <<<"$day $base_tag")" make_base
  base=$kept
  cp "$base/herd.lock" "$source/"
  compile
  kept images "$(cd "$tree/images" && find . -type f -print0 | sort -z | xargs -0 sha256sum | key_of)" make_images
  images=$kept
  cp "$images/built.json" "$tree/images/" # images/build.sh reuses only the images that this file lists
}

make_machine_tree() {
  tar --numeric-owner -C "$1" -xf "$debian"
  cp -L /etc/resolv.conf "$1/etc/"
  apt-config dump Acquire | grep -Ei '^Acquire::(ftp|https?)::' >"$1/etc/apt/apt.conf.d/01host" || true
  printf '#!/bin/sh\nexit 101\n' | install -m 0755 /dev/stdin "$1/usr/sbin/policy-rc.d"
  chroot "$1" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive sh -c "
    apt-get -q update && apt-get -q install --yes --no-install-recommends ${machine_packages[*]}
    apt-get clean" >"$WORK/machine-tree.log" 2>&1 || fail "no packages for the machines: $(tail "$WORK/machine-tree.log")"
  echo '# docker finds its cgroups mounted' >"$1/etc/fstab"
  rm -rf "$1/usr/sbin/policy-rc.d" "$1/etc/resolv.conf" "$1/var/lib/apt/lists"/*
}

# A registry with the base in it, and the digest that `herdc lock` got from there.
make_base() {
  builder "$1/registry"
  base "$registry/$base_tag"
  "$docker" push --quiet "$registry/$base_tag" >/dev/null
  mirror_for_skopeo "$WORK/home"
  HOME=$WORK/home "$HERDC" lock "$source/cluster.herd"
  cp "$source/herd.lock" "$1/"
  end_builder
}

# images/build.sh runs where the Debian mirror can be reached; the machines get what `docker save` wrote.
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

# Docker only reads the files of an image, so the machines share them: 16,000 files need not be copied for each.
share_layers() {
  local layer
  mkdir "$1/layers"
  for layer in "$1"/docker/overlay2/*/diff; do
    mv -T "$layer" "$1/layers/$(basename "${layer%/diff}")"
    ln -s "/var/lib/layers/$(basename "${layer%/diff}")" "$layer"
  done
}

# builder REGISTRY: a dockerd and a registry on this machine's network.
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
