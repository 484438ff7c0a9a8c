#!/bin/bash
# Usage: transfer_jail.sh send DIRECTORY
#        transfer_jail.sh receive DIRECTORY OPTION...
# The first form serves DIRECTORY for reading, on the standard input and output. The second runs rsync with these
# options, to copy from that server on the descriptors 3 (input) and 4 (output) to DIRECTORY.
#
# This is a program, not a module: transfer.sh runs it in new namespaces. A hostile peer may be able to take control of
# rsync, as in CVE-2024-12084. So rsync sees only the programs of this host and DIRECTORY, has no network, and keeps
# only the capabilities that it needs to read the files, or to set their owners and attributes.
set -euo pipefail
readonly role=$1 directory=$2 jail=/run/herd/jail
shift 2

# restrict_volume OPTIONS: applies mount options to the volume and to each file system below it.
restrict_volume() {
  local targets target
  targets=$(findmnt --submounts --raw --noheadings --output TARGET --mountpoint "$jail/volume")
  while read -r target; do
    printf -v target %b "$target" # --raw writes special bytes as \xNN
    mount -o "remount,bind,$1" -- "$target"
  done <<<"$targets"
}

# run_rsync CAPABILITIES ARGUMENT...
run_rsync() {
  mount -o remount,ro "$jail"
  exec chroot "$jail" env -i PATH=/usr/bin:/bin setpriv --no-new-privs --inh-caps=-all --bounding-set="-all,$1" \
    rsync "${@:2}"
}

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

if [[ $role == send ]]; then
  restrict_volume ro,nodev,nosuid,noexec
  # A process that can call chroot can leave the jail. The daemon always sets its groups.
  printf '%s\n' 'reverse lookup = no' '[volume]' 'path = /volume' 'read only = yes' 'use chroot = no' \
    'uid = 0' 'gid = 0' 'numeric ids = yes' 'munge symlinks = no' >"$jail/rsyncd.conf"
  run_rsync +dac_override,+setgid --server --daemon --config=/rsyncd.conf .
else
  restrict_volume nodev,nosuid,noexec
  # This takes the place of ssh. rsync waits for the process that prints, so the other one runs in the background.
  echo 'exec 5<&0; cat <&5 >&4 2>&- & exec cat <&3' >"$jail/connect"
  run_rsync +chown,+dac_override,+fowner,+fsetid,+setfcap \
    --rsh='sh /connect' --blocking-io "$@" sender::volume/ /volume/
fi
