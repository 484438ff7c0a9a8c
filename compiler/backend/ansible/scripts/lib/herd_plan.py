"""Turns the reports of the hosts into changes, and changes into steps. Nothing here does I/O.

A report maps the title of each section of `host.sh probe` to a Section. A change is a dict with these keys:

    id       unique in the deployment
    kind     one of KINDS
    host     the host on which it is applied
    name     the service or agent pool, or ''
    action   what the script will do: 'add', 'replace', 'reload' and so on
    details  lines that explain the action

herd_launchers.py adds the changes of apps and jobs on schedulers.
"""

import re
from collections import namedtuple

# In the order in which the changes of one stage are applied.
KINDS = ('files', 'prepare', 'images', 'resume', 'service', 'members', 'remove', 'agent', 'launch', 'stop', 'prune', 'cleanup')

# The names of the containers that Mesos and Nomad start.
SCHEDULED = re.compile(r'mesos-.*|.*-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}')

Section = namedtuple('Section', 'status lines')
Container = namedtuple('Container', 'name state image cluster service')
Findings = namedtuple('Findings', 'changes errors notes')


def parse_report(text):
    """Parses the output of `host.sh probe`. Lines before the first section, such as a login banner, are ignored."""
    report, lines = {}, []
    for line in text.splitlines():
        header = re.fullmatch(r'(\d+) (\S.*)', line)
        if header:
            lines = []
            report[header[2]] = Section(int(header[1]), lines)
        else:
            lines.append(line[1:])
    return report


def porcelain(section):
    """Parses the output of `core/SERVICE.sh --porcelain`. `change` is a list, and the other values are strings."""
    pairs = [line.partition(' ')[::2] for line in section.lines]
    return {**dict(pairs), 'change': [value for key, value in pairs if key == 'change']}


def containers(report):
    section = report['containers']
    return [Container(*(line.split(' ') + [''] * 2)[:5]) for line in section.lines] if section.status == 0 else []


def undeclared_services(cluster, host, report):
    """Returns the cluster's services that have a container on `host` but are no longer declared for it."""
    found = {container.service for container in containers(report) if container.cluster == cluster.name}
    return sorted(found - set(cluster.services_on(host)))


def messages(section):
    """Returns the lines of a script's dry run without their "HOST: " prefix, and without "keep"."""
    return [text for text in (line.partition(': ')[2] or line for line in section.lines) if text != 'keep']


def manual_steps(lines):
    return [line.partition('manual step: ')[2] for line in lines if 'manual step: ' in line]


def waiting_reason(output):
    """Extracts the reason from the output of a script that exited with status 3."""
    refusal = re.search(r'(?:update postponed|not started|was not removed): (.*?)(?:; use --force.*)?$', output, re.MULTILINE)
    if refusal:
        return refusal[1]
    return re.sub(r'^\S+ \S+: ', '', output.splitlines()[-1]).replace('; run this script on ', ', but not ')


def certificate_problems(report, proxy):
    section = report.get(f'certificates {proxy}')
    return section.lines if section and section.status == 0 else []


def missing_pins(cluster, name):
    return f'herd.lock does not pin {cluster.unpinned[name]}'


def lacks_docker(report):
    return report['containers'].status != 0 and 'add: the package docker.io' in messages(report['prepare'])


