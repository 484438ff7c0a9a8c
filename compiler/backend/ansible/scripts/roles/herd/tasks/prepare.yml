# Applies the changes that stop no service, on all hosts at once.

# This fails if another deployment has run between the check of the commit and the lock.
- name: Record the revision
  ansible.builtin.shell:
    cmd: base64 --decode >{{ herd_directory | quote }}/revision && {{ herd_call | map('quote') | join(' ') }} store_revision
    stdin: "{{ herd_ancestry.stdout }}"
  vars:
    herd_host: "{{ item }}"
  loop: "{{ herd_revisions.get('results', []) | reject('skipped') | map(attribute='item') | list }}"
  delegate_to: "{{ item }}"
  become: true
  when: herd_ancestry.get('stdout', '') | length > 0
  changed_when: false

# `resume` fails if a server that an interrupted run has drained is still down. The update of its service handles that.
- name: Install the release
  ansible.builtin.command:
    argv: "{{ herd_call + item }}"
  loop: "{{ herd_operations }}"
  become: true
  register: herd_result
  changed_when: true
  failed_when: herd_result.rc != 0 and item[0] != 'resume'

- name: Note the checks that already fail
  ansible.builtin.command:
    argv: "{{ herd_call + ['note_failures'] + herd_changed_services | union(herd_own_proxies) }}"
  vars:
    herd_host: "{{ item }}"
  loop: "{{ herd_targets }}"
  delegate_to: "{{ item }}"
  become: true
  when: (herd_changed_services + herd_own_proxies) | length > 0
  register: herd_result
  changed_when: false

- name: Show those checks
  ansible.builtin.debug:
    msg: "{{ item.stdout_lines | map('from_json') | map(attribute='summary') | list }}"
  loop: "{{ herd_result.results | reject('skipped') | selectattr('stdout') | list }}"
  loop_control:
    label: "{{ item.item }}"

- name: Set up the host
  ansible.builtin.command:
    argv: "{{ herd_call + ['run', herd_release.stdout, 'machines/' ~ herd_group ~ '/prepare.sh'] + herd_setup_options }}"
  become: true
  when: "'setup' in herd_steps | map(attribute='kind')"
  register: herd_result
  changed_when: true
  failed_when: herd_result.rc not in [0, 3]

- name: Show the manual steps
  ansible.builtin.debug:
    msg: "{{ herd_result.stdout_lines | select | map('from_json') | map(attribute='notes', default=[]) | flatten }}"
  when: herd_result.get('rc') == 3
