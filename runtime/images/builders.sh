# shellcheck shell=bash
# Choosing a builder for an image: Docker, with BuildKit if it is available, or buildah.
import common/messages docker/client images/catalog images/options

declare -gA builder_of=()       # by the name of each image that must be built
declare -gA builder_versions=() # the results of builder_version
buildkit_support=''             # `built-in`, `plugin` or `absent`, once has_buildkit has run
builder_blockers=()             # why the builders that were checked cannot build the selected image

# Since version 23, the Docker client needs a plugin to use BuildKit. Some distributions do not install it.
has_buildkit() {
  if [[ -z $buildkit_support ]]; then
    buildkit_support=absent
    if is_older "$(docker_client_version)" 23; then
      buildkit_support=built-in
    elif docker buildx version &>/dev/null; then
      buildkit_support=plugin
    fi
  fi
  [[ $buildkit_support != absent ]]
}

has_buildx() { has_buildkit && [[ $buildkit_support == plugin ]]; }

# builder_version docker|buildah: returns the version in REPLY. Fails if buildah is not installed.
builder_version() {
  local builder=$1 output version
  if [[ -z ${builder_versions[$builder]-} ]]; then
    if [[ $builder == docker ]]; then
      version=$(docker_version) || true
    else
      output=$(buildah --version 2>/dev/null) || return 1
      read -r _ _ version _ <<<"$output" # "buildah version 1.28.2 (...)"
    fi
    builder_versions[$builder]=$version
  fi
  REPLY=${builder_versions[$builder]}
}

# Records the first builder that can build the selected image. Fails, and logs why, if none can.
choose_builder() {
  local builder earlier blocker
  builder_blockers=()
  for builder in "${allowed_builders[@]}"; do
    earlier=${#builder_blockers[@]}
    case $builder in
      docker) check_docker_builder ;;
      buildah) check_buildah ;;
    esac
    ((${#builder_blockers[@]} == earlier)) || continue

    builder_of[$selected_name]=$builder
    if ((earlier > 0)); then
      log "using $builder: ${builder_blockers[0]}"
    fi
    return 0
  done

  log_error "no installed builder can build image $selected_name:"
  for blocker in "${builder_blockers[@]}"; do
    print_line "  | $blocker" >&2
  done
  return 1
}

# The next three functions add to `builder_blockers`.

check_docker_builder() {
  ((${#features[@]} > 0)) || return 0
  if ! has_buildkit; then
    builder_blockers+=("${features[0]} requires BuildKit, but the docker-buildx plugin is not installed")
  fi
  builder_version docker
  check_features docker "$REPLY"
}

check_buildah() {
  if ! builder_version buildah; then
    builder_blockers+=('buildah is not installed')
    return 0
  fi
  check_features buildah "$REPLY"
  if [[ ${BUILDAH_ISOLATION-} == chroot ]] && is_hermetic; then
    builder_blockers+=('a hermetic build needs a network namespace, which BUILDAH_ISOLATION=chroot does not create')
  fi
}

# check_features BUILDER VERSION
check_features() {
  local builder=$1 version=$2 i feature minimum
  for ((i = 0; i < ${#features[@]}; i += 3)); do
    feature=${features[i]}
    case $builder in
      docker) minimum=${features[i + 1]} ;;
      buildah) minimum=${features[i + 2]} ;;
    esac

    if [[ $minimum == none ]]; then
      builder_blockers+=("$feature is not supported by $builder")
    elif is_older "$version" "$minimum"; then
      builder_blockers+=("$feature requires $builder $minimum or later, but $version is installed")
    fi
  done
}