def find_changes(cluster, host, group, report, options):
    """Returns the Findings for one host. `options['only']` lists the selected names, or is empty."""
    findings = Findings([], [], [])

    def add(kind, name, action, details=(), **more):
        findings.changes.append({'id': f'{kind}.{name}@{host}', 'kind': kind, 'host': host, 'name': name,
                                 'action': action, 'details': list(details), **more})

    def add_script(kind, name, action):
        lines = messages(report[kind])
        if report[kind].status != 0:
            findings.errors.extend(report[kind].lines)
        elif len(lines) > len(manual_steps(lines)):
            add(kind, name, action, lines)
        else:
            findings.notes.extend(manual_steps(lines))

    add_script('prepare', '', 'update')
    if findings.errors:
        return findings  # every other script would report the same cause
    in_sync = _find_service_changes(cluster, host, report, add, findings.errors)
    for name in undeclared_services(cluster, host, report):
        if not options['only'] or name in options['only']:
            add('remove', name, 'remove', ['the data is kept'], stops=name in cluster.services)
    for name in in_sync:  # a proxy that changes is checked after the change
        findings.notes.extend(f'proxy {name}: {line}' for line in certificate_problems(report, name))
    if report['drained'].lines:
        add('resume', '', 'restore', [f'{server} is still drained' for server in report['drained'].lines])
    if 'agent' in report:
        add_script('agent', group, 'provision')
    if 'agent prune' in report:
        removals = [line for line in messages(report['agent prune'])
                    if line.startswith('remove: ') and line not in messages(report['agent'])]
        if removals:
            add('prune', group, 'prune', removals)
    installed = report['release'].lines
    if 'current' not in installed or any(f'linked {name}' not in installed for name in in_sync):
        add('files', '', 'update', in_sync=in_sync)
    return findings


def _find_service_changes(cluster, host, report, add, errors):
    """Adds the changes of the probed services, and returns the names of those that have none."""
    in_sync, need_images, replaces = [], [], False
    for name in cluster.services_on(host):
        section = report.get(f'service {name}')
        if section is None:
            continue
        if lacks_docker(report):
            action = 'run' if cluster.services[name].get('job') == 'once' else 'add'
            facts = {'action': action, 'state': 'absent', 'change': [], 'needs_image': 'yes'}
        elif section.status == 0:
            facts = porcelain(section)
        else:
            errors.extend(section.lines)
            continue
        action, running, unfinished = facts['action'], facts['state'] == 'running', 'unfinished' in facts
        healthy = running and facts.get('health') in ('healthy', 'none')
        if 'abandons' in facts:
            errors.append(f"{name} would start with an empty directory instead of its data in {facts['abandons']}; stop it "
                          'and move the data, or pass `-e herd_service_options=--init-volume` to Ansible')
        if 'needs_image' in facts:
            need_images.append(name)
        replaces |= action in ('replace', 'update', 'run') and 'image' in facts
        if cluster.is_job(name):  # the result of a scheduled run is not a reason to deploy it again
            healthy, running = True, False
        if action == 'keep' and healthy and not unfinished:
            in_sync.append(name)
        else:
            label = action if action != 'keep' else 'finish the last update' if unfinished else 'wait until healthy'
            add('service', name, label, facts['change'], urgent=unfinished or not healthy,
                stops=running and (unfinished or action in ('replace', 'restart')),
                parallel=not unfinished and (action == 'keep' or not running))
        members = report.get(f'members {name}', Section(1, []))
        pending = [line for line in messages(members) if line.startswith(('add ', 'remove '))]
        if members.status == 0 and pending and not any(line.startswith(f'add {host} ') for line in pending):
            add('members', name, 'change the members', pending)
    if need_images:
        add('images', '', 'deliver', ['for ' + ', '.join(need_images)], services=need_images)
    if replaces and 'images/gc.sh' in cluster.manifest:
        add('cleanup', '', 'remove old images')
    return in_sync


def order_changes(cluster, changes, prune):
    """Sorts the changes of all hosts into stages. Returns Findings in which each change has a `stage`."""
    findings = Findings([], [], [])
    for change in changes:
        kind, name = change['kind'], change['name']
        if kind == 'members' and any(c['kind'] == kind and c['name'] == name for c in findings.changes):
            continue  # one member changes the whole ensemble
        if kind == 'remove' and not prune:
            findings.notes.append(f"{change['host']}: {name} is no longer declared here; --prune removes it")
        else:
            findings.changes.append({**change, 'stage': _stage_of(cluster, change)[1]})
    for name, service in cluster.services.items():
        # A gate refuses to update the remaining members before the others have left.
        own = [change for change in changes if change['name'] == name]
        if service.get('gated') and not prune and any(map(_removes, own)) and any(c['kind'] != 'remove' for c in own):
            findings.errors.append(f'this deployment removes a member of {name}; pass --prune (herd_prune) to allow that')
    findings.changes.sort(key=lambda change: (_stage_of(cluster, change), KINDS.index(change['kind'])))
    return findings


