# shellcheck shell=sh
# Decides whether this machine may be installed, partitions its disks, and configures the installed system.
#
# It runs in Debian's installer, which has only BusyBox, and in Ubuntu's:  sh install.sh COMMAND
#
#   start URL   Download the role's files from URL and join the installer. The answer file runs this.
#   decide      Print what `partition` would do (dry run)
#   partition   Start the installed system if it is up to date; otherwise create the partitions and file systems
#   mount       Mount the system's file systems at /target
#   finish      Configure /target, and mark the installation as complete
#
# The name of each GPT partition is its marker: herd:GENERATION:ID, followed by ":new" until it is complete. A marker
# is therefore written together with the partition table, and disappears when another program replaces the table. The
# partitions of the operating system have "@MAC" after the ID, because that system is configured for one machine.
#
# Environment: HERD_HOST overrides the kernel argument herd_host, and HERD_DISKS the list of this machine's disks.
# Exit status: 0 success, 1 failure or refusal.
set -eu
umask 022
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

here=$(dirname "$0") target=/target
readonly here target
readonly bios_type=21686148-6449-6E6F-744E-656564454649 efi_type=C12A7328-F81F-11D2-BA4B-00A0C93EC93B
readonly linux_type=0FC63DAF-8483-4772-8E79-3D69D8477DE4
readonly blank_mib=16 # at each end of a disk; this covers the labels of LVM, RAID, LUKS, ZFS and Ceph

# settings.sh sets these.
distribution='' cluster='' group='' domain='' sources='' ssh_user=root ssh_port='' ssh_keys=''
generation='' mac='' address='' gateway='' name_servers='' time_servers=''
declared='' # the arguments of each call of `disk`, one line per call

log() { printf 'herd: %s\n' "$*" >&2; }

die() {
  log "$*"
  exit 1
}

refuse() { die "$host was not installed, and no disk was changed: $*"; }

kernel_argument() { tr ' ' '\n' </proc/cmdline | sed -n "s/^$1=//p" | head -n 1; } # NAME

# Declares a file system. SIZE is in MiB or "rest". ID is "root", "system" for another part of the operating system,
# or else identifies the mount point of a data file system. WIPE is "wipe" or "keep", and SERIAL may be "-".
# shellcheck disable=SC2317 # settings.sh calls it
disk() { # MOUNT DEVICE SIZE TYPE ID WIPE SERIAL
  declared="$declared$*
"
}

# shellcheck disable=SC2317 # settings.sh calls it
ssh_key() { # LINE
  ssh_keys="$ssh_keys$1
"
}

load_settings() {
  host=${HERD_HOST:-$(kernel_argument herd_host)}
  # shellcheck source=/dev/null # generated for each role
  . "$here/settings.sh"
  [ -n "$generation" ] || refuse "it is not a host of $group"
  machine=@$(echo "$mac" | tr -d :)
}

# --- The declared disks ---

devices() { printf %s "$declared" | awk '!seen[$2]++ { print $2 }'; } # the system disk comes first

# Prints the partitions that DEVICE should have, in order: NUMBER ID SIZE TYPE MOUNT WIPE. The system disk can boot
# with both kinds of firmware.
layout() { # DEVICE
  printf %s "$declared" | awk -v device="$1" '
    $2 != device { next }
    $1 == "/" { print ++n, "system 1 bios - -"; print ++n, "system 512 vfat /boot/efi -" }
    { row = $5 " " $3 " " $4 " " $1 " " $6 }
    $3 == "rest" { last = row; next }
    { print ++n, row }
    END { if (last) print ++n, last }'
}

# --- Reading a disk ---

all_disks() {
  for path in /sys/block/*/device; do
    path=${path%/device}
    echo "/dev/${path##*/}"
  done
}

