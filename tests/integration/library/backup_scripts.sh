#!/usr/bin/env bash
# Usage: backup_scripts.sh [SECTION…]
# A backup restores what was there. Runs the scripts of stdlib/backup with the real restic, SQLCipher and MariaDB, in a
# Debian root that stands in for the containers of their jobs.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"
require debootstrap getfattr ip setfacl
isolate "$@"

machine_packages=(acl libcap2-bin mariadb-server restic sqlcipher sqlite3)
debian=$("$harness/debian.sh")
cached backup-tools "$(key_of <<<"$(stat -c '%s %Y' "$debian") ${machine_packages[*]}")" make_machine_tree

jail=$WORK/root
volume=$jail/data
mkdir "$jail" "$WORK"/{upper,overlay}
mount -t overlay -o "lowerdir=$cached,upperdir=$WORK/upper,workdir=$WORK/overlay" overlay "$jail"
mount --rbind /dev "$jail/dev"
mount -t proc proc "$jail/proc"
mkdir -p "$jail"/{data,herd-work/herd-files,tools/dump,usr/local/lib}
cp -r "$root/stdlib/backup" "$jail/usr/local/lib/"
cp "$root"/stdlib/backup/{repository.sh,generations.sh,dump/*} "$jail/tools/dump/"
echo passphrase >"$jail/key"

touch "$WORK/network"
unshare --net="$WORK/network" ip link set lo up

in_jail() { nsenter --net="$WORK/network" chroot "$jail" "$@"; } # COMMAND…

# in_job [VARIABLE=VALUE…] COMMAND…
in_job() {
  in_jail env BACKUP_NAME=copy BACKUP_TYPE=local BACKUP_LOCATION=/backups BACKUP_KEY_FILE=/key BACKUP_KEEP_DAYS=14 "$@"
}

files_job() { in_job bash /usr/local/lib/backup/restic.sh "$@"; } # ARGUMENT…

forget_backups() { rm -rf "$jail"/{backups,runs} && mkdir "$jail"/{backups,runs}; }

# Replaces the volume with an empty one, which is a mount point.
new_volume() {
  local disk
  disk=$(mktemp -d "$WORK/disk.XXXXXX")
  mount --bind "$disk" "$volume"
  mount --bind -o ro "$disk" "$jail/herd-work/herd-files"
}

sections=("$@")
if (($# == 0)); then
  sections=(attributes encrypted locks)
fi
for section in "${sections[@]}"; do
  forget_backups
  new_volume
  # shellcheck source=/dev/null
  source "$integration/library/backup_scripts/$section.sh"
done
