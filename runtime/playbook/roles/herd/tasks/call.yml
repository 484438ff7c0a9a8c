# Calls an operation of the module herd_host, unless the rollout has stopped.
- name: "Run on the hosts: {{ herd_operation }}"
  herd_host:
    operation: "{{ herd_operation }}"
    plan: "{{ herd_plan }}"
    public_keys: "{{ herd_public_keys if herd_operation == 'set_peers' else omit }}"
  loop: "{{ [] if groups.herd_stopped else herd_own.calls[herd_operation] }}"
  delegate_to: "{{ herd_delegate }}"
  become: "{{ herd_is_machine }}"
  register: herd_result
  ignore_unreachable: true
  ignore_errors: true

- name: Stop after a failure
  ansible.builtin.include_tasks: stop.yml
  vars:
    herd_results: "{{ herd_result.results }}"
  when: herd_failures | length > 0
