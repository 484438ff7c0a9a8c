# Runs `herd_operation` on all machines. If it fails on one, it fails on all, so that none gets ahead of the others.
- name: Run {{ herd_operation[0] }}
  ansible.builtin.command:
    argv: "{{ herd_call + herd_operation }}"
  become: true
  when: herd_is_machine
  register: herd_round
  changed_when: herd_round.stdout is search('"action":"update"')
  failed_when: false

- name: Stop unless it has succeeded everywhere
  ansible.builtin.fail:
    msg: "{{ herd_problems | trim }}"
  when: herd_problems | trim | length > 0
  vars:
    herd_problems: |
      {% for name in herd_tunnel_hosts if hostvars[name].herd_round.get('rc') != 0 %}
      {{ name }}: {{ hostvars[name].herd_round.get('stderr', 'it is unreachable') }}
      {% endfor %}
      {{ ' ' }}
