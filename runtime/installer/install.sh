# shellcheck shell=sh
# Decides whether this machine may be installed, and installs its image:  sh install.sh COMMAND
#
# It runs in the image's initramfs, which has BusyBox and the programs in stdlib/host/image/std/initramfs-hook.sh.
#
#   start       Start the installed system if it is up to date; otherwise install the image
#   decide      Print what would be done to each disk (dry run)
#   partition   Only create the partitions and file systems
#
# The name of each GPT partition is its marker: herd:OWNER:GENERATION:ID, followed by ":new" until it is complete. A
# marker is therefore written together with the partition table, and disappears when another program replaces the table.
# OWNER identifies the cluster. The partitions of the operating system have "@MACHINE" after the ID, because that system
# is configured for one MAC address.
#
# For a reinstallation, this directory already has all files, and `previous`, a copy of /etc/herd/os.
#
# Environment: herd_host, herd_role and herd_url, which are kernel arguments. HERD_DISKS overrides the list of disks.
# Exit status: 0 success, 1 failure or refusal.
set -eu
umask 022
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

here=$(dirname "$0") target=/target host=${herd_host-} consoles=''
readonly here target host
readonly bios_type=21686148-6449-6E6F-744E-656564454649 efi_type=C12A7328-F81F-11D2-BA4B-00A0C93EC93B
readonly linux_type=0FC63DAF-8483-4772-8E79-3D69D8477DE4 raid_type=A19D880F-05FC-4D3B-A006-743F0F84911E
readonly blank_mib=16 # at each end of a disk; this covers the labels of LVM, RAID, LUKS, ZFS and Ceph

# settings.sh sets these.
cluster='' owner='' group='' domain='' image='' grub_args='' sources='' ssh_user=root ssh_port='' ssh_keys=''
generation='' mac='' machine='' address='' gateway='' name_servers='' time_servers=''
declared='' # the arguments of each call of `disk`, one line per call

# The standard error is only the last console.
log() {
  printf 'herd: %s\n' "$*" >&2
  for console in $consoles; do printf 'herd: %s\n' "$*" 2>/dev/null >"/dev/$console" || true; done
}

die() {
  log "$*"
  exit 1
}

refuse() { die "$host was not installed, and no disk was changed: $*"; }

is_reinstallation() { [ -e "$here/previous" ]; }

# Declares a file system on a disk, and is called twice for RAID 1. SELECTOR is described at `find_disk`. SIZE is in MiB
# or "rest". ID is "root", "system" for another part of the operating system, or else identifies the mount point of a
# data file system. WIPE is "wipe" or "keep". SERIALS are separated by commas, or "-".
# shellcheck disable=SC2317 # settings.sh calls it
disk() { # MOUNT SELECTOR SIZE TYPE ID WIPE SERIALS
  if is_reinstallation; then
    set -- "$1" "$2" "$3" "$4" "$5" keep "$7"
  fi
  declared="$declared$*
"
}

# shellcheck disable=SC2317 # settings.sh calls it
ssh_key() { # LINE
  ssh_keys="$ssh_keys$1
"
}

# A reinstallation also accepts the markers that the running system has written, because the cluster may have been
# renamed.
load_settings() {
  # shellcheck source=/dev/null # generated for each role
  . "$here/settings.sh"
  [ -n "$generation" ] || refuse "it is not a host of $group"
  former_owner=$owner
  is_reinstallation || return 0
  read -r _ _ former_owner stored <"$here/previous"
  [ "$stored" -le "$generation" ] || generation=$stored
}

# --- The declared disks ---

all_disks() {
  [ -z "${HERD_DISKS+set}" ] || { echo "$HERD_DISKS" && return; }
  for path in /sys/block/*/device; do
    path=${path%/device} && path=/dev/${path##*/}
    case $path in /dev/sr* | /dev/fd*) ;; *) [ ! -b "$path" ] || echo "$path" ;; esac
  done
}

bytes_of() { blockdev --getsize64 "$1" 2>/dev/null || echo 0; } # DEVICE

