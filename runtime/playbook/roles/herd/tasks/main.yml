# Deploys the service, agent pool or scheduler `herd_name` on this host. site.yml may also set:
#
#   herd_kind         `agent`, `launcher` or `login`, instead of `service`
#   herd_postpone_to  the group for a host that has to wait; without it, the host waits for `herd_wait` seconds
#   herd_is_retry     true if the host has been postponed before, so that it waits a little before it is again
- name: Deploy {{ herd_name }}
  vars:
    herd_step: >-
      {{ herd_own.steps[herd_kind][herd_name]
         | combine({'may_postpone': herd_postpone_to != '', 'is_retry': herd_is_retry,
                    'waiting_agents': groups.herd__waiting | default([])}) }}
    herd_is_broken: "{{ herd_member.results | map(attribute='is_broken', default=false) | first | default(false) }}"
    herd_is_permitted: "{{ herd_permits.results | rejectattr('is_done', 'defined') | list | length == 0 }}"
  block:
    - name: Check whether this host has a broken member of {{ herd_name }}
      herd_host: { operation: examine_member, plan: "{{ herd_plan }}", step: "{{ herd_step | to_json }}" }
      loop: "{{ [inventory_hostname] if herd_step.members else [] }}"
      become: true
      register: herd_member
      ignore_unreachable: true
      ignore_errors: true

    - name: Check the other members, drain the host, and stop a predecessor of {{ herd_name }}
      herd_host:
        operation: permit
        plan: "{{ herd_plan }}"
        step: "{{ herd_step | combine({'is_broken': herd_is_broken | bool}) | to_json }}"
      loop: "{{ herd_step.asked_hosts }}"
      delegate_to: "{{ item }}"
      become: true
      register: herd_permits
      ignore_unreachable: true
      ignore_errors: true

    - name: Update {{ herd_name }}
      herd_host: { operation: update, plan: "{{ herd_plan }}", step: "{{ herd_step | to_json }}" }
      loop: "{{ [inventory_hostname] if herd_is_permitted else [] }}"
      delegate_to: "{{ herd_delegate }}"
      become: "{{ herd_is_machine }}"
      register: herd_update
      ignore_unreachable: true
      ignore_errors: true

    - name: Resume the requests, or start the predecessor again, after the update of {{ herd_name }}
      herd_host:
        operation: resume
        plan: "{{ herd_plan }}"
        step: "{{ herd_step | to_json }}"
        outcome: "{{ herd_update.results | map(attribute='outcome', default='failed') | first | default('postponed') }}"
      loop: "{{ herd_step.resuming_hosts }}"
      delegate_to: "{{ item }}"
      become: true
      register: herd_resumptions
      ignore_unreachable: true
      ignore_errors: true

    - name: Postpone {{ inventory_hostname }}
      ansible.builtin.group_by:
        key: "{{ herd_postpone_to }}"
      when:
        - herd_postpone_to != ''
        - (herd_permits.results + herd_update.results) | selectattr('waiting', 'defined') | list | length > 0
      changed_when: false

    - name: Stop after a failure
      ansible.builtin.include_tasks: stop.yml
      vars:
        herd_results: "{{ herd_permits.results + herd_update.results + herd_resumptions.results }}"
      when: herd_failures | length > 0
