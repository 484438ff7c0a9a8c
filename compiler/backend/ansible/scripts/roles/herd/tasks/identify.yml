# Verifies the inputs and the ownership of the hosts, and then installs Python. No lock is held yet.

# Ansible never evaluates the result of a lookup as a template.
- name: Read the generated files # noqa: run-once[task]
  ansible.builtin.set_fact:
    herd_manifest: "{{ (lookup('ansible.builtin.file', herd_tree ~ '/herd.manifest.json') | from_json).files.values() | list | combine }}"
    herd_token: "{{ lookup('ansible.builtin.password', '/dev/null chars=digits,abcdef length=32') }}"
    herd_selected: "{{ ansible_play_hosts }}"
    herd_updated: false
  run_once: true

# Sorts the services topologically by `after`, and then by name. Those in a cycle are left out, which is reported below.
- name: Put the resources in order # noqa: run-once[task]
  ansible.builtin.set_fact:
    herd_cluster: >-
      {%- set cluster, pending, sorted = lookup('ansible.builtin.file', herd_tree ~ '/ansible/cluster.json') | from_json, [], [] -%}
      {%- for path in herd_manifest | select('match', 'ansible/cluster[.]d/') -%}
        {%- set _ = pending.append(lookup('ansible.builtin.file', herd_tree ~ '/' ~ path) | from_json) -%}
      {%- endfor -%}
      {%- for round in range(pending | length) if pending -%}
        {%- set waiting = pending | map(attribute='resources.0.name') | list -%}
        {%- for service in pending | sort(attribute='resources.0.name') if not service.after | intersect(waiting) -%}
          {%- set _ = [sorted.extend(service.resources), pending.remove(service)] -%}
        {%- endfor -%}
      {%- endfor -%}
      {{ dict(cluster, resources=cluster.resources | selectattr('kind', '==', 'setup') | list + sorted
                                 + cluster.resources | rejectattr('kind', '==', 'setup') | list) }}
  run_once: true

- name: Find the lock, the proxies and the members of ensembles on hosts that --limit excludes # noqa: run-once[task]
  ansible.builtin.raw: test -d /var/lib/herd
  loop: >-
    {{ ([herd_lock_host] + herd_cluster.resources | selectattr('proxy', 'defined') | map(attribute='hosts') | flatten
        + herd_cluster.resources | selectattr('gate', 'defined') | map(attribute='hosts') | flatten)
       | difference(herd_selected + groups.herd_schedulers | default([])) }}
  delegate_to: "{{ item }}"
  run_once: true
  register: herd_excluded
  ignore_unreachable: true
  ignore_errors: true # otherwise an unreachable host would still end the play
  failed_when: false
  changed_when: false

- name: Select the resources of each host
  ansible.builtin.set_fact:
    herd_resources: "{{ herd_declared | selectattr('active') | list }}"
    herd_connected: "{{ herd_selected + herd_others }}"
    herd_targets: "{{ [inventory_hostname] + (herd_others if herd_is_first else []) }}"
    herd_steps: []
  vars:
    herd_others: "{{ herd_excluded.results | selectattr('rc', 'defined') | rejectattr('rc') | map(attribute='item') | list }}"

- name: Look up the secrets in herd_secrets
  ansible.builtin.set_fact:
    herd_secret_names: "{{ herd_resources | map(attribute='secrets') | flatten | unique }}"
    herd_given_secrets: >-
      {%- set names = [] -%}
      {%- for name, value in herd_secrets.items() if (value is string or value is vault_encrypted) and value | length > 0 -%}
        {%- set _ = names.append(name) -%}
      {%- endfor -%}
      {{ names }}
  no_log: true

