# shellcheck shell=bash
# --- Builders ---
#
# An image is built by Docker, with BuildKit if it is available, or by buildah. Either way it ends up in the Docker engine.

builders=(docker buildah) # in order of preference
declare -A builder_of=()  # by directory, for the images that must be built

is_hermetic() { [[ ${image_flags[0]-} == --network=none ]]; }

is_older() { ! printf '%s\n' "$2" "$1" | sort --check=quiet --version-sort; } # VERSION MINIMUM

# Since version 23, the Docker client needs a plugin to use BuildKit. Some distributions do not install it.
has_buildkit() { is_older "$(docker version --format '{{.Client.Version}}')" 23 || docker buildx version &>/dev/null; }

# Fails, and prints one line for each reason, if a builder cannot build the current image.
check_builder() { # BUILDER
  local version minimum i status=0
  if [[ $1 == buildah ]]; then
    version=$(buildah --version 2>/dev/null) || { echo 'buildah is not installed' && return 1; }
    read -r _ _ version _ <<<"$version"
  elif ((${#features[@]} > 0)); then
    version=$(docker_version)
    has_buildkit || { echo "${features[0]} requires BuildKit, but the docker-buildx plugin is not installed" && status=1; }
  fi
  for ((i = 0; i < ${#features[@]}; i += 3)); do
    minimum=${features[i + 1]}
    [[ $1 == docker ]] || minimum=${features[i + 2]}
    if [[ $minimum == none ]]; then
      printf '%s is not supported by %s\n' "${features[i]}" "$1" && status=1
    elif is_older "$version" "$minimum"; then
      printf '%s requires %s %s or later, but %s is installed\n' "${features[i]}" "$1" "$minimum" "$version" && status=1
    fi
  done
  if [[ $1 == buildah && ${BUILDAH_ISOLATION-} == chroot ]] && is_hermetic; then
    echo 'a hermetic build needs a network namespace, which BUILDAH_ISOLATION=chroot does not create' && status=1
  fi
  return "$status"
}

# Records the first builder that can build the current image, or reports why none can.
choose_builder() {
  local builder reason reasons=''
  for builder in "${builders[@]}"; do
    if reason=$(check_builder "$builder"); then
      builder_of[$directory]=$builder
      [[ -z $reasons ]] || log "using $builder: ${reasons%%$'\n'*}"
      return 0
    fi
    reasons+=$reason$'\n'
  done
  log_error "no installed builder can build image $directory:"
  while read -r reason; do print_line "  | $reason" >&2; done <<<"${reasons%$'\n'}"
  return 1
}

# Archives need no credentials, but buildah fails if $DOCKER_CONFIG has no config.json.
buildah_archive() { env -u DOCKER_CONFIG buildah "$@"; }

# The builder runs with the user's configuration, which has its plugins and proxies but not the cluster's logins. It
# reports a missing base itself, because the target may not need each one.
pull_private_bases() {
  local name
  while read -r name; do
    print_docker_config "${HERD_SECRETS-}" "${name%%/*}" >/dev/null || continue
    find_local_image "$name" || with_login "${name%%/*}" docker_quiet pull "$name" </dev/null || true
  done < <(grep -oE '[^[:space:]=,]+@sha256:[0-9a-f]{64}' "$work/Dockerfile")
}

# The next two functions build $work/context with the given flags, and write the image ID to $work/id.

build_with_docker() {
  pull_private_bases
  if has_buildkit; then # an attestation would give each build another digest in the containerd image store
    DOCKER_BUILDKIT=1 BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build "$@" "$work/context"
    return
  fi
  log "using Docker's legacy builder, because the docker-buildx plugin is not installed"
  # It can take a committed container for a cached step, and it reads only the ignore file in the context.
  [[ -z $is_tag_foreign ]] || set -- --no-cache "$@"
  [[ -z $context || ! -e $project/$source_dockerfile.dockerignore ]] || rm -f -- "$work/context/.dockerignore"
  DOCKER_BUILDKIT=0 docker build "$@" "$work/context"
}

build_with_buildah() {
  local parent
  for parent in "${parents[@]}"; do
    docker save --output "$work/parent.tar" "${references[$parent]}" &&
      buildah_archive pull --quiet "docker-archive:$work/parent.tar" >/dev/null || return
  done
  # The OCI format cannot store HEALTHCHECK and SHELL.
  with_login '' buildah build --format docker --layers --pull=missing --ignorefile "$work/Dockerfile.dockerignore" "$@" "$work/context" &&
    buildah_archive push --quiet "$(<"$work/id")" "docker-archive:$work/image.tar:$reference" &&
    docker_quiet load --input "$work/image.tar"
}

# build [FLAG]: builds the current image and sets `found_id` to the ID that the builder reports.
build() {
  local work copied
  local -a flags=("${image_flags[@]}" --label "org.herdc.built-for=$cluster" --tag "$reference" "$@")
  is_hermetic || flags+=(${network:+"--network=$network"})
  work=$(mktemp -d) && work=$(realpath -- "$work") || return
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf -- ${work@Q}" EXIT
  # The context is copied, because the file modes of a checkout depend on the umask and would become part of the image.
  mkdir -m 0755 -- "$work/context" && cp -- "$images_directory/$directory/Dockerfile" "$work/" || return
  if [[ -z $context ]]; then
    cp -R -- "$images_directory/$directory/." "$work/context/" && chmod -R u=rwX,go=rX -- "$work/context" || return
  else
    copied=$(digest_context "$work/context") || return
    [[ $copied == "$checkout_digest" ]] || die "$failed" "the context of image $directory changed during this run; run it again"
  fi
  # Ignored files were not copied, and the builder must not apply a second ignore file.
  printf '# Nothing is ignored.\n' >"$work/Dockerfile.dockerignore" || return
  "build_with_${builder_of[$directory]}" "${flags[@]}" --iidfile "$work/id" --file "$work/Dockerfile" 2>&1 | cat -v || return
  find_local_image "$(<"$work/id")" || return
  rm -rf -- "$work"
  [[ -z $is_host_image ]] || check_host_image
}

# Exits unless the image that was just built can be installed on hosts. See stdlib/host/image/herd-image.sh.
check_host_image() {
  local problems problem status=0
  problems=$(docker run --rm --network none --user 0:0 --entrypoint /usr/local/sbin/herd-image "$found_id" check 2>&1 </dev/null) || status=$?
  ((status != 0)) || return 0
  ((status != 127)) || problems='it lacks the kernel, the init, the boot loaders and the installer of std.host.image; build it on that image'
  docker_quiet image rm "$reference" || true
  log_error "image $directory cannot be the operating system of a host:"
  while read -r problem; do print_line "  | $problem" >&2; done <<<"$problems"
  exit "$failed"
}
