# A member of the ensemble is replaced with a blank machine. Its first boot starts what needs no secret, and
# `herdc deploy --accept-new-host` completes it. The first boot of an additional host does not change the ensemble.
start_machines
change cluster.herd "$(sed -n '/^proxy edge/,$p' "$source/cluster.herd")" "" # it would only add time
deploy
start_writer

served=$WORK/served
publish() { rm -rf "$served" && cp -r "$tree" "$served"; }
publish
start source at_switch python3 -m http.server --directory "$served" 8000

# first_boot STATUS HOST: runs what the installed unit runs. The first URL has no server.
first_boot() {
  on "$2" sh -c 'command -v python3 || { apt-get update && apt-get install --yes python3; }' >/dev/null 2>&1
  on "$2" tee /root/first_boot.py <"$root/compiler/backend/pxe/scripts/first_boot.py" >/dev/null
  expect "$1" "$2" python3 -u /root/first_boot.py "$2" ops "http://$network.1:1" "http://$network.1:8000"
}

power_off ops120
rm -rf "${disks:?}/ops120"
cp "$home/.ssh/known_hosts" "$WORK/known_hosts"
new_server ops120
cp "$WORK/known_hosts" "$home/.ssh/"
on workstation ip neighbor flush all
on workstation pkill -x ssh || true # the shared connection to the old machine

echo 'touch /tampered' >>"$served/machines/ops/prepare.sh"
first_boot 1 ops120
assert_output "machines/ops/prepare.sh differs from the manifest"
expect 1 ops120 test -e /var/lib/herd/releases

publish
first_boot 0 ops120
assert_output "web is incomplete: it needs a secret"
wait_for 60 "the ensemble" all_members_serve
assert_equal "the versions" "v1 v1 down" "$(versions)"

ensemble=$(instances zookeeper)
refused herdc deploy --yes --accept-new-host ops110
assert_matches 'ops120.*host key.*changed'
deploy --accept-new-host ops120
assert_output "$(on ops120 ssh-keygen -l -f /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2)"
assert_equal "the versions" "v1 v1 v1" "$(versions)"
assert_equal "the ensemble after the deployment" "$ensemble" "$(instances zookeeper)"

new_server ops130
change cluster.herd "120 step 10" "130 step 10"
compile
publish
first_boot 0 ops130
assert_equal "the number of voting members" 3 \
  "$(on ops100 bash -c "exec 3<>/dev/tcp/$(address_of ops100)/2181 && echo mntr >&3 && sed -n 's/^zk_quorum_size.//p' <&3")"

first_boot 0 ops100
assert_output "has already deployed this host"
assert_equal "the ensemble" "$ensemble" "$(instances zookeeper)"
assert_no_data_loss 2