- name: Verify the inputs
  ansible.builtin.fail:
    msg: "{{ herd_problems | trim }}"
  when: herd_problems | trim | length > 0
  vars:
    herd_problems: |
      {% for name in herd_secret_names | difference(herd_given_secrets) %}
      herd_secrets has no string for the secret {{ name }}.
      {% endfor %}
      {% if herd_secret_names and lookup('ansible.builtin.config', 'DEFAULT_KEEP_REMOTE_FILES') %}
      ANSIBLE_KEEP_REMOTE_FILES would leave the secrets on the host's disk.
      {% endif %}
      {% for path in herd_manifest | select('match', 'ansible/cluster[.]|machines/deploy[.]sh$|runtime/') if herd_is_first
           and lookup('ansible.builtin.file', herd_tree ~ '/' ~ path, rstrip=false) | hash('sha256') != herd_manifest[path].sha256 %}
      {{ path }} differs from the manifest.
      {% endfor %}
      {% if herd_cluster.resources | selectattr('kind', '==', 'service') | list | length
            < herd_manifest | select('match', 'ansible/cluster[.]d/') | list | length %}
      The services depend on each other; run `herdc build`.
      {% endif %}
      {% for job in herd_cluster.resources if 'before' in job and job.hosts[0] not in herd_selected
           and herd_resources | selectattr('name', 'in', job.before) | list %}
      The job {{ job.name }} must succeed first, but --limit excludes its host {{ job.hosts[0] }}.
      {% endfor %}
      {{ ' ' }}

# Ansible removes its temporary directory when it exits.
- name: Pack machines/deploy.sh and the runtime into one script # noqa: run-once[task]
  ansible.builtin.set_fact:
    herd_packed_script: "{{ lookup('ansible.builtin.pipe', herd_pack | map('quote') | join(' ')) }}"
  vars:
    herd_pack: [bash, "{{ role_path }}/files/pack.sh", "{{ herd_tree }}", "{{ lookup('ansible.builtin.config', 'DEFAULT_LOCAL_TMP') }}"]
  run_once: true
  when: "'machines/deploy.sh' in herd_manifest"

- name: Connect to the machines
  when: herd_is_machine
  become: true
  vars:
    herd_host: "{{ item }}"
  block:
    - name: Verify that the host belongs to this deployment, or is in herd_take_over
      ansible.builtin.script:
        cmd: "{{ ([herd_packed_script] + herd_call[2:] + ['identify'] + herd_claim + herd_claims) | map('quote') | join(' ') }}"
        executable: bash
      loop: "{{ herd_targets }}"
      delegate_to: "{{ item }}"
      register: herd_identity
      check_mode: false
      changed_when: false

    # Agents keep none.
    - name: Read the deployed revision
      ansible.builtin.script:
        cmd: "{{ ([herd_packed_script] + herd_call[2:] + ['revision'] + herd_claims) | map('quote') | join(' ') }}"
        executable: bash
      loop: "{{ herd_targets }}"
      delegate_to: "{{ item }}"
      when: "'agent' not in herd_declared | map(attribute='kind')"
      register: herd_revisions
      check_mode: false
      changed_when: false

    # Status 10 means that Python was missing.
    - name: Install Python
      ansible.builtin.raw: >-
        test -x /usr/bin/python3 && exit 0;
        {% if not ansible_check_mode %}
        export LC_ALL=C; apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install python3 &&
        {% endif %}
        exit 10
      loop: "{{ herd_targets }}"
      delegate_to: "{{ item }}"
      register: herd_python
      check_mode: false
      changed_when: herd_python.rc == 10
      failed_when: herd_python.rc not in [0, 10]
      # A new host installs upgrades for minutes after its first boot.
      until: "'Could not get lock' not in herd_python.stdout | default('') ~ herd_python.stderr | default('')"
      retries: 180
      delay: 5

- name: Verify that the checkout has the deployed commit # noqa: run-once[task]
  ansible.builtin.command:
    argv: >-
      {{ ['bash', role_path ~ '/files/local.sh', '--ancestry', '--replace=' ~ herd_replace]
         + ([] if herd_cluster.get('check_ancestry', true) else ['--no-check']) + (['--dry-run'] if ansible_check_mode else []) }}
    stdin: |
      {% for text in ansible_play_hosts | map('extract', hostvars, 'herd_revisions') | map(attribute='results', default=[])
           | flatten | map(attribute='stdout', default='') | unique %}
      {{ text | b64encode }}
      {% endfor %}
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  delegate_to: localhost
  become: false
  run_once: true
  when: "'machines/deploy.sh' in herd_manifest"
  register: herd_ancestry
  check_mode: false
  changed_when: false

- name: Show the commits # noqa: run-once[task]
  ansible.builtin.debug:
    msg: "{{ herd_ancestry.stderr }}"
  run_once: true
  when: herd_ancestry.get('stderr', '') | length > 0

- name: Leave hosts without Python out of the dry run
  ansible.builtin.set_fact:
    herd_targets: []
  when: ansible_check_mode and herd_python is changed
