# Takes the step `item` of restore.yml.
- name: "After the restore: {{ item.description }}"
  herd_restore:
    operation: "{{ item.operation }}"
    step: "{{ item | combine({'backup_time': herd_filled.backup_time}) }}"
  delegate_to: "{{ item.host }}"
  become: true
