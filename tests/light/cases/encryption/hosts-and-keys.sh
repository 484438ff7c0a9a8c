# New keys, and hosts that join, are replaced and leave, need no manual step.
set_encryption true
deploy
before=$(public_keys)
start_clients
set_encryption '{ key_generation = 2 }'
refused 'would cut off' herdc deploy --yes --limit ops100
deploy
stop_clients
assert_equal "the keys that have stayed" "" "$(public_keys | grep -Fx "$before" || true)"

log "a host joins"
start_capture
change cluster.herd 100..120 100..130
refused 'would cut off' herdc deploy --yes --limit ops130
deploy
assert_connected "${machines[@]}" ops130

log "a blank machine replaces it, while another host is down"
power_off ops130
rm -rf "${disks:?}"/ops130{/*,-root}
power_on ops130
configure_link ops130
power_off ops120
deploy --limit '!ops120'
assert_connected ops100 ops110 ops130
power_on ops120
configure_link ops120
deploy
assert_connected ops120 ops130
assert_no_marker

log "it is retired"
retired_key=$(on ops130 wg show wg-herd public-key)
change cluster.herd '100..130 step 10]"' '100..130 step 10]", retired = ["ops130"]'
deploy
assert_no_tunnel ops130
for host in "${machines[@]}"; do
  assert_equal "its key on $host" "" "$(on "$host" wg show wg-herd peers | grep -F "$retired_key" || true)"
done
expect 0 workstation herdc status
change cluster.herd '100..130 step 10]", retired = ["ops130"]' '100..120 step 10]"'
