# shellcheck shell=bash
# Running another generated script. If this process has loaded its modules already, a fork sources it, and so finds
# them and the facts about the host. That is the same code as in a process of its own, which every other script gets.
import common/messages common/report deploy/session

own_release='' # the installed copy of the caller's files, which has the same runtime as this process

# set_own_release DIRECTORY
set_own_release() { own_release=$1; }

# run_with_json DIRECTORY SCRIPT [ARG...]: runs a script of a generated directory with --json, and waits for it.
run_with_json() (become_script "$@")

# become_script DIRECTORY SCRIPT [ARG...]: the same, in place of the calling subshell.
become_script() {
  local script_path=$1/$2 heeds_errors=''
  # Bash ignores `set -e` in everything that a condition calls, and then skips this trap too. See `keep_status`.
  set +e
  trap 'heeds_errors=yes' ERR
  false
  trap - ERR
  if [[ -z $heeds_errors ]] || ! is_loaded "$1" "$script_path"; then
    exec bash "$script_path" --json "${@:3}" # /run may be mounted with noexec
  fi

  use_generated_directory "$1" || exit "$could_not_run"
  stop_reports
  set_script_name "${2##*/}"
  # shellcheck source=/dev/null # generated for each project
  source "$script_path" --json "${@:3}"
  exit
}

# is_loaded DIRECTORY SCRIPT_PATH: tests whether this process has a directory's runtime and a script's module.
is_loaded() {
  local directory=$1 line
  [[ ($directory -ef $own_release || $directory -ef $work/tree) && -f $2 ]] || return 1
  while IFS= read -r line; do
    if [[ $line == 'import '* ]]; then
      is_imported "${line#import }"
      return
    fi
  done <"$2"
  return 1
}
