#!/bin/bash
# Checks and publishes the host image that contains this script. It runs in a container of that image.
#
#   herd-image check   Print each reason why the image must not be installed, and fail if there is one
#   herd-image serve   Keep the image's files in the volume, for the boot server, until stopped
#   herd-image health  Exit with status 0 if those files are unchanged since they were last verified
#
#   IMAGE_NAME, IMAGE_ID  The image, as herd.lock records it. The ID is empty if no build is recorded.
#
# The volume is /mnt. Its link `current` leads to vmlinuz, initrd.img, root.tar.zst, and SHA256SUMS, whose first line is
# "# NAME ID".
set -euo pipefail
shopt -s nullglob
export LC_ALL=C
umask 022

readonly volume=/mnt
# A container has these files, and a machine must not: with some of them, systemd or dpkg behave as in a container.
readonly excluded=(
  .dockerenv 'run/*' 'tmp/*' etc/{hostname,hosts,resolv.conf} usr/sbin/policy-rc.d
  etc/dpkg/dpkg.cfg.d/docker-apt-speedup 'etc/apt/apt.conf.d/docker-*'
)

log() { printf 'herd-image: %s\n' "$*" >&2; }

newest_kernel() {
  find /boot -maxdepth 1 -name 'vmlinuz-*' -printf '%f\n' | cut -d - -f 2- | sort --version-sort | tail -n 1
}

require() { # NOUN PATH
  if [[ ! -s $2 ]]; then
    echo "it has no $1 ($2)"
  fi
}

list_problems() {
  local file version
  version=$(newest_kernel)
  require kernel "/boot/vmlinuz-${version:-*}"
  if [[ -n $version ]]; then
    require 'kernel modules' "/usr/lib/modules/$version/modules.dep"
    if [[ $(lsinitramfs "/boot/initrd.img-$version" 2>&1) != *scripts/herd* ]]; then
      echo "it has no initramfs with the installer (/boot/initrd.img-$version)"
    fi
  fi
  require init /sbin/init
  for file in /usr/sbin/grub-install /usr/lib/grub/{i386-pc/boot.img,x86_64-efi/kernel.img}; do
    require 'boot loader' "$file"
  done
  require 'SSH server' /usr/sbin/sshd
  for file in /etc/ssh/ssh_host_*key; do
    echo "it contains an SSH host key, which all hosts would share; delete $file"
  done
  for file in /etc/machine-id /var/lib/dbus/machine-id; do
    if grep -qsE '^[0-9a-f]{32}$' "$file"; then
      echo "it contains a machine ID, which all hosts would share; empty $file"
    fi
  done
}

check() {
  local problems
  problems=$(list_problems)
  [[ -z $problems ]] || { echo "$problems" && return 1; }
}

describe_files() { echo "$IMAGE_ID" && stat --format '%n %s %y' "$volume"/current/*; }

health() {
  [[ $(describe_files 2>&1) == "$(cat "$volume/verified" 2>/dev/null)" ]] ||
    { log "the image is not published" && return 1; }
}

verify() {
  [[ $(head -n 1 "$volume/current/SHA256SUMS") == "# $IMAGE_NAME $IMAGE_ID" ]] &&
    (cd "$volume/current" && sha256sum --quiet --check SHA256SUMS) && describe_files >"$volume/verified"
}

# The previous files are served until the new ones are complete.
publish() {
  local new version
  check >&2 && remove_unused && new=$(mktemp -d "$volume/files.XXXXXX") && chmod 0755 "$new" || return
  log "packing the image"
  version=$(newest_kernel)
  install -m 0644 "/boot/vmlinuz-$version" "$new/vmlinuz" &&
    install -m 0644 "/boot/initrd.img-$version" "$new/initrd.img" &&
    tar --create --directory / --one-file-system --numeric-owner --xattrs --xattrs-include='*' \
      --xattrs-exclude=security.selinux \
      --warning=no-xdev --no-check-device --anchored "${excluded[@]/#/--exclude=./}" . |
    zstd --quiet -o "$new/root.tar.zst" &&
    (cd "$new" && echo "# $IMAGE_NAME $IMAGE_ID" && sha256sum vmlinuz initrd.img root.tar.zst) >"$new/SHA256SUMS" &&
    ln -sfn "${new##*/}" "$volume/next" && mv -T "$volume/next" "$volume/current" && verify &&
    log "serving $IMAGE_NAME $IMAGE_ID"
}

remove_unused() {
  local directory
  for directory in "$volume"/files.*; do
    if [[ ! $directory -ef $volume/current ]]; then
      rm -rf "$directory"
    fi
  done
}

serve() {
  local verify_at=0
  trap 'exit 0' TERM INT
  chmod 0755 "$volume"
  echo 'Signature: 8a477f597d28d172789f06886806bc55' >"$volume/CACHEDIR.TAG" # see https://bford.info/cachedir/
  if [[ -z $IMAGE_ID ]]; then
    rm -f "$volume/current" # nothing shows whether it is this image
  fi
  while :; do
    if ((SECONDS >= verify_at)) || ! health 2>/dev/null; then
      verify 2>/dev/null || { rm -f "$volume/verified" && publish; } || { log "cannot publish the image" && sleep 60; }
      remove_unused
      verify_at=$((SECONDS + 3600))
    fi
    sleep 10 &
    wait "$!"
  done
}

case ${1-} in
  check | serve | health) "$1" ;;
  *) log "usage: $0 check | serve | health" && exit 2 ;;
esac