# Prints the partitions that DEVICE has: NODE GENERATION ID STATE. The last three are "-" without a marker. STATE is
# "new", "done", or "foreign" for the operating system of another machine.
partitions() { # DEVICE
  sfdisk --dump "$(realpath "$1")" 2>/dev/null </dev/null | awk -v machine="$machine" '
    $2 != ":" { next }
    !match($0, /name="herd:[0-9]+:[0-9a-z]+(@[0-9a-f]+)?(:new)?"/) { print $1, "- - -"; next }
    {
      split(substr($0, RSTART + 6, RLENGTH - 7), marker, ":")
      is_foreign = split(marker[3], id, "@") > 1 && "@" id[2] != machine
      print $1, marker[2], id[1], (is_foreign ? "foreign" : marker[4] ? "new" : "done")
    }'
}

marker() { # ID [:new]
  case $1 in
    root | system) echo "herd:$generation:$1$machine${2-}" ;;
    *) echo "herd:$generation:$1${2-}" ;;
  esac
}

node_of() { partitions "$1" | awk -v number="$2" 'NR == number { print $1 }'; } # DEVICE NUMBER

probe() { blkid -p -s "$2" -o value "$1"; } # NODE TAG

serial_of() { # DEVICE
  udevadm info --query=property --name="$1" |
    awk -F= '{ value[$1] = $2 } END { print (value["ID_SERIAL_SHORT"] != "" ? value["ID_SERIAL_SHORT"] : value["ID_SERIAL"]) }'
}

has_declared_serial() { # DEVICE
  printf %s "$declared" | awk -v device="$1" -v serial="$(serial_of "$1")" '
    $2 == device && $7 != "-" && $7 "" == serial "" { found = 1 } END { exit !found }'
}

checksum_at() { dd if="$1" bs=1048576 count="$blank_mib" iflag=skip_bytes skip="$2" 2>/dev/null | md5sum; } # FILE BYTE

# Tests whether both ends of DEVICE contain only zeros. A read error shortens the data, so the disk is then not blank.
is_blank() { # DEVICE
  bytes=$(blockdev --getsize64 "$1") && zeros=$(checksum_at /dev/zero 0) &&
    [ "$(checksum_at "$1" 0)" = "$zeros" ] && [ "$(checksum_at "$1" $((bytes - (blank_mib << 20))))" = "$zeros" ] &&
    [ "$zeros" != "$(md5sum </dev/null)" ]
}

# --- The decision ---

# Prints the root partition of a complete installation that is up to date, if there is one. All disks are searched,
# because their names can change from one boot to the next.
installed_root() {
  for device in $(devices) ${HERD_DISKS-$(all_disks)}; do
    [ ! -b "$device" ] || partitions "$device"
  done | awk -v wanted="$generation" '
    $3 == "root" && $4 == "done" && $2 + 0 >= wanted + 0 && $2 + 0 > best { best = $2 + 0; node = $1 } END { print node }'
}

is_disposable() { # DEVICE GENERATION ID STATE
  case $3:$4 in
    -:-) return 1 ;;
    *:foreign) has_declared_serial "$1" ;;
    *:new | system:*) [ "$2" -le "$generation" ] ;; # the root partition decides whether an installation is complete
    root:*) [ "$2" -lt "$generation" ] ;;
    *) [ "$2" -lt "$generation" ] && layout "$1" | grep -q "^[0-9]* $3 .* wipe\$" ;;
  esac
}

# Prints "create DEVICE" if the disk gets a new partition table, or "reuse DEVICE" if it has data to keep. Exits if
# neither is allowed.
decide_disk() { # DEVICE
  [ -b "$1" ] || refuse "$1 does not exist"
  found=$(partitions "$1") serial=$(serial_of "$1") kept=''
  if ! echo "$found" | grep -q ' \(new\|done\|foreign\)$'; then
    is_blank "$1" || has_declared_serial "$1" ||
      refuse "$1 has content that herdc did not install; to erase it, set overwrite_serial to its serial number (${serial:-it has none})"
    echo "create $1"
    return
  fi
  while read -r _ stored id state; do
    ! is_disposable "$1" "$stored" "$id" "$state" || continue
    case $id:$state in
      *:foreign) refuse "$1 has an operating system for another MAC address; to erase it, set overwrite_serial to its serial number (${serial:-it has none})" ;;
      *:new | system:*) refuse "$1 has an interrupted installation of generation $stored; set install_generation to at least $stored" ;;
    esac
    kept=yes
  done <<END
