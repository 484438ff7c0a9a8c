# Runs after a failure too.
- name: Remove old images
  ansible.builtin.command:
    argv: "{{ herd_call + ['run', herd_release.stdout, 'images/gc.sh'] }}"
  become: true
  when:
    - not ansible_check_mode and not herd_has_failed
    - herd_steps | selectattr('report.image', 'defined') | list | length > 0 and 'images/gc.sh' in herd_manifest
  register: herd_result
  changed_when: true
  ignore_errors: true

# The first host also cleans up those that are not in the play. An empty `record` marks the sources in herdc's
# record of the previous deployment as stale.
- name: Release the lock, and remove the files and secrets of this run
  ansible.builtin.shell: |
    test -d {{ herd_directory | quote }} || exit 0
    trap "rm -rf {{ herd_directory | quote }}" EXIT
    {% if hostvars[herd_selected[0]].herd_updated %}
    touch {{ herd_directory | quote }}/record
    {% endif %}
    {% if herd_is_machine and not ansible_check_mode %}
    {{ herd_call | map('quote') | join(' ') }} unlock
    {% endif %}
  vars:
    herd_host: "{{ item }}"
  loop: "{{ herd_targets[:1] + (herd_connected | difference(ansible_play_hosts) if herd_is_first else []) }}"
  delegate_to: "{{ herd_delegate }}"
  become: "{{ herd_is_machine }}"
  check_mode: false
  changed_when: false

- name: Report the failure
  ansible.builtin.fail:
    msg: The deployment has stopped because of the error above.
  when: herd_has_failed
