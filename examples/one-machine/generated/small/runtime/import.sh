# shellcheck shell=bash
# The entry point of herdc's runtime, the Bash library behind the generated scripts. A script sources this file, and
# then imports the modules that it needs. README.md describes the folders and the conventions.

if declare -F import >/dev/null; then
  return # a probe sources several scripts in one process
fi

# The directory that contains runtime/. Links are resolved once, because a deployment may switch them during a run.
generated_directory=$(CDPATH='' cd -P -- "${BASH_SOURCE[0]%runtime/import.sh}." && pwd)

declare -gA imported_modules=()

# import FOLDER/MODULE...: sources each module, unless that has been done before.
import() {
  local module
  for module in "$@"; do
    if [[ -z ${imported_modules[$module]-} ]]; then
      imported_modules[$module]=yes
      # shellcheck source=/dev/null # each module is checked separately
      source "$generated_directory/runtime/$module.sh"
    fi
  done
}
