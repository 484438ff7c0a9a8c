# shellcheck shell=bash
# --- Fetching images ---
#
# Tags are mutable, so an image that herd.lock records is looked up by ID: locally, then in the registry by digest, then
# in its bundle. An image that is not recorded yet is looked up by tag, locally and in its bundle.

bundles=$(realpath --canonicalize-missing --no-symlinks -- "$(dirname -- "${BASH_SOURCE[0]}")/../images/bundle")
found_id='' # ID of the most recently found image
tried=()    # each source that was tried, and why it failed

id_of_image() { docker image inspect --format '{{.Id}}' "$1" 2>/dev/null; }

# Sets `found_id` to the engine's ID of a local image. An image that was pulled by its digest is accepted with any ID.
find_local_image() { # REFERENCE [ID [DIGEST]]
  found_id=''
  cached "image ${2:-$1}" id_of_image "${2:-$1}" ||
    { [[ -n ${3-} ]] && answer=$(id_of_image "$(name_in_registry "$1" "$3")"); } ||
    find_by_configuration "${2:-$1}" || return 1
  found_id=$answer
}

# --- Image stores ---
#
# herd.lock identifies an image by the digest of its configuration, which is its ID in Docker's classic image store. The
# IDs of the containerd image store are digests of manifests, which differ with the way that the image has taken.

uses_containerd_store() { cached store docker info --format '{{.DriverStatus}}' && [[ $answer == *io.containerd.snapshotter* ]]; }

