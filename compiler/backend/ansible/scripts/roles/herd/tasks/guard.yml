# Looks at all hosts together, and refuses the deployment before any of them changes. It contacts none.
- name: Combine what the hosts have reported
  ansible.builtin.set_fact:
    herd_survey: >-
      {%- set survey = {'reports': [], 'records': {}, 'deployed': []} -%}
      {%- for host, examined in (herd_selected | map('extract', hostvars, 'herd_examined') | list | combine).items() -%}
        {%- set _ = survey.records.update({host: examined.record} if 'record' in examined else {}) -%}
        {%- for report in examined.reports -%}
          {%- set _ = survey.reports.append(dict(report, host=host)) -%}
          {%- if report.kind == 'container' and 'service' in report or report.kind == 'service' and 'image' in report -%}
            {%- set _ = survey.deployed.append([report.get('service', report.resource), host]) -%}
          {%- endif -%}
        {%- endfor -%}
      {%- endfor -%}
      {%- set no_record = {'serial': 0, 'data': [], 'used_intent': []} -%}
      {{ dict(survey, latest=([no_record] + survey.records.values() | list) | sort(attribute='serial') | last) }}

# A location is {service, host, volumes}. The records also cover the hosts that have left the source. Data that they do not
# mention may be on each host that could not be asked.
- name: Find the data that a service would no longer have
  ansible.builtin.set_fact:
    herd_losses: >-
      {%- set losses, declared = [], herd_services | map(attribute='name') | list -%}
      {%- set recorded = herd_survey.records.values() | map(attribute='data') | flatten(1) -%}
      {%- set in_use = herd_survey.reports | selectattr('kind', '==', 'container') | selectattr('volumes', 'defined') | list -%}
      {%- set mounts = herd_survey.reports | selectattr('kind', '==', 'mount') | list -%}
      {%- set retired = herd_cluster.resources | selectattr('kind', '==', 'retired') | map(attribute='name') | list -%}

      {%- macro lose(service, host, volumes, place) -%}
        {%- for volume in volumes -%}
          {%- set _ = losses.append({'service': service, 'host': host, 'volume': volume, 'place': place}) -%}
        {%- endfor -%}
      {%- endmacro -%}

      {%- for report in herd_survey.reports if 'abandons' in report -%}
        {%- set _ = lose(report.resource, report.host, report.abandons, 'is at another path on') -%}
      {%- endfor -%}

      {%- for service in herd_services -%}
        {%- set kept_hosts = herd_survey.deployed | selectattr('0', '==', service.name) | map('last') | intersect(service.hosts) -%}
        {%- set new_hosts = service.hosts | intersect(herd_selected) | difference(kept_hosts) -%}
        {%- set current_hosts = herd_survey.latest.data | selectattr('service', '==', service.name) | map(attribute='host') | list -%}
        {%- set has_copy = 'replicated' in service and kept_hosts | intersect(current_hosts or kept_hosts) -%}
        {%- set has_renamed_host = not new_hosts and kept_hosts | intersect([herd_take_over] | flatten) -%}
        {%- set known = recorded + in_use if new_hosts else herd_survey.latest.data -%}
        {%- for location in known if location.service == service.name and not has_copy and not has_renamed_host -%}
          {%- if location.host not in service.hosts -%}
            {%- set _ = lose(service.name, location.host, location.volumes, 'is on') -%}
          {%- elif location.host in new_hosts and location.host not in herd_survey.records -%}
            {%- set _ = lose(service.name, location.host, location.volumes, 'was on an earlier installation of') -%}
          {%- endif -%}
        {%- endfor -%}

        {#- It may be the successor of a service that has left the source. A job has a container only after a run. -#}
        {%- set mounted = mounts | selectattr('service', '==', service.name) | map(attribute='resource') | list -%}
        {%- set may_gain = new_hosts or 'job' not in service and kept_hosts -%}
        {%- for location in recorded + in_use if may_gain and location.service not in declared -%}
          {%- set gained = location.volumes | intersect(service.get('volumes', [])) | difference(mounted) -%}
          {%- if 'job' not in service or location.host not in service.hosts -%}
            {%- set _ = lose(service.name, location.host, gained, 'belongs to ' ~ location.service ~ ' on') -%}
          {%- endif -%}
        {%- endfor -%}

        {%- set is_unrecorded = new_hosts and 'keeps_data' in service and not current_hosts -%}
        {%- for host in (herd_unreachable + ([] if herd_survey.records else retired)) | difference(service.hosts) if is_unrecorded -%}
          {%- set _ = lose(service.name, host, service.volumes, 'may be on the unexamined host') -%}
        {%- endfor -%}
      {%- endfor -%}
      {{ losses | unique }}

# A launcher compares the mounts of an app within its own scheduler or namespace. Only the record knows of the others.
- name: Find the data that would stay on another scheduler, or with a former service or app
  ansible.builtin.set_fact:
    herd_app_losses: >-
      {%- set losses, latest = [], herd_survey.latest -%}
      {%- set recorded, declared = latest.get('app_data', []), herd_app_data -%}
      {%- set new = declared | reject('in', recorded) | list -%}
      {%- set left = herd_relocations | rejectattr('intent', 'in', latest.used_intent) | selectattr('data', '==', 'leave')
                     | map(attribute='at') | flatten -%}
      {%- set new_services = herd_services | selectattr('volumes', 'defined') | rejectattr('job', 'defined')
                             | rejectattr('name', 'in', latest.data | map(attribute='service') | list) | list -%}

      {%- for old in recorded if old.location not in left -%}
        {%- set successors = declared | selectattr('app', '==', old.app) | list + new | selectattr('volume', '==', old.volume) | list -%}
        {%- set heirs = new_services | selectattr('name', '==', old.app) | list + new_services | selectattr('volumes', 'contains', old.volume) | list -%}
        {%- set owners = successors | select('in', new) | map(attribute='app') | list + heirs | map(attribute='name') | list -%}
        {%- for owner in owners if old.site not in successors | map(attribute='site') | list -%}
          {%- set _ = losses.append({'owner': owner, 'volume': old.volume, 'place': 'at %s (%s)' % (old.location, old.site)}) -%}
        {%- endfor -%}
      {%- endfor -%}

      {%- set services = herd_cluster.resources | selectattr('kind', '==', 'service') | map(attribute='name') | list -%}
      {%- for old in latest.data if old.service not in services and old.host not in left | map('regex_replace', ':.*', '') | list -%}
        {%- for now in new if now.app == old.service or now.volume in old.volumes -%}
          {%- set volume = now.volume if now.volume in old.volumes else old.volumes | first -%}
          {%- set _ = losses.append({'owner': now.app, 'volume': volume, 'place': 'on ' ~ old.host}) -%}
        {%- endfor -%}
      {%- endfor -%}
      {{ losses | unique }}

- name: Refuse to leave data behind
  ansible.builtin.fail:
    msg: "{{ herd_problems | trim }}"
  when: herd_problems | trim | length > 0
  vars:
    herd_problems: |
      {% set mounts = herd_survey.reports | selectattr('kind', '==', 'mount') | list %}
      {% set pending = herd_relocations | rejectattr('intent', 'in', herd_survey.latest.used_intent) | list %}
      {% set settled = [herd_allow_data_change] | flatten %}
      {% for block in pending if block.data != 'leave' %}
      {%   set hosts = herd_services | selectattr('volumes', 'defined') | selectattr('volumes', 'contains', block.name) | map(attribute='hosts') | flatten %}
      {%   if hosts | difference(mounts | selectattr('resource', '==', block.name) | map(attribute='host') | list) %}
      {%     set _ = settled.append(block.name) %}
      The source declares a {{ block.data }} of the volume {{ block.name }}, which needs `herdc deploy`.
      {%   endif %}
      {% endfor %}
      {% set leaving = pending | selectattr('data', '==', 'leave') | list %}
      {% for loss in herd_losses if loss.volume not in settled %}
      {%   set mount = mounts | selectattr('host', '==', loss.host) | selectattr('resource', '==', loss.volume) | first | default(none) %}
      {%   set is_left = loss.host ~ ':' ~ mount.storage in leaving | map(attribute='at') | flatten if mount else
                         loss.host in leaving | selectattr('name', '==', loss.volume) | map(attribute='at') | flatten | map('regex_replace', ':.*', '') %}
      {%   if not is_left %}
      {{ loss.service }} would run without the data of the volume {{ loss.volume }}, which {{ loss.place }} {{ loss.host }}.
        Move or restore it with `herdc deploy`. To go on without it, add {{ loss.volume }} to herd_allow_data_change.
      {%   endif %}
      {% endfor %}
      {% for loss in herd_app_losses if loss.volume not in settled %}
      {{ loss.owner }} would run without the data of the volume {{ loss.volume }}, which is {{ loss.place }}.
        Add the `previous` block that `herdc plan` prints, or add {{ loss.volume }} to herd_allow_data_change.
      {% endfor %}
      {% set added = herd_survey.reports | selectattr('kind', '==', 'app') | selectattr('action', 'defined')
                     | selectattr('action', '==', 'add') | map(attribute='resource') | list %}
      {% set recorded = herd_survey.latest.get('app_data', []) | map(attribute='app') | list %}
      {% for former in herd_survey.reports if 'needed_volumes' in former and former.resource in added | difference(recorded) %}
      {{ former.resource }} would run without the data of {{ former.needed_volumes | join(', ') }}, which is on {{ former.scheduler }}.
        Add the `previous` block that `herdc plan` prints, or add {{ former.needed_volumes | join(', ') }} to herd_allow_data_change.
      {% endfor %}
      {{ ' ' }}

- name: Refuse the changes that need the planner
  ansible.builtin.fail:
    msg: |-
      {{ herd_problems | trim }}
      Nothing was changed. `herdc deploy` can apply this commit as it is.
  when: herd_problems | trim | length > 0
  vars:
    # The kinds of reports that this role understands, each with its actions other than `keep`. All others are refused.
    herd_supported:
      host: [take over]
      files: [update]
      setup: [update]
      service: [add, update, update in place, reload, restart, replace, run]
      agent: [provision]
      app: [add, update, remove]
      job: [add, update, remove]
    herd_informative: [adopted, check, container, launcher, members, mount, os, route_table, routes, tunnel, volume]
    herd_problems: |
      {% set reports = herd_survey.reports %}
      {% set updated = reports | selectattr('kind', 'in', ['service', 'app']) | selectattr('action', 'defined')
                       | selectattr('action', 'in', ['update', 'reload', 'restart', 'replace']) | map(attribute='resource') | list %}
      {% for report in reports %}
      {%   set subject, action = report.get('resource', report.kind) ~ ' on ' ~ report.host, report.get('action', 'keep') %}
      {%   if 'needs_planner' in report %}
      {{ subject }}: {{ report.needs_planner }}.
      {%   elif report.kind not in herd_informative + herd_supported | list or action not in ['keep'] + herd_supported.get(report.kind, []) %}
      {{ subject }}: the playbook does not support `{{ report.kind }}: {{ action }}`.
      {%   endif %}
      {%   for name in report.get('losers', []) | intersect(updated) %}
      {{ subject }}: {{ name }} is updated while it loses a route; to split this change, first change the routes, and then {{ name }}.
      {%   endfor %}
      {%   for gainer in (herd_services | selectattr('name', 'in', report.gainers) if 'gainers' in report and report.host in herd_selected else [])
               if gainer.hosts | difference(herd_selected + herd_unreachable) %}
      {{ subject }}: {{ gainer.name }} gains a route, but --limit excludes some of its hosts.
      {%   endfor %}
      {%   for host in report.get('peers', []) | intersect(herd_connected) if report.get('state') == 'restored' %}
      {{ subject }}: it was restored while {{ host }} was lost, whose containers still use the outdated copy.
      {%   endfor %}
      {% endfor %}
      {% for drained in reports | selectattr('kind', '==', 'files') | selectattr('is_drained', 'defined') %}
      {%   for proxy in herd_services | selectattr('proxy', 'defined') %}
      {%     for host in proxy.hosts | intersect(herd_selected) if [proxy.name, host] not in herd_survey.deployed %}
      {{ proxy.name }} on {{ host }}: the new proxy would send requests to the drained host {{ drained.host }}.
      {%     endfor %}
      {%   endfor %}
      {% endfor %}
      {{ ' ' }}

# An entry is {host, names}, with each secret that the host has ever had. All records count, so that no host can hide one.
- name: Find the secrets of the present and the evicted hosts
  ansible.builtin.set_fact:
    herd_secret_holders: >-
      {%- set recorded = herd_survey.records.values() | map(attribute='secrets', default=[]) | flatten(1) -%}
      {%- set declared = herd_machines + herd_cluster.resources | selectattr('kind', '==', 'retired') | map(attribute='name') | list -%}
      {%- set had, holders = {}, {'present': [], 'evicted': [], 'has_new_secrets': false} -%}
      {%- for entry in recorded -%}
        {%- set _ = had.update({entry.host: had.get(entry.host, []) | union(entry.names)}) -%}
      {%- endfor -%}
      {%- for host in herd_selected | intersect(declared) -%}
        {%- set added = hostvars[host].herd_secret_names | difference(had.get(host, [])) -%}
        {%- set _ = had.update({host: had.get(host, []) + added}) -%}
        {%- set _ = holders.update({'has_new_secrets': true} if added else {}) -%}
      {%- endfor -%}
      {%- for host, names in had | dictsort -%}
        {%- set _ = holders['present' if host in declared else 'evicted'].append({'host': host, 'names': names | sort}) -%}
      {%- endfor -%}
      {{ holders }}

- name: Accept the deployment
  ansible.builtin.set_fact:
    herd_accepted: true
