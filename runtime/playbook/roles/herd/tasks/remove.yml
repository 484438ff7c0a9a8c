# Each of these runs only if all that came before has succeeded on all hosts.
- name: Watch the new containers, and check the updated services and all routes
  ansible.builtin.import_tasks: call.yml
  vars: { herd_operation: verify }

- name: Remove the undeclared services, jobs and apps, and then the secrets of those apps
  ansible.builtin.include_tasks: call.yml
  loop: "{{ herd_own.removal_stages }}"
  loop_control:
    loop_var: herd_operation
