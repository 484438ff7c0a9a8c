# Reports the health and drift of each host without changing it. The playbook fails unless everything is healthy and
# up to date. Set ANSIBLE_STDOUT_CALLBACK=herd for a table, and also pass `-e herd_format=json` for JSON.
- name: Report the status of the cluster
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Compare each host with the generated files
      ansible.legacy.herd:
        do: status
