# Runs one phase, unless an earlier one has failed on any host. A failure is only recorded here, because Ansible would
# otherwise end before finish.yml has released the locks.
- name: Run a phase of the deployment
  block:
    - name: Include the phase {{ herd_phase }}
      ansible.builtin.include_tasks: "{{ herd_phase }}.yml"
      when: herd_targets | length > 0 and not herd_has_failed
  rescue:
    - name: Stop the deployment
      ansible.builtin.group_by:
        key: herd_failed
      changed_when: false
