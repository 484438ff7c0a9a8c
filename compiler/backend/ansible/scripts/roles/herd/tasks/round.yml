# Tries each pending step once, and repeats itself with those that a gate has refused.
- name: Begin a round
  ansible.builtin.set_fact:
    herd_refused: []

- name: Update each host in turn
  ansible.builtin.include_tasks: step.yml
  loop: "{{ herd_pending }}"
  loop_control:
    loop_var: herd_step
    label: "{{ herd_step.host }}"

- name: Retry the refused hosts
  when: herd_refused | length > 0
  block:
    - name: Count the rounds without progress
      ansible.builtin.set_fact:
        herd_stalled_rounds: "{{ herd_stalled_rounds | int + 1 if herd_refused | length == herd_pending | length else 0 }}"
        herd_pending: "{{ herd_refused }}"

    - name: Give up
      ansible.builtin.fail:
        msg: "{{ herd_name }} is still waiting{% for step in herd_refused %}; {{ step.host }}: {{ step.reason }}{% endfor %}"
      when: herd_stalled_rounds | int > 6

    - name: Wait for the gate
      ansible.builtin.pause:
        seconds: "{{ herd_wait | int // 6 }}"
      when: herd_stalled_rounds | int > 0

- name: Begin the next round
  ansible.builtin.include_tasks: round.yml
  when: herd_refused | length > 0
