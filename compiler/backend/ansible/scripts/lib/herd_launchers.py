"""Turns the output of the launchers, ENGINE/launch.sh, into changes and status rows. Nothing here does I/O.

Every launcher prints a line "ID: TEXT" for each app or job, followed by indented details. The ID ends with the name of
the app or job. Its changes are those of herd_plan.py, with more keys:

    launcher   the name of the scheduler
    arguments  the options for launch.sh
    compared   whether the scheduler was reachable, so that `details` lists the differences

A 'launch' starts and updates, and waits until the apps are healthy. A 'stop' removes. The proxies are reloaded between
the two, so an app that moves to another scheduler receives requests at all times.
"""

import re
from collections import namedtuple

from herd_project import DeployError, variable_of, workloads_of

Entry = namedtuple('Entry', 'id name text lines')
# An app or a job that is still on the scheduler `source`. `stops` tells whether this deployment removes it there.
Move = namedtuple('Move', 'name source stops')


def parse_entries(section):
    """Parses the output of a launcher. Errors and warnings may look like entries too."""
    entries = []
    for line in section.lines if section else []:
        found = re.fullmatch(r'(\S+): (.*)', line)
        if found:
            entries.append(Entry(found[1], found[1].rpartition('/')[2], found[2], [line]))
        elif entries and line.startswith(' '):
            entries[-1].lines.append(line)
    return entries


def new_change(kind, launcher, host, details, arguments=(), compared=True):
    name = ' and '.join(key for key in ('apps', 'jobs') if key in launcher) or 'apps and jobs'
    return {'id': f"{kind}.{launcher['name']}@{host}", 'kind': kind, 'host': host, 'name': name,
            'action': 'launch' if kind == 'launch' else 'remove', 'details': list(details),
            'launcher': launcher['name'], 'arguments': list(arguments), 'compared': compared}


def find_changes(cluster, launcher, host, report, options, findings):
    """Adds the changes of one launcher to `findings`, and returns the Moves away from it.

    `options` has the keys `prune` and `limited` (by --limit).
    """
    plan, status = (report.get(f"launcher {launcher['name']} {mode}") for mode in ('plan', 'status'))
    if plan is None or plan.status != 0:
        if launcher.get('local'):
            findings.errors.extend(plan.lines)
        else:  # this deployment may start or repair the scheduler first
            findings.changes.append(new_change('launch', launcher, host, plan.lines[-1:] if plan else [], compared=False))
            if options['prune']:
                findings.notes.append(f"the apps and jobs on {launcher['name']} could not be listed; deploy again to prune them")
        return []
    entries = parse_entries(plan)
    own = workloads_of(launcher)
    lines = [line for entry in entries if entry.name in own and not entry.text.startswith(('keep', 'remove')) for line in entry.lines]
    if lines or _has_unhealthy_apps(launcher, status):
        findings.changes.append(new_change('launch', launcher, host, lines or ['wait until all apps are healthy']))
    return _find_removals(cluster, launcher, host, entries, options, findings)


def _has_unhealthy_apps(launcher, status):
    """A job whose last run failed also fails --status, but is not a reason to deploy."""
    entries = parse_entries(status)
    return status is not None and status.status != 0 and (
        not any(entry.name in launcher.get('jobs', ()) and entry.text.startswith('failed') for entry in entries)
        or any(entry.name in launcher.get('apps', ()) and not re.match(r'(\d+) of \1 running', entry.text) for entry in entries))


