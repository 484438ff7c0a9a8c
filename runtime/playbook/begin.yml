# The beginning of site.yml. It puts the hosts into the groups of the plays that follow, and prepares them.
- name: Find the hosts
  hosts: "{{ 'localhost' if 'herd_hosts' in groups else 'localhost,all' }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    # Ansible would skip all other plays, and report a success.
    - name: Require a host of the cluster
      ansible.builtin.fail:
        msg: >-
          No host of the cluster is selected. Pass the inventory.yml beside this playbook with `-i`, and check `--limit`.
          ansible-pull works only on the single host of a cluster.
      vars:
        herd_limit: "{{ 'all' if '@' in ansible_limit | default('') else ansible_limit | default('all') }}"
      when:
        - ansible_run_tags | select('match', 'all$|herd-') | list | length > 0
        - query('ansible.builtin.inventory_hostnames', herd_limit) | intersect(groups.herd_hosts | default([])) | length == 0

- name: Compare the hosts with the commit
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tasks:
    # This task has no tag. If --tags leaves it out, only the services with a selected tag are deployed.
    - name: Select all services # noqa: run-once[task]
      ansible.builtin.set_fact:
        herd_selects_all: true
      run_once: true

    - name: Compare the hosts with the commit
      ansible.builtin.import_role: { name: herd, tasks_from: compare }
      when: herd_is_selected
      tags: [always]

- name: Prepare the hosts
  hosts: herd_changing
  gather_facts: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Prepare the hosts
      ansible.builtin.import_role: { name: herd, tasks_from: prepare }
