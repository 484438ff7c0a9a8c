# shellcheck shell=bash
# images/build.sh, which builds the images of a cluster in dependency order.
import common/messages common/pins common/project docker/client docker/fetch docker/images
import images/builders images/built images/catalog images/checkout images/engine images/options images/progress
import images/provide images/publish images/secrets docker/receive

declare -gA is_image_needed=() # by name: the outdated images, their parents, and the builds to publish

# build_main ARG...
build_main() {
  local name
  load_project
  read_images
  ((${#images[@]} + ${#bases[@]} > 0)) ||
    die "$could_not_run" "$images_directory/build.d is missing; copy the whole generated directory"
  parse_build_options "$@"

  connect_to_engine
  if [[ -z $is_dry_build ]]; then
    settle_arrivals
  fi
  read_builds
  locate_builds
  plan_builds
  if [[ -z $only_outdated ]]; then # otherwise the builder pulls the ones that it needs
    pull_bases
  fi
  for name in "${image_names[@]}"; do
    process_image "$name"
  done

  if [[ -z $is_dry_build && ${#images[@]} != 0 ]]; then
    write_builds
  fi
  # herdc passes --outdated. It records the builds itself, and continues without the images that lack a pin.
  [[ -z $only_outdated ]] || return 0
  if [[ -n $has_written_builds ]]; then
    print_line "wrote $builds_file; run \`herdc lock --built\` to record the images in herd.lock"
  fi
  [[ -z ${missing_pins[*]-} ]] || exit "$failed"
}

# Finds the images that must be built and chooses their builders, so that no build starts unless all are possible.
plan_builds() {
  local name needed status=$converged
  for name in "${image_names[@]}"; do
    if ! select_image "$name" "$engine_architecture" || lacks_pins "$name"; then
      continue
    fi
    find_checkout_digest
    if is_lock_current; then
      if is_unpublished && find_local_image "$locked_id"; then
        is_image_needed[$name]=yes
      fi
      continue
    fi

    for needed in "$name" "${selected_parents[@]}"; do
      is_image_needed[$needed]=yes
    done
    if ! has_current_build; then
      choose_builder || status=$could_not_run
      require_build_secrets || status=$could_not_run
    fi
  done
  ((status == converged)) || exit "$status"
}

# Pulls the missing third-party images. They are pinned by digest, so their contents cannot change.
pull_bases() {
  local row base
  for row in "${bases[@]}"; do
    base=${row#* }
    if [[ ${row%% *} != "$engine_architecture" ]] || find_local_image "$base"; then
      continue
    fi

    print_line "$base: pull"
    report_build_step "$base" pull
    [[ -z $is_dry_build ]] || continue
    receive_images fetch with_login "${base%%/*}" docker_quiet pull "$base" ||
      die "$failed" "failed to pull $base (see Docker's error above)"
    report_build_done "$base" "$base"
  done
}

# process_image NAME: provides an image, and pushes or saves it if the options say so.
process_image() {
  local name=$1
  if ! select_image "$name" "$engine_architecture"; then
    log "skip: it is for ${architectures[*]}, and this engine is $engine_architecture;" \
      "set DOCKER_HOST to such an engine"
    return 0
  fi
  require_pins "$name" || return 0
  if [[ -n $only_outdated && -z ${is_image_needed[$name]-} ]]; then
    if [[ ${built_id[$selected_key]-} != "$locked_id" ]]; then
      drop_build "$selected_key" # another build of the same sources would contradict herd.lock
    fi
    return 0
  fi

  provide_image
  if [[ -n $wants_push ]]; then
    push_image "$provided_engine_id" "$provided_build_tag"
  fi
  if is_bundle_wanted "$name"; then
    bundle_image "$provided_id"
  fi
  report_build_done "$name" "$provided_engine_id"
}
