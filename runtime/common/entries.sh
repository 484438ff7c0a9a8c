# shellcheck shell=bash
# Lists with one generated file per entry, such as core/GROUP-up.d. Git can merge branches that add different entries.
import common/messages

declare -gA comes_after=() # set by the files: the names of the entries that each one depends on, separated by spaces

# source_entries DIRECTORY: sources the files of a directory below the generated one. The manifest decides which, if it
# is there, because a copy that was updated without deleting anything still has the entries that were removed.
source_entries() {
  local directory=$1 manifest=$generated_directory/herd.manifest.json always_listed='"runtime/import.sh"' listing file
  local -a files=()
  if [[ -e $manifest ]]; then
    listing=$(exec grep -o -e "$always_listed" -e "\"$directory/[^\"]*\"" "$manifest") || listing=''
    [[ $listing == *"$always_listed"* ]] || die "$could_not_run" "$manifest is damaged"
    while read -r file; do
      [[ $file != "$always_listed" ]] || continue
      files+=("$generated_directory/${file//\"/}")
    done <<<"$listing"
  else
    for file in "$generated_directory/$directory"/*.conf; do
      [[ -e $file ]] || continue
      files+=("$file")
    done
  fi

  for file in "${files[@]}"; do
    # shellcheck source=/dev/null # generated for each entry
    source "$file" || die "$could_not_run" "cannot read $file"
  done
}

# set_dependencies NAME DEPENDENCIES: for an entry that has no file.
set_dependencies() { comes_after[$1]=$2; }

# sort_entries ARRAY_NAME: sorts an array of entries of the form "NAME ..." by their depth in the dependency graph, and
# then by name.
sort_entries() {
  local -n sorted=$1
  local -A is_pending=()
  local -a pending blocked ready
  local text entry name
  ((${#sorted[@]} > 0)) || return 0
  printf -v text '%s\n' "${sorted[@]}"
  text=$(exec sort -k1,1V <<<"${text%$'\n'}") || die "$could_not_run" "cannot sort the $1"
  mapfile -t pending <<<"$text"
  for entry in "${pending[@]}"; do
    is_pending[${entry%% *}]=yes
  done

  sorted=()
  while ((${#pending[@]} > 0)); do
    ready=() blocked=()
    for entry in "${pending[@]}"; do
      for name in ${comes_after[${entry%% *}]-}; do
        if [[ -n ${is_pending[$name]-} ]]; then
          blocked+=("$entry")
          continue 2
        fi
      done
      ready+=("$entry")
    done
    ((${#ready[@]} > 0)) || die "$could_not_run" "the $1 depend on each other; run \`herdc build\`"

    for entry in "${ready[@]}"; do
      is_pending[${entry%% *}]=''
    done
    sorted+=("${ready[@]}")
    pending=("${blocked[@]}")
  done
}
