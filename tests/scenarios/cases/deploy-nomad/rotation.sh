# The token and the gossip key are rotated as in docs/how-to/nomad.md, and the lock of a lost host is broken.

# Prints for each attempt whether any server answers a request that needs a leader. The load on the app cannot show
# that, because the proxies keep their routes while Nomad is down.
poll_servers() {
  local host result
  while sleep 0.5; do
    result=unavailable
    for host in "${machines[@]}"; do
      [[ $(via=$host status_of services "${reader[@]}" --max-time 20) == 200 ]] || continue
      result=available
      break
    done
    echo "$(date +%T) $result"
  done
}

old_token=$(nomad_api acl/token/self | jq --raw-output .AccessorID)
old_key=$(stored_secret nomad-gossip-key)
new_key=$(head -c 32 /dev/urandom | base64)

# The servers do not know the new key yet. The first one is rolled back, and the others are not stopped.
untouched=$(instances nomad | tail -n 2)
store_secret nomad-gossip-key <<<"$new_key"
refused "the gossip key is not in the servers' keyring" herdc deploy --yes --only nomad
assert_equal "a server after the first" "$untouched" "$(instances nomad | tail -n 2)"
wait_for 120 "three voters" has_three_voters

nomad_cli ops100 operator gossip keyring install "$new_key"
nomad_cli ops100 operator gossip keyring use "$new_key"
nomad_cli ops100 acl token create -type=management -json | jq --raw-output .SecretID | store_secret nomad-token
start poller poll_servers
poller=$started
wait_for 60 "a response from Nomad" grep -qw available "$WORK/poller.log"
deploy
kill "$poller"
assert_equal "the times at which no server answered" "" "$(sed -n '/unavailable/p' "$WORK/poller.log")"
nomad_cli ops100 operator gossip keyring remove "$old_key"
nomad_cli ops100 acl token delete "$old_token"
wait_for 120 "three voters" has_three_voters
deploy
assert_matches '^No changes\.'

# The lock of a lost host keeps the servers from stopping, until it is broken.
nomad_cli ops100 var put herd/roll lock=ops190 >/dev/null
change cluster.herd 'settings { ' 'settings { log_level = "warn", '
refused "ops190 is being updated" herdc deploy --yes --only nomad --limit ops100 --wait 5
expect 0 ops100 /var/lib/herd/tree/e2e/core/nomad.sh --break-lock
