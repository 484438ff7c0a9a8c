# A move that cannot succeed leaves the service where it was.
declare_on ops120
before=$(instances web)

log "the refusal names --move first"
refused "To take the data along, pass \`--move " herdc deploy --yes
refused "no service writes to a volume \`rwos\`" herdc deploy --yes --move rwos
refused "save mounts volume rows too" herdc deploy --yes --move rows --only web
expect 0 workstation herdc deploy --dry-run --move rows
assert_output "rows: ops110:/srv/rows -> /srv/rows" "archive: ops110:/srv/archive"

log "no file of the new host is overwritten"
write_file ops120 /srv/rows/table <<<precious
refused "already has files" herdc deploy --yes --move rows
assert_equal "the file" precious "$(on ops120 cat /srv/rows/table)"
on ops120 rm -r /srv/rows

log "the new disk is too small"
on ops110 dd if=/dev/urandom of=/srv/rows/large bs=1M count=3 status=none
on ops120 mount --mkdir -t tmpfs -o size=2m disk /srv/rows
refused "more free space" herdc deploy --yes --move rows
on ops120 mount -o remount,size=64m /srv/rows

log "what cannot be copied stops the move"
on ops110 mknod /srv/rows/device b 8 0
refused "cannot be copied" herdc deploy --yes --move rows
expect 1 ops120 test -e /srv/rows/device
on ops110 rm /srv/rows/device
assert_equal "the container" "$before" "$(instances web)"

log "an unhealthy service returns, although it would accept writes"
change cluster.herd '"v1"' '"broken"'
refused "web is running on its old copy again" herdc deploy --yes --move rows --wait 5
assert_serves_on ops110
change cluster.herd '"broken"' '"v1"'

log "so does one whose port is taken"
start listener on ops120 busybox httpd -f -p 8080 -h /srv
wait_for 20 "the listener" on ops120 sh -c 'ss -ltn | grep :8080'
refused "listens on port 8080" herdc deploy --yes --move rows
assert_serves_on ops110
on ops120 sh -c 'ss -Hltnp "sport = :8080" | grep -oP "pid=\K\d+" | xargs kill'

log "the abandoned copies can be deleted"
declare_on ops110
deploy --delete-old-copy rows,named,archive,/anonymous
expect 1 ops120 test -e /srv/rows/table
assert_serves_on ops110
