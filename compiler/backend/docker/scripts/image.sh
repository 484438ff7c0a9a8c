# shellcheck shell=bash
# --- Fetching images ---
#
# Tags are mutable, so an image that herd.lock records is looked up by ID: locally, then in the registry by digest, then
# in its bundle. An image that is not recorded yet is looked up by tag, locally and in its bundle.

bundles=$(realpath --canonicalize-missing --no-symlinks -- "$(dirname -- "${BASH_SOURCE[0]}")/../images/bundle")
found_id='' # ID of the most recently found image
tried=()    # each source that was tried, and why it failed

id_of_image() { docker image inspect --format '{{.Id}}' "$1" 2>/dev/null; }

# Looks up a local image and sets `found_id`. A match by digest is accepted with any ID, because Docker's containerd
# image store and its classic store assign different IDs.
find_local_image() { # REFERENCE [ID [DIGEST]]
  found_id=''
  cached "image ${2:-$1}" id_of_image "${2:-$1}" ||
    { [[ -n ${3-} ]] && answer=$(id_of_image "$(name_in_registry "$1" "$3")"); } || return 1
  found_id=$answer
}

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
  if ! reason=$(docker pull --quiet "$name" 2>&1 >/dev/null); then
    tried+=("registry: $name: ${reason##*$'\n'}")
    return 1
  fi
  find_local_image "$name" || { tried+=("registry: $name was pulled, but Docker cannot find it") && return 1; }
}

# --- Bundles ---
#
# images/bundle/IMAGE.tar is the output of `docker save`. IMAGE.tar.sha256 identifies the image and has the checksum.

bundle_of() { # REFERENCE
  local name=${1##*/}
  printf '%s/%s.tar' "$bundles" "${name%%[:@]*}"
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
