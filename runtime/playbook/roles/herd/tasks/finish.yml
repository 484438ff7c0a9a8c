- name: Examine the result
  herd_host:
    operation: "{{ 'report' if groups.herd_stopped else 'judge' }}"
    plan: "{{ herd_plan }}"
  loop: "{{ herd_own.calls.judge }}"
  delegate_to: "{{ herd_delegate }}"
  become: "{{ herd_is_machine }}"
  register: herd_judgements
  ignore_unreachable: true
  ignore_errors: true
  failed_when: false

- name: Record what has been deployed
  ansible.builtin.import_tasks: control.yml
  vars:
    herd_operation: conclude
    herd_register: herd_judgements
    herd_failed_calls: "{{ ansible_play_hosts | map('extract', hostvars, 'herd_errors') | flatten }}"

- name: Store what was deployed, release the locks, and delete the files and secrets of this run
  herd_host: { operation: finish, plan: "{{ herd_plan }}" }
  loop: "{{ herd_own.calls.finish }}"
  delegate_to: "{{ herd_delegate }}"
  become: "{{ herd_is_machine }}"
  register: herd_releases
  ignore_unreachable: true
  ignore_errors: true
  failed_when: false

- name: Delete the plans
  ansible.builtin.import_tasks: control.yml
  vars: { herd_operation: end, herd_register: herd_releases }

- name: Report the result
  ansible.builtin.debug:
    msg: "{{ herd_decision.lines }}"
  when:
    - herd_decision.lines | length > 0
    - inventory_hostname == (herd_decision.reporter if herd_decision.reporter in ansible_play_hosts else ansible_play_hosts[0])
  failed_when: herd_decision.has_failed
