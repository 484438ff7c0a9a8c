# The playbook passes the addresses of the hosts on too, also those of a host that --limit excludes.
log "the playbook refuses a new address of another host"
ansible=$("$harness/conda.sh" ansible-newest) || exit
on ops120 ip address add "$network.123/32" dev lo
assert_equal "the address before" open "$(result_of ops110 "$network.123:2222" docker exec web)"
compile
expect 0 workstation env ANSIBLE_SSH_TRANSFER_METHOD=piped ANSIBLE_DISPLAY_SKIPPED_HOSTS=no \
  "$ansible/ansible-playbook" --inventory generated/e2e/ansible/{inventory.yml,site.yml} --limit ops110 \
  --extra-vars 'ansible_user=root herd_wait=15' </dev/null
assert_equal "the address afterwards" refused "$(result_of ops110 "$network.123:2222" docker exec web)"
on ops120 ip address delete "$network.123/32" dev lo
deploy