def _removes(change):
    return change['kind'] == 'remove' or (
        change['kind'] == 'members' and any(line.startswith('remove ') for line in change['details']))


def _stage_of(cluster, change):
    """Returns the position and name of a stage."""
    kind, name = change['kind'], change['name']
    if kind in ('files', 'prepare', 'images', 'resume'):
        return (0, 0), 'the hosts'
    if kind == 'remove' and name not in cluster.services:
        return (1, 0), f'the removal of {name}'  # first, because a successor may need its ports or its volumes
    if kind == 'service' and cluster.is_proxy(name) and not change['urgent']:
        return (5, list(cluster.services).index(name)), f'proxy {name}'  # its new routes may need the new services and apps
    if kind == 'remove' and cluster.routes_to(name) and not cluster.services[name].get('gated'):
        return (6, list(cluster.services).index(name)), f'the former hosts of {name}'  # once the new ones have traffic
    if kind in ('service', 'members', 'remove'):
        return (2, list(cluster.services).index(name)), f"{'job' if cluster.is_job(name) else 'service'} {name}"
    if kind in ('launch', 'stop'):
        index = [launcher['name'] for launcher in cluster.launchers].index(change['launcher'])
        if kind == 'launch':
            return (4, index), f"the launch on {change['launcher']}"
        return (7, -index), f"the removals on {change['launcher']}"  # once the proxies no longer use these apps
    if kind == 'prune':
        return (8, 0), f'the pruning of {name}'  # until the apps have stopped, they may need their secrets and permissions
    return ((3, 0), f'agents {name}') if kind == 'agent' else ((9, 0), 'the cleanup')