describe_disks() {
  for device in $(all_disks); do
    printf '\n  %s: %s GB, serial number %s, %s' "$device" "$(($(bytes_of "$device") / 1000000000))" \
      "$(serial_of "$device")" \
      "$(udevadm info --query=property --name="$device" | sed -n 's|^ID_PATH=|/dev/disk/by-path/|p')"
  done
}

# Prints the disk that SELECTOR names. That is a path, serial:SERIAL, or size:MIN:MAX:INDEX:COUNT, which is in bytes,
# and takes one of exactly COUNT disks of such a size.
find_disk() { # SELECTOR
  IFS=: read -r kind least most index count <<END
$1
END
  case $kind in
    serial) index=1 count=1 wanted="the serial number ${1#*:}" ;;
    size) wanted="a size from $least to $most bytes" ;;
    *)
      [ -b "$1" ] || refuse "$1 does not exist; the disks are:$(describe_disks)"
      realpath "$1"
      return
      ;;
  esac
  matches=$(for device in $(all_disks); do
    case $kind in
      serial) [ "$(serial_of "$device")" = "${1#*:}" ] ;;
      size) [ "$(bytes_of "$device")" -ge "$least" ] && [ "$(bytes_of "$device")" -le "$most" ] ;;
    esac && echo "$device"
  done) || true
  [ "$(echo "$matches" | grep -c .)" = "$count" ] ||
    refuse "exactly $count of these disks must have $wanted:$(describe_disks)"
  echo "$matches" | sed -n "${index}p"
}

# Replaces each selector in `declared` with its disk.
select_disks() {
  selected=''
  for selector in $(devices); do
    device=$(find_disk "$selector") || exit
    case "$selected " in *"=$device "*) refuse "$device is declared under two names" ;; esac
    selected="$selected $selector=$device"
  done
  declared=$(printf %s "$declared" | awk -v selected="$selected" '
    BEGIN {
      for (i = split(selected, pair, " "); i > 0; --i) {
        match(pair[i], /=[^=]*$/)
        disk[substr(pair[i], 1, RSTART - 1)] = substr(pair[i], RSTART + 1)
      }
    }
    { $2 = disk[$2]; print }')
}

devices() { printf %s "$declared" | awk '!seen[$2]++ { print $2 }'; }
mount_points() { printf %s "$declared" | awk '!seen[$1]++ { print $1, $4, $5 }' | sort; } # MOUNT TYPE ID, parents first

# Prints the partitions that DEVICE should have, in order: NUMBER ID SIZE TYPE MOUNT WIPE LEVEL. LEVEL is "raid" or
# "plain". A system disk can boot with both kinds of firmware.
layout() { # DEVICE
  printf %s "$declared" | awk -v device="$1" '
    { ++copies[$1] }
    $2 != device { next }
    $1 == "/" { row[++n] = "system 1 bios - -"; row[++n] = "system 512 vfat /boot/efi -" }
    { line = $5 " " $3 " " $4 " " $1 " " $6 }
    $3 == "rest" { last = line; next }
    { row[++n] = line }
    END {
      if (last) row[++n] = last
      for (i = 1; i <= n; ++i) { split(row[i], field, " "); print i, row[i], (copies[field[4]] > 1 ? "raid" : "plain") }
    }'
}

# --- Reading a disk ---

# Prints the partitions that DEVICE has: NODE GENERATION ID STATE LEVEL. The middle three are "-" without a marker of
# this cluster. STATE is "new", "done", or "foreign" for the operating system of another machine.
partitions() { # DEVICE
  sfdisk --dump "$1" 2>/dev/null </dev/null |
    awk -v machine="$machine" -v owners="($owner|$former_owner)" -v raid="type=$raid_type" '
    $2 != ":" { next }
    { level = index($0, raid) ? "raid" : "plain" }
    !match($0, "name=\"herd:" owners ":[0-9]+:[0-9a-z]+(@[0-9a-f]+)?(:new)?\"") { print $1, "- - -", level; next }
    {
      split(substr($0, RSTART + 6, RLENGTH - 7), marker, ":")
      is_foreign = split(marker[4], id, "@") > 1 && id[2] "" != machine ""
      print $1, marker[3], id[1], (is_foreign ? "foreign" : marker[5] ? "new" : "done"), level
    }'
}

