# shellcheck shell=bash
# The values that the forks of a session leave for each other. Each is one line. Without a session, nothing is kept.

session_cache=''

# use_session_cache DIRECTORY: the directory must be private, and last no longer than the session.
use_session_cache() { session_cache=$1; }

# find_cached KEY: returns the value in REPLY. Fails if it is missing or empty, or if another fork is writing it.
find_cached() {
  local file=$session_cache/cached.$1
  [[ -n $session_cache && -s $file ]] && IFS= read -r REPLY <"$file" && [[ -n $REPLY ]]
}

# set_cached KEY VALUE: never fails.
set_cached() {
  [[ -n $session_cache ]] || return 0
  printf '%s\n' "$2" 2>/dev/null >"$session_cache/cached.$1" || true
}
