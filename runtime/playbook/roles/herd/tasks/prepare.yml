# Applies the changes that stop no service, on all hosts at once.
- name: Install the files, and set up the hosts
  ansible.builtin.import_tasks: call.yml
  vars: { herd_operation: prepare }

- name: Collect the public keys of the tunnel # noqa: run-once[task]
  ansible.builtin.set_fact:
    herd_public_keys: "{{ herd_answers | selectattr('key', 'defined') | list | items2dict(key_name='item', value_name='key') }}"
  vars: { herd_register: herd_result }
  when: "'set_peers' in herd_own.tunnel_stages"
  run_once: true

# Each stage must succeed on all hosts before the next one starts.
- name: Switch the encryption on or off
  ansible.builtin.include_tasks: call.yml
  loop: "{{ herd_own.tunnel_stages }}"
  loop_control:
    loop_var: herd_operation

# A registry in the cluster may need the tunnel.
- name: Pull the images from the registry
  ansible.builtin.import_tasks: call.yml
  vars: { herd_operation: pull }

# A host receives only the images of its own services, whatever it reports.
- name: Send the other images, which `herdc build --images` saves
  ansible.builtin.copy:
    src: "{{ herd_bundles }}/{{ item }}"
    dest: "{{ herd_own.incoming }}/"
    mode: "0600"
    decrypt: false
  loop: "{{ herd_own.bundles.values() | intersect(herd_result.results | map(attribute='bundles', default=[]) | flatten) }}"
  become: true
  diff: false
  register: herd_copies
  ignore_unreachable: true
  ignore_errors: true # `load` reports the images that have not arrived

- name: Load those images
  ansible.builtin.include_tasks: call.yml
  vars: { herd_operation: load }
  when: herd_copies.results | length > 0
