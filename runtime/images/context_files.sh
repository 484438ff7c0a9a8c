# shellcheck shell=bash
# Listing the files of a build context that its ignore file admits. This selects the same files as herdc, which has
# translated the ignore file to `ignore_rules`. A rule is identified by its index in that array.
import images/catalog

declare -gA omitted_paths=() # further files and directories that list_context leaves out

# The results of list_context. Each path starts with `./`.
context_paths=()   # everything that is not ignored
context_files=()   # the regular files among them
context_records=() # "link PATH//TARGET" and "executable PATH", for the digest

# The results of apply_ignore_rules.
entry_is_ignored=''
entry_needs_listing='' # `yes` if something below the entry may be admitted
entry_rules=''         # the rules that its children inherit, each with a space on both sides
last_rule_input=''     # the arguments that gave these results

# Lists the context of the selected image, which must be the working directory, breadth first.
list_context() {
  local next=0 matches type permissions path target
  local -a pending=(.) batch
  local -A rules_below=([.]='')
  context_paths=() context_files=() context_records=() last_rule_input=''
  while ((next < ${#pending[@]})); do
    batch=("${pending[@]:next:256}")
    next=$((next + ${#batch[@]}))
    while IFS= read -rd '' matches && read -rd '' type && read -rd '' permissions &&
      IFS= read -rd '' path && IFS= read -rd '' target; do
      if [[ -n ${omitted_paths[$path]-} ]] || is_always_excluded "$path" "$type"; then
        continue
      fi

      apply_ignore_rules "${rules_below[${path%/*}]}" "$matches"
      if [[ $type == d && -n $entry_needs_listing ]]; then
        pending+=("$path")
        rules_below[$path]=$entry_rules
      fi
      if [[ -z $entry_is_ignored ]]; then
        add_context_path "$path" "$type" "$permissions" "$target"
      fi
    done < <(match_ignore_rules "${batch[@]}")
    [[ $matches == 'done' ]] || return 1 # `find` has failed
  done
}

# match_ignore_rules DIRECTORY...: prints five NUL-terminated fields for each entry of the directories: the matching
# rules (with a `+` if the rule can match below the entry), the type, the mode, the path and the link target. Ends with
# `done`.
match_ignore_rules() {
  local i paths ancestors
  local -a tests=()
  for ((i = 0; i < ${#ignore_rules[@]}; i += 3)); do
    paths=${ignore_rules[i + 1]}
    ancestors=${ignore_rules[i + 2]}
    tests+=(-regex "\./($paths)" -printf " $i " ',')
    if [[ -n $ancestors ]]; then
      tests+=(-type d -regex "\./($ancestors)" -printf " +$i " ',')
    fi
  done
  find "$@" -regextype posix-extended -mindepth 1 -maxdepth 1 "${tests[@]}" -printf '\0%y\0%m\0%p\0%l\0' &&
    printf 'done'
}

# apply_ignore_rules INHERITED MATCHES: sets the variables `entry_*`. Like Docker, it skips a rule that cannot change
# the result, and that rule is then not inherited either.
apply_ignore_rules() {
  local inherited=$1 matches=$2 i
  [[ $inherited/$matches != "$last_rule_input" ]] || return 0 # most entries are like the previous one
  last_rule_input=$inherited/$matches

  entry_is_ignored='' entry_needs_listing=yes entry_rules=''
  for ((i = 0; i < ${#ignore_rules[@]}; i += 3)); do
    if [[ ${ignore_rules[i]} == ignore ]]; then
      if [[ $inherited == *" $i "* || (-z $entry_is_ignored && $matches == *" $i "*) ]]; then
        entry_is_ignored=yes entry_needs_listing=''
        entry_rules+=" $i "
      fi
    elif [[ $inherited == *" $i "* || (-n $entry_is_ignored && $matches == *" $i "*) ]]; then
      entry_is_ignored='' entry_needs_listing=yes
      entry_rules+=" $i "
    elif [[ $matches == *" +$i "* ]]; then
      entry_needs_listing=yes
    fi
  done
}

# is_always_excluded PATH TYPE: tests for Git's files, special files, and whatever herdc writes. The latter would make
# each build outdate itself.
is_always_excluded() {
  local path=$1 type=$2
  [[ $path == */.git || $path == */herd.lock || ${path##*/} == *.herd-volume* || $type != [fdl] ]] ||
    [[ ${path##*/} == herd.secrets.* && $path == *.yml ]] ||
    [[ $context == . && $path == ./generated ]] ||
    [[ $path == */generated && -f ${path%/*}/herd.lock && ! -L ${path%/*}/herd.lock ]] ||
    [[ $type == d && -f $path/herd.manifest.json && ! -L $path/herd.manifest.json ]]
}

# add_context_path PATH TYPE MODE LINK_TARGET
add_context_path() {
  local path=$1 type=$2 permissions=$3 target=$4
  context_paths+=("$path")
  if [[ $type == l ]]; then
    context_records+=("link $path//$target")
  elif [[ $type == f ]]; then
    context_files+=("$path")
    if ((8#$permissions & 8#111)); then
      context_records+=("executable $path")
    fi
  fi
}
