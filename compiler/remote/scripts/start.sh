# shellcheck shell=sh disable=SC2154 # ssh.cpp sets the variables
# Runs its arguments, with these variables:
#
#   marker   The line that precedes the output in each stream
#   success  The line that ends the standard error if the command has succeeded
#   mode     `plain`, `stream` for a command that runs until the caller disconnects, or `files`
#   parent   For `files`, a directory in memory
#   size     For `files`, the size of the archive if more input follows it
#   digest   For `files`, the SHA-256 digest of the shared files if an earlier command has sent them
#
# With `files`, the input starts with an archive, and the first argument is a script in it or in the shared files. Those
# arrive as its member shared.tar.gz, and only for root, who alone can write to `parent`.
kept=$parent/herd-shared.tar.gz
# The file stays open, because another run may replace it. Status 75 makes ssh.cpp send the files again.
if [ -n "$digest" ]; then
  [ -f "$kept" ] || exit 75
  exec 4<"$kept"
  [ "$(sha256sum </dev/fd/4)" = "$digest  -" ] || exit 75
fi

echo "$marker"
echo "$marker" >&2
export HERD_CALLER=herdc
if [ "$mode" = plain ]; then
  "$@" && echo "$success" >&2
  exit
fi

# Without a terminal, a closed connection sends no signal, so the end of the input does.
if [ "$mode" = stream ]; then
  exec 3<&0
  "$@" 2>&1 </dev/null &
  command=$!
  {
    cat <&3
    kill "$command"
  } >/dev/null 2>&1 &
  wait "$command" && echo "$success" >&2
  exit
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

if [ -n "$digest" ]; then
  tar -xmzf - -C "$directory" <&4 || exit
  exec 4<&-
elif [ -f "$directory/shared.tar.gz" ]; then
  tar -xmzf "$directory/shared.tar.gz" -C "$directory" || exit
  chmod 0600 "$directory/shared.tar.gz" && mv -fT "$directory/shared.tar.gz" "$kept"
fi

unset HERD_SECRETS
if [ -d "$directory/secrets" ]; then
  export HERD_SECRETS="$directory/secrets"
fi
# Scripts whose output is captured reach the connection here. It is a path, so that no daemon inherits the connection.
export HERD_PROGRESS="/proc/$$/fd/2"
script=$directory/$1
shift
bash "$script" "$@" && echo "$success" >&2
