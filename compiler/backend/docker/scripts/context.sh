# shellcheck shell=bash
# --- Build contexts in the checkout ---
#
# These functions select the same files and compute the same digest as herdc.

project=''   # root of the checkout
entries=()   # paths in the current context that are not ignored, each starting with ./
records=()   # parts of the digest that describe links and executable bits
regular=()   # the regular files among `entries`

# Sets `project` to the directory that has the sources of the current image. Fails if there is none.
find_project() {
  local candidate
  for candidate in "${project:-$images_directory/../../..}" "${project:-.}"; do
    if [[ -d $candidate/$context && -e $candidate/${source_dockerfile:-.} ]]; then
      project=$(realpath -- "$candidate")
      return
    fi
  done
  return 1
}

# herdc has translated the ignore file to `ignore_rules`. Outdated rules could copy a secret into the image.
check_ignore_file() {
  local file found=/dev/null
  for file in "$context/.dockerignore" ${source_dockerfile:+"$source_dockerfile.dockerignore"}; do
    [[ ! -e $project/$file ]] || found=$project/$file
  done
  [[ $(tr -d '\r' <"$found" | sha256sum) == "$ignore_digest  -" ]] ||
    die "$could_not_run" "the ignore file of image $directory has changed; run \`herdc build\` first"
}

# Prints five NUL-terminated fields for each entry of the given directories: the indexes of the matching rules (with a
# `+` if the rule can match below the entry), the type, the mode, the path and the link target. Ends with `done`.
match_entries() {
  local i
  local -a tests=()
  for ((i = 0; i < ${#ignore_rules[@]}; i += 3)); do
    tests+=(-regex "\./(${ignore_rules[i + 1]})" -printf " $i " ',')
    [[ -z ${ignore_rules[i + 2]} ]] || tests+=(-type d -regex "\./(${ignore_rules[i + 2]})" -printf " +$i " ',')
  done
  find "$@" -regextype posix-extended -mindepth 1 -maxdepth 1 "${tests[@]}" -printf '\0%y\0%m\0%p\0%l\0' && printf 'done'
}

# apply_rules INHERITED MATCHES: sets `ignored`, `descend`, and `matched`, the rules that the entry's children inherit.
# Like Docker, it skips a rule that cannot change the result, and that rule is then not inherited either.
apply_rules() {
  local i
  [[ $1/$2 != "$applied" ]] || return 0 # most entries have the same result as the previous one
  applied=$1/$2 ignored='' descend=yes matched=''
  for ((i = 0; i < ${#ignore_rules[@]}; i += 3)); do
    if [[ ${ignore_rules[i]} == ignore ]]; then
      if [[ $1 == *" $i "* || (-z $ignored && $2 == *" $i "*) ]]; then ignored=yes descend='' matched+=" $i "; fi
    elif [[ $1 == *" $i "* || (-n $ignored && $2 == *" $i "*) ]]; then
      ignored='' descend=yes matched+=" $i "
    elif [[ $2 == *" +$i "* ]]; then
      descend=yes
    fi
  done
}

is_always_excluded() { # PATH TYPE
  [[ $1 == */.git || $1 == */herd.lock || $2 != [fdl] || ($context == . && $1 == ./generated) ]] ||
    [[ $1 == */generated && -f ${1%/*}/herd.lock && ! -L ${1%/*}/herd.lock ]] ||
    [[ $2 == d && -f $1/herd.manifest.json && ! -L $1/herd.manifest.json ]]
}

# Lists the context in the working directory, breadth first. Fills `entries`, `regular` and `records`.
list_context() {
  local next=0 applied='' matches type mode path target ignored descend matched
  local -a pending=(.) batch
  local -A inherited=([.]='')
  while ((next < ${#pending[@]})); do
    batch=("${pending[@]:next:256}")
    next=$((next + ${#batch[@]}))
    while IFS= read -rd '' matches && read -rd '' type && read -rd '' mode && IFS= read -rd '' path && IFS= read -rd '' target; do
      apply_rules "${inherited[${path%/*}]}" "$matches"
      if is_always_excluded "$path" "$type"; then continue; fi
      if [[ $type == d && -n $descend ]]; then pending+=("$path") inherited[$path]=$matched; fi
      [[ -z $ignored ]] || continue
      entries+=("$path")
      [[ $type != l ]] || records+=("link $path//$target")
      [[ $type != f ]] || regular+=("$path")
      if [[ $type == f ]] && ((8#$mode & 8#111)); then records+=("executable $path"); fi
    done < <(match_entries "${batch[@]}")
    [[ $matches == 'done' ]] || return 1
  done
}

print_records() { (($# == 0)) || printf '%s\0' "$@"; }

# Prints the digest of the current image's context, if it has one, and of the checkout files in its parents. With a
# DIRECTORY, first copies the context there, with the modes 0644 and 0755 whatever the umask of the checkout was.
digest_context() ( # [DIRECTORY]
  local parent sum
  umask 022
  for parent in "${parents[@]}"; do
    [[ -z ${checkout_digests[$parent]} ]] || records+=("image $parent ${checkout_digests[$parent]}")
  done
  [[ -n $context || ${#records[@]} != 0 ]] || return 0
  if [[ -n $context ]]; then cd -- "$project/$context" && list_context || return; fi
  if (($# > 0)); then
    print_records "${entries[@]}" |
      env -u TAR_OPTIONS tar --create --file=- --no-recursion --hard-dereference --mode=a-st,u=rwX,go=rX --null --files-from=- |
      env -u TAR_OPTIONS tar --extract --file=- --touch --no-same-owner --preserve-permissions --directory="$1" && cd -- "$1" || return
  fi
  sum=$({ print_records "${records[@]}" && print_records "${regular[@]}" | xargs -0r sha256sum --zero; } | sort -z | sha256sum) || return
  printf 'sha256:%s\n' "${sum%% *}"
)
