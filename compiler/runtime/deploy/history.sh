# shellcheck shell=bash
# The history of herdc's commands, in /var/lib/herd/owners/DEPLOYMENT/commands. The file `log` has one JSON line for the
# start or the end of each command. The other files are the sources of deployments, named after their digests.
import common/files common/messages common/paths common/report deploy/session host/ownership host/records

readonly kept_log_lines=2000
readonly kept_sources=30

# Appends the caller's file `entry`, and stores its file `sources`. Does nothing before this deployment owns the host.
log_command() (
  local commands=${path_of[commands]}
  [[ -s $work/entry ]] && owns || exit 0
  umask 077
  lock_records
  make_directory "$commands" || exit
  if [[ -s $work/sources ]]; then
    store_sources "$commands" || exit
    remove_old_sources "$commands"
  fi

  replace_file "$commands/log" 0600 print_newest_entries "$commands/log" "$work/entry"
)

# print_newest_entries FILE...
print_newest_entries() {
  local file
  local -a lines=()
  for file in "$@"; do
    if [[ -e $file ]]; then
      mapfile -O "${#lines[@]}" lines <"$file" || return
    fi
  done
  if ((${#lines[@]} > kept_log_lines)); then
    lines=("${lines[@]: -kept_log_lines}")
  fi
  printf %s "${lines[@]}"
}

# store_sources DIRECTORY
store_sources() {
  local commands=$1 digest
  read -r digest _ < <(sha256sum <"$work/sources")
  replace_file "$commands/$digest" 0600 cat -- "$work/sources"
}

# remove_old_sources DIRECTORY: keeps those that were stored last.
remove_old_sources() {
  local commands=$1 long_name='????????*' # not `log`
  local -a files=("$commands"/*)
  ((${#files[@]} > kept_sources)) || return 0
  find "$commands" -type f -name "$long_name" -printf '%T@ %p\n' |
    sort -rn |
    tail -n "+$((kept_sources + 1))" |
    cut -d ' ' -f 2- |
    xargs -r rm -f --
}

# read_log [DIGEST]: prints the log, or the sources with that digest.
read_log() {
  local name=log
  if (($# > 0)); then
    name=$1
    [[ $name =~ ^[0-9a-f]+$ ]] || die "$could_not_run" "invalid digest"
  fi
  print_files "${path_of[commands]}/$name" >&"$report_fd"
}
