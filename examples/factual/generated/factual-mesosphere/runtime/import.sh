# shellcheck shell=bash
# The entry point of herdc's runtime, the Bash library behind the generated scripts. A script sources this file, and
# then imports the modules that it needs. herdc links each folder of the library into one file, runtime/FOLDER.sh.

# The directory that contains runtime/. Links are resolved once, because a deployment may switch them during a run.
generated_directory=$(CDPATH='' cd -P -- "${BASH_SOURCE[0]%runtime/import.sh}." && pwd)

# The text of each file of the imported folders, without its final newline. A key is like 'docker/flags.tsv'.
declare -gA runtime_files=()

declare -gA imported_modules=()
is_importing=''
module_directory='' # holds copies of the modules during an import; empty if it could not be created

# use_generated_directory DIRECTORY: switches to another generated directory, which must have the same runtime.
use_generated_directory() {
  CDPATH='' cd -P -- "$1" || return
  generated_directory=$PWD
  cd -- "$OLDPWD"
}

# is_imported FOLDER/MODULE
is_imported() { [[ -n ${imported_modules[$1]-} ]]; }

# import FOLDER/MODULE...: runs each module, unless that has been done before. The first call clears the EXIT trap.
import() {
  local module
  local -a missing=()
  for module in "$@"; do
    if is_imported "$module"; then
      continue
    elif [[ -n $is_importing ]]; then
      run_module "$module"
    else
      missing+=("$module")
    fi
  done
  if ((${#missing[@]} > 0)); then
    run_from_copies "${missing[@]}"
  fi
}

# run_from_copies FOLDER/MODULE...: Bash has no `#line` directive. Its errors name the file from which a function was
# sourced, even after that file is deleted. So each module is sourced from a temporary copy with its own name.
run_from_copies() {
  local earlier_imports=${#imported_modules[@]} module
  create_module_directory 2>/dev/null || true # the disk may be full or read-only
  if ((earlier_imports == 0)); then
    trap remove_module_directory EXIT
  fi

  is_importing=yes
  for module in "$@"; do
    if ! is_imported "$module"; then
      run_module "$module"
    fi
  done
  is_importing=''

  remove_module_directory
  if ((earlier_imports == 0)); then
    trap - EXIT
  fi
}

create_module_directory() {
  local -a folders=("$generated_directory"/runtime/*.sh)
  folders=("${folders[@]##*/}")
  module_directory=$(command -p mktemp -d "${TMPDIR:-/tmp}/herd-runtime.XXXXXX") || return
  folders=("${folders[@]/#/"$module_directory"/}")
  command -p mkdir -- "${folders[@]%.sh}"
}

remove_module_directory() {
  if [[ -n $module_directory ]]; then
    command -p rm -rf -- "$module_directory"
  fi
}

# run_module FOLDER/MODULE
run_module() {
  imported_modules[$1]=yes
  if [[ -z ${runtime_files[$1.sh]+set} ]]; then
    load_folder "${1%%/*}"
  fi
  if [[ -n $module_directory ]] && copy_module "$1.sh" "${runtime_files[$1.sh]}" 2>/dev/null; then
    # shellcheck source=/dev/null # each module is checked separately
    source "$module_directory/$1.sh"
  else
    eval "${runtime_files[$1.sh]}" # only the locations in Bash's errors differ
  fi
}

# copy_module PATH TEXT
copy_module() {
  if [[ ! -d $module_directory/${1%/*} ]]; then
    create_subfolders || return
  fi
  printf '%s\n' "$2" >"$module_directory/$1"
}

# Creates the directories of all loaded files at once, which saves a process for each subfolder.
create_subfolders() {
  local -a paths=("${!runtime_files[@]}")
  paths=("${paths[@]/#/"$module_directory"/}")
  command -p mkdir -p -- "${paths[@]%/*}"
}

# load_folder FOLDER: adds its files to `runtime_files`.
load_folder() {
  # shellcheck source=/dev/null # it only calls add_runtime_file
  source "$generated_directory/runtime/$1.sh"
}

# add_runtime_file PATH: adds the standard input to `runtime_files`.
add_runtime_file() {
  local text max_length=1000000
  read -r -N "$max_length" text || [[ -n $text ]] # without -N, `read` would make a system call for each byte
  runtime_files[$1]=${text%$'\n'}
}
