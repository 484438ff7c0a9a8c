# shellcheck shell=bash
# Building the selected image. Whichever builder runs, the image ends up in the Docker engine.
#
# A build uses a temporary directory, WORK, with the Dockerfile, a copy of the context in context/, and the file `id`,
# which receives the ID of the image.
import common/capture common/lists common/logins common/messages common/project
import docker/answers docker/client docker/fetch docker/images
import images/builders images/cache images/catalog images/checkout images/engine images/options images/permission
import images/secrets

# run_builder IS_TAG_FOREIGN: builds the image, and returns the engine's ID in REPLY. IS_TAG_FOREIGN is `yes` if its tag
# is on an image that this script has not built.
run_builder() {
  local is_tag_foreign=$1 work builder=legacy engine_id status=0
  work=$(mktemp -d) && work=$(realpath -- "$work") || return
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -rf -- ${work@Q}" EXIT
  fill_work_directory "$work" || return

  local -a arguments=("${image_flags[@]}" --label "org.herdc.built-for=$cluster" --tag "$selected_reference")
  if is_listed "$selected_name" "${rebuild[@]}"; then
    arguments+=(--no-cache)
  fi
  if [[ -n $build_network ]] && ! is_hermetic; then
    arguments+=("--network=$build_network")
  fi
  if [[ ${builder_of[$selected_name]} == buildah ]]; then
    builder=buildah
  elif has_buildkit; then
    builder=buildkit
  fi
  if [[ $builder != buildah ]]; then # with this flag, it would not print the images of its steps
    arguments+=(--iidfile "$work/id")
  fi
  await_permission || return
  pass_build_secrets arguments
  arguments+=(--file "$work/Dockerfile")

  forget_image "$selected_reference" # the builder moves the tag
  watch_build_cache "$builder"
  case $builder in
    buildah) build_with_buildah "$work" "${arguments[@]}" ;;
    buildkit) build_with_buildkit "$work" "${arguments[@]}" ;;
    legacy) build_with_legacy_builder "$work" "$is_tag_foreign" "${arguments[@]}" ;;
  esac 2>&1 | forward_log | cat -v | tee -- "$work/log" || status=$?
  trim_build_cache "$builder" "$work/log" "$status"
  ((status == 0)) || return "$status"

  find_built_image "$work" || return
  engine_id=$REPLY
  rm -rf -- "$work"
  if [[ -n $is_host_image ]]; then
    check_host_image "$engine_id"
  fi
  REPLY=$engine_id
}

