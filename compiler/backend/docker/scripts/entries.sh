# shellcheck shell=bash
# --- Lists with one file per entry ---

declare -A comes_after=() # the names of the entries that each one depends on

# Sources the files of a directory. The manifest decides which, if it is there, because a copy that was updated without
# deleting anything still has the entries that were removed.
source_entries() { # GENERATED_DIRECTORY PATH
  local manifest=$1/herd.manifest.json file
  local -a files=("$1/$2"/*.conf)
  if [[ -e $manifest ]]; then
    grep -qF '"machines/deploy.sh"' "$manifest" || grep -qF '"images/lib.sh"' "$manifest" || die "$could_not_run" "$manifest is damaged"
    files=()
    while read -r file; do files+=("$1/${file//\"/}"); done < <(grep -o "\"$2/[^\"]*\"" "$manifest")
  elif [[ ! -e ${files[0]} ]]; then
    files=()
  fi
  for file in "${files[@]}"; do
    # shellcheck source=/dev/null # generated for each entry
    . "$file" || die "$could_not_run" "cannot read $file"
  done
}

# Sorts an array of entries of the form "NAME ..." by their depth in the dependency graph, and then by name.
sort_entries() { # ARRAY_NAME
  local -n sorted=$1
  local -A is_pending=()
  local -a pending waiting_entries ready
  local text entry name
  ((${#sorted[@]} > 0)) || return 0
  text=$(printf '%s\n' "${sorted[@]}" | LC_ALL=C sort -k1,1V) || die "$could_not_run" "cannot sort the $1"
  mapfile -t pending <<<"$text"
  sorted=()
  for entry in "${pending[@]}"; do is_pending[${entry%% *}]=yes; done
  while ((${#pending[@]} > 0)); do
    ready=() waiting_entries=()
    for entry in "${pending[@]}"; do
      for name in ${comes_after[${entry%% *}]-}; do
        [[ -z ${is_pending[$name]-} ]] || { waiting_entries+=("$entry") && continue 2; }
      done
      ready+=("$entry")
    done
    ((${#ready[@]} > 0)) || die "$could_not_run" "the $1 depend on each other; run \`herdc build\`"
    for entry in "${ready[@]}"; do is_pending[${entry%% *}]=''; done
    sorted+=("${ready[@]}") pending=("${waiting_entries[@]}")
  done
}
