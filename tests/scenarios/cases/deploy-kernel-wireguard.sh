# `encryption` with the WireGuard of Debian's kernel, which node11 runs in QEMU. Its peer is the usual server ops100.
# Checks a large transfer, a stopped tunnel, a forged address and a reboot. A capture on the switch is the judge.
# shellcheck source=tests/harness/rigs/virtual_machines.sh
source "$harness/rigs/virtual_machines.sh"
# shellcheck source=tests/harness/rigs/capture.sh
source "$harness/rigs/capture.sh"
require_emulator
require busybox mkfs.ext4

machines=(ops100)
patient=(--ssh-option ConnectTimeout=60 --ssh-option ServerAliveInterval=60 --timeout 900)
start_machines blank
new_virtual_server node11

rm -r "${source:?}"/{web,generated}
cp -r "$root/tests/light/project/." "$source"
cp "$(command -v busybox)" "$source/web/"
cp "$root/tests/light/cases/encryption/peer.sh" "$source/web/serve.sh"
change cluster.herd '"ops[100..100 step 10]"' '["ops100", "node11"], ssh { user = "admin" }'
cat >>"$source/cluster.herd" <<END
service peer from small {
  on      = ops
  memory  = 128MiB
  restart = "always"
  env { MARKER = "$marker" }
  ports { http = { listen = 8080, allow_from = "cluster" } }
}
END

# fetch FROM TO: prints the page that the container of one host receives from that of another.
fetch() { over_ssh "$1" "docker exec peer timeout 20 wget -qO- http://$(address_of "$2"):8080/"; }

assert_connected() {
  wait_for 600 "the container on node11" fetch ops100 node11
  assert_equal "the page of node11" "$marker" "$(fetch ops100 node11)"
  assert_equal "the page of ops100" "$marker" "$(fetch node11 ops100)"
}

assert_large_transfer() { # FROM TO
  local expected received began
  expected=$(over_ssh "$1" "docker exec peer sh -c 'md5sum </www/large'")
  began=$SECONDS
  received=$(over_ssh "$2" "docker exec peer sh -c 'timeout 600 wget -qO- $(address_of "$1"):8080/large | md5sum'")
  assert_equal "the large file of $1" "$expected" "$received"
  report "50 MB from $1 to $2 took $((SECONDS - began)) s"
}

# The marker would be in the first packet, which needs no answer. The host and its container each send one.
send_datagrams() {
  over_ssh node11 "
    send='echo $marker >/dev/udp/$(address_of ops100)/9 || true'
    bash -c \"\$send\"
    nsenter --net --target \$(docker inspect --format '{{.State.Pid}}' peer) bash -c \"\$send\""
}

# Requests the page of node11 from the switch, which takes the address of ops100 meanwhile.
fetch_with_forged_address() {
  local status=0
  disconnect ops100
  at_switch ip address add "$(address_of ops100)/32" dev switch
  over_ssh node11 'ip neighbor flush all'
  at_switch curl --silent --fail --max-time 20 --interface "$(address_of ops100)" "$(address_of node11):8080" ||
    status=$?
  at_switch ip address delete "$(address_of ops100)/32" dev switch
  connect ops100
  over_ssh node11 'ip neighbor flush all'
  return "$status"
}

log "without encryption, the capture sees pages and datagrams, and a forged address is admitted"
deploy "${patient[@]}"
for send in assert_connected send_datagrams fetch_with_forged_address; do
  start_capture
  "$send"
  assert_marker
done

log "the tunnel is that of the kernel"
change cluster.herd 'cluster e2e {' 'cluster e2e { encryption = true,'
deploy "${patient[@]}"
over_ssh node11 'ip -o link show type wireguard | grep wg-herd && ! command -v wireguard-go' ||
  fail "node11 does not use the kernel's WireGuard"
report "the kernel is $(over_ssh node11 'uname -r')"

log "large transfers arrive, and nothing is in the clear"
start_capture
assert_connected
send_datagrams
assert_large_transfer ops100 node11
assert_large_transfer node11 ops100
! fetch_with_forged_address || fail "a forged address is admitted"
assert_no_marker

for damage in 'ip link set wg-herd down' 'ip link delete wg-herd'; do
  log "the tunnel fails closed after \`$damage\`, and a deployment repairs it"
  start_capture
  over_ssh node11 "$damage"
  ! fetch node11 ops100 || fail "a container has reached another host"
  ! fetch ops100 node11 || fail "another host has reached a container"
  ! fetch_with_forged_address || fail "a forged address is admitted"
  send_datagrams
  refused 'start the tunnel' herdc status --limit node11 "${patient[@]}"
  deploy "${patient[@]}"
  assert_connected
  assert_no_marker
done

log "the tunnel returns after a reboot"
start_capture
boot_id=$(over_ssh node11 'cat /proc/sys/kernel/random/boot_id')
over_ssh node11 'systemd-run --on-active=1 systemctl reboot'
wait_for 900 "the reboot" over_ssh node11 "grep -v $boot_id /proc/sys/kernel/random/boot_id"
assert_connected
assert_no_marker
deploy "${patient[@]}"
assert_matches '^No changes\.'
expect 0 workstation herdc status "${patient[@]}"
