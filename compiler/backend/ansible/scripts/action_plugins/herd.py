"""The `herd` action, which runs the generated scripts. Its argument `do` selects a do_* method.

The methods that compare and report are below, and those that apply changes are in lib/herd_apply.py. These variables
control them:

    herd_only               names of the services, jobs, proxies, agent pools and apps to deploy; all if empty
    herd_prune              remove containers, ensemble members and apps that are no longer declared
    herd_break_lock         take over the lock of a deployment that is no longer running
    herd_new_hosts          names of the hosts whose present SSH host key replaces the known one
    herd_wait               seconds that a service may take to become healthy
    herd_project            directory of the herd sources, for secrets; by default the parent of generated/
    herd_apps_host          host that runs the launchers of Marathon and Chronos; by default the first host of Marathon
    herd_move_without_data  names of the apps and jobs that may move to another scheduler although they write to volumes
    herd_job                the job that run.yml runs
    herd_service_options, herd_provision_options, herd_launch_options
                            lists of further options for core/SERVICE.sh, provision.sh and marathon/launch.sh
    herd_ENGINE_options     the same for the launchers of the other engines, such as herd_nomad_options
"""

import base64
import shlex
import shutil
import sys
import uuid
from pathlib import Path

from ansible.module_utils.parsing.convert_bool import boolean

# Keep Python's bytecode cache out of the generated directory.
sys.dont_write_bytecode = True
shutil.rmtree(Path(__file__).parent / '__pycache__', ignore_errors=True)
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'lib'))
import herd_launchers  # noqa: E402
import herd_plan  # noqa: E402
from herd_action import WAITING, Unreachable  # noqa: E402
from herd_apply import Apply  # noqa: E402
from herd_project import TREE, DeployError, accept_host_key, resolve_secret, workloads_of  # noqa: E402

HEALTHY = ('healthy', 'running', 'succeeded', 'scheduled', 'manual')  # the last three are states of jobs
RUN_FAILURES = {1: 'failed', WAITING: 'has not finished yet'}  # by exit status


