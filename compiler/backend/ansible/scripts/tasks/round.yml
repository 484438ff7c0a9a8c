# Runs the unfinished steps of a stage, and repeats until none is left. A script that exits with status 3 is waiting
# for other hosts, like the leader of an ensemble for its followers, and runs again in the next round.
- name: Schedule {{ herd_stage }} # noqa: run-once[task]
  ansible.legacy.herd:
    do: schedule
    stage: "{{ herd_stage }}"
  run_once: true
  register: herd_round

- name: Run the steps one at a time
  ansible.builtin.include_tasks: step.yml
  loop: "{{ herd_round.steps }}"
  loop_control:
    loop_var: herd_step
    label: "{{ herd_step.name }}"

- name: Start the next round
  ansible.builtin.include_tasks: round.yml
  when: herd_round.steps | length > 0
