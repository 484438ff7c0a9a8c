# Examines the hosts, and adds each one to the groups of the plays that have work for it. Only the locks are written.

# The values stay encrypted until a task uses them, so an error about the key needs no `no_log`.
- name: Load the secrets file # noqa: run-once[task]
  when: "'secrets_file' in herd_cluster"
  run_once: true
  block:
    - name: Read the secrets file
      ansible.builtin.include_vars: { file: "{{ herd_secrets_file }}", name: herd_stored }
      no_log: "{{ herd_secrets_file is file }}"

    - name: Verify that the values are encrypted with the key from --vault-password-file
      ansible.builtin.assert:
        that:
          - herd_stored.herd_secrets.values() | reject('vault_encrypted') | list | length == 0
          - herd_stored.herd_secrets.values() | map('string') | map('length') | min > 0
        quiet: true

# Only -e outranks a fact, so emptying the overrides discards a value from any other source.
- name: Look up the connection, the overrides, and the secrets in herd_secrets
  ansible.builtin.set_fact:
    herd_is_forced_local: >-
      {{ ansible_connection | default('') in ['local', 'ansible.builtin.local']
         and hostvars[inventory_hostname].ansible_connection is undefined }}
    herd_given_secrets: "{{ herd_strings | selectattr('value') | map(attribute='key') | list }}"
    herd_errors: [] # see vars/main.yml
    herd_set_overrides: "{{ herd_overrides | dict2items | selectattr('value') | map(attribute='key') | list }}"
    herd_take_over: []
    herd_allow_data_change: []
    herd_replace: ""
    herd_break_lock: ""
    herd_service_options: {}
    herd_provision_options: {}
    herd_launch_options: {}
  vars:
    herd_overrides:
      take_over: "{{ herd_take_over }}"
      allow_data_change: "{{ herd_allow_data_change }}"
      replace: "{{ herd_replace }}"
      break_lock: "{{ herd_break_lock }}"
      service_options: "{{ herd_service_options }}"
      provision_options: "{{ herd_provision_options }}"
      launch_options: "{{ herd_launch_options }}"
    herd_entries: "{{ herd_secrets | dict2items }}"
    herd_strings: "{{ herd_entries | selectattr('value', 'string') | list + herd_entries | selectattr('value', 'vault_encrypted') | list }}"
  no_log: true

- name: Verify the generated files and the variables # noqa: run-once[task]
  herd_control:
    operation: begin
    settings:
      tree: "{{ herd_tree }}"
      # The parent of the worker is ansible-playbook. herdc takes a lock over once that process has ended.
      pid: "{{ lookup('ansible.builtin.pipe', 'ps -o ppid= -p $PPID 2>/dev/null || sed -n s/^PPid://p /proc/$PPID/status') }}"
      inventory_hosts: "{{ groups.herd_hosts }}"
      inventory_deployments: "{{ groups.herd_hosts | map('extract', hostvars) | map(attribute='herd_deployment', default='') | list }}"
      selected_hosts: "{{ ansible_play_hosts }}"
      tags: "{{ ['all'] if herd_selects_all is defined else ansible_run_tags | list }}"
      skipped_tags: "{{ ansible_skip_tags | list }}"
      forces_local_connection: "{{ herd_is_forced_local }}"
      keeps_remote_files: "{{ lookup('ansible.builtin.config', 'DEFAULT_KEEP_REMOTE_FILES') }}"
      stored_secrets: "{{ herd_stored.herd_secrets | default({}) | list }}"
      given_secrets: "{{ ansible_play_hosts | map('extract', hostvars, 'herd_given_secrets') | list }}"
      wait: "{{ herd_wait }}"
      launch_host: "{{ herd_launch_host }}"
      take_over: "{{ herd_take_over }}"
      allow_data_change: "{{ herd_allow_data_change }}"
      replace: "{{ herd_replace | string }}"
      break_lock: "{{ herd_break_lock | string }}"
      service_options: "{{ herd_service_options }}"
      provision_options: "{{ herd_provision_options }}"
      launch_options: "{{ herd_launch_options }}"
      set_overrides: "{{ ansible_play_hosts | map('extract', hostvars, 'herd_set_overrides') | flatten | unique }}"
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false # the keyword would yield to the same variable in group_vars/all
  delegate_to: localhost
  run_once: true
  register: herd_run

- name: Refuse the run # noqa: run-once[task]
  ansible.builtin.debug:
    msg: "{{ herd_run.refusals }}"
  when: herd_run.refusals | length > 0
  failed_when: true
  run_once: true

# From here on, no task fails before the last play has released the locks. herd_control collects the errors.
- name: Identify the hosts, and install Python
  ansible.builtin.script:
    cmd: "{{ (herd_plan | from_json).arrive }}"
    executable: bash
  loop: "{{ herd_own.calls.arrive }}"
  delegate_to: "{{ item }}"
  become: true
  register: herd_arrivals
  check_mode: false
  ignore_unreachable: true
  ignore_errors: true
  failed_when: false
  changed_when: "'herd:python installed' in herd_arrivals.stdout"

- name: Verify that the checkout has the deployed commit
  ansible.builtin.import_tasks: control.yml
  vars: { herd_operation: admit, herd_register: herd_arrivals }

- name: Lock and examine the hosts
  herd_host:
    operation: check
    plan: "{{ herd_plan }}"
    archive: "{{ lookup('ansible.builtin.file', herd_wanted.archive) }}"
    secrets: "{{ (herd_stored_values + herd_given_values) | map('string') | map('b64encode') | join(' ') | string }}"
  vars:
    herd_wanted: "{{ herd_plan | from_json }}"
    herd_stored_values: "{{ herd_wanted.stored_secrets | map('extract', herd_stored.herd_secrets | default({})) | list }}"
    herd_given_values: "{{ herd_wanted.given_secrets | map('extract', herd_secrets) | list }}"
  loop: "{{ herd_own.calls.check }}"
  delegate_to: "{{ herd_delegate }}"
  become: "{{ herd_is_machine }}"
  register: herd_examinations
  ignore_unreachable: true
  ignore_errors: true
  failed_when: false
  no_log: true

- name: Compare the ledgers, and refuse what the playbook cannot do safely
  ansible.builtin.import_tasks: control.yml
  vars: { herd_operation: accept, herd_register: herd_examinations }

- name: List the changes
  ansible.builtin.add_host:
    name: "{{ item.host }}"
    groups: "{{ item.groups }}"
  loop: "{{ herd_decision.changes }}"
  loop_control:
    label: "{{ item.description }}"
  changed_when: ansible_check_mode

- name: Start the rollout # noqa: run-once[task]
  ansible.builtin.group_by: { key: herd_hosts, parents: herd_changing }
  when: herd_decision.starts_rollout
  changed_when: false
  run_once: true
