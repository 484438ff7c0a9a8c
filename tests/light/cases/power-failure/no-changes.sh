log "a status and a deployment without changes flush no file system"
write_file ops100 /run/bin/sync 0755 <<SCRIPT
#!/bin/bash
echo "\$*" >>"$WORK/ops100/syncs"
exec /usr/bin/sync "\$@"
SCRIPT
: >"$WORK/ops100/syncs"
expect 0 workstation herdc status
assert_empty "the calls of sync in a status" cat "$WORK/ops100/syncs"
deploy
assert_matches '^No changes\.'
assert_empty "the barriers" sed -n '/--file-system/p' "$WORK/ops100/syncs"
report "a deployment without changes calls sync $(wc -l <"$WORK/ops100/syncs") times"

: >"$WORK/ops100/syncs"
new_numbers
deploy
report "one with a new image flushes file systems $(grep -c -e --file-system "$WORK/ops100/syncs") times"