marker() { # ID [:new [GENERATION]]
  case $1 in
    root | system) echo "herd:$owner:$generation:$1@$machine${2-}" ;;
    *) echo "herd:$owner:${3:-$generation}:$1${2-}" ;;
  esac
}

# Prints the partitions of a file system: DEVICE NUMBER, followed by their line from `partitions`.
copies_of() { # MOUNT
  for device in $(devices); do
    number=$(layout "$device" | awk -v mount="$1" '$5 == mount { print $1 }')
    [ -z "$number" ] || echo "$device $number $(partitions "$device" | sed -n "${number}p")"
  done
}

# Prints the partition or the array that holds a file system.
node_of() { # MOUNT
  printf %s "$declared" | awk -v mount="$1" '$1 == mount && ++copies == 2 { print "/dev/md" NR }' | grep . ||
    copies_of "$1" | awk 'NR == 1 { print $3 }'
}

probe() { blkid -p -s "$2" -o value "$1"; } # NODE TAG

serial_of() { # DEVICE
  udevadm info --query=property --name="$1" |
    awk -F= '{ value[$1] = $2 }
      END { print (value["ID_SERIAL_SHORT"] != "" ? value["ID_SERIAL_SHORT"] : value["ID_SERIAL"]) }'
}

has_declared_serial() { # DEVICE
  printf %s "$declared" | awk -v device="$1" -v serial="$(serial_of "$1")" '
    $2 == device && $7 != "-" && serial != "" && index("," $7 ",", "," serial ",") { found = 1 } END { exit !found }'
}

checksum_at() { dd if="$1" bs=1048576 count="$blank_mib" iflag=skip_bytes skip="$2" 2>/dev/null | md5sum; } # FILE BYTE

# Tests whether both ends of DEVICE contain only zeros. A read error shortens the data, so the disk is then not blank.
is_blank() { # DEVICE
  bytes=$(blockdev --getsize64 "$1") && zeros=$(checksum_at /dev/zero 0) &&
    [ "$(checksum_at "$1" 0)" = "$zeros" ] && [ "$(checksum_at "$1" $((bytes - (blank_mib << 20))))" = "$zeros" ] &&
    [ "$zeros" != "$(md5sum </dev/null)" ]
}

# --- The decision ---

# Prints the root partitions of a complete installation that is up to date, if there is one. All disks are searched,
# because a declared one may be missing or have another name.
installed_root() {
  for device in $(all_disks); do partitions "$device"; done | awk -v best="$generation" '
    $3 != "root" || $4 != "done" || $2 + 0 < best + 0 { next }
    $2 + 0 > best + 0 { best = $2; nodes = "" }
    { nodes = nodes " " $1 }
    END { print substr(nodes, 2) }'
}

is_disposable() { # DEVICE GENERATION ID STATE
  case $3:$4 in
    -:-) return 1 ;;
    *:foreign) has_declared_serial "$1" ;;
    *:new | system:*) [ "$2" -le "$generation" ] ;; # the root partition decides whether an installation is complete
    root:*) [ "$2" -lt "$generation" ] || is_reinstallation ;;
    *) [ "$2" -lt "$generation" ] && layout "$1" | grep -q "^[0-9]* $3 .* wipe [a-z]*\$" ;;
  esac
}

# Prints "create DEVICE" if the disk gets a new partition table, or "reuse DEVICE" if it has data to keep. Exits if
# neither is allowed.
decide_disk() { # DEVICE
  found=$(partitions "$1") serial=$(serial_of "$1") kept=''
  if ! echo "$found" | grep -q ' \(new\|done\|foreign\) '; then
    is_blank "$1" || has_declared_serial "$1" ||
      refuse "$1 has content that this cluster did not install;" \
        "to erase it, set overwrite_serial to its serial number (${serial:-it has none})"
    echo "create $1"
    return
  fi
  while read -r _ stored id state _; do
    ! is_disposable "$1" "$stored" "$id" "$state" || continue
    case $id:$state in
      *:foreign)
        refuse "$1 has an operating system for another MAC address;" \
          "to erase it, set overwrite_serial to its serial number (${serial:-it has none})"
        ;;
      *:new | system:*)
        refuse "$1 has an interrupted installation of generation $stored; set install_generation to at least $stored"
        ;;
    esac
    kept=yes
  done <<END
