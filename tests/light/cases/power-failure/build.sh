log "an image that was built on the host but not flushed is built again"
new_numbers
cat >"$home/bin/docker" <<SCRIPT
#!/bin/bash
$docker "\$@" || exit
[[ \$1 != build ]] || { touch "$WORK/ops100/paused" && until [[ ! -e $WORK/ops100/paused ]]; do sleep 0.1; done; }
SCRIPT
chmod +x "$home/bin/docker"
rm -f "$WORK/ops100/paused"
start_deployment --build-host ops100
await_pause
dd if=/dev/zero of="$disks/ops100/commit" bs=1 count=1 conv=fsync status=none
power_off ops100
rm "$home/bin/docker" "$WORK/ops100/paused"
wait "$deployment" || true
power_on ops100
deploy --build-host ops100
assert_numbers
assert_empty "the unfinished arrivals" on ops100 ls /var/lib/herd/arrivals
