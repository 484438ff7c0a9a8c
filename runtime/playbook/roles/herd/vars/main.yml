# Without pipelining, Ansible would write the secrets to a temporary file on the host.
ansible_ssh_pipelining: true # noqa: var-naming
ansible_pipelining: true # noqa: var-naming

# Some plays and tasks override these. A host could set a variable that is undefined, by returning it as a fact.
herd_kind: service
herd_postpone_to: ""
herd_is_retry: false
herd_failed_calls: []

herd_tree: "{{ role_path | dirname | dirname | dirname }}"
herd_cluster: "{{ lookup('ansible.builtin.file', herd_tree ~ '/ansible/cluster.json') | from_json }}"
herd_is_selected: "{{ herd_selects_all is defined or ansible_run_tags | select('match', 'herd-') | list | length > 0 }}"

# The module herd_control writes a plan for each host to a directory on the control node. A plan lists the hosts on which
# each operation is called, because the first host also acts on those that --limit excludes.
herd_own: "{{ lookup('ansible.builtin.file', herd_run.directory ~ '/' ~ inventory_hostname ~ '.json') | from_json }}"

# These describe `item`, the host on which an operation is called. A `kubernetes` block is reached from the control node.
herd_plan: "{{ lookup('ansible.builtin.file', herd_run.directory ~ '/' ~ item ~ '.json') | string }}"
herd_is_machine: "{{ item not in groups.herd_schedulers }}"
herd_delegate: "{{ item if herd_is_machine else 'localhost' }}"

# The results that the hosts have registered under the name `herd_register`.
herd_answers: >-
  {{ ansible_play_hosts | map('extract', hostvars, herd_register) | map(attribute='results', default=[]) | flatten }}

# Those of `herd_results` that stop the rollout. A `rescue` would miss the unreachable hosts.
herd_failures: "{{ herd_results | select('failed') | list + herd_results | select('unreachable') | list }}"