def _find_removals(cluster, launcher, host, entries, options, findings):
    """Removes what has moved to another scheduler, and with --prune also what is no longer declared."""
    own = workloads_of(launcher)
    homes = {name: other['name'] for other in cluster.launchers for name in workloads_of(other) if name not in own}
    can_shift_traffic = not options['limited'] and not any(map(cluster.is_proxy, cluster.unpinned))
    candidates = [entry for entry in entries if entry.text.startswith(('remove', 'keep: '))]
    removals = {}
    for entry in candidates:
        has_moved = entry.name in homes
        reason = f'has moved to {homes[entry.name]}' if has_moved else 'is no longer declared'
        note = f"{entry.id} on {launcher['name']} {reason}"
        if entry.text.startswith('keep'):
            findings.notes.append(f'{note}, but has persistent volumes; to delete it and its data, use --prune and pass '
                                  f'`-e {variable_of(launcher, "options")}=--destroy={entry.id}` to Ansible')
        elif has_moved and (not can_shift_traffic or entry.name in cluster.unpinned):
            findings.notes.append(f'{note}; it keeps running until a deployment includes it and all hosts')
        elif has_moved or options['prune']:
            removals[entry.id] = f'{entry.id} {reason}'
        else:
            findings.notes.append(f'{note}; --prune removes it')
    if removals:
        removes_all = options['prune'] and len(removals) == len(candidates)
        arguments = ['--prune'] if removes_all else [f'--remove={name}' for name in removals]
        findings.changes.append(new_change('stop', launcher, host, removals.values(), arguments))
    return [Move(entry.name, launcher['name'], entry.id in removals) for entry in candidates if entry.name in homes]


def guard_moves(cluster, changes, moves, host_of, accepted):
    """Extends `changes` so that nothing stops before its successor is healthy, even if the successor is up to date.

    Raises DeployError if a move would leave data behind, unless its app or job is in `accepted`.
    """
    for move in moves:
        for launcher in (one for one in cluster.launchers if move.name in workloads_of(one)):
            launch = next((c for c in changes if c['kind'] == 'launch' and c['launcher'] == launcher['name']), None)
            # An app with persistent volumes stays on its source, so only its first launch needs the confirmation.
            if workloads_of(launcher)[move.name].get('keeps_data') and move.name not in accepted and (
                    move.stops or launch and _may_add(launch, move.name)):
                raise DeployError(f"{move.name} would run on {launcher['name']} without the data in its volumes on {move.source}; "
                                  f'copy the data if it is needed, and pass `-e herd_move_without_data={move.name}` to Ansible')
            if move.stops and launch is None:
                changes.append(new_change('launch', launcher, host_of(launcher), ['wait until all apps are healthy']))


def _may_add(launch, name):
    return not launch['compared'] or any(re.match(rf'(\S*/)?{re.escape(name)}: add', line) for line in launch['details'])


def add_restarts(cluster, changes, notes, host_of, is_selected):
    """Extends `changes` to restart the Marathon apps whose secrets change on an agent, which Marathon cannot detect."""
    updates = (re.match(r'update: /var/lib/herd/agent/apps/([^/]+)/', line)
               for change in changes if change['kind'] == 'agent' for line in change['details'])
    for app in sorted({update[1] for update in updates if update}):
        launcher = next(one for one in cluster.launchers if one['engine'] == 'marathon' and app in one.get('apps', ()))
        if host_of(launcher) is None or not is_selected(app):
            notes.append(f'app {app} has a new secret; restart it with `marathon/launch.sh --restart={app} {app}`')
            continue
        launch = new_change('launch', launcher, host_of(launcher), [])
        launch = next((change for change in changes if change['id'] == launch['id']), launch)
        if launch not in changes:
            changes.append(launch)
        launch['arguments'].append(f'--restart={app}')
        launch['details'].append(f'{app}: restart with its new secrets')


def status_rows(launcher, host, names, section):
    """Returns the rows of `herdc status` for the named apps and jobs. `section` is None before the first launch."""
    entries = {entry.name: entry for entry in parse_entries(section)}
    rows = []
    for name in names:
        row = {'host': host, 'service': name, 'scheduler': launcher['name'], 'health': 'unknown', 'version': '',
               'drift': section.lines[-1:] if section else ['not launched from this host yet']}
        if name in entries:
            summary, *runs = entries[name].text.split('; ')
            health, *state = re.split(r', (up to date|out of date)', summary)
            row.update(service=entries[name].id, health=health,
                       drift=[] if 'up to date' in state else state[:1] or ['not deployed'])
            if name in launcher.get('jobs', ()):
                for key in ('last run ', 'next run '):
                    row[key.strip().replace(' ', '_')] = next((run[len(key):] for run in runs if run.startswith(key)), None)
        rows.append(row)
    return rows
