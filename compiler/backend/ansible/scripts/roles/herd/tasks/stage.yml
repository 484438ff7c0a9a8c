# Deploys one entry of `herd_stages` on all of its hosts.
- name: Begin with {{ herd_name }}
  ansible.builtin.set_fact:
    herd_pending: "{{ herd_stages[herd_index].steps }}"
    herd_peers: "{{ herd_stages[herd_index].peers }}"
    herd_stalled_rounds: 0
    herd_updated: true

- name: Start the stopped members together, because none is healthy without a quorum
  become: true
  block:
    - name: Start the members of {{ herd_name }}
      ansible.builtin.command:
        argv: "{{ herd_apply }}"
      vars:
        herd_step: "{{ item }}"
        herd_host: "{{ item.host }}"
      loop: "{{ herd_pending | selectattr('ensemble', 'defined') | list }}"
      loop_control:
        label: "{{ item.host }}"
      when: not item.report.get('running')
      delegate_to: "{{ item.host }}"
      async: 3600
      poll: 0
      register: herd_started
      changed_when: true

    - name: Wait for the members of {{ herd_name }}
      ansible.builtin.async_status:
        jid: "{{ item.ansible_job_id }}"
      loop: "{{ herd_started.results | reject('skipped') | list }}"
      loop_control:
        label: "{{ item.item.host }}"
      delegate_to: "{{ item.item.host }}"
      register: herd_result
      until: herd_result is finished
      retries: 720
      failed_when: herd_result is finished and herd_result.get('rc') not in [0, 3]

- name: Update the hosts of {{ herd_name }}
  ansible.builtin.include_tasks: round.yml