$found
END
  if [ -z "$kept" ]; then
    echo "create $1"
  elif [ "$(echo "$found" | cut -d ' ' -f 3,5)" = "$(layout "$1" | cut -d ' ' -f 2,7)" ]; then
    echo "reuse $1"
  elif has_declared_serial "$1" && ! layout "$1" | grep -q ' keep [a-z]*$'; then
    echo "create $1"
  else
    refuse "$1 has data for other mount points or another RAID level than the source declares;" \
      "check that it is the right disk, or to erase the disk," \
      "set wipe and set overwrite_serial to its serial number (${serial:-it has none})"
  fi
}

require_space() { # DEVICE
  # XFS needs 300 MiB.
  needed=$(layout "$1" | awk '{ sum += ($3 != "rest" ? $3 : $2 == "root" ? 2048 : 300) } END { print sum + 2 }')
  [ $(($(bytes_of "$1") >> 20)) -ge "$needed" ] || refuse "$1 is smaller than the $needed MiB that its partitions need"
}

# Prints the complete partitions with an ID on the given disks.
find_partitions() { # ID DEVICES
  for device in $2; do partitions "$device"; done | awk -v id="$1" '$3 "" == id "" && $4 == "done" { print $1 }'
}

# Refuses to create an empty file system while the existing one is on a disk that the source does not name, or to join
# the halves of different arrays.
require_consistent_data() { # MOUNT ID
  own=$(find_partitions "$2" "$(printf %s "$declared" | awk -v mount="$1" '$1 == mount { print $2 }')")
  other=$(find_partitions "$2" "$(all_disks)" | head -n 1)
  [ -n "$own" ] || [ -z "$other" ] ||
    refuse "the data of $1 is on $other, which the source does not name for it; correct its device, or remove that disk"
  [ "$(for node in $own; do probe "$node" UUID; done | sort -u | wc -l)" -le 1 ] ||
    refuse "the two disks of $1 belong to different arrays"
}

# Sets `decision` to "boot NODE...", or to the result of `decide_disk` for each disk. It writes nothing.
decide() {
  udevadm settle
  root=$(is_reinstallation || installed_root)
  if [ -n "$root" ]; then
    decision="boot $root"
    return
  fi
  select_disks
  decision=$(for device in $(devices); do
    decide_disk "$device"
    require_space "$device"
  done)
  mount_points | while read -r mount _ id; do
    case $id in system) continue ;; root) is_reinstallation || continue ;; esac
    require_consistent_data "$mount" "$id"
  done
}

# --- Partitioning ---

set_marker() { # DEVICE NUMBER ID [:new [GENERATION]]
  sfdisk --quiet --no-tell-kernel --part-label "$1" "$2" "$(marker "$3" "${4-}" "${5-}")" </dev/null
  udevadm settle
}

create_table() { # DEVICE
  {
    echo 'label: gpt'
    layout "$1" | while read -r _ id size type _ _ level; do
      case $type:$level in
        bios:*) type=$bios_type ;;
        vfat:*) type=$efi_type ;;
        *:raid) type=$raid_type ;;
        *) type=$linux_type ;;
      esac
      [ "$size" = rest ] || printf 'size=%sMiB, ' "$size"
      echo "type=$type, name=\"$(marker "$id" :new)\""
    done
  } | sfdisk --quiet --wipe always --wipe-partitions always "$1"
  udevadm settle
}

# Marks the partitions to keep before anything is erased. A later `wipe` then needs a generation above both this one and
# the stored one, even if this installation is interrupted.
mark_kept() { # DEVICE
  partitions "$1" | awk '{ print NR, $0 }' | while read -r number _ stored id state _; do
    is_disposable "$1" "$stored" "$id" "$state" ||
      set_marker "$1" "$number" "$id" '' "$((stored > generation ? stored : generation))"
  done
}

# Marks the partitions to erase before the first of them is erased.
mark_disposable() { # DEVICE
  partitions "$1" | awk '{ print NR, $0 }' | while read -r number _ stored id state _; do
    if is_disposable "$1" "$stored" "$id" "$state"; then
      set_marker "$1" "$number" "$id" :new
    fi
  done
}