$found
END
  if [ -z "$kept" ]; then
    echo "create $1"
  elif [ "$(echo "$found" | cut -d ' ' -f 3)" = "$(layout "$1" | cut -d ' ' -f 2)" ]; then
    echo "reuse $1"
  elif has_declared_serial "$1" && ! layout "$1" | grep -q ' keep$'; then
    echo "create $1"
  else
    refuse "$1 has data for other mount points than the source declares; check that the device name is right, or to erase the disk, set wipe and set overwrite_serial to its serial number (${serial:-it has none})"
  fi
}

require_space() { # DEVICE
  needed=$(layout "$1" | awk '{ sum += ($3 == "rest" ? 300 : $3) } END { print sum + 2 }') # XFS needs 300 MiB
  [ $(($(blockdev --getsize64 "$1") >> 20)) -ge "$needed" ] || refuse "$1 is smaller than the $needed MiB that its partitions need"
}

# Refuses to create an empty data file system while the existing one is on a disk that the source does not name.
require_no_misplaced_data() {
  for id in $(printf %s "$declared" | awk '$5 != "root" && $5 != "system" { print $5 }'); do
    ! for device in $(devices); do partitions "$device"; done | grep -q " $id done\$" || continue
    for device in ${HERD_DISKS-$(all_disks)}; do
      ! partitions "$device" | grep -q " $id done\$" ||
        refuse "the data of $(printf %s "$declared" | awk -v id="$id" '$5 "" == id "" { print $1 }') is on $device, which the source does not name; correct its device, or remove that disk"
    done
  done
}

# Prints "boot NODE", or the result of `decide_disk` for each disk. It writes nothing.
decide() {
  for program in sfdisk blkid blockdev udevadm md5sum; do
    command -v "$program" >/dev/null || refuse "the installer has no $program"
  done
  udevadm settle
  root=$(installed_root)
  if [ -n "$root" ]; then
    echo "boot $root"
    return
  fi
  seen=' '
  for device in $(devices); do
    decide_disk "$device"
    require_space "$device"
    case $seen in
      *" $(realpath "$device") "*) refuse "$(realpath "$device") is declared under two names" ;;
    esac
    seen="$seen$(realpath "$device") "
  done
  require_no_misplaced_data
}

# --- Partitioning ---

set_marker() { # DEVICE NUMBER ID [:new]
  sfdisk --quiet --no-tell-kernel --part-label "$(realpath "$1")" "$2" "$(marker "$3" "${4-}")" </dev/null
  udevadm settle
}

create_table() { # DEVICE
  {
    echo 'label: gpt'
    layout "$1" | while read -r _ id size type _; do
      case $type in bios) type=$bios_type ;; vfat) type=$efi_type ;; *) type=$linux_type ;; esac
      [ "$size" = rest ] || printf 'size=%sMiB, ' "$size"
      echo "type=$type, name=\"$(marker "$id" :new)\""
    done
  } | sfdisk --quiet --wipe always --wipe-partitions always "$(realpath "$1")"
  udevadm settle
}

# Marks the partitions to erase before the first of them is erased.
mark_disposable() { # DEVICE
  partitions "$1" | awk '{ print NR, $0 }' | while read -r number _ stored id state; do
    ! is_disposable "$1" "$stored" "$id" "$state" || set_marker "$1" "$number" "$id" :new
  done
}

