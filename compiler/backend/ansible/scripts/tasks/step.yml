# Runs one step. It has several hosts only if it cannot stop a running service, or for a batch of agents.
- name: Run a step on its hosts
  when: inventory_hostname in herd_step.changes
  block:
    - name: Drain the host from the proxies
      ansible.legacy.herd:
        do: drain
      delegate_to: "{{ item }}"
      loop: "{{ herd_step.proxies }}"

    - name: Wait until the proxies no longer use the tasks that will stop
      ansible.legacy.herd:
        do: hand_over
      delegate_to: "{{ item }}"
      loop: "{{ herd_step.handovers }}"

    - name: "{{ herd_step.name }}"
      ansible.legacy.herd:
        do: apply

  always:
    # All proxies start their health checks before the first result is awaited, so the intervals overlap.
    - name: Return the host to the proxies after a health check
      ansible.legacy.herd:
        do: "{{ item[0] }}"
      delegate_to: "{{ item[1] }}"
      loop: "{{ ['recheck', 'resume'] | product(herd_step.proxies) | list }}"
