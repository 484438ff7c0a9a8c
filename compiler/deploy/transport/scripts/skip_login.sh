# shellcheck shell=bash disable=SC2154 # ssh.cpp sets the variable
# Runs its arguments, which are an ssh command, and drops the output that precedes the line `marker` in each stream.

# Prints that output only if the marker never arrives, because it then explains an error of ssh or sudo.
skip_login() {
  local line skipped=''
  while IFS= read -r line; do
    if [[ ${line%$'\r'} == *"$marker" ]]; then
      exec cat
    fi
    skipped+=$line$'\n'
  done
  printf %s "$skipped$line" >&2
}

# The filter of the standard error keeps the pipe open as descriptor 3, so the job ends only after both filters.
set -o pipefail
"$@" <&0 2> >(skip_login 3>&1 >&2) | skip_login &
trap 'kill %1' HUP INT TERM
wait "$!"
