# shellcheck shell=bash
# Making the selected image available in the engine: an up-to-date build is reused or fetched, and otherwise the image
# is built. Builds are looked up by ID only, because any user of the engine can move a tag.
import common/messages docker/fetch docker/images docker/receive
import images/built images/catalog images/checkout images/engine images/options images/permission images/progress
import images/run_builder

# The results of provide_image. In a dry run, the IDs may be empty.
provided_id=''        # the digest of the image's configuration, as in herd.lock
provided_engine_id='' # its ID in this engine
provided_build_tag='' # the reference of this particular build

# Tests whether herd.lock records a build of the present sources.
is_lock_current() { [[ -n $locked_id && $locked_context == "${checkout_digests[$selected_name]}" ]]; }

# Returns in REPLY the ID of the build of the present sources in built.json. Fails if there is none.
find_current_build() {
  REPLY=${built_id[$selected_key]-}
  [[ -n $REPLY && ${built_context[$selected_key]-} == "${checkout_digests[$selected_name]}" ]]
}

# Tests whether built.json has a build of the present sources, and the engine still has that image. Returns the engine's
# ID in REPLY.
has_current_build() { find_current_build && find_local_image "$REPLY"; }

provide_image() {
  local checkout_digest=${checkout_digests[$selected_name]} digest=''
  provided_id='' provided_engine_id=''
  if is_lock_current; then
    provided_id=$locked_id
    digest=$locked_digest
    provide_locked_build
  elif has_current_build; then
    provided_engine_id=$REPLY
    log "already built ($selected_reference)"
  else
    provide_new_build
  fi
  [[ -z $is_dry_build ]] || return 0

  if [[ -z $provided_id ]]; then
    provided_id=$(configuration_of "$provided_engine_id") || die "$failed" "cannot export image $selected_name"
  fi
  build_tag "$selected_reference" "$provided_id" "$checkout_digest"
  provided_build_tag=$REPLY
  ensure_tag "$provided_engine_id" "$selected_reference" # dependent images refer to it by this tag
  ensure_tag "$provided_engine_id" "$provided_build_tag"
  record_build "$selected_key" "$provided_engine_id" "$provided_id" "$checkout_digest" "$digest"
}

# Image builds are not reproducible, so the build in herd.lock is never made again.
provide_locked_build() {
  local get_image=fetch_image
  if find_local_image "$selected_reference" "$locked_id" "$locked_digest"; then
    provided_engine_id=$REPLY
    log "already built ($selected_reference)"
    return 0
  fi

  if [[ -n $is_dry_build ]]; then
    get_image=plan_image
  fi
  await_permission || exit "$could_not_run"
  report_build_step "$selected_name" fetch
  "$get_image" "$selected_reference" "$locked_id" "$locked_digest" "$engine_architecture" ||
    die "$failed" "the build of $selected_name that herd.lock records is not available;" \
      "run \`herdc lock --refresh $(quoted "$selected_name")\` to rebuild it"
  provided_engine_id=$REPLY
}

provide_new_build() {
  local is_tag_foreign=''
  if ! find_current_build && [[ -n $locked_id || -n ${built_id[$selected_key]-} ]]; then
    log "out of date: files in its context, or in that of a parent image, have changed"
  elif find_local_image "$selected_reference"; then
    log "ignoring $REPLY: it has the tag, but built.json has no record that this script built it"
    is_tag_foreign=yes
  fi

  log "build ($selected_reference)"
  report_build_step "$selected_name" build
  [[ -z $is_dry_build ]] || return 0
  receive_images build run_builder "$is_tag_foreign" || die "$failed" \
    "failed to build image $selected_name (see the builder's error above); the images before it are available"
  provided_engine_id=$REPLY
  record_origin "$selected_key"
}
