# Restores `herd_volume` with the scripts that its host already has; see module_utils/herd/restore.py.

# Only -e outranks a fact, so a value that was left in group_vars cannot choose a backup or break a lock.
- name: Discard the variables that were not passed with -e
  ansible.builtin.set_fact: { herd_volume: "", herd_backup: "", herd_break_lock: "" }

- name: Find the job that restores the volume
  herd_restore:
    operation: plan
    step:
      tree: "{{ herd_tree }}"
      volume: "{{ herd_volume | string }}"
      backup: "{{ herd_backup | string }}"
      inventory_hosts: "{{ groups.herd_hosts | default([]) }}"
      wait: "{{ herd_wait }}"
      break_lock: "{{ herd_break_lock | string }}"
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false # the keyword would yield to the same variable in group_vars/all
  delegate_to: localhost
  register: herd_restore_plan

- name: Stop its services, set its files aside, and restore the backup
  herd_restore: { operation: fill, step: "{{ herd_restore_plan.fill }}" }
  delegate_to: "{{ herd_restore_plan.fill.host }}"
  become: true
  register: herd_filled

- name: Show the backup
  ansible.builtin.debug:
    msg: "{{ herd_filled.messages }}"

# The loop of a single task would continue after a failure.
- name: Start the services, and repeat the migrations that are newer than the backup
  ansible.builtin.include_tasks: restore_step.yml
  loop: "{{ [] if ansible_check_mode else herd_restore_plan.steps }}"
  loop_control:
    label: "{{ item.description }}"