# Prints the digest of the configuration of a local image. That takes a whole export, so the results are kept.
configuration_of() { # ENGINE_ID
  local file=${XDG_CACHE_HOME:-~/.cache}/herdc/image-ids/${1#*:} text
  uses_containerd_store || { echo "$1" && return; }
  ((EUID != 0)) || file=/var/cache/herd/image-ids/${1#*:}
  if ! read -r text 2>/dev/null <"$file"; then
    text=$(docker save "$1" | tar -xO manifest.json) && [[ $text =~ \"Config\":\"blobs/sha256/([0-9a-f]{64})\" ]] || return 1
    text=sha256:${BASH_REMATCH[1]}
    { mkdir -p -- "${file%/*}" && echo "$text" >"$file"; } 2>/dev/null || true
  fi
  echo "$text"
}

# Sets `answer` to the engine's ID of an image that images/build.sh has built.
find_by_configuration() { # ID
  local candidate
  [[ $1 == sha256:* ]] && uses_containerd_store || return 1
  cached built docker image ls --all --quiet --no-trunc --filter label=org.herdc.built-for || return 1
  for candidate in $answer; do
    [[ $(configuration_of "$candidate" 2>/dev/null) != "$1" ]] || { answer=$candidate && return 0; }
  done
  return 1
}

# --- Sources ---

# get_image REFERENCE ID DIGEST: makes the image available locally and sets `found_id`. ID and DIGEST may be empty.
get_image() {
  ! find_local_image "$@" || return 0
  tried=("local: not found")
  pull_image "$@" || load_image "$@" || report_missing_image "$@"
}

# plan_image REFERENCE ID DIGEST: prints what get_image would do. Only tests that the registry accepts a TCP connection.
plan_image() {
  local name
  ! find_local_image "$@" || return 0
  tried=("local: not found")
  if name=$(name_in_registry "$1" "$3") && registry_is_reachable "$name"; then
    log "image: pull $name"
    return
  fi
  tried+=("registry: ${name:-no digest in herd.lock}${name:+ is unreachable}")
  if check_bundle "$1" "$2"; then
    log "image: load $(bundle_of "$1")"
    return
  fi
  report_missing_image "$@"
}

report_missing_image() {
  local place
  log_error "image $1${2:+ ($2)} not found locally, in the registry or in a bundle:"
  for place in "${tried[@]}"; do
    print_line "  | $place" >&2
  done
  log_error "on the build host, run images/build.sh --push and \`herdc lock --built\`, or run images/build.sh --bundle and copy images/bundle to this host"
  return 1
}

# --- Registry ---

# Prints the reference to pull, pinned by digest. Fails if no digest is known.
name_in_registry() { # REFERENCE DIGEST
  case $1 in
    *@sha256:*) printf '%s' "$1" ;;
    *) [[ -n $2 ]] && printf '%s@%s' "${1%:*}" "$2" ;;
  esac
}

# with_login REGISTRY COMMAND...: runs a command with the cluster's login for a registry, or for all if it is empty.
# Without its password in $HERD_SECRETS, the user's credentials apply. `docker login` would leave the password on this machine.
with_login() (
  login=$(print_docker_config "${HERD_SECRETS-}" ${1:+"$1"}) || {
    "${@:2}"
    exit
  }
  configuration=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || exit
  trap 'rm -rf -- "$configuration"' EXIT
  trap 'exit 143' HUP INT TERM
  printf %s "$login" >"$configuration/config.json" || exit
  if [[ -z ${DOCKER_HOST-} && -d ${DOCKER_CONFIG:-~/.docker}/contexts ]]; then # the context selects the engine
    ln -s -- "$(realpath -- "${DOCKER_CONFIG:-~/.docker}/contexts")" "$configuration/" || exit
    DOCKER_CONTEXT=$(docker context inspect --format '{{.Name}}') && export DOCKER_CONTEXT
  fi
  DOCKER_CONFIG=$configuration "${@:2}"
)

registry_is_reachable() { # NAME
  local place=${1%%/*} port=443
  if [[ $place == *:* ]]; then port=${place##*:} place=${place%:*}; fi
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout 3 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$place" "$port" 2>/dev/null
}

pull_image() { # REFERENCE ID DIGEST
  local name reason
  if ! name=$(name_in_registry "$1" "$3"); then
    tried+=("registry: no digest in herd.lock")
    return 1
  fi
  log "image: pull $name"
  if ! reason=$(with_login "${name%%/*}" docker pull --quiet "$name" 2>&1 >/dev/null); then
    tried+=("registry: $name: ${reason##*$'\n'}")
    return 1
  fi
  find_local_image "$name" || { tried+=("registry: $name was pulled, but Docker cannot find it") && return 1; }
}

# --- Bundles ---
#
# images/bundle/IMAGE.tar or IMAGE@arm64.tar is the output of `docker save`. Its .sha256 file identifies the image and has the checksum.

# Prints what is appended to the name of a build, unless it is for amd64.
architecture_suffix() { [[ $architecture == amd64 ]] || printf %s "$1$architecture"; } # SEPARATOR

bundle_of() { # REFERENCE
  local name=${1##*/}
  printf '%s/%s.tar' "$bundles" "${name%%[:@]*}$(architecture_suffix @)"
}

# Contents of the .sha256 file: the image's ID and reference, and the archive's checksum.
bundled_id='' bundled_reference='' bundled_digest=''

read_bundle() { # FILE
  bundled_id='' bundled_reference='' bundled_digest=''
  [[ -r $1 && -r $1.sha256 ]] || return 1
  { read -r _ bundled_id bundled_reference && read -r bundled_digest _; } <"$1.sha256"
}

checksum_matches() { [[ $(sha256sum <"$1") == "$bundled_digest  -" ]]; } # FILE

# Tests whether the bundle contains this image and matches its checksum.
check_bundle() { # REFERENCE ID
  local file
  file=$(bundle_of "$1")
  if ! read_bundle "$file"; then
    tried+=("bundle: $file or its .sha256 file not found")
  elif [[ ${2:-$1} != "$bundled_id" && ${2:-$1} != "$bundled_reference" ]]; then
    tried+=("bundle: $file contains a different image, $bundled_reference ($bundled_id)")
  elif ! checksum_matches "$file"; then
    tried+=("bundle: $file is corrupt: its checksum does not match $file.sha256")
  else
    return 0
  fi
  return 1
}

load_image() { # REFERENCE ID
  local file
  check_bundle "$1" "$2" || return 1
  file=$(bundle_of "$1")
  log "image: load $file"
  if ! docker_quiet load --input "$file"; then
    tried+=("bundle: failed to load $file")
  elif ! find_local_image "$bundled_id"; then
    tried+=("bundle: loading $file did not produce image $bundled_id")
  else
    return 0
  fi
  return 1
}
