# The playbook switches the encryption on, changes the keys, and switches it off.
set_encryption true
play 2 --limit ops100
assert_output 'would cut off the hosts that --limit excludes'
play 0
before=$(public_keys)
set_encryption '{ key_generation = 2 }'
play 0
assert_equal "the keys that have stayed" "" "$(public_keys | grep -Fx "$before" || true)"
start_capture
assert_connected "${machines[@]}"
assert_no_marker
expect 0 workstation herdc status

set_encryption false
play 0
assert_no_tunnel "${machines[@]}"
assert_connected "${machines[@]}"
