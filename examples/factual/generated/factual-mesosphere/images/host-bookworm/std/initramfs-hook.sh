#!/bin/sh
# Adds the programs of the installer to each initramfs, which therefore always matches the image's kernel and firmware.
# Source: initramfs-tools(7).
set -e
[ "${1-}" != prereqs ] || exit 0
# shellcheck source=/dev/null
. /usr/share/initramfs-tools/hook-functions

# They get a directory of their own, because BusyBox has reduced versions of some.
for program in blkid blockdev mkfs.ext4 mkfs.fat mkfs.xfs sfdisk sha256sum tar zstd; do
  copy_exec "$(realpath "$(command -v "$program")")" "/usr/lib/herd/bin/$program"
done
copy_file config /etc/mke2fs.conf
manual_add_modules ext4 xfs raid1 vfat nls_ascii nls_cp437 nls_utf8

# /init reads this file before it starts udev. Assembling an array can write to its disks.
cat >"$DESTDIR/conf/conf.d/herd" <<'END'
if grep -qw boot=herd /proc/cmdline; then
  rm -f /usr/lib/udev/rules.d/*-md-*assembly.rules /usr/lib/udev/rules.d/*-lvm*.rules
fi
END