# This boot code is `int 18h`, with which a BIOS continues to the next boot device until GRUB is installed.
format_boot_partitions() {
  copies_of /boot/efi | while read -r device number node _; do
    printf '\315\030' | dd of="$device" bs=440 conv=sync,notrunc 2>/dev/null
    udevadm settle
    mkfs.fat -F 32 "$node" >/dev/null 2>&1 </dev/null || die "cannot format $node"
    set_marker "$device" 1 system
    set_marker "$device" "$number" system
  done
}

# Creates a file system, unless one of its partitions has data to keep. The other one then becomes a copy of it.
# shellcheck disable=SC2086 # the variables are lists
prepare_file_system() { # MOUNT TYPE ID
  copies=$(copies_of "$1") node=$(node_of "$1")
  kept=$(echo "$copies" | awk '$6 == "done" { print $3 }') fresh=$(echo "$copies" | awk '$6 != "done" { print $3 }')
  case $node:$kept in
    /dev/md*:)
      mdadm --create "$node" --quiet --run --level=1 --raid-devices=2 --metadata=1.2 \
        --bitmap=internal --homehost=any $fresh
      ;;
    /dev/md*)
      mdadm --assemble "$node" --quiet --run $kept
      [ -z "$fresh" ] || {
        mdadm --zero-superblock $fresh 2>/dev/null || true
        mdadm "$node" --quiet --add $fresh
      } || {
        log "warning: cannot add $fresh, so $1 has only one disk"
        copies=$(echo "$copies" | grep ' done ')
      }
      ;;
  esac
  case $2:$kept in
    ext4:) mkfs.ext4 -q -F "$node" ;;
    xfs:) mkfs.xfs -q -f "$node" ;;
    *) log "keeping the data of $1 on $node" ;;
  esac
  udevadm settle
  [ "$3" = root ] || echo "$copies" | while read -r device number _ _ _ state _; do
    [ "$state" = 'done' ] || set_marker "$device" "$number" "$3"
  done
}

partition() {
  for device in $(echo "$decision" | sed -n 's/^reuse //p'); do mark_kept "$device"; done
  echo "$decision" | while read -r action device; do
    log "$action $device"
    case $action in
      create) create_table "$device" ;;
      reuse) mark_disposable "$device" ;;
      *) exit 1 ;;
    esac
  done
  format_boot_partitions
  mount_points | while read -r mount type id; do prepare_file_system "$mount" "$type" "$id" </dev/null >&2; done
  udevadm trigger --subsystem-match=block # GRUB needs the links in /dev/disk/by-uuid
  udevadm settle
}

# --- Mounting ---

is_mounted() { cut -d ' ' -f 2 /proc/mounts | grep -qxF "$1"; } # DIRECTORY

mount_node() { mkdir -p "$2" && mount -t "$(probe "$1" TYPE)" -o "${3-rw}" "$1" "$2"; } # NODE DIRECTORY [OPTIONS]

mount_system() {
  mount_points | while read -r mount _ id; do
    case $id in root | system) mount_node "$(node_of "$mount")" "$target${mount%/}" ;; esac
  done
}

# This follows the unpacking, so that the image cannot overwrite data. Without its disk, a service must fail instead of
# starting with an empty directory on the system disk.
mount_data() {
  mount_points | while read -r mount _ id; do
    case $id in root | system) continue ;; esac
    mkdir -p "$target$mount"
    in_target chattr +i "$mount"
    mount_node "$(node_of "$mount")" "$target$mount"
  done
}