format_new_partitions() { # DEVICE
  layout "$1" | while read -r number id _ type mount _; do
    node=$(node_of "$1" "$number")
    if ! partitions "$1" | grep -q "^$node .* new\$"; then
      log "keeping the data of $mount on $node"
      # A later `wipe` must need a generation above this one.
      stored=$(partitions "$1" | awk -v node="$node" '$1 == node { print $2 }')
      [ "$stored" -ge "$generation" ] || set_marker "$1" "$number" "$id"
      continue
    fi
    case $type in
      # This boot code is `int 18h`, with which a BIOS continues to the next boot device until GRUB is installed.
      bios) printf '\315\030' | dd of="$1" bs=440 conv=sync,notrunc 2>/dev/null ;;
      vfat) mkfs.fat -F 32 "$node" >/dev/null ;;
      ext4) mkfs.ext4 -q -F "$node" ;;
      xfs) mkfs.xfs -q -f "$node" ;;
    esac </dev/null >&2
    udevadm settle
    [ "$id" = root ] || set_marker "$1" "$number" "$id"
  done
}

partition() {
  decision=$(decide) # for all disks, before any of them is changed
  while read -r action device; do
    log "$action $device"
    case $action in
      boot) boot_installed "$device" ;;
      create) create_table "$device" ;;
      reuse) mark_disposable "$device" ;;
    esac
    format_new_partitions "$device"
  done <<END
$decision
END
  udevadm trigger --subsystem-match=block # GRUB needs the links in /dev/disk/by-uuid
  udevadm settle
}

# --- Mounting ---

# Prints MOUNT NODE ID for each file system, parents first.
file_systems() {
  for device in $(devices); do
    layout "$device" | while read -r number id _ _ mount _; do
      [ "$mount" = - ] || echo "$mount $(node_of "$device" "$number") $id"
    done
  done | sort
}

is_mounted() { cut -d ' ' -f 2 /proc/mounts | grep -qxF "$1"; } # DIRECTORY

mount_file_systems() { # [all]
  file_systems | while read -r mount node id; do
    case $id:${1-} in root:* | system:* | *:all) ;; *) continue ;; esac
    directory=$target${mount%/}
    mkdir -p "$directory"
    ! is_mounted "$directory" || continue
    # Without its disk, a service must fail instead of starting with an empty directory on the system disk.
    case $id in root | system) ;; *) in_target chattr +i "$mount" ;; esac
    mount -t "$(probe "$node" TYPE)" "$node" "$directory"
  done
}

write_fstab() {
  mkdir -p "$target/etc"
  file_systems | while read -r mount node id; do
    case $id in
      root) options='defaults 0 1' ;;
      system) options='defaults 0 2' ;;
      # Services wait for a slow data disk, but a host with a dead one still boots.
      *) options='defaults,nofail,x-systemd.before=local-fs.target 0 2' ;;
    esac
    echo "UUID=$(probe "$node" UUID) $mount $(probe "$node" TYPE) $options"
  done >"$target/etc/fstab"
}

mount_kernel_directories() { # ROOT
  for directory in /dev /proc /sys; do
    is_mounted "$1$directory" || mount -o bind "$directory" "$1$directory"
  done
}

# Replaces the installer with the first entry of the installed GRUB menu. A reboot would start the installer again if
# the network comes first in the boot order.
boot_installed() { # NODE
  root=$here/installed
  mkdir -p "$root"
  is_mounted "$root" || mount -t "$(probe "$1" TYPE)" -o ro "$1" "$root"
  mount_kernel_directories "$root"
  read -r _ kernel arguments <<END
$(grep '^[[:space:]]*linux[[:space:]]' "$root/boot/grub/grub.cfg" | head -n 1 | sed 's/[$][a-z_]*//g')
END
  initrd=$(awk '$1 == "initrd" { print $NF; exit }' "$root/boot/grub/grub.cfg")
  chroot "$root" kexec --kexec-syscall-auto --load "$kernel" --initrd="$initrd" --command-line="$arguments" &&
    chroot "$root" kexec --exec
  die "$host is already installed on $1, but kexec cannot start that system; boot from the disk"
}

# --- Configuring the installed system ---

in_target() { chroot "$target" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive "$@"; }

write() { # PATH
  mkdir -p "$target${1%/*}"
  rm -f "$target$1" # it may be a link that leads out of the target
  cat >"$target$1"
}

