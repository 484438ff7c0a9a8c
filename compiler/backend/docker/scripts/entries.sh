# shellcheck shell=bash
# --- Lists with one file per entry ---

# Sources the files of a directory. The manifest decides which, if it is there, because a copy that was updated without
# deleting anything still has the entries that were removed.
source_entries() { # GENERATED_DIRECTORY PATH
  local listed file
  local -a files=("$1/$2"/*.conf)
  if [[ -e $1/herd.manifest.json ]]; then
    listed=$(sed -n "s|^ *\"$2/\(.*\)\": {\$|\1|p" "$1/herd.manifest.json")
    files=()
    for file in $listed; do files+=("$1/$2/$file"); done
  elif [[ ! -e ${files[0]} ]]; then
    files=()
  fi
  for file in "${files[@]}"; do
    # shellcheck source=/dev/null # generated for each entry
    . "$file" || die "$could_not_run" "cannot read $file"
  done
}

# Prints entries of the form "DEPTH NAME ..." in dependency order, without their depths.
sort_by_depth() { # ENTRY...
  (($# == 0)) || printf '%s\n' "$@" | LC_ALL=C sort -k1,1n -k2,2V | cut -d ' ' -f 2-
}