write_fstab() {
  { mount_points && echo /boot/efi vfat efi; } | while read -r mount _ id; do
    case $id in
      root) options='defaults 0 1' ;;
      system) options='defaults 0 2' ;;
      efi) options='umask=0077,nofail 0 0' ;; # the host also boots from the other disk of a mirror
      # Services wait for a slow data disk, but a host with a dead one still boots.
      *) options='defaults,nofail,x-systemd.before=local-fs.target 0 2' ;;
    esac
    node=$(node_of "$mount")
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
boot_installed() { # NODE...
  node=$1 root=$here/installed
  if [ "$(probe "$1" TYPE)" = linux_raid_member ]; then
    node=/dev/md0
    mdadm --assemble "$node" --quiet --run "$@"
  fi
  log "starting the system on $node"
  mount_node "$node" "$root" ro
  mount_kernel_directories "$root"
  set +u
  # GRUB quotes like a shell.
  eval "set -- $(grep '^[[:space:]]*linux[[:space:]]' "$root/boot/grub/grub.cfg" | head -n 1)"
  kernel=$2 arguments=''
  shift 2
  for word; do
    case $word in *' '*) arguments="$arguments \"$word\"" ;; *) arguments="$arguments $word" ;; esac
  done
  initrd=$(awk '$1 == "initrd" { print $NF; exit }' "$root/boot/grub/grub.cfg")
  chroot "$root" kexec --kexec-syscall-auto --load "$kernel" --initrd="$initrd" --command-line="$arguments" &&
    chroot "$root" kexec --exec
  die "$host is already installed on $node, but kexec cannot start that system; boot from the disk"
}

# --- Configuring the installed system ---