# The address is static, because the DHCP servers may be the ones that are starting.
configure_network() {
  echo "$host" | write /etc/hostname
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n::1 localhost ip6-localhost ip6-loopback\n' "$host" | write /etc/hosts
  printf 'auto lo\niface lo inet loopback\n' | write /etc/network/interfaces
  {
    printf '[Match]\nPermanentMACAddress=%s\n\n[Network]\n' "$mac"
    if [ -n "$address" ]; then echo "Address=$address"; else printf 'DHCP=ipv4\n\n[DHCPv4]\nClientIdentifier=mac\n'; fi
    [ -z "$gateway" ] || echo "Gateway=$gateway"
  } | write /etc/systemd/network/05-herd.network
  in_target systemctl --quiet enable systemd-networkd
  [ -z "$time_servers" ] || printf '[Time]\nNTP=%s\n' "$time_servers" | write /etc/systemd/timesyncd.conf.d/herd.conf
  [ -z "$name_servers" ] || {
    [ -z "$domain" ] || echo "search $domain"
    for server in $name_servers; do echo "nameserver $server"; done
    echo 'options timeout:2'
  } | write /etc/resolv.conf
}

configure_login() {
  if [ "$ssh_user" != root ]; then
    # Debian has groups without users, such as `operator`, so the user gets no group of its own name.
    in_target id "$ssh_user" >/dev/null 2>&1 || in_target useradd --create-home --no-user-group --shell /bin/bash "$ssh_user"
    echo "\"$ssh_user\" ALL=(ALL) NOPASSWD: ALL" | write /etc/sudoers.d/herd
    chmod 0440 "$target/etc/sudoers.d/herd"
  fi
  home=$(in_target getent passwd "$ssh_user" | cut -d : -f 6)
  printf %s "$ssh_keys" | write "$home/.ssh/authorized_keys"
  in_target chown -R "$ssh_user:" "$home/.ssh"
  chmod 0700 "$target$home/.ssh"
  printf 'PasswordAuthentication no\nPort %s\n' "${ssh_port:-22}" | write /etc/ssh/sshd_config.d/10-herd.conf
}

configure_first_boot() {
  [ -n "$sources" ] || return 0
  write /usr/local/lib/herd/first_boot.sh <"$here/first_boot.sh"
  write /etc/systemd/system/herd-first-boot.service <<END
[Unit]
Description=First deployment of cluster $cluster
Wants=network-online.target
After=network-online.target local-fs.target
ConditionPathExists=!/var/lib/herd/first-boot/done
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash /usr/local/lib/herd/first_boot.sh $host $group $sources
Restart=on-failure
RestartSec=30
StandardOutput=journal+console

[Install]
WantedBy=multi-user.target
END
  in_target systemctl --quiet enable herd-first-boot.service
}

# Debian's own step would run before `finish`, and an interruption between the two would leave a bootable disk without
# SSH keys.
install_grub() { # DEVICE
  # shellcheck disable=SC2016 # GRUB expands the variable
  printf 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX %s"\n' "$(user-params | tr '\n' ' ')" | write /etc/default/grub.d/herd.cfg
  mkdir -p "$target/boot/grub"
  if [ -d /sys/firmware/efi ]; then
    echo 'grub-efi-amd64 grub2/force_efi_extra_removable boolean true' | in_target debconf-set-selections
    in_target apt-get --quiet --yes --no-install-recommends install grub-efi-amd64 efibootmgr
    is_mounted "$target/sys/firmware/efi/efivars" || mount -t efivarfs efivarfs "$target/sys/firmware/efi/efivars"
    in_target update-grub
    in_target grub-install --force-extra-removable
    umount "$target/sys/firmware/efi/efivars"
  else
    link=$(udevadm info --query=symlink --name="$1" | tr ' ' '\n' | sed -n 's|^disk/by-id/|/dev/&|p' | head -n 1)
    echo "grub-pc grub-pc/install_devices multiselect ${link:-$1}" | in_target debconf-set-selections # for upgrades
    in_target apt-get --quiet --yes --no-install-recommends install grub-pc
    in_target update-grub
    in_target grub-install "$1"
  fi
}

