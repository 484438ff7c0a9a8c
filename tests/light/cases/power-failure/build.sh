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
unflushed=$(on ops100 docker image ls --quiet --no-trunc | sed -n 1p)
commit_journal
power_off ops100
rm "$home/bin/docker" "$WORK/ops100/paused"
wait "$deployment" || true
power_on ops100
deploy --build-host ops100
assert_numbers
refused --on ops100 "No such image" docker image inspect "$unflushed"
assert_empty "the unfinished arrivals" on ops100 ls /var/lib/herd/arrivals
