# shellcheck shell=bash disable=SC2154 # ssh.cpp sets the variable
# Runs its arguments, which are an ssh command, and drops the output that precedes the line `marker` in each stream.
# Exits with its status. Without the marker, the remote command has not run, which is never a success.

# Prints that output only if the marker never arrives, because it then explains an error of ssh or sudo. Fails then.
skip_login() {
  local line skipped=''
  while IFS= read -r line; do
    if [[ ${line%$'\r'} == *"$marker" ]]; then
      exec cat
    fi
    skipped+=$line$'\n'
  done
  printf %s "$skipped$line" >&2
  return 1
}

# This is no pipeline, because `wait` may return the status of its last command despite `pipefail`. The filter of the
# standard error keeps the input of the other one open as descriptor 3, so that one ends last.
exec 4> >(skip_login)
filter=$!
"$@" <&0 >&4 2> >(skip_login 3>&4 >&2) 4>&- &
command=$!
exec 4>&-

trap 'kill "$command" 2>/dev/null' HUP INT TERM
wait "$command"
status=$?
if ! wait "$filter" && ((status == 0)); then
  echo 'herdc: the host has not run the command; check its sudo and its login scripts' >&2
  exit 1
fi
exit "$status"
