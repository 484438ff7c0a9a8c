# Passes the answers of all hosts to an operation of the module herd_control, on the control node.
- name: "Run on the control node: {{ herd_operation }}" # noqa: run-once[task]
  herd_control:
    operation: "{{ herd_operation }}"
    directory: "{{ herd_run.directory }}"
    answers: "{{ (herd_answers + herd_failed_calls) | to_json }}"
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false # the keyword would yield to the same variable in group_vars/all
  delegate_to: localhost
  run_once: true
  register: herd_decision
