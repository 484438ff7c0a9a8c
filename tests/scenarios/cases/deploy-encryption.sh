# examples/database with `encryption`, `isolation` and a virtual IP address: switching the encryption on, a reboot, and
# the loss of the primary's host. The proxy runs on two of the three hosts, so both ways to its address are used.
# shellcheck source=tests/harness/rigs/database.sh
source "$harness/rigs/database.sh"
# shellcheck source=tests/harness/rigs/capture.sh
source "$harness/rigs/capture.sh"
vip=$network.50
change cluster.herd 'cluster shop {' 'cluster shop { isolation = "enforce", encryption = false,'
change cluster.herd $'proxy edge {\n  on = servers' $'proxy edge {\n  on = ["ops110", "ops120"]\n'"
  vip = \"$vip\"
  allow HERD4215 because \"this is tested\""
cat >>"$source/cluster.herd" <<END
service sender {
  image  = app
  on     = servers
  memory = 64MiB
  cpus   = 0.5
  links  = [edge]
  args   = ["python3", "-u", "/etc/sender.py", "$marker", "$vip", "$(addresses | xargs)"]
  config { content { "/etc/sender.py" = template("sender.py") } }
  ports { discard = "9/udp" }
  health { command = ["true"] }
}
END
cp "$scenarios/cases/deploy-encryption/marker_sender.py" "$source/sender.py"

visit() { at_switch curl --silent --fail --max-time 10 --header 'Host: www.example.com' "http://$vip/"; }
holders() { for host in "$@"; do on "$host" ip -o address show to "$vip/32" | sed "s/.*/$host/"; done; }
reaches_vip() { [[ $(on "$1" docker logs --since 3s sender) == *'status 200'* ]]; }
# connection_from HOST ADDRESS PORT: prints the result of a connection from the web app.
connection_from() {
  on "$1" docker exec web python3 -c "import errno, socket
print(errno.errorcode.get(socket.socket().connect_ex(('$2', $3)), 'open'))"
}
assert_isolated() {
  assert_equal "the database, etcd and SSH" "open ECONNREFUSED ECONNREFUSED" \
    "$(for port in 5432 2379 22; do connection_from "$1" "$(address_of ops100)" "$port"; done | xargs)"
  assert_equal "the virtual address" ECONNREFUSED "$(connection_from "$1" "$vip" 80)"
}

log "the cluster starts with isolation"
use_cached_images
deploy "${slow[@]}"
wait_for 120 "the replicas" is_in_sync
assert_equal "the page" "This is visit number 1." "$(visit)"
start_capture
sleep 3
assert_marker

log "switching the encryption on fails no request, and the address keeps its one holder"
holder=$(holders ops110 ops120) leader=$(primary) began=$EPOCHSECONDS
mkdir -p "${requests%/*}"
start holders nsenter --net="$switch" "$harness/python/clients.py" holders "$WORK/holders" "$vip"
counter=$started
start visits bash -c "while :; do nsenter --net=$switch curl --silent --max-time 20 --output /dev/null \
  --write-out '%{http_code}\n' --header 'Host: www.example.com' http://$vip/; sleep 0.2; done"
visitor=$started
change cluster.herd 'encryption = false' 'encryption = true'
deploy "${slow[@]}"
sleep 10
stop "$visitor"
stop "$counter"
assert_equal "the statuses of the visits" 200 "$(sort -u "$WORK/visits.log")"
report "none of $(wc -l <"$WORK/visits.log") visits failed"
for host in "${machines[@]}"; do
  assert_equal "the requests from $host" "status 200" "$(on "$host" docker logs --since "$began" sender | sort -u)"
done
# shellcheck disable=SC2016 # a field of awk
assert_empty "the times with several holders" awk '$2 > 1' "$WORK/holders"
assert_equal "the holder and the primary" "$holder $leader" "$(holders ops110 ops120) $(primary)"
start_capture
for host in "${machines[@]}"; do assert_isolated "$host"; done
wait_for 120 "all checks to pass" on workstation herdc status

log "SSH between two hosts needs no tunnel, and a crashed tunnel restarts"
on ops120 systemctl stop herd-wireguard
[[ $(on ops120 ssh-keyscan -T 10 "$(address_of ops100)") == *ssh-ed25519* ]] || fail "SSH depends on the tunnel"
on ops120 systemctl start herd-wireguard
on ops120 pkill -KILL -x wireguard-go
wait_for 30 "the tunnel" on ops120 sh -c 'sleep 1; wg show wg-herd latest-handshakes | grep -v "[[:space:]]0$"'
wait_for 120 "the replicas" is_in_sync

log "a reboot, in which a unit sends the marker before the tunnel starts"
on ops110 install -m 0644 /dev/stdin /etc/systemd/system/early.service <<END
[Unit]
After=network-pre.target
Before=herd-wireguard.service
[Service]
Type=oneshot
ExecStart=-/bin/bash -c 'touch /run/has-sent; echo $marker >/dev/udp/$(address_of ops100)/9'
[Install]
WantedBy=multi-user.target
END
on ops110 systemctl enable --quiet early.service
reboot_server ops110
wait_for 300 "the requests from ops110" reaches_vip ops110
on ops110 test -e /run/has-sent
wait_for 300 "the replicas" is_in_sync
assert_isolated ops110

log "the host that has the primary and the address loses its power"
holder=$(holders ops110 ops120)
survivor=$([[ $holder == ops110 ]] && echo ops120 || echo ops110)
if [[ $(primary) != "$holder" ]]; then
  on "$holder" docker exec db sh -c "patronictl switchover --force --candidate $holder"
fi
is_primary() { [[ $(primary) == "$1" ]] && is_in_sync; }
wait_for 120 "the switchover" is_primary "$holder"
wait_for 60 "a visit" visit
before=$(visit | tr -dc 0-9) began=$SECONDS
power_off "$holder"
wait_for 180 "a visit after the failover" visit
report "the site was back after $((SECONDS - began)) s"
(($(visit | tr -dc 0-9) > before + 1)) || fail "a visit was lost"
assert_equal "the holder" "$survivor" "$(holders "$survivor")"
wait_for 60 "the requests from $survivor" reaches_vip "$survivor"
boot_server "$holder"
wait_for 300 "the former primary to follow" is_in_sync
wait_for 300 "all checks to pass" on workstation herdc status
assert_equal "the holder" "$survivor" "$(holders ops110 ops120)"
assert_no_marker
