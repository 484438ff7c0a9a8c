# Makes all later plays but the last one empty. A failed task would end the playbook before the locks are released.
- name: Keep the errors for the report
  ansible.builtin.set_fact:
    herd_errors: "{{ herd_failures }}"

- name: Stop the rollout
  ansible.builtin.group_by: { key: herd_hosts, parents: herd_stopped }
  changed_when: false
