# shellcheck shell=sh disable=SC2154 # ssh.cpp sets the variable
# Runs its arguments as root. Only the host knows who has logged in. If `group` is not empty, a member of that group
# needs no sudo.
if [ "$(id -u)" = 0 ]; then
  exec "$@"
fi
if [ -n "$group" ] && id -Gn | tr ' ' '\n' | grep -qxF "$group"; then
  exec "$@"
fi
exec sudo -n "$@"
