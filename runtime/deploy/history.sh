# shellcheck shell=bash
# The history of herdc's commands, in /var/lib/herd/owners/DEPLOYMENT/commands. The file `log` has one JSON line for the
# start or the end of each command.
import common/files common/messages common/paths common/report deploy/session host/ownership host/records

readonly kept_log_lines=2000

# Appends the caller's file `entry`. Does nothing before this deployment owns the host.
log_command() (
  local directory=${path_of[commands]}
  [[ -s $work/entry ]] && owns || exit 0
  umask 077
  lock_records
  make_directory "$directory" || exit
  replace_file "$directory/log" 0600 print_newest_entries "$directory/log" "$work/entry"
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

read_log() {
  print_files "${path_of[commands]}/log" >&"$report_fd"
}
