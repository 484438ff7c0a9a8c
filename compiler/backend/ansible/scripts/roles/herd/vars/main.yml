# Without pipelining, Ansible would write the secrets to a temporary file on the host.
ansible_ssh_pipelining: true # noqa: var-naming
ansible_pipelining: true # noqa: var-naming

herd_tree: "{{ role_path | dirname | dirname | dirname }}"
herd_is_first: "{{ inventory_hostname == ansible_play_hosts[0] }}"
herd_has_failed: "{{ 'herd_failed' in groups or ansible_play_hosts | length < herd_selected | length }}"
herd_machines: "{{ groups.herd_hosts | reject('in', groups.herd_schedulers | default([])) | list }}"
herd_unselected: "{{ herd_machines | difference(herd_selected) }}"
herd_services: "{{ herd_cluster.resources | selectattr('kind', '==', 'service') | rejectattr('unpinned', 'defined') | list }}"
herd_relocations: "{{ herd_cluster.resources | selectattr('kind', '==', 'previous') | list }}"
herd_data_options: "{{ [herd_allow_data_change] | flatten | map('regex_replace', '^', '--allow-data-change=') | list }}"
# The hosts and the routes whose servers may be down.
herd_excused: "{{ (herd_unselected + herd_cluster.resources | selectattr('kind', '==', 'idle_route') | map(attribute='name') | list) | join(',') }}"
# The secrets whose values come from the secrets file, and not from `herd_secrets`.
herd_stored_names: "{{ herd_stored.herd_secrets | default({}) | reject('in', herd_cluster.get('secrets_with_source', [])) | list }}"
# The secrets that this run sends to any host.
herd_delivered_names: "{{ herd_selected | map('extract', hostvars) | map(attribute='herd_secret_names', default=[]) | flatten | unique }}"
herd_tunnel_hosts: "{{ herd_selected | reject('in', groups.herd_schedulers | default([])) | list }}"

# The remaining variables describe `herd_host`, which a task sets if it acts on another host.
herd_host: "{{ inventory_hostname }}"
herd_is_machine: "{{ herd_host not in groups.herd_schedulers | default([]) }}"
herd_delegate: "{{ herd_host if herd_is_machine else 'localhost' }}"
herd_directory: "{{ '/run' if herd_is_machine else '/dev/shm' }}/herd-ansible.{{ herd_token }}.{{ herd_host }}"
herd_script: "{{ 'machines/deploy.sh' if herd_is_machine else 'ansible/roles/herd/files/local.sh' }}"
herd_call: [bash, "{{ herd_directory }}/tree/{{ herd_script }}",
            "{{ herd_cluster.name }}", "{{ herd_cluster.identity }}", "{{ herd_host }}", "{{ herd_token }}"]
herd_claim: "{{ ['--take-over'] if herd_host in [herd_take_over] | flatten else [] }}"

# Its entries of cluster.json. Each gets the user's options, and is `active` unless this run skips it here.
herd_declared: >-
  {%- set found, group = [], hostvars[herd_host].herd_group | default('') -%}
  {%- for entry in herd_cluster.resources -%}
    {%- set hosts = [herd_launch_host] if herd_launch_host and entry.get('engine') in ['marathon', 'chronos'] else entry.hosts -%}
    {%- if entry.get('group') == group or herd_host in hosts -%}
      {%- set _ = found.append(dict(entry, hosts=[],
            active='unpinned' not in entry and (entry.kind != 'launcher' or (hosts | select('in', herd_selected) | list)[:1] == [herd_host]),
            options=[{'service': [herd_data_options, herd_service_options.get(entry.name, [])],
                      'agent': herd_provision_options.get(herd_host, []),
                      'launcher': [herd_data_options, herd_launch_options.get(entry.get('engine'), [])]}.get(entry.kind, [])] | flatten)) -%}
    {%- endif -%}
  {%- endfor -%}
  {{ found }}
herd_claims: "{{ herd_declared | selectattr('claim', 'defined') | map(attribute='claim') | list }}"
herd_own_proxies: "{{ herd_declared | selectattr('proxy', 'defined') | map(attribute='name') | list }}"
herd_changed_services: "{{ hostvars[herd_host].herd_steps | default([]) | selectattr('kind', '==', 'service') | map(attribute='name') | list }}"
herd_paths: >-
  {{ herd_manifest | select('match', '(%s)(/|$)' % herd_declared | map(attribute='files') | flatten | map('regex_escape') | join('|'))
     | sort(case_sensitive=true) }}

# The command that applies `herd_step`.
herd_apply: >-
  {{ herd_call + {
       'service': ['update', herd_step.release, herd_step.name, '--wait=' ~ herd_wait, '--gate-wait=2']
                  + (['--require-peers'] if 'ensemble' in herd_step else [])
                  + herd_step.report.get('abandons', []) | map('regex_replace', '^', '--allow-data-change=') | list,
       'agent': ['run', herd_step.release] + herd_step.command,
       'launcher': ['launch', herd_step.release, herd_step.name] + herd_step.command,
     }[herd_step.kind] + herd_step.options }}

# In a `rescue`: a line for each failed check or command of the task, which has looped over hosts.
herd_failure: |
  {% for result in ansible_failed_result.get('results', []) if result is failed %}
  {%   for check in result.get('stdout_lines', []) | select('match', '[{]"kind":"check"') | map('from_json') %}
  {{ check.resource }} on {{ result.item }} fails the check {{ check.name }}: {{ check.summary }}
  {%   else %}
  {{ result.item }}: {{ result.get('stderr_lines', []) | last | default(result.get('msg')) }}
  {%   endfor %}
  {% endfor %}
