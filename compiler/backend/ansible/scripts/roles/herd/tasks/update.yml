# A play with `serial` cannot return to a host that a gate has refused, so the first host delegates all steps.
- name: Leave the rollout to the first host
  ansible.builtin.meta: end_host
  when: inventory_hostname != herd_selected[0]

# Marathon cannot detect that an agent has new secrets for an app, so its launcher restarts that app.
# Healthy proxies come last, so that their new routes find healthy servers.
- name: Order the changes
  ansible.builtin.set_fact:
    herd_stages: >-
      {%- set hosts = herd_selected | map('extract', hostvars) | list -%}
      {%- set all = hosts | map(attribute='herd_steps') | flatten -%}
      {%- set restarts = all | map(attribute='report') | map(attribute='restarts', default=[]) | flatten -%}
      {%- set early, late = [], [] -%}
      {%- for entry in herd_cluster.resources if entry.kind in ['service', 'agent', 'launcher'] -%}
        {%- set steps = all | selectattr('kind', '==', entry.kind) | selectattr('name', '==', entry.name) | list -%}
        {%- set apps = entry.get('workloads', []) | intersect(restarts) -%}
        {%- for host in hosts if apps -%}
          {%- for own in host.herd_resources if own.kind == entry.kind and own.name == entry.name -%}
            {%- set _ = steps.clear() -%}
            {%- set _ = steps.append(dict(own, host=host.inventory_hostname, release=host.herd_release.stdout, report={}, healthy=true, is_leader=false,
                                          options=own.options + apps | map('regex_replace', '^', '--restart=') | list)) -%}
          {%- endfor -%}
        {%- endfor -%}
        {%- set stage = {'name': entry.name, 'peers': entry.hosts | intersect(herd_selected) | join(',')} -%}
        {%- set postponed = steps | selectattr('proxy', 'defined') | selectattr('healthy') | list -%}
        {%- set _ = early.append(dict(stage, steps=steps | reject('in', postponed) | sort(attribute='is_leader') | sort(attribute='healthy'))) -%}
        {%- set _ = late.append(dict(stage, steps=postponed)) -%}
      {%- endfor -%}
      {{ (early + late) | selectattr('steps') | list }}
    herd_routes: "{{ herd_cluster.resources | selectattr('kind', '==', 'route') | list }}"
    herd_proxies: "{{ herd_cluster.resources | selectattr('proxy', 'defined') | list }}"

- name: Deploy each service, agent pool and scheduler
  ansible.builtin.include_tasks: stage.yml
  loop: "{{ herd_stages | map(attribute='name') | list }}"
  loop_control:
    loop_var: herd_name
    index_var: herd_index