class ActionModule(Apply):
    # --- Before the changes ---

    def do_accept_host_key(self):
        if self.host not in self.words('herd_new_hosts') or self._task.check_mode or self._connection.transport != 'ssh':
            return {'skipped': True}
        option = self._connection.get_option
        arguments = [word for name in ('ssh_args', 'ssh_common_args', 'ssh_extra_args') for word in shlex.split(option(name) or '')]
        for flag, name in (('-p', 'port'), ('-l', 'remote_user')):
            arguments += [flag, str(option(name))] if option(name) else []
        fingerprint = accept_host_key(option('ssh_executable'), [*arguments, '--', str(option('host'))])
        return {'progress': f'accepted the host key {fingerprint}'}

    def launcher_hosts(self):
        return set(map(self.host_of, self.cluster.launchers)) - {None}

    def do_resolve_secrets(self):
        """Resolves each secret once. `no_log` would hide an error, so do_begin reports it."""
        names = {secret for name, service in self.cluster.services.items() for secret in service.get('secrets', [])
                 if self.is_selected(name) and set(service['hosts']) & set(self.play_hosts)}
        names |= {secret for host in self.play_hosts for entry in self.agent_secrets(host)
                  for secret in entry.get('secrets', [])}
        names |= self.secrets_of([one for host in self.launcher_hosts() for one in self.launchers_on(host)])
        project = str(self.var('herd_project', str(TREE.parent.parent)))
        try:
            values = {name: resolve_secret(name, self.cluster.secrets[name], project, self._loader) for name in sorted(names)}
        except DeployError as error:
            self.state.set('secret-error', str(error))
            return {}
        return {'resolved': {name: base64.b64encode(value).decode() for name, value in values.items()}}

    def do_begin(self):
        """Locks one fixed host, so that deployments exclude each other even if their --limit options differ."""
        if self.state.get('secret-error'):
            raise DeployError(self.state.get('secret-error'))
        for path in self.cluster.manifest:
            if path.startswith('ansible/') or not path.startswith(('images/', '.')):
                self.cluster.read(path)
        if not self._task.check_mode and not self.cluster.is_local(self.target):
            self.state.set('token', uuid.uuid4().hex)
            try:
                self.call_with_lock('lock')
                self.state.set('holds-lock', True)
            except DeployError:
                if self.state.get('locked'):
                    raise  # any other problem is reported by do_probe, unless --limit excludes the host
        return {}

    def host_commands(self, for_status):
        """Returns the commands that examine this host, by the title of their section in the report."""
        group = self.var('herd_group')
        commands = {'prepare': [f'machines/{group}/prepare.sh', '--plan']}
        for name in filter(self.is_selected, self.cluster.services_on(self.host)):
            commands[f'service {name}'] = [f'core/{name}.sh', '--porcelain', *self.words('herd_service_options')]
            if f'core/{name}-members.sh' in self.cluster.files_of(name) and not for_status:
                commands[f'members {name}'] = [f'core/{name}-members.sh', '--plan']
        script = self.provision_command()
        if script:
            commands.update({'agent status': script + ['--status']} if for_status else {'agent': script + ['--plan']})
            if boolean(self.var('herd_prune', False)) and not self.words('herd_only') and not for_status:
                commands['agent prune'] = script + ['--plan', '--prune']
        return commands

    def launcher_commands(self, for_status):
        commands = {}
        for launcher in self.launchers_on(self.host):
            modes = ['status'] if workloads_of(launcher) and (for_status or 'apps' in launcher) else []
            for mode in modes + ([] if for_status else ['plan']):
                commands[f"launcher {launcher['name']} {mode}"] = self.launcher_command(
                    launcher, f'--{mode}', *self.selection_for(launcher))
        return commands

    def probe(self, files, for_status=False):
        """Returns the report of this host. See herd_plan."""
        commands = self.launcher_commands(for_status)
        if self.cluster.is_local(self.host):
            results = {title: self.call_locally(command, files) for title, command in commands.items()}
            return {title: herd_plan.Section(status, output.splitlines()) for title, (status, output) in results.items()}
        commands = {**self.host_commands(for_status), **commands}
        arguments = [self.release(), *(f'{title}={shlex.join(words)}' for title, words in commands.items())]
        files = {**self.tree_files(), **files}
        if for_status or self._task.check_mode:
            status, output = self.call('probe', '', '', *arguments, files=files)
        else:
            status, output = self.call_with_lock('probe', *arguments, files=files)
            self.state.set(f'holds-lock@{self.host}', True)
        if status != 0:
            raise DeployError(output)
        return herd_plan.parse_report(output)

    def do_probe(self):
        launchers = self.launchers_on(self.host)
        report = self.probe(self.secret_files(filter(self.is_selected, self.cluster.services_on(self.host)), launchers))
        options = {'only': self.words('herd_only'), 'prune': boolean(self.var('herd_prune')),
                   'limited': self.play_hosts_are_limited()}
        findings = herd_plan.Findings([], [], [])
        if not self.cluster.is_local(self.host):
            findings = herd_plan.find_changes(self.cluster, self.host, self.var('herd_group'), report, options)
        moves = []
        for launcher in launchers:
            moves += herd_launchers.find_changes(self.cluster, launcher, self.host, report,
                                                 {**options, 'prune': options['prune'] and self.selects_all(launcher)}, findings)
        if findings.errors:
            raise DeployError('\n'.join(findings.errors))
        self.state.set(f'moves@{self.host}', moves)
        self.state.set(f'findings@{self.host}', findings)
        changes = herd_plan.order_changes(self.cluster, findings.changes, options['prune']).changes
        if not changes or not self._task.check_mode:
            return {}
        return {'changed': True, 'diff': {'prepared': '\n'.join(herd_plan.describe(changes))}}

    def do_plan(self):
        if self.state.get('failed'):
            return {'hosts': [], 'stages': []}
        changes, notes = [], []
        for host in self.play_hosts:
            own = herd_plan.Findings(*self.state.get(f'findings@{host}'))
            changes += own.changes
            notes += [f'{host}: {note}' for note in own.notes]
        known = {*self.cluster.services, *self.cluster.groups, *(change['name'] for change in changes),
                 *(name for launcher in self.cluster.launchers for name in workloads_of(launcher))}
        for name in self.words('herd_only'):
            if name not in known:
                raise DeployError(f'{name} is not a service, job, proxy, agent pool or app of this cluster')
            if name in self.cluster.unpinned:
                raise DeployError(f'cannot deploy {name}: {herd_plan.missing_pins(self.cluster, name)}; run `herdc lock`')
        if any(launcher.get('apps') and not launcher['hosts'] for launcher in self.cluster.launchers):
            notes.append('the apps are not deployed: the cluster has no Marathon; set herd_apps_host and herd_launch_options')
        moves = [herd_launchers.Move(*move) for host in self.play_hosts for move in self.state.get(f'moves@{host}')]
        herd_launchers.guard_moves(self.cluster, changes, moves, self.host_of, self.words('herd_move_without_data'))
        herd_launchers.add_restarts(self.cluster, changes, notes, self.host_of, self.is_selected)
        plan = herd_plan.order_changes(self.cluster, changes, boolean(self.var('herd_prune')))
        self.state.set('changes', plan.changes)
        applied = [] if self._task.check_mode else plan.changes
        is_partial = bool(self.words('herd_only') or self.cluster.unpinned) or self.play_hosts_are_limited()
        result = {'hosts': sorted({change['host'] for change in applied}),
                  'stages': list(dict.fromkeys(change['stage'] for change in applied)),
                  'excluded_jobs': self.excluded_jobs(applied),
                  'plan': herd_plan.describe(plan.changes), 'notes': notes + plan.notes,
                  'unpinned': {} if self.words('herd_only') else self.cluster.unpinned,
                  'urls': [url for route in self.cluster.routes for url in route['urls']],
                  'cluster': TREE.name, 'partial': is_partial}
        return {**result, 'failed': True, 'msg': '\n'.join(plan.errors)} if plan.errors else result

    def excluded_jobs(self, changes):
        """Returns the jobs that must precede one of the changes, but whose host --limit excludes."""
        changed = {change['name'] for change in changes if change['kind'] == 'service'}
        return [{'name': name, 'host': job['hosts'][0]} for name, job in self.cluster.services.items()
                if self.cluster.waiting_for(name) & changed and job['hosts'][0] not in self.play_hosts]

    def do_require_job(self):
        name = self.vars['herd_excluded']['name']
        files = {f'tree/{path}': (self.cluster.read(path), int(self.cluster.manifest[path]['mode'], 8))
                 for path in ['core/lib.sh', *self.cluster.files_of(name)]}
        status, output = self.call('probe', '', '', 'none', f'job=core/{name}.sh --porcelain', files=files)
        section = herd_plan.parse_report(output).get('job') if status == 0 else None
        if section is None or section.status != 0 or herd_plan.porcelain(section)['action'] == 'run':
            raise DeployError(f'job {name} must succeed first, but --limit excludes its host {self.target}; '
                              f'add that host, or run `herdc deploy --only {name}` first')
        return {}

    def do_run(self):
        name = str(self.var('herd_job'))
        launcher = next((one for one in self.cluster.launchers if name in one.get('jobs', ())), None)
        if launcher is None and not self.cluster.is_job(name):
            raise DeployError(f'{name} is not a job of this cluster')
        if launcher and self.host_of(launcher) is None:
            raise DeployError(f"no selected host can run {launcher['engine']}/launch.sh")
        if self.host not in ([self.host_of(launcher)] if launcher else self.cluster.services[name]['hosts']):
            return {'skipped': True}
        status, output = self.run_on_scheduler(launcher, name) if launcher else self.call(
            'run_job', name, files={'SHA256SUMS': (self.cluster.checksums(self.cluster.files_of(name)), 0o600)})
        if status != 0:
            raise DeployError(f"job {name} {RUN_FAILURES.get(status, 'did not start')}\n{output}")
        return {'changed': True, 'output': output}

    def run_on_scheduler(self, launcher, job):
        command = self.launcher_command(launcher, '--run', job)
        if launcher.get('local'):
            return self.call_locally(command, {})
        return self.call('run_script', *command, files=self.tree_files())

    def do_status(self):
        report = self.probe({}, for_status=True)
        rows = []
        if not self.cluster.is_local(self.host):
            rows = herd_plan.status_rows(self.cluster, self.host, self.var('herd_group'), report)
        is_fine = all(row['health'] in HEALTHY for row in rows)
        for launcher in self.launchers_on(self.host):
            section = report.get(f"launcher {launcher['name']} status")
            rows += herd_launchers.status_rows(launcher, self.host, self.selected_workloads(launcher), section)
            is_fine &= section is None or section.status == 0
        is_fine &= not any(row['drift'] for row in rows)
        return {'rows': rows} if is_fine else {'rows': rows, 'failed': True, 'msg': 'unhealthy or out of date'}

    # --- After the changes ---

    def do_unlock(self):
        """Unlocks this host. The lock host is unlocked last, by do_end."""
        if self.state.get(f'holds-lock@{self.host}') and self.host != self.var('herd_lock_host'):
            self.call('unlock')
        return {}

    def do_end(self):
        if self.state.get('holds-lock') or self.state.get(f'holds-lock@{self.target}'):
            try:
                self.call('unlock')
            except Unreachable:
                pass  # the lock expires, or the next deployment from this machine takes it over
        return {}