def next_round(pending, stalled):
    """Groups the unfinished changes of a stage into steps, each of which is a list of changes on different hosts.

    `stalled` means that the last round finished nothing. The rolling-update gates enforce a safe order, so it is
    enough to offer the steps in a sensible one and to repeat those that were refused.
    """
    steps = []
    updating = any(change['kind'] == 'service' for change in pending)
    for kind in KINDS:
        changes = [change for change in pending if change['kind'] == kind]
        if kind == 'service':
            steps.append([change for change in changes if change['parallel']])
            # A host that is already down goes first, so that a second one is not taken down beside it.
            steps += [[change] for change in sorted(changes, key=lambda c: not c['urgent']) if not change['parallel']]
        elif kind in ('members', 'remove'):
            steps += [[change] for change in changes if stalled or not updating]
        elif kind in ('agent', 'prune'):
            size = max(1, len(changes) // 10)  # one agent as a canary, then batches of 10 %
            steps += [changes[:1]] + [changes[i:i + size] for i in range(1, len(changes), size)]
        else:
            steps.append(changes)
    return [step for step in steps if step]


def list_hosts(hosts):
    return ', '.join(hosts) if len(hosts) <= 6 else f'{hosts[0]} and {len(hosts) - 1} more hosts'


def subject(change):
    return change['name'] or {'prepare': 'host setup', 'resume': 'proxies'}.get(change['kind'], change['kind'])


def place(change):
    return change.get('launcher', change['host'])


def name_step(step):
    change = step[0]
    verb = {'files': 'Deliver the files', 'prepare': 'Set up the host', 'images': 'Deliver the images',
            'resume': 'Restore the drained servers', 'service': 'Deploy {}', 'members': 'Change the members of {}',
            'remove': 'Remove {}', 'agent': 'Provision {}', 'launch': 'Launch the {}', 'stop': 'Remove the former {}',
            'prune': 'Prune {}', 'cleanup': 'Remove old images'}
    if change['action'] == 'run':
        verb['service'] = 'Run {}'
    return f"{verb[change['kind']].format(change['name'])} ({list_hosts(list(map(place, step)))})"


def _simplify(detail):
    for pattern, replacement in (
            (r'sha256:0{64}', '(to be built)'),  # the placeholder of `herdc deploy --dry-run`
            (r'sha256:([0-9a-f]{12})[0-9a-f]{52}', r'\1'),
            (r'\\([ ,])', r'\1'),  # shell quoting
            (r'remove .* from the loopback', "remove the host's name from the loopback")):
        detail = re.sub(pattern, replacement, detail)
    return detail


def describe(changes):
    """Formats changes for the user. Identical changes on several hosts are listed once."""
    hosts = {}
    for change in changes:
        if change['kind'] != 'cleanup':
            details = map(_simplify, change['details'])
            hosts.setdefault((subject(change), change['action'], tuple(details)), []).append(place(change))
    lines = []
    for (name, action, details), names in hosts.items():
        symbol = {'add': '+', 'run': '+', 'remove': '-'}.get(action, '~')
        lines += [f'{symbol} {name}: {action} on {list_hosts(names)}'] + [f'    {line}' for line in details]
    return lines


def status_rows(cluster, host, group, report):
    """Returns the rows of `herdc status` for one host. `drift` is a list that is empty if the row is up to date."""
    rows = []

    def add(service, health, version='', drift=(), **more):
        rows.append({'host': host, 'service': service, 'health': health, 'version': version, 'drift': list(drift), **more})

    for name in cluster.services_on(host):
        section = report.get(f'service {name}')
        if name in cluster.unpinned:
            add(name, 'skipped', drift=[missing_pins(cluster, name)])
        elif lacks_docker(report):
            add(name, 'absent', drift=['not deployed'])
        elif section.status != 0:
            add(name, 'unknown', drift=section.lines[-1:])
        else:
            facts = porcelain(section)
            has_check = facts['state'] == 'running' and facts.get('health', 'none') != 'none'
            health = facts['health'] if has_check else facts['state']
            drift = ['not deployed'] if facts['action'] == 'add' else facts['change']
            drift += ['the last update is unfinished'] if 'unfinished' in facts else []
            drift += ['has not run yet'] if facts['action'] == 'run' and not drift else []
            runs = {key: facts.get(key) for key in ('last_run', 'next_run') if cluster.is_job(name)}
            add(name, health, facts.get('image', '')[len('sha256:'):][:12], drift, **runs)
    undeclared = undeclared_services(cluster, host, report)
    for container in containers(report):
        if container.cluster == cluster.name and container.service in undeclared:
            add(container.name, container.state, drift=['no longer declared'])
        elif not container.cluster and container.state == 'running' and not SCHEDULED.fullmatch(container.name):
            add(container.name, container.state, container.image, ['not from herd.lock'])
    for name in cluster.services_on(host):
        for problem in certificate_problems(report, name):
            add(f'{name} (certificate)', 'unhealthy', drift=[problem])
    if group in cluster.unpinned and cluster.groups[group] == 'agents':
        add(group, 'skipped', drift=[missing_pins(cluster, group)])
    if 'agent status' in report:
        status = report['agent status'].status
        add(group, 'running' if status in (0, 3) else 'down', drift=messages(report['agent status']) if status else [])
    setup = [line for line in messages(report['prepare']) if not manual_steps([line])]
    setup += [f'{server} is still drained' for server in report['drained'].lines]
    if 'current' not in report['release'].lines:
        setup.append('the generated files differ')
    if setup:
        add('(host)', '', drift=setup)
    return rows
