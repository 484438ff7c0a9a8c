# The procedures of docs/how-to/nomad.md that concern only the servers: a new token, a new gossip key, and the
# replacement of a server.
# shellcheck source=tests/scenarios/deploy/nomad.sh
source "$scenarios/deploy/nomad.sh"
start_nomad_machines worker130
deploy --only nomad

keys=$source/secrets/nomad
old_token=$(nomad_api acl/token/self | jq --raw-output .AccessorID)
old_key=$(<"$keys/gossip-key")
new_key=$(head -c 32 /dev/urandom | base64)

# The servers do not know the new key yet. The first one is rolled back, and the others are not stopped.
untouched=$(instances nomad | tail -n 2)
echo "$new_key" >"$keys/gossip-key"
refused "the gossip key is not in the servers' keyring" herdc deploy --yes --only nomad
assert_equal "a server after the first" "$untouched" "$(instances nomad | tail -n 2)"
wait_for 120 "three voters" has_three_voters

nomad_cli ops100 operator gossip keyring install "$new_key"
nomad_cli ops100 operator gossip keyring use "$new_key"
nomad_cli ops100 acl token create -type=management -json | jq --raw-output .SecretID >"$keys/token"
deploy --only nomad
nomad_cli ops100 operator gossip keyring remove "$old_key"
nomad_cli ops100 acl token delete "$old_token"
wait_for 120 "three voters" has_three_voters
deploy --only nomad
assert_matches '^No changes\.'

# The lock of a lost host keeps the servers from stopping, until it is broken.
nomad_cli ops100 var put herd/roll lock=ops190 >/dev/null
change cluster.herd 'memory = 1GiB' 'memory = 1GiB, settings { log_level = "warn" }'
refused "ops190 is being updated" herdc deploy --yes --only nomad --limit ops100 --wait 5
expect 0 ops100 /var/lib/herd/tree/e2e/core/nomad.sh --break-lock

new_server ops150
change cluster.herd 'on     = ops' 'on     = ["ops100", "ops110", "ops150"]'
change cluster.herd 'ops[100..120 step 10]"' 'ops[100..120 step 10]", "ops150"]'
change cluster.herd 'hosts   = "ops' 'hosts   = ["ops'
refused HERD7031 herdc deploy --yes --only nomad --prune
deploy --only nomad --prune --skip-check HERD7031 # the gate adds the new server before the old one leaves
wait_for 120 "three voters" has_three_voters
assert_equal "the servers" "ops100.global ops110.global ops150.global" \
  "$(nomad_api operator/raft/configuration | jq --raw-output '[.Servers[].Node] | sort | join(" ")')"