# find_built_image WORK: returns the engine's ID in REPLY. If buildx has reported both digests of an image in the
# containerd store, that saves an export.
find_built_image() {
  local work=$1 metadata manifest
  local digest='": *"(sha256:[0-9a-f]{64})"'
  if [[ -s $work/metadata.json ]]; then
    metadata=$(<"$work/metadata.json")
    if [[ $metadata =~ \"containerimage\.digest$digest ]]; then
      manifest=${BASH_REMATCH[1]}
      if [[ $metadata =~ \"containerimage\.config\.digest$digest && ${BASH_REMATCH[1]} != "$manifest" ]]; then
        remember_configuration "$manifest" "${BASH_REMATCH[1]}"
      fi
      if find_local_image "$manifest"; then
        return 0
      fi
    fi
  fi
  expect_images "$(<"$work/id")" "$selected_reference"
  find_local_image "$(<"$work/id")"
}

# fill_work_directory WORK: the context is copied, because the file modes of a checkout depend on the umask and would
# become part of the image. The copy is hashed, so that an edit in the meantime cannot end up under the wrong digest.
fill_work_directory() {
  local work=$1 generated=$images_directory/$selected_name digest
  mkdir -m 0755 -- "$work/context" || return
  cp -- "$generated/Dockerfile" "$work/" || return
  if [[ -z $context ]]; then
    cp -R -- "$generated/." "$work/context/" || return
    chmod -R u=rwX,go=rX -- "$work/context" || return
  else
    digest=$(digest_context "$work/context") || return
    [[ $digest == "${checkout_digests[$selected_name]}" ]] ||
      die "$failed" "the context of image $selected_name changed during this run; run it again"
  fi

  # Ignored files were not copied, and the builder must not apply a second ignore file.
  printf '# Nothing is ignored.\n' >"$work/Dockerfile.dockerignore"
}

# build_with_buildkit WORK ARG...
build_with_buildkit() {
  local work=$1
  local -a arguments=("${@:2}")
  pull_private_bases "$work/Dockerfile"
  if [[ -n $has_containerd_store ]] && has_buildx; then
    arguments+=(--metadata-file "$work/metadata.json")
  fi
  # An attestation would give each build another digest in the containerd image store.
  DOCKER_BUILDKIT=1 BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build "${arguments[@]}" "$work/context"
}

# build_with_legacy_builder WORK IS_TAG_FOREIGN ARG...
build_with_legacy_builder() {
  local work=$1 is_tag_foreign=$2
  pull_private_bases "$work/Dockerfile"
  log "using Docker's legacy builder, because the docker-buildx plugin is not installed"
  if has_own_ignore_file; then
    rm -f -- "$work/context/.dockerignore" # this builder reads only the ignore file in the context
  fi
  # It can take a committed container for a cached step.
  DOCKER_BUILDKIT=0 docker build ${is_tag_foreign:+--no-cache} "${@:3}" "$work/context"
}

# pull_private_bases DOCKERFILE: the builder runs with the user's configuration, which has its plugins and proxies but
# not the cluster's logins. It reports a missing base itself, because the target may not need each one.
pull_private_bases() {
  local dockerfile=$1 base
  while read -r base; do
    print_docker_config "${HERD_SECRETS-}" "${base%%/*}" >/dev/null || continue
    if ! find_local_image "$base"; then
      with_login "${base%%/*}" docker_quiet pull "$base" </dev/null || true
    fi
  done < <(grep -oE '[^[:space:]=,]+@sha256:[0-9a-f]{64}' "$dockerfile")
}

# build_with_buildah WORK ARG...: buildah has an image store of its own, so the parents are copied there, and the result
# is copied back.
build_with_buildah() {
  local work=$1 parent id
  for parent in "${selected_parents[@]}"; do
    docker save --output "$work/parent.tar" "${reference_of[$parent]}" || return
    buildah_archive pull --quiet "docker-archive:$work/parent.tar" >/dev/null || return
  done

  # The OCI format cannot store HEALTHCHECK and SHELL.
  with_login '' buildah build --format docker --layers --pull=missing --ignorefile "$work/Dockerfile.dockerignore" \
    "${@:2}" "$work/context" | tee -- "$work/output" || return
  id=$(tail -n 1 -- "$work/output") || return
  echo "sha256:$id" >"$work/id" || return
  buildah_archive push --quiet "sha256:$id" "docker-archive:$work/image.tar:$selected_reference" || return
  docker_quiet load --input "$work/image.tar"
}

# buildah_archive ARG...: archives need no credentials, but buildah fails if $DOCKER_CONFIG has no config.json.
buildah_archive() { env -u DOCKER_CONFIG buildah "$@"; }

# check_host_image ENGINE_ID: exits unless the image can be installed on hosts. See stdlib/host/image/std/herd-image.sh.
check_host_image() {
  local engine_id=$1 problems problem status=0
  problems=$(
    container_message 600 run --rm --network none --user 0:0 --entrypoint /usr/local/sbin/herd-image "$engine_id" check
  ) || status=$?
  if ((status == 0)); then
    return 0
  elif ((status == 127)); then
    problems='it lacks the kernel, the init, the boot loaders and the installer of std.host.image;'
    problems+=' build it on that image'
  fi

  docker_quiet image rm "$selected_reference" || true
  log_error "image $selected_name cannot be the operating system of a host:"
  while read -r problem; do
    print_line "  | $problem" >&2
  done <<<"$problems"
  exit "$failed"
}
