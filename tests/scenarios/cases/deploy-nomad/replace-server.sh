# A server is replaced by one with a different name, as in docs/how-to/nomad.md.

new_server ops150
change cluster.herd 'on     = ops' 'on     = ["ops100", "ops110", "ops150"]'
change cluster.herd 'ops[100..120 step 10]"' 'ops[100..120 step 10]", "ops150"]'
change cluster.herd 'hosts   = "ops' 'hosts   = ["ops'
refused HERD7031 herdc deploy --yes --only nomad --prune
deploy --only nomad --prune --skip-check nomad=HERD7031 # the gate adds the new server before the old one leaves
wait_for 120 "three voters" has_three_voters
assert_equal "the servers" "ops100.global ops110.global ops150.global" \
  "$(nomad_api operator/raft/configuration | jq --raw-output '[.Servers[].Node] | sort | join(" ")')"
