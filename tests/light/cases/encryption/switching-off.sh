# No request fails and no connection ends, and nothing is left behind.
set_encryption true
deploy
start_clients
set_encryption false
refused 'it still has the tunnel' herdc status
refused 'would cut off' herdc deploy --yes --limit ops100
deploy
assert_output 'NO LONGER ENCRYPTED'
stop_clients
assert_no_tunnel "${machines[@]}"
