# shellcheck shell=bash
# The Docker engine that builds and stores the images. With DOCKER_HOST, it is on another machine.
import common/messages docker/client docker/images

engine_architecture=''  # may differ from that of this machine
architecture_tag=''     # the end of a tag that is specific to it: `-arm64`, or nothing for amd64
has_containerd_store='' # see docker/images.sh

connect_to_engine() {
  require_engine_field Arch
  engine_architecture=$REPLY
  if [[ $engine_architecture != amd64 ]]; then
    architecture_tag=-$engine_architecture
  fi

  # This also fills the cache of `docker info` for all subshells.
  if uses_containerd_store; then
    has_containerd_store=yes
  fi
}

# build_tag REFERENCE ID CHECKOUT_DIGEST: returns in REPLY the reference of one particular build. Editing a context in
# the checkout does not change REFERENCE, so each build of it gets a part of its ID.
build_tag() {
  local reference=$1 id=${2#sha256:} checkout_digest=$3
  REPLY=$reference${checkout_digest:+-${id:0:12}}$architecture_tag
}

# ensure_tag ENGINE_ID REFERENCE: tags an image unless it has the tag, or exits.
ensure_tag() {
  local engine_id=$1 reference=$2
  if image_id_of "$reference" && [[ $REPLY == "$engine_id" ]]; then
    return 0
  fi
  log "tag $engine_id as $reference"
  tag_image "$engine_id" "$reference" || die "$failed" "failed to tag $engine_id"
}

# registry_digest ENGINE_ID REFERENCE: returns in REPLY the digest of an inspected image in the repository of REFERENCE.
# It is empty if the engine knows none.
registry_digest() {
  local engine_id=$1 repository=${2%:*} name
  REPLY=''
  for name in ${image_details[$engine_id.digests]-}; do
    if [[ ${name%@*} == "$repository" || docker.io/${name%@*} == "$repository" ]]; then
      REPLY=${name##*@}
      return 0
    fi
  done
}