finish() {
  system_disk=$(devices | head -n 1)
  mount_file_systems all
  mount_kernel_directories "$target"
  write_fstab
  configure_login
  configure_first_boot
  configure_network
  [ "$distribution" != debian-12 ] || install_grub "$system_disk"
  sync
  set_marker "$system_disk" "$(layout "$system_disk" | awk '$2 == "root" { print $1 }')" root
  log "$host is installed with generation $generation"
}

# --- The installers ---

# The step "Partition disks" runs `partman` from the PATH, in which /sbin precedes the real /bin/partman. The preseed
# file answers none of the real one's questions, so without this replacement the installer stops before it writes.
join_debian_installer() {
  anna-install fdisk-udeb e2fsprogs-udeb dosfstools-udeb xfsprogs-udeb
  cat >"$here/templates" <<'END'
Template: herd/stopped
Type: error
Description: The installation has stopped
 ${REASON}
END
  debconf-loadtemplate herd "$here/templates"
  cat >"$here/step" <<END
. /usr/share/debconf/confmodule
for command; do
  sh $here/install.sh "\$command" >$here/log 2>&1 </dev/null 3>&-
  status=\$?
  logger -t herd <$here/log
  [ \$status = 0 ] && continue
  db_subst herd/stopped REASON "\$(tail -n 1 $here/log)"
  db_input critical herd/stopped
  db_go
  exit 1
done
END
  printf '#!/bin/sh\ndepmod -a\nexec sh %s/step partition mount\n' "$here" >/sbin/partman
  # The installer ignores a hook that fails, and would reboot. This one runs after the hook that configures the network.
  printf '#!/bin/sh\nuntil sh %s/step finish; do sleep 5; done\n' "$here" >/usr/lib/finish-install.d/57herd
  chmod 0755 /sbin/partman /usr/lib/finish-install.d/57herd
}

# Prints the actions with which Ubuntu's installer uses the system disk as it is. Source: curtin, doc/topics/storage.rst.
storage_actions() {
  device=$(devices | head -n 1) bios=true efi=false
  [ ! -d /sys/firmware/efi ] || bios=false efi=true
  printf '[{type: disk, id: disk, path: %s, ptable: gpt, preserve: true, grub_device: %s}' "$(realpath "$device")" "$bios"
  layout "$device" | while read -r number id _ type mount _; do
    node=$(node_of "$device" "$number")
    case $type in bios) flags=', flag: bios_grub' ;; vfat) flags=", flag: boot, grub_device: $efi" ;; *) flags='' ;; esac
    printf ', {type: partition, id: p%s, device: disk, number: %s, size: %s, preserve: true%s}' \
      "$number" "$number" "$(blockdev --getsize64 "$node")" "$flags"
    case $id:$mount in root:/ | system:/*) ;; *) continue ;; esac
    printf ', {type: format, id: f%s, volume: p%s, fstype: %s, preserve: true}' "$number" "$number" "$type"
    printf ', {type: mount, id: m%s, device: f%s, path: %s}' "$number" "$number" "$mount"
  done
  echo ']'
}

# Ubuntu's installer reads its configuration again after the early commands. The placeholder is not a list of actions,
# so without this replacement the installer stops before it writes.
join_ubuntu_installer() {
  partition
  actions=$(storage_actions)
  sed -i "s|config: herd-undecided|config: $actions|" "${HERD_AUTOINSTALL:-/autoinstall.yaml}"
}

start() { # URL
  wget -q -O "$here/settings.sh" "$1/$(kernel_argument herd_role)/settings.sh"
  wget -q -O "$here/first_boot.sh" "$1/first_boot.sh"
  load_settings
  if [ "$distribution" = debian-12 ]; then join_debian_installer; else join_ubuntu_installer; fi
}

[ "${1-}" = start ] || load_settings
case ${1-} in
  start) start "$2" ;;
  decide | partition | finish) "$1" ;;
  mount)
    mount_file_systems
    write_fstab
    ;;
  *) die "unknown command ${1-}" ;;
esac
