# shellcheck shell=bash
# Finding images in the local engine.
#
# herd.lock identifies an image by the digest of its configuration, which is its ID in Docker's classic image store. The
# IDs of the containerd image store are digests of manifests, which depend on how the image was transferred.
import common/paths docker/arrivals docker/client

declare -gA image_named=() # the engine's ID for each reference or ID that has been found

# The facts about each image that has been found, as ${image_details[ID.FIELD]}. The fields are `user`, `env.NAME`,
# `label.NAME`, `has_check` if the image has a health check, `size` in bytes, `volumes` with a line for each, and
# `digests`, which has "REPOSITORY@DIGEST " for each registry that it was pulled from or pushed to.
declare -gA image_details=()

# inspect_images NAME...: adds images to the tables with one call. Fails, and adds none, if one is missing.
inspect_images() {
  local template details field value id='' status=0
  template=${runtime_files['docker/image.template']}
  details=$(exec timeout 60 docker image inspect --format "$template" "$@" 2>&1 </dev/null) || status=$?
  if ((status == 124)); then
    die_without_docker
  elif [[ $details == *'No such image: '* ]]; then
    note_docker_response
  fi
  ((status == 0)) || return 1

  while read -r field value; do
    case $field in
      id) # Docker prints the images in the order of the arguments.
        id=$value
        image_named[$1]=$id
        image_named[$id]=$id
        shift
        ;;
      env) url_decode "$value" && image_details[$id.env.${REPLY%%=*}]=${REPLY#*=} ;;
      label) url_decode "${value#*,}" && image_details[$id.label.${value%%,*}]=$REPLY ;;
      digests | has_check | size | user | volumes) url_decode "$value" && image_details[$id.$field]=$REPLY ;;
    esac
  done <<<"$details"
}

# expect_images NAME...: looks up several images with one call, as they usually all exist. Otherwise image_id_of asks
# for each one later. Ignores an empty NAME.
expect_images() {
  local name
  local -a unknown=()
  for name in "$@"; do
    if [[ -n $name && -z ${image_named[$name]-} ]]; then
      unknown+=("$name")
    fi
  done
  if ((${#unknown[@]} > 1)); then
    inspect_images "${unknown[@]}" || true
  fi
}

# image_id_of NAME: returns the engine's ID of an image in REPLY. Fails if there is no such image, and exits if Docker
# does not respond.
image_id_of() {
  local name=$1
  if [[ -z ${image_named[$name]-} ]] && ! inspect_images "$name"; then
    require_docker
    return 1
  fi
  REPLY=${image_named[$name]}
}

# forget_image NAME: drops a reference from the table, after a command that may have moved or removed it.
forget_image() { image_named[$1]=''; }

# Does the same for all references and IDs, because any image may have been removed.
forget_image_names() { image_named=(); }

# tag_image ID REFERENCE
tag_image() {
  local id=$1 reference=$2
  docker_quiet tag "$id" "$reference" || return
  image_named[$reference]=$id
}

# name_in_registry REFERENCE DIGEST: prints the reference to pull, pinned by digest. Fails if no digest is known.
name_in_registry() {
  local reference=$1 digest=$2
  if [[ $reference == *@sha256:* ]]; then
    printf '%s' "$reference"
  elif [[ -n $digest ]]; then
    printf '%s@%s' "${reference%:*}" "$digest"
  else
    return 1
  fi
}

# find_local_image REFERENCE [ID [DIGEST]]: returns the engine's ID in REPLY. Tags are mutable, so REFERENCE counts only
# if herd.lock records no ID. DIGEST only helps to find the image, which must have that ID too. An image
# that a power failure may have damaged counts as missing.
find_local_image() { find_in_engine "$@" && ! may_be_damaged image "$REPLY"; }

# find_in_engine REFERENCE [ID [DIGEST]]: does the same for any image.
find_in_engine() {
  local reference=$1 id=${2-} digest=${3-}
  if image_id_of "${id:-$reference}"; then
    return 0
  elif [[ -n $digest ]] && find_verified_image "$(name_in_registry "$reference" "$digest")" "$id"; then
    return 0
  fi
  find_by_configuration "${id:-$reference}"
}

# find_verified_image NAME ID: returns the engine's ID in REPLY. Fails unless the image has ID, if that is not empty.
find_verified_image() {
  local name=$1 id=$2
  image_id_of "$name" || return 1
  [[ -z $id || $REPLY == "$id" || $(configuration_of "$REPLY") == "$id" ]]
}

# --- The containerd image store ---

uses_containerd_store() { docker_setting DriverStatus && [[ $REPLY == *io.containerd.snapshotter* ]]; }

# configuration_of ENGINE_ID: prints the digest of the configuration of a local image. In the containerd store that
# takes a whole export, so the results are kept in files.
configuration_of() {
  local id=$1 digest manifest REPLY
  if ! uses_containerd_store; then
    echo "$id"
    return 0
  fi

  configuration_file "$id"
  if ! read -r digest 2>/dev/null <"$REPLY"; then
    manifest=$(docker save "$id" | tar -xO manifest.json) || return 1
    [[ $manifest =~ \"Config\":\"blobs/sha256/([0-9a-f]{64})\" ]] || return 1
    digest=sha256:${BASH_REMATCH[1]}
    remember_configuration "$id" "$digest"
  fi
  echo "$digest"
}

# remember_configuration ENGINE_ID DIGEST: stores a result for configuration_of, if it can.
remember_configuration() {
  local id=$1 digest=$2 REPLY
  configuration_file "$id"
  { mkdir -p -- "${REPLY%/*}" && echo "$digest" >"$REPLY"; } 2>/dev/null || true
}

# configuration_file ENGINE_ID: returns the path of that result in REPLY.
configuration_file() {
  local id=$1
  REPLY=${XDG_CACHE_HOME:-~/.cache}/herdc/image-ids/${id#*:}
  if ((EUID == 0)); then
    REPLY=${path_of[image_ids]}/${id#*:}
  fi
}

# find_by_configuration ID: returns in REPLY the engine's ID of an image that images/build.sh has built.
find_by_configuration() {
  local id=$1 candidates candidate
  [[ $id == sha256:* ]] && uses_containerd_store || return 1
  candidates=$(docker image ls --all --quiet --no-trunc --filter label=org.herdc.built-for) || return 1
  for candidate in $candidates; do
    if [[ $(configuration_of "$candidate" 2>/dev/null) == "$id" ]] && image_id_of "$candidate"; then
      image_named[$id]=$REPLY
      return 0
    fi
  done
  return 1
}
