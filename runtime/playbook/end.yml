# The end of site.yml. Its last play also runs after a failure.
- name: Remove what the commit no longer has
  hosts: herd_changing:!herd_stopped
  gather_facts: false
  strategy: linear
  tags: [always]
  tasks:
    - name: Remove what the commit no longer has
      ansible.builtin.import_role: { name: herd, tasks_from: remove }

- name: Finish the deployment
  hosts: herd_hosts
  gather_facts: false
  strategy: linear
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Finish the deployment
      ansible.builtin.import_role: { name: herd, tasks_from: finish }
      when: herd_is_selected
