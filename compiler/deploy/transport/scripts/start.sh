# shellcheck shell=sh disable=SC2154 # ssh.cpp sets the variables
# Runs its arguments, with these variables:
#
#   marker  The line that precedes the output in each stream
#   mode    `plain`, `stream` for a command that runs until the caller disconnects, or `files`
#   parent  For `files`, a directory in memory
#   size    For `files`, the size of the archive if more input follows it
#
# With `files`, the input starts with an archive, and the first argument is a script in it.
echo "$marker"
echo "$marker" >&2
export HERD_CALLER=herdc
if [ "$mode" = plain ]; then
  exec "$@"
fi

# Without a terminal, a closed connection sends no signal, so the end of the input does.
if [ "$mode" = stream ]; then
  exec 3<&0
  {
    cat <&3
    kill $$
  } >/dev/null 2>&1 &
  exec "$@" 2>&1 </dev/null
fi

umask 022
directory=$(mktemp -d "$parent/herd-deploy.XXXXXX") || exit
# The signals are caught so that the secrets are always deleted.
trap 'rm -rf "$directory"' EXIT
trap : HUP INT PIPE TERM

if [ -n "$size" ]; then
  # dd reads nothing beyond the archive.
  dd bs="$size" count=1 iflag=fullblock status=none | tar -xmzf - -C "$directory" || exit
else
  tar -xmzf - -C "$directory" || exit
fi

unset HERD_SECRETS
if [ -d "$directory/secrets" ]; then
  export HERD_SECRETS="$directory/secrets"
fi
script=$directory/$1
shift
bash "$script" "$@"
