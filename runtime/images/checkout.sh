# shellcheck shell=bash
# Build contexts in the project's checkout. The "checkout digest" of an image covers its context and those of its
# parents, and is empty if none of them has one. herdc computes the same digest, and passes it in
# HERD_CHECKOUT_DIGESTS, as words NAME=DIGEST.
import common/messages images/catalog images/context_files images/options

checkout_root=''                # the directory with the herd sources, once it has been found
declare -gA checkout_digests=() # by the name of the image

# Adds the selected image to `checkout_digests`. Without a checkout, the recorded build is assumed to be up to date.
find_checkout_digest() {
  local digest
  if [[ -n $context ]] && ! find_checkout; then
    [[ -n $locked_id ]] || die "$could_not_run" \
      "cannot find ${source_dockerfile:-$context}, the source of image $selected_name; use --project DIR"
    log "no checkout found; using the build that herd.lock records"
    checkout_digests[$selected_name]=$locked_context
    return 0
  fi

  if [[ -n $context ]]; then
    check_ignore_file
  fi
  if [[ " ${HERD_CHECKOUT_DIGESTS-}" =~ \ "$selected_name"=(sha256:[0-9a-f]{64}) ]]; then
    digest=${BASH_REMATCH[1]}
  else
    digest=$(digest_context '') || die "$could_not_run" "cannot read the context of image $selected_name"
  fi
  checkout_digests[$selected_name]=$digest
}

# Sets `checkout_root` to the directory that has the sources of the selected image. Fails if there is none.
find_checkout() {
  local chosen=${checkout_root:-$project_option} candidate
  for candidate in "${chosen:-$generated_directory/../..}" "${chosen:-.}"; do
    if [[ -d $candidate/$context && -e $candidate/${source_dockerfile:-.} ]]; then
      checkout_root=$(realpath -- "$candidate")
      return
    fi
  done
  return 1
}

# Tests whether the selected image has an ignore file next to its Dockerfile. It replaces that of the context.
has_own_ignore_file() { [[ -n $source_dockerfile && -e $checkout_root/$source_dockerfile.dockerignore ]]; }

# Exits unless `ignore_rules` is a translation of the present ignore file. Outdated rules could copy a secret into the
# image.
check_ignore_file() {
  local file=/dev/null
  if has_own_ignore_file; then
    file=$checkout_root/$source_dockerfile.dockerignore
  elif [[ -e $checkout_root/$context/.dockerignore ]]; then
    file=$checkout_root/$context/.dockerignore
  fi
  [[ $(tr -d '\r' <"$file" | sha256sum) == "$ignore_digest  -" ]] ||
    die "$could_not_run" "the ignore file of image $selected_name has changed; run \`herdc build\` first"
}

# digest_context DESTINATION: prints the checkout digest of the selected image. Unless DESTINATION is empty, first
# copies the context there, and then reads the copy.
digest_context() (
  local destination=$1 parent checksum
  local -a parent_records=()
  for parent in "${selected_parents[@]}"; do
    if [[ -n ${checkout_digests[$parent]} ]]; then
      parent_records+=("image $parent ${checkout_digests[$parent]}")
    fi
  done
  [[ -n $context || ${#parent_records[@]} != 0 ]] || return 0

  if [[ -n $context ]]; then
    cd -- "$checkout_root/$context" && list_context || return
  fi
  if [[ -n $destination ]]; then
    umask 022
    copy_context "$destination" && cd -- "$destination" || return
  fi

  checksum=$(print_digest_input "${parent_records[@]}" | sort -z | sha256sum) || return
  printf 'sha256:%s\n' "${checksum%% *}"
)

# print_digest_input RECORD...: prints the records, followed by those of the listed context and its checksums.
print_digest_input() {
  print_terminated "$@" "${context_records[@]}" &&
    print_terminated "${context_files[@]}" | xargs -0r sha256sum --zero
}

# copy_context DESTINATION: copies the listed context with the modes 0644 and 0755, whatever the umask of the checkout.
copy_context() {
  local destination=$1
  local -a pack=(--create --no-recursion --hard-dereference '--mode=a-st,u=rwX,go=rX' --null --files-from=-)
  local -a unpack=(--extract --touch --no-same-owner --preserve-permissions --directory="$destination")
  print_terminated "${context_paths[@]}" |
    env -u TAR_OPTIONS tar --file=- "${pack[@]}" |
    env -u TAR_OPTIONS tar --file=- "${unpack[@]}"
}

# print_terminated [STRING...]: prints a NUL byte after each string.
print_terminated() {
  if (($# > 0)); then
    printf '%s\0' "$@"
  fi
}
