# Brings the missing images to all hosts at once. A registry in the cluster may need the tunnel.
- name: Fetch the images
  when: herd_users | length > 0
  become: true
  vars:
    herd_users: "{{ herd_steps | selectattr('report.needs_image', 'defined') | selectattr('report.needs_image') | list }}"
    herd_pull: >-
      {%- set words = herd_call + ['pull', herd_release.stdout] -%}
      {%- for user in herd_users -%}
      {%- set _ = words.append(user.name) -%}
      {%- set _ = words.extend(user.report.get('missing_images', []) | map('regex_replace', '^', '--image=')) -%}
      {%- endfor -%}
      {{ words }}
    # A host receives only the images of its own services, whatever it reports.
    herd_missing: >-
      {{ herd_pulled.get('stdout_lines', []) | select | map('from_json') | selectattr('kind', '==', 'image') | map(attribute='resource')
         | map('basename') | map('regex_replace', '[:@].*', '') | intersect(herd_users | map(attribute='images') | flatten) }}
    herd_incoming: /var/lib/herd/incoming.{{ herd_token }}
  block:
    - name: Pull the images from the registry
      ansible.builtin.command:
        argv: "{{ herd_pull }}"
      register: herd_pulled
      changed_when: herd_pulled.rc == 0
      failed_when: herd_pulled.rc != 0 and herd_missing | length == 0

    - name: Show why images were not pulled
      ansible.builtin.debug:
        msg: "{{ herd_pulled.stdout_lines | select | map('from_json') | selectattr('kind', '==', 'image') | map(attribute='summary') | list }}"
      when: herd_missing | length > 0

    - name: Send the other images, which `herdc build --images` saves
      ansible.builtin.copy:
        src: "{{ herd_bundles }}/{{ item }}{{ herd_bundle_suffix | default('') }}.tar"
        dest: "{{ herd_incoming }}/"
        mode: "0600"
        decrypt: false
      loop: "{{ herd_missing }}"
      diff: false

    - name: Load the bundles, and verify that they have the right images
      ansible.builtin.shell: |
        for bundle in {{ herd_incoming }}/*; do
          {{ (herd_call + ['load', herd_release.stdout]) | map('quote') | join(' ') }} <"$bundle" || exit
        done
        {{ herd_pull | map('quote') | join(' ') }}
      when: herd_missing | length > 0
      changed_when: true
  always:
    - name: Remove the bundles
      ansible.builtin.file:
        path: "{{ herd_incoming }}"
        state: absent
