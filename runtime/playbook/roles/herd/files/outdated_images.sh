# shellcheck shell=bash
# shellcheck disable=SC1091,SC2004,SC2034,SC2154 # the runtime shares its variables with this script
# Usage: bash outdated_images.sh GENERATED_DIRECTORY IMAGE...
# Prints "outdated IMAGE" for each image whose code in the checkout differs from a build that herd.lock records. It uses
# the functions of images/build.sh, and needs no Docker.
set -euo pipefail
source "$1/runtime/import.sh"
import images/checkout
wanted=("${@:2}")
project_option=$generated_directory/../..

# list_in_git OPTION...: lists files of the selected image's context. Prints nothing outside a repository.
list_in_git() { git -C "$checkout_root/$context" ls-files -z "$@" 2>/dev/null || true; }

# A sparse checkout and the empty directory of a submodule lack code, so nothing can be concluded from them.
has_code() {
  local entry path
  find_checkout && [[ -n $(ls -A -- "$checkout_root/$context") ]] || return 1
  while IFS= read -rd '' entry; do
    path=$checkout_root/$context/${entry#*$'\t'}
    if [[ $entry == S* && ! -e $path ]] || [[ -d $path && -z $(ls -A -- "$path") ]]; then
      return 1
    fi
  done < <(list_in_git -t --stage | grep -zE '^(S|. 160000) ')
}

# Prints the digest without the files that git ignores, such as the __pycache__ that a test leaves.
digest_without_ignored_files() (
  local path
  while IFS= read -rd '' path; do
    omitted_paths["./${path%/}"]=yes
  done < <(list_in_git --others --ignored --exclude-standard --directory)
  digest_context ''
)

# is_outdated NAME: its parents must have been examined. Adds the image to `checkout_digests`.
is_outdated() {
  local name=$1 key digest
  local -a built_contexts=()
  select_image "$name" amd64 || true # the code is the same for each architecture
  for key in "${!recorded[@]}"; do
    if [[ ${key%@*} == "$name" ]]; then
      built_contexts+=("${recorded[$key]##*,}")
    fi
  done

  checkout_digests[$name]=${built_contexts[0]-}
  if [[ -n $context ]] && ! has_code; then
    return 1
  fi
  checkout_digests[$name]=$(digest_context '') || die "$could_not_run" "cannot read the context of image $name"
  if [[ -n $context && ${checkout_digests[$name]} != "${built_contexts[0]-}" ]]; then
    checkout_digests[$name]=$(digest_without_ignored_files) || die "$could_not_run" "cannot read the context of $name"
  fi
  # The rules of an outdated ignore file may select other files than a new build would.
  if [[ -n $context && ${#built_contexts[@]} != 0 ]] && ! (check_ignore_file) &>/dev/null; then
    return 0
  fi
  for digest in "${built_contexts[@]}"; do
    if [[ $digest != "${checkout_digests[$name]}" ]]; then
      return 0
    fi
  done
  return 1
}

read_images
declare -A is_needed=()
for name in "${wanted[@]}"; do
  is_needed[$name]=yes
done
for ((i = ${#image_names[@]} - 1; i >= 0; i--)); do
  if [[ -n ${is_needed[${image_names[i]}]-} ]]; then
    for name in ${comes_after[${image_names[i]}]-}; do
      is_needed[$name]=yes
    done
  fi
done

for name in "${image_names[@]}"; do
  if [[ -n ${is_needed[$name]-} ]] && is_outdated "$name"; then
    echo "outdated $name"
  fi
done
