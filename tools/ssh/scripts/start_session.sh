# shellcheck shell=sh disable=SC2154 # ssh.cpp sets the variables
# Starts the host's side of a session, as root. Its argument is a script among the shared files. The variables are:
#
#   marker   The line that precedes the output in each stream
#   parent   A directory in memory, to which only root can write
#   size     The size of the archive of the shared files
#   digest   Its SHA-256 digest
#
# The host keeps that archive, and asks for it only if it has none or another one.
echo "$marker"
echo "$marker" >&2
export HERD_CALLER=herdc
unset HERD_SECRETS
umask 022
kept=$parent/herd-shared.tar.gz
directory=$(mktemp -d "$parent/herd-deploy.XXXXXX") || exit
trap 'rm -rf "$directory"' EXIT
trap 'exit 1' HUP INT PIPE TERM

# The file stays open, because another run may replace it.
actual=''
if [ -f "$kept" ]; then
  exec 4<"$kept"
  actual=$(sha256sum /dev/fd/4)
fi
if [ "${actual%% *}" != "$digest" ]; then
  echo 'missing 0 0'
  # dd reads nothing beyond the archive.
  dd of="$directory/archive" bs="$size" count=1 iflag=fullblock status=none || exit
  exec 4<"$directory/archive"
  chmod 0600 "$directory/archive" && mv -fT "$directory/archive" "$kept" || exit
fi
tar -xmzf - -C "$directory" <&4 || exit
exec perl "$directory/session.pl" "$directory" "$1" 4<&-
