# A member of the ensemble is replaced with a blank machine. Its first boot starts what needs no secret, and
# `herdc deploy --accept-new-host` completes it. The first boot of an additional host does not change the ensemble.
start_writer

served=$WORK/served
publish() { rm -rf "$served" && cp -r "$tree" "$served"; }
publish
start source at_switch python3 -m http.server --directory "$served" 8000

# first_boot STATUS HOST [NAME]: runs what the installer and the installed unit run. The first URL has no server.
first_boot() {
  on "$2" sh -c \
    'command -v jq && command -v curl || { apt-get update && apt-get install --yes curl jq; }' >/dev/null 2>&1
  on "$2" tee /root/first_boot.sh <"$root/runtime/installer/first_boot.sh" >/dev/null
  on "$2" tee /root/first_boot.jq <"$root/runtime/installer/first_boot.jq" >/dev/null
  expect "$1" "$2" sh -ec "bash /root/first_boot.sh fetch ${3:-$2} ops http://$network.1:1 http://$network.1:8000
    bash /root/first_boot.sh deploy ${3:-$2} ops"
}

power_off ops120
rm -rf "${disks:?}/ops120"
cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
new_server ops120
cp "$WORK/known_hosts" "$home/.ssh/"

echo 'touch /tampered' >>"$served/machines/ops/prepare.sh"
first_boot 1 ops120
assert_output "machines/ops/prepare.sh differs from the manifest"
expect 1 ops120 test -e /var/lib/herd/releases

publish
first_boot 0 ops120
assert_output "web is incomplete: it needs a secret"
wait_for 60 "the ensemble" all_members_serve
assert_equal "the server ID of ops120" 3 "$(on ops120 cat /disk/ssd/data/zookeeper/myid)"
assert_equal "the versions" "v1 v1 down" "$(versions)"

ensemble=$(instances zookeeper)
fingerprint() { on "$1" ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2; }
refused "host key" herdc deploy --yes --accept-new-host "ops110=$(fingerprint ops110)"
assert_matches 'ops120.*host key.*changed'
deploy --accept-new-host "ops120=$(fingerprint ops120)"
assert_equal "the versions" "v1 v1 v1" "$(versions)"
assert_equal "the ensemble after the deployment" "$ensemble" "$(instances zookeeper)"

new_server ops130
change cluster.herd "120 step 10" "130 step 10"
compile
publish
for host in ops100 ops110 ops120; do # otherwise the firewall would keep the new host out anyway
  tar -C "$tree" -c . | on "$host" sh -c 'mkdir /root/new && tar -x -C /root/new'
  expect 0 "$host" /root/new/machines/ops/prepare.sh
done
first_boot 0 ops130
assert_equal "the number of voting members" 3 \
  "$(on ops100 bash -c \
    "exec 3<>/dev/tcp/$(address_of ops100)/2181 && echo mntr >&3 && sed -n 's/^zk_quorum_size.//p' <&3")"

first_boot 1 ops130 ops110
assert_matches 'first boot failed: .*ops130'

first_boot 0 ops100
assert_output "has already deployed this host"
assert_equal "the ensemble" "$ensemble" "$(instances zookeeper)"
assert_no_data_loss --min-members 2
