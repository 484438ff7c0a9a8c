# Deploys the cluster. Run `ansible-playbook site.yml` in this directory, or use `import_playbook`.
# roles/herd/defaults/main.yml describes the variables.
- name: Find the hosts
  hosts: "{{ 'localhost' if 'herd_hosts' in groups else 'localhost,all' }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Ansible would skip all other plays, and report a success.
    - name: Require a host of the cluster
      ansible.builtin.fail:
        msg: >-
          No host of the cluster is selected. Pass the inventory.yml beside this playbook with `-i`, and check `--limit`.
          ansible-pull works only on the single host of a cluster.
      vars:
        herd_limit: "{{ 'all' if '@' in ansible_limit | default('') else ansible_limit | default('all') }}"
      when: query('ansible.builtin.inventory_hostnames', herd_limit) | intersect(groups.herd_hosts | default([])) | length == 0

- name: Identify the hosts
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tasks:
    - name: Identify the hosts
      ansible.builtin.import_role: { name: herd, tasks_from: identify }

- name: Compare the hosts with the generated files
  hosts: herd_hosts
  gather_facts: false
  roles:
    - { role: herd, herd_phase: compare }

- name: Refuse what the playbook cannot do safely
  hosts: herd_hosts
  gather_facts: false
  roles:
    - { role: herd, herd_phase: guard, when: inventory_hostname == herd_coordinator }

- name: Prepare the hosts
  hosts: herd_hosts
  gather_facts: false
  roles:
    - { role: herd, herd_phase: prepare, when: not ansible_check_mode }

- name: Connect the hosts
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  roles:
    - { role: herd, herd_phase: tunnel, when: not ansible_check_mode }

- name: Deliver the images
  hosts: herd_hosts
  gather_facts: false
  roles:
    - { role: herd, herd_phase: images, when: not ansible_check_mode }

- name: Update one host at a time
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  roles:
    - { role: herd, herd_phase: update, when: not ansible_check_mode }

- name: Judge the result
  hosts: herd_hosts
  gather_facts: false
  roles:
    - { role: herd, herd_phase: judge, when: not ansible_check_mode }

- name: Finish the deployment
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  tasks:
    - name: Finish the deployment
      ansible.builtin.import_role: { name: herd, tasks_from: finish }
