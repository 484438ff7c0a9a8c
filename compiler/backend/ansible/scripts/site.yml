# Deploys the cluster. Run it from this directory with `ansible-playbook site.yml`; --check, --diff and --limit work.
# The `herd` action is in action_plugins/herd.py, which also describes the variables below. Override them with -e.
- name: Deploy the cluster
  hosts: all
  strategy: linear # the hosts must run the steps in lockstep
  gather_facts: false
  become: true
  vars:
    herd_only: []
    herd_prune: false
    herd_confirm: false
    herd_break_lock: false
    herd_new_hosts: []
    herd_wait: 120
  tasks:
    - name: Accept the SSH host keys of newly installed hosts
      ansible.legacy.herd:
        do: accept_host_key
      when: herd_new_hosts | length > 0
      throttle: 1 # ssh-keygen does not lock known_hosts

    - name: Resolve the secrets # noqa: run-once[task]
      ansible.legacy.herd:
        do: resolve_secrets
      run_once: true
      no_log: true
      register: herd_secrets

    # `any_errors_fatal` would skip the `always` section in some versions of Ansible. Instead, the action skips all
    # remaining steps once a host has failed.
    - name: Deploy while holding the lock
      block:
        - name: Verify the generated files and take the deployment lock # noqa: run-once[task]
          ansible.legacy.herd:
            do: begin
          run_once: true
          delegate_to: "{{ herd_lock_host }}"

        - name: Compare each host with the generated files
          ansible.legacy.herd:
            do: probe

        - name: Order the changes # noqa: run-once[task]
          ansible.legacy.herd:
            do: plan
          run_once: true
          register: herd_plan

        - name: Apply the changes
          ansible.builtin.include_tasks: tasks/apply.yml
          when: inventory_hostname in herd_plan.hosts

      always:
        - name: Unlock each host
          ansible.legacy.herd:
            do: unlock

        - name: Release the deployment lock # noqa: run-once[task]
          ansible.legacy.herd:
            do: end
          run_once: true
          delegate_to: "{{ herd_lock_host }}"
