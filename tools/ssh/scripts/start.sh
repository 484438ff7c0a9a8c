# shellcheck shell=sh disable=SC2154 # ssh.cpp sets the variables
# Runs its arguments, with these variables:
#
#   marker   The line that precedes the output in each stream
#   success  The line that ends the standard error if the command has succeeded
#   mode     `plain`, `stream` for a command that runs until the caller disconnects, or `files`
#   parent   For `files`, a directory in memory
#
# With `files`, the input is an archive, and the first argument is a script in it.
echo "$marker"
echo "$marker" >&2
export HERD_CALLER=herdc
if [ "$mode" = plain ]; then
  "$@" && echo "$success" >&2
  exit
fi

# Without a terminal, a closed connection sends no signal, so the end of the input does. It goes to a process group,
# because a silent child of the command, such as `docker logs`, would stay.
if [ "$mode" = stream ]; then
  exec 3<&0
  setsid "$@" 2>&1 </dev/null &
  command=$!
  {
    trap '' HUP TERM
    cat <&3
    kill -s TERM -- "-$command"
  } >/dev/null 2>&1 &
  wait "$command" && echo "$success" >&2
  exit
fi

umask 022
directory=$(mktemp -d "$parent/herd-deploy.XXXXXX") || exit
# The signals are caught so that the secrets are always deleted.
trap 'rm -rf "$directory"' EXIT
trap : HUP INT PIPE TERM

tar -xmzf - -C "$directory" || exit

unset HERD_SECRETS
if [ -d "$directory/secrets" ]; then
  export HERD_SECRETS="$directory/secrets"
fi
# Scripts whose output is captured reach the connection here. It is a path, so that no daemon inherits the connection.
export HERD_PROGRESS="/proc/$$/fd/2"
script=$directory/$1
shift
bash "$script" "$@" && echo "$success" >&2
