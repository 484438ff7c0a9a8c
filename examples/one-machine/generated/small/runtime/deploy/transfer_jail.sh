#!/bin/bash
# Usage: transfer_jail.sh DIRECTORY OPTION...
# Runs rsync with these options, to copy from the server on the descriptors 3 (input) and 4 (output) to DIRECTORY.
#
# This is a program, not a module: transfer.sh runs it in new namespaces. A hostile server may be able to take control
# of rsync, as in CVE-2024-12084. So rsync sees only the programs of this host and DIRECTORY, has no network, and keeps
# only the capabilities that it needs to set owners and attributes.
set -euo pipefail
readonly directory=$1 jail=/run/herd/jail
shift

mkdir -p "$jail"
mount -t tmpfs -o mode=0755 jail "$jail"
for name in /usr /bin /sbin /lib /lib64; do
  if [[ -L $name ]]; then
    ln -s -- "$(readlink "$name")" "$jail$name"
  elif [[ -d $name ]]; then
    mkdir "$jail$name"
    mount --bind "$name" "$jail$name"
    mount -o remount,bind,ro,nodev,nosuid "$jail$name"
  fi
done
mkdir "$jail"/{dev,volume}
touch "$jail/dev/null"
mount --bind /dev/null "$jail/dev/null"
mount -o remount,bind,ro "$jail/dev/null"
mount --rbind -- "$directory" "$jail/volume"
mount -o remount,bind,nodev,nosuid,noexec "$jail/volume"

# This takes the place of ssh. rsync waits for the process that prints, so the other one runs in the background.
echo 'exec 5<&0; cat <&5 >&4 2>&- & exec cat <&3' >"$jail/connect"
mount -o remount,ro "$jail"

exec chroot "$jail" env -i PATH=/usr/bin:/bin setpriv --no-new-privs --inh-caps=-all \
  --bounding-set=-all,+chown,+dac_override,+fowner,+fsetid,+setfcap \
  rsync --rsh='sh /connect' --blocking-io "$@" sender::volume/ /volume/
