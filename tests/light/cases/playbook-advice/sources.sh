log "overrides that were left in the inventory and in an importing playbook"
mkdir -p "$home"/own/{group_vars,host_vars}
echo 'herd_allow_data_change: [rows]' >"$home/own/group_vars/all.yml"
echo 'herd_take_over: [ops110]' >"$home/own/host_vars/ops110.yml"
: >"$home/own/hosts"
cat >"$home/site.yml" <<END
- hosts: herd_hosts
  gather_facts: false
  tasks:
    - ansible.builtin.set_fact: { herd_break_lock: stale }
- ansible.builtin.import_playbook: $(on workstation pwd)/generated/e2e/ansible/site.yml
  vars: { herd_replace: stale }
END
import_play() { # STATUS
  compile
  expect "$1" workstation env ANSIBLE_SSH_TRANSFER_METHOD=piped "$ansible/ansible-playbook" \
    --inventory /root/own/hosts --inventory generated/e2e/ansible/inventory.yml --extra-vars ansible_user=root \
    /root/site.yml </dev/null
}

change cluster.herd /srv/rows /srv/rwos
import_play 2
assert_output 'db would run without the data of the volume rows' \
  "warning: herd_"{allow_data_change,take_over,break_lock,replace}" counts only with -e"
expect 1 ops100 test -e /srv/rwos
change cluster.herd /srv/rwos /srv/rows

echo 'herd_service_options: { db: [--init-volume=rows] }' >"$home/own/group_vars/all.yml"
import_play 2
assert_output 'herd_service_options counts only with -e'
