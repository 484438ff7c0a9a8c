# shellcheck shell=bash
# This run of a launcher: its temporary directory, its errors, its exit status and its background processes.
import common/messages

unset CDPATH # otherwise `cd` may print a path or choose another directory

work=''       # the temporary directory
exit_status=0 # the worst result so far
streams=()    # the processes and process groups to end on exit, as arguments of `kill`

# print_lines PREFIX: copies the lines that are not empty, with non-printable characters replaced by `?`.
print_lines() {
  local line
  while IFS= read -r line; do
    if [[ -n $line ]]; then
      printf '%s\n' "$1${line//[![:print:]]/?}"
    fi
  done
}

# print_error MESSAGE...: like log_error, for a message that may have several lines.
print_error() { print_lines "$script_name: " <<<"$*" >&2; }

# record_error MESSAGE...: prints an error. The file carries the message out of subshells, for the report.
record_error() {
  print_error "$@"
  if [[ -n $work ]]; then
    printf '%s\n' "$*" >>"$work/error" || print_error "cannot add this error to the report"
  fi
}

# abort STATUS MESSAGE...: like `die`, but also records the error.
abort() {
  record_error "${@:2}"
  exit "$1"
}

abort_unwritable() { abort "$could_not_run" "cannot write to the temporary directory $work"; }

# raise STATUS: records a result that does not stop the script. The lowest status wins, so a failure outranks a timeout.
raise() {
  if ((exit_status == 0 || $1 < exit_status)); then
    exit_status=$1
  fi
}

# The directory can hold secrets, so it is in memory if possible.
make_work_directory() {
  umask 077
  work=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || abort "$could_not_run" "cannot create a temporary directory"
  : >"$work/error"
}

# use_work_subdirectory NAME: keeps a subshell from overwriting the files of its parent.
use_work_subdirectory() {
  mkdir -p -- "$work/$1" || abort_unwritable
  work=$work/$1
}

# add_stream PID|-GROUP
add_stream() { streams+=("$1"); }

forget_streams() { streams=(); }

end_streams() {
  if ((${#streams[@]} > 0)); then
    kill -- "${streams[@]}" 2>/dev/null || true
  fi
}
