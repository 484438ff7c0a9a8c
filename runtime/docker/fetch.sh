# shellcheck shell=bash
# Fetching images. An image that herd.lock records is looked up by ID: locally, then in the registry by digest, then in
# its bundle. An image that is not recorded yet is looked up by tag, and only locally.
import common/logins common/messages common/waiting docker/bundles docker/images docker/receive

declare -gA fetch_failure=() # why the `registry` and the `bundle` could not provide the last image

# fetch_image REFERENCE ID DIGEST ARCHITECTURE: makes an image available locally, and returns the engine's ID in REPLY.
# ID and DIGEST may be empty. Logs an error if it fails.
fetch_image() {
  local reference=$1 id=$2 digest=$3 image_architecture=$4
  settle_arrivals
  find_local_image "$reference" "$id" "$digest" ||
    pull_image "$reference" "$id" "$digest" ||
    load_image "$reference" "$id" "$image_architecture" ||
    log_missing_image "$reference" "$id"
}

# plan_image REFERENCE ID DIGEST ARCHITECTURE: logs what fetch_image would do. REPLY is empty unless the image is
# already there. Only tests that the registry accepts a TCP connection.
plan_image() {
  local reference=$1 id=$2 digest=$3 name bundle
  if find_local_image "$reference" "$id" "$digest"; then
    return 0
  fi

  bundle=$(bundle_of "$reference" "$id" "$4")
  if name=$(name_in_registry "$reference" "$digest") && registry_is_reachable "$name"; then
    log "image: pull $name"
  elif check_bundle "$bundle" "$id"; then
    log "image: load $bundle"
  else
    fetch_failure[registry]=${name:-no digest in herd.lock}${name:+ is unreachable}
    log_missing_image "$reference" "$id"
    return 1
  fi
  REPLY=''
}

# log_missing_image REFERENCE ID: logs why an image is unavailable, and fails.
log_missing_image() {
  local reference=$1 id=$2
  log_error "image $reference${id:+ ($id)} not found locally, in the registry or in a bundle:"
  print_line "  | local: not found" >&2
  print_line "  | registry: ${fetch_failure[registry]}" >&2
  print_line "  | bundle: ${fetch_failure[bundle]}" >&2
  if [[ -z $is_run_by_herdc ]]; then # herdc sends the image itself
    log_error "run \`herdc build --images\`, and copy the generated directory to this host, with images/bundle"
  fi
  return 1
}

# --- Registries ---

# with_login REGISTRY COMMAND...: runs a command with the cluster's login for a registry, or for all if it is empty.
# Without its password in $HERD_SECRETS, the user's credentials apply. `docker login` would leave the password on this
# machine.
with_login() (
  local login configuration contexts=${DOCKER_CONFIG:-~/.docker}/contexts
  if ! login=$(print_docker_config "${HERD_SECRETS-}" ${1:+"$1"}); then
    "${@:2}"
    exit
  fi

  configuration=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || exit
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf -- ${configuration@Q}" EXIT
  trap 'exit 143' HUP INT TERM
  printf %s "$login" >"$configuration/config.json" || exit
  if [[ -z ${DOCKER_HOST-} && -d $contexts ]]; then # the context selects the engine
    ln -s -- "$(realpath -- "$contexts")" "$configuration/" || exit
    DOCKER_CONTEXT=$(docker context inspect --format '{{.Name}}') && export DOCKER_CONTEXT
  fi
  DOCKER_CONFIG=$configuration "${@:2}"
)

# registry_is_reachable REFERENCE
registry_is_reachable() {
  local registry=${1%%/*} port=443
  if [[ $registry == *:* ]]; then
    port=${registry##*:}
  fi
  accepts_connection 3 "${registry%:*}" "$port"
}

# pull_image REFERENCE ID DIGEST: returns the engine's ID in REPLY.
pull_image() {
  local reference=$1 id=$2 digest=$3 name error status=0
  if ! name=$(name_in_registry "$reference" "$digest"); then
    fetch_failure[registry]='no digest in herd.lock'
    return 1
  fi

  log "image: pull $name"
  show_activity "pulling image $reference"
  error=$(receive_images fetch with_login "${name%%/*}" docker pull --quiet "$name" 2>&1 >/dev/null) || status=$?
  end_activity
  if ((status != 0)); then
    fetch_failure[registry]="$name: ${error##*$'\n'}"
    return 1
  elif ! find_local_image "$name"; then
    fetch_failure[registry]="$name was pulled, but Docker cannot find it"
    return 1
  elif ! find_verified_image "$name" "$id"; then
    fetch_failure[registry]="$name is not image $id, which herd.lock records"
    return 1
  fi
}

# --- Bundles ---

# check_bundle FILE ID: tests whether a bundle contains this image and matches its checksum.
check_bundle() {
  local file=$1 id=$2
  if [[ -z $id ]]; then
    fetch_failure[bundle]='no ID in herd.lock'
  elif ! bundled_image "$file"; then
    fetch_failure[bundle]="$file or its .sha256 file not found"
  elif [[ $REPLY != "$id" ]]; then
    fetch_failure[bundle]="$file contains a different image, $REPLY"
  elif ! is_bundle_intact "$file"; then
    fetch_failure[bundle]="$file is corrupt: its checksum does not match $file.sha256"
  else
    return 0
  fi
  return 1
}

# load_image REFERENCE ID ARCHITECTURE: returns the engine's ID in REPLY.
load_image() {
  local reference=$1 id=$2 file output name
  file=$(bundle_of "$reference" "$id" "$3")
  check_bundle "$file" "$id" || return 1

  log "image: load $file"
  forget_image "$reference" # loading moves the tag
  if ! output=$(receive_images fetch docker load --input "$file" 2>&1); then
    fetch_failure[bundle]="failed to load $file: ${output##*$'\n'}"
    return 1
  fi

  # An archive can also move the tag of another image, which this script may have verified already.
  while read -r name; do
    forget_image "$name"
    if ! find_verified_image "$name" "$id"; then
      fetch_failure[bundle]="$file contains $name, which is not image $id"
      return 1
    fi
  done < <(sed -n 's/^Loaded image: //p' <<<"$output")
  if ! find_local_image "$id"; then
    fetch_failure[bundle]="loading $file did not produce image $id"
    return 1
  fi
}
