# shellcheck shell=bash disable=SC2154 # backup_scripts.sh has the variables
# The attributes of the top directory, and the holes of sparse files.

describe_volume() {
  (cd "$volume" && find . -printf '%p %U:%G %m %T@\n' | sort && getfattr --dump --match=- --encoding=hex . note plain)
}

log "the top directory gets its access lists, its extended attributes and its time"
echo precious >"$volume/note"
mkdir "$volume/plain"
truncate --size=64M "$volume/sparse"
echo end >>"$volume/sparse"
chown 999:998 "$volume"
chmod 2750 "$volume"
setfacl --modify=u:33:rwx,d:u:33:rx "$volume"
setfattr --name=user.origin --value=shop "$volume"
touch --date=2020-01-01 "$volume"
before=$(describe_volume && cksum "$volume/sparse")
expect 0 files_job backup
new_volume
expect 0 files_job restore
assert_equal "the volume" "$before" "$(describe_volume && cksum "$volume/sparse")"

if [[ ${HERDC_DEBIAN-} != bookworm ]]; then
  log "a sparse file keeps its hole"
  assert_equal "its size on the disk in MiB" 1 "$(du --block-size=1M "$volume/sparse" | cut -f 1)"
fi

log "the access lists of the empty volume do not stay, and no file inherits them"
setfacl --remove-all "$volume"
before=$(describe_volume)
expect 0 files_job backup
new_volume
setfacl --modify=u:34:rwx,d:u:34:rwx "$volume"
expect 0 files_job restore
assert_equal "the volume" "$before" "$(describe_volume)"

log "a file system without access lists can receive a backup"
mount -t ramfs ramfs "$volume"
expect 0 files_job restore
assert_equal "the file" precious "$(<"$volume/note")"
