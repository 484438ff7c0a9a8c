# shellcheck shell=bash
# The entry point of herdc's runtime, the Bash library behind the generated scripts. A script sources this file, and
# then imports the modules that it needs. herdc links each folder of the library into one file, runtime/FOLDER.sh.

# The directory that contains runtime/. Links are resolved once, because a deployment may switch them during a run.
generated_directory=$(CDPATH='' cd -P -- "${BASH_SOURCE[0]%runtime/import.sh}." && pwd)

# The text of the imported folders' tables and programs, without the final newline. A key is like 'docker/flags.tsv'.
declare -gA runtime_files=()

declare -gA imported_folders=()

# use_generated_directory DIRECTORY: switches to another generated directory, which must have the same runtime.
use_generated_directory() {
  CDPATH='' cd -P -- "$1" || return
  generated_directory=$PWD
  cd -- "$OLDPWD" || return
}

# is_imported FOLDER[/MODULE]
is_imported() { [[ -n ${imported_folders[${1%%/*}]-} ]]; }

# import FOLDER[/MODULE]...: sources each runtime/FOLDER.sh, unless that has been done before.
import() {
  local module
  for module in "$@"; do
    if ! is_imported "$module"; then
      imported_folders[${module%%/*}]=yes
      # shellcheck source=/dev/null # each folder is checked separately
      source "$generated_directory/runtime/${module%%/*}.sh"
    fi
  done
}

# add_runtime_file PATH: adds the standard input to `runtime_files`.
add_runtime_file() {
  local - text max_length=1000000
  set +x                                          # a trace would print the whole text twice
  read -r -N "$max_length" text || [[ -n $text ]] # without -N, `read` would make a system call for each byte
  # shellcheck disable=SC2034 # the modules read it
  runtime_files[$1]=${text%$'\n'}
}