in_target() { chroot "$target" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@" </dev/null; }

write() { # PATH
  mkdir -p "$target${1%/*}"
  rm -f "$target$1" # it may be a link that leads out of the target
  cat >"$target$1"
}

# The address is static, because the DHCP servers may be the ones that are starting.
configure_network() {
  echo "$host" | write /etc/hostname
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n::1 localhost ip6-localhost ip6-loopback\n' "$host" | write /etc/hosts
  tr -d - </proc/sys/kernel/random/uuid | write /etc/machine-id
  {
    printf '[Match]\nPermanentMACAddress=%s\n\n[Network]\n' "$mac"
    if [ -n "$address" ]; then echo "Address=$address"; else printf 'DHCP=ipv4\n\n[DHCPv4]\nClientIdentifier=mac\n'; fi
    [ -z "$gateway" ] || echo "Gateway=$gateway"
  } | write /etc/systemd/network/05-herd.network
  in_target systemctl --quiet enable systemd-networkd
  [ -z "$time_servers" ] || printf '[Time]\nNTP=%s\n' "$time_servers" | write /etc/systemd/timesyncd.conf.d/herd.conf
  {
    [ -z "$domain" ] || echo "search $domain"
    for server in $name_servers; do echo "nameserver $server"; done
    [ -n "$name_servers" ] || grep -hs '^nameserver' /etc/resolv.conf "$here/resolv.conf" || true # those from DHCP
    echo 'options timeout:2'
  } | write /etc/resolv.conf
}

configure_login() {
  if [ "$ssh_user" != root ]; then
    # Debian has groups without users, such as `operator`, so the user gets no group of its own name.
    in_target id "$ssh_user" >/dev/null 2>&1 ||
      in_target useradd --create-home --no-user-group --shell /bin/bash "$ssh_user"
    echo "\"$ssh_user\" ALL=(ALL) NOPASSWD: ALL" | write /etc/sudoers.d/herd
    chmod 0440 "$target/etc/sudoers.d/herd"
  fi
  home=$(in_target getent passwd "$ssh_user" | cut -d : -f 6)
  printf %s "$ssh_keys" | write "$home/.ssh/authorized_keys"
  in_target chown -R "$ssh_user:" "$home/.ssh"
  chmod 0700 "$target$home/.ssh"
  printf 'PasswordAuthentication no\nPort %s\n' "${ssh_port:-22}" | write /etc/ssh/sshd_config.d/10-herd.conf
  [ -e "$target/etc/ssh/ssh_host_ed25519_key" ] ||
    in_target ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
  fingerprint=$(in_target ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2)
  printf 'SSH host key: %s\n\n' "$fingerprint" | write /etc/issue.d/herd.issue
}

# The files are fetched now, because only the installer trusts the network.
# shellcheck disable=SC2086 # the variable is a list
configure_first_boot() {
  [ -n "$sources" ] && ! is_reinstallation || return 0
  write /usr/local/lib/herd/first_boot.sh <"$here/first_boot.sh"
  write /usr/local/lib/herd/first_boot.jq <"$here/first_boot.jq"
  if ! in_target bash /usr/local/lib/herd/first_boot.sh fetch "$host" "$group" $sources; then
    log "warning: the first boot will start nothing; run \`herdc deploy\`"
    return
  fi
  write /etc/systemd/system/herd-first-boot.service <<END
[Unit]
Description=First deployment of cluster $cluster
Wants=network-online.target
After=network-online.target local-fs.target
ConditionPathExists=!/var/lib/herd/first-boot/done
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/bash /usr/local/lib/herd/first_boot.sh deploy $host $group
Restart=on-failure
RestartSec=30
StandardOutput=journal+console

[Install]
WantedBy=multi-user.target
END
  in_target systemctl --quiet enable herd-first-boot.service
}

# Firmware variables are not written, so UEFI uses the removable path. The signed GRUB reads only EFI/debian/grub.cfg.
install_grub() {
  printf "GRUB_CMDLINE_LINUX=\"\$GRUB_CMDLINE_LINUX \"'%s'\n" "$(printf %s "$grub_args" | sed "s/'/'\\\\''/g")" |
    write /etc/default/grub.d/herd.cfg
  mkdir -p "$target/boot/grub"
  in_target update-grub
  copies_of /boot/efi | while read -r device _ node _; do
    mount_node "$node" "$target/boot/efi"
    in_target grub-install --target=x86_64-efi --bootloader-id=debian --no-nvram --force-extra-removable
    umount "$target/boot/efi"
    in_target grub-install --target=i386-pc "$device"
  done
}

# --- The installation ---

fetch() { # PATH
  is_reinstallation || timeout 3600 wget -q -O "$here/${1##*/}" "${herd_url-}/$1" ||
    refuse "cannot download ${herd_url-}/$1"
}

fetch_image() {
  log "downloading the image $image"
  fetch install/first_boot.sh
  fetch install/first_boot.jq
  fetch "images/$image/current/SHA256SUMS"
  fetch "images/$image/current/root.tar.zst"
  (cd "$here" && grep ' root.tar.zst$' SHA256SUMS | sha256sum --status --check) ||
    refuse "the image is damaged: it does not match its checksum; see \`herdc status\`"
}

unpack() { # ARCHIVE
  tar --extract --file "$1" --directory "$target" --numeric-owner --same-permissions --xattrs --xattrs-include='*'
}

install_image() {
  log "unpacking the image"
  mount_system
  unpack "$here/root.tar.zst"
  rm "$here/root.tar.zst"
  if is_reinstallation; then
    unpack "$here/kept.tar"
  fi
  mount_data
  mount_kernel_directories "$target"
  read -r _ _ id <"$here/SHA256SUMS"
  echo "$image ${id:--} $owner $generation" | write /etc/herd/os
  write_fstab
  configure_network
  configure_login
  configure_first_boot
  install_grub # last, because a disk that boots is not installed again
  sync
  copies_of / | while read -r device number _; do set_marker "$device" "$number" root; done
  log "$host is installed with generation $generation; its SSH host key is $fingerprint"
}

# Unmounts everything, so that the file systems and the arrays are clean after the restart.
release_disks() {
  awk -v target="$target" 'index($2 "/", target "/") == 1 { print $2 }' /proc/mounts | sort -r |
    while read -r directory; do umount "$directory"; done
  mdadm --stop --scan --quiet
}

start() {
  consoles=$(sed 's/[^ ]*$//' /sys/class/tty/console/active)
  fetch "install/${herd_role-}/settings.sh"
  load_settings
  for _ in 1 2 3 4 5 6; do # some controllers report their disks late
    ! (consoles='' && select_disks) 2>/dev/null || break
    sleep 5
  done
  decide
  # shellcheck disable=SC2086 # the variable is a list
  case $decision in boot*) boot_installed ${decision#boot} ;; esac
  fetch_image
  trap '[ $? = 0 ] || log "the installation of $host has failed; the next network boot repeats it"
    release_disks || true' EXIT
  partition
  install_image
}

case ${1-} in
  start) start ;;
  decide | partition)
    load_settings
    decide
    if [ "$1" = decide ]; then echo "$decision"; else partition; fi
    ;;
  *) die "unknown command ${1-}" ;;
esac
