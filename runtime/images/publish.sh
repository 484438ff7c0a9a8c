# shellcheck shell=bash
# Passing the selected image on to the hosts, through the registry or in a bundle.
import common/files common/lists common/messages docker/bundles docker/client docker/fetch docker/images
import images/built images/catalog images/engine images/options images/permission images/progress

readonly kept_bundles=5 # for each image and architecture

# Tests whether the build in herd.lock lacks the digest that --push gives it, or the file of --bundle=IMAGE.
is_unpublished() {
  local file
  if [[ -n $wants_push && -z $locked_digest ]]; then
    return 0
  fi
  is_listed "$selected_name" "${wanted_bundles[@]}" || return 1
  file=$(bundle_of "$selected_reference" "$locked_id" "$engine_architecture")
  ! check_bundle "$file" "$locked_id"
}

# push_image ENGINE_ID BUILD_TAG: BUILD_TAG keeps the registry from deleting the build as untagged. Apps use the plain
# reference until herd.lock records a build, and then its digest.
push_image() {
  local engine_id=$1 build_tag=$2 plain=$selected_reference$architecture_tag name
  local -a names=("$build_tag")
  await_permission || exit "$could_not_run"
  report_build_step "$selected_name" push
  if [[ -n $is_dry_build ]]; then
    log "push ($plain)" # the ID in BUILD_TAG may not be known yet
    return 0
  fi

  if [[ $build_tag != "$plain" && -z $locked_id ]]; then
    names+=("$plain")
  fi
  for name in "${names[@]}"; do
    log "push ($name)"
    ensure_tag "$engine_id" "$name"
    with_login "${name%%/*}" docker_quiet push "$name" ||
      die "$failed" "failed to push $name (see Docker's error above)"
  done

  inspect_images "$engine_id" || true # again, because the push has given it a digest
  registry_digest "$engine_id" "$selected_reference"
  record_push "$selected_key" "$REPLY"
}

# bundle_image ID: saves the image to its bundle, atomically. docker/bundles.sh describes the files.
bundle_image() {
  local id=$1 file checksum
  file=$(bundle_of "$selected_reference" "$id" "$engine_architecture")
  if check_bundle "$file" "$id"; then
    log "already saved to $file"
    return 0
  fi

  log "save to $file"
  report_build_step "$selected_name" bundle
  [[ -z $is_dry_build ]] || return 0
  mkdir -p -- "$(realpath -m -- "${file%/*}")" # in herdc's copy of the script, the directory is a link
  docker_quiet save --output "$file.herd-new" "$selected_reference" ||
    die "$failed" "failed to save $selected_reference"
  checksum=$(sha256sum <"$file.herd-new")
  mv -T -- "$file.herd-new" "$file"
  replace_file "$file.sha256" 0644 printf '# %s\n%s  %s\n' "$id $selected_reference" "${checksum%% *}" "${file##*/}"
  remove_old_bundles "${file%/*}"
}

# remove_old_bundles DIRECTORY: keeps the newest bundles of the selected image, so that a revert finds its build. The
# one in herd.lock stays even if it is old, because a revert of the new build returns to it.
remove_old_bundles() {
  local directory=$1 locked name count=0
  locked=$(bundle_of "$selected_reference" "$locked_id" "$engine_architecture")
  while read -r name; do
    [[ ${name#"$selected_key"-} =~ ^[0-9a-f]{12}\.tar$ ]] || continue
    count=$((count + 1))
    if ((count > kept_bundles)) && [[ $name != "${locked##*/}" ]]; then
      rm -f -- "$directory/$name" "$directory/$name.sha256"
    fi
  done < <(ls -t -- "$directory/")
}
