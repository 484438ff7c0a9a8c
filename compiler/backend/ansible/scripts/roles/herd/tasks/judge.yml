# Judges the result as `herdc status` does, and sets `herd_failures`. It changes nothing, and neither does its verdict.
- name: Find the selected services, and those that depend on them
  ansible.builtin.set_fact:
    herd_coverage: >-
      {%- set selected, users = [], {} -%}
      {%- for service in herd_services if service.hosts | intersect(herd_selected) -%}
        {%- set _ = selected.append(service.name) -%}
      {%- endfor -%}
      {%- for names in herd_cluster.dependencies | map('split') -%}
        {%- for needed in names[1:] -%}
          {%- set _ = users.setdefault(needed, []).append(names[0]) -%}
        {%- endfor -%}
      {%- endfor -%}
      {%- for route in herd_cluster.resources | selectattr('kind', '==', 'route') -%}
        {%- set _ = users.setdefault(route.name, []).append(route.prefix.split('/')[0]) -%}
      {%- endfor -%}

      {#- The loop also visits the names that it appends. -#}
      {%- set reached = selected + [] -%}
      {%- for name in reached -%}
        {%- set _ = reached.extend(users.get(name, []) | difference(reached)) -%}
      {%- endfor -%}
      {{ {'selected': selected, 'dependents': reached | difference(selected)} }}

- name: Judge the hosts
  vars:
    # What is examined on `herd_host`.
    herd_judged: >-
      {{ herd_resources | selectattr('kind', 'in', ['setup', 'service', 'agent', 'launcher']) | list if herd_host in herd_selected else
         herd_declared | selectattr('kind', '==', 'service') | selectattr('active') | selectattr('name', 'in', herd_coverage.dependents) | list }}
  block:
    # An excluded host has received no secrets. Without their directory, its scripts use the installed copies.
    - name: Wait until all services and routes are healthy
      ansible.builtin.shell: |
        {% if herd_host not in herd_selected %}
        rm -rf {{ herd_directory | quote }}/secrets
        {% endif %}
        {{ herd_probe_words | map('quote') | join(' ') }}
      vars:
        herd_host: "{{ item }}"
        herd_answer: "{{ herd_status }}"
        herd_probe_words: >-
          {%- set release = herd_release.stdout if herd_host in herd_selected else '-' -%}
          {%- set words = herd_call + ['probe'] + herd_claim + ['', '', release] + (['--checks'] if herd_is_machine else []) -%}
          {%- for entry in herd_judged -%}
            {%- set options = {'setup': ['--dry-run'], 'service': ['--status']}.get(entry.kind, entry.options + ['--status']) -%}
            {%- set _ = words.append(entry.kind ~ ':' ~ entry.name ~ '=' ~ (entry.command + options) | map('quote') | join(' ')) -%}
          {%- endfor -%}
          {{ words }}
      loop: "{{ herd_targets }}"
      delegate_to: "{{ herd_delegate }}"
      become: "{{ herd_is_machine }}"
      when: herd_judged | length > 0
      register: herd_status
      until: herd_findings | selectattr('may_recover') | rejectattr('is_warning') | list | length == 0
      retries: "{{ herd_wait | int // 5 if hostvars[herd_coordinator].herd_updated else 0 }}"
      delay: 5
      changed_when: false
      ignore_errors: true

    - name: Collect the findings
      ansible.builtin.set_fact:
        herd_failures: "{{ herd_failures + herd_findings | rejectattr('is_warning') | map(attribute='message') | list }}"
        herd_warnings: "{{ herd_warnings + herd_findings | selectattr('is_warning') | map(attribute='message') | list }}"
      vars:
        herd_host: "{{ item.item }}"
        herd_answer: "{{ item }}"
      loop: "{{ herd_status.results | reject('skipped') | list }}"
      loop_control:
        label: "{{ item.item }}"

- name: Show the warnings
  ansible.builtin.debug:
    msg: "{{ herd_warnings }}"
  when: herd_warnings | length > 0
