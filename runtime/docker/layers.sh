# shellcheck shell=bash
# Removing the layers that an interrupted pull, load or build has left without an image. Docker would reuse them for
# the next image, but has no command that removes them.
#
# The classic image store has a directory for each layer, which is named after its chain ID. Its file `diff` has the
# digest of the layer, and `parent` the chain ID of the one below. Source: layer/filestore.go in moby.
import docker/client

# list_layers ARRAY_NAME: fills an array with the directories of the layers. The containerd image store has none.
list_layers() {
  local -n layer_directories=$1
  local directory
  layer_directories=()
  docker_setting DockerRootDir || return
  for directory in "$REPLY"/image/*/layerdb/sha256/*; do
    if [[ -d $directory ]]; then
      layer_directories+=("$directory")
    fi
  done
}

# release_layer DIRECTORY: removes a layer and those below it, as far as no image or container uses them. Docker does
# that when it removes an image, so this loads an image that consists of the layer. Its archive needs no layer files,
# because Docker skips those that it has. Does nothing for a layer whose metadata Docker cannot have read.
release_layer() (
  local directory=$1 digest digests='' files='' parent archive id
  while true; do
    [[ -s $directory/diff ]] || return 0
    digest=$(<"$directory/diff")
    digests="\"$digest\"${digests:+,}$digests"
    files+="${files:+,}\"none\""
    [[ -e $directory/parent ]] || break
    parent=$(<"$directory/parent")
    directory=${directory%/*}/${parent#sha256:}
  done

  archive=$(mktemp -d) || return
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf -- ${archive@Q}" EXIT
  printf '{"os":"linux","rootfs":{"type":"layers","diff_ids":[%s]}}' "$digests" >"$archive/config.json" || return
  printf '[{"Config":"config.json","Layers":[%s]}]' "$files" >"$archive/manifest.json" || return
  id=$(sha256sum <"$archive/config.json") || return
  tar --create --directory="$archive" config.json manifest.json | docker_quiet load &&
    docker_quiet image rm "sha256:${id%% *}"
)

# Removes the unreferenced layers of the containerd image store. Each operation holds its layers through a lease that
# expires after hours. Source: "Garbage collection" in the documentation of containerd.
release_leases() {
  local address=/var/run/docker/containerd/containerd.sock listing # that of a containerd which dockerd has started
  local -a leases client
  if [[ ! -S $address ]]; then
    address=/run/containerd/containerd.sock
  fi
  client=(ctr --address "$address" --namespace moby leases)
  listing=$("${client[@]}" list --quiet 'labels."containerd.io/gc.expire"') || return
  [[ -n $listing ]] || return 0
  mapfile -t leases <<<"$listing"
  "${client[@]}" delete --sync "${leases[@]}" >/dev/null
}
