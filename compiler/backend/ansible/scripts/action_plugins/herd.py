"""The `herd` action, which runs the generated scripts on the hosts. Its argument `do` selects a do_* method below.

It sends files/host.sh with each call, so the hosts need no Python. Files and secrets travel on standard input, where
Ansible neither templates nor logs them. These variables control it:

    herd_only               names of the services, jobs, proxies, agent pools and apps to deploy; all if empty
    herd_prune              remove containers, ensemble members and apps that are no longer declared
    herd_break_lock         take over the lock of a deployment that is no longer running
    herd_new_hosts          names of the hosts whose present SSH host key replaces the known one
    herd_wait               seconds that a service may take to become healthy
    herd_project            directory of the herd sources, for secrets; by default the parent of generated/
    herd_apps_host          host that runs marathon/launch.sh; by default the first host of Marathon
    herd_chronos_options    list of further options for chronos/launch.sh, which runs on the same host
    herd_job                the job that run.yml runs
    herd_service_options, herd_provision_options, herd_launch_options
                            lists of further options for core/SERVICE.sh, provision.sh and launch.sh
"""

import base64
import getpass
import hashlib
import io
import json
import os
import shlex
import shutil
import socket
import sys
import tarfile
import time
import uuid
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

# Keep Python's bytecode cache out of the generated directory.
sys.dont_write_bytecode = True
shutil.rmtree(Path(__file__).parent / '__pycache__', ignore_errors=True)
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / 'lib'))
import herd_plan  # noqa: E402
from herd_project import TREE, Cluster, DeployError, accept_host_key, export_image, resolve_secret  # noqa: E402

WAITING, LOCKED = 3, 4  # exit statuses of host.sh
HEALTHY = ('healthy', 'running', 'succeeded', 'scheduled', 'manual')  # the last three are states of jobs
STALLED_ROUNDS = 10  # consecutive rounds without progress after which a stage fails
ACME_SECONDS = 30  # how long a deployment waits for the first certificates of a proxy

UNPACK = ('[ "$(id -u)" = 0 ] || { echo "herd: not root" >&2; exit 2; }; d=$(mktemp -d /run/herd-deploy.XXXXXX) || exit; '
          'trap \'rm -rf "$d"\' EXIT; tar -xmzf - -C "$d" && bash "$d/host.sh" "$@"')

# Messages of OpenSSH, and what to do about each. `{}` is the host's SSH address.
SSH_HINTS = (
    ('HOST IDENTIFICATION HAS CHANGED', 'the host key of {} has changed; find out why, then update known_hosts, or '
                                        'pass --accept-new-host (herd_new_hosts) if the host was reinstalled'),
    ('Host key verification failed', 'the host key of {} is unknown; connect once with ssh and verify its fingerprint, '
                                     'or pass --accept-new-host (herd_new_hosts)'),
    ('Permission denied', '{} rejected the SSH key; check `ssh.user`, and load the right key with ssh-add'),
)


class Unreachable(DeployError):
    pass


class State:
    """Values that the tasks of one run share. Each task runs in its own process, so they are files."""

    def __init__(self):
        self.directory = Path(constants.DEFAULT_LOCAL_TMP, 'herd')  # Ansible deletes it when it exits
        self.directory.mkdir(exist_ok=True)

    def get(self, key, default=None):
        path = self.directory / key
        return json.loads(path.read_text()) if path.exists() else default

    def set(self, key, value):
        temporary = self.directory / f'.{os.getpid()}'
        temporary.write_text(json.dumps(value))
        temporary.rename(self.directory / key)


class ActionModule(ActionBase):
    _VALID_ARGS = frozenset(('do', 'stage'))

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        self.vars = task_vars
        self.host = str(task_vars['inventory_hostname'])
        self.target = str(self._task.delegate_to or self.host)
        self.play_hosts = [str(host) for host in task_vars['ansible_play_hosts_all']]
        self.state = State()
        try:
            self.cluster = Cluster()
            return {'changed': False, **getattr(self, 'do_' + self._task.args['do'])()}
        except Exception as error:
            self.state.set('failed', True)
            if not isinstance(error, DeployError):
                raise
            is_lost = isinstance(error, Unreachable) and self.target == self.host
            where = '' if self._task.run_once else f'{self.target}: '
            return {'unreachable' if is_lost else 'failed': True, 'msg': where + str(error)}

    # --- Variables ---

    def var(self, name, default=None):
        return self._templar.template(self.vars.get(name, default))

    def words(self, name):
        value = self.var(name, [])
        return [str(word) for word in (value.replace(',', ' ').split() if isinstance(value, str) else value)]

    def is_selected(self, name):
        if name in self.cluster.unpinned:
            return False
        only = self.words('herd_only')
        return not only or name in only or not self.cluster.waiting_for(name).isdisjoint(only)

    def play_hosts_are_limited(self):
        return len(self.play_hosts) < len(self.vars['groups']['all'])

    def apps_hosts(self):
        return self.words('herd_apps_host') or self.cluster.marathon_hosts()

    def is_launcher(self):
        return self.host == next((host for host in self.apps_hosts() if host in self.play_hosts), None)

    def launches_apps(self):
        return self.is_launcher() and any(map(self.is_selected, self.cluster.apps()))

    def chronos_jobs(self):
        """Returns the jobs that this host deploys to Chronos."""
        return list(filter(self.is_selected, self.cluster.chronos_jobs())) if self.is_launcher() else []

    def chronos_arguments(self):
        """Names the jobs only if some are left out, because launch.sh otherwise also looks for undeclared ones."""
        is_complete = not self.words('herd_only') and self.chronos_jobs() == self.cluster.chronos_jobs()
        return self.words('herd_chronos_options') + ([] if is_complete else self.chronos_jobs())

    def launch_arguments(self):
        apps = list(filter(self.is_selected, self.cluster.apps()))
        if not self.words('herd_only') and apps == self.cluster.apps():
            apps = []  # launch.sh then also looks for undeclared apps
        return self.words('herd_launch_options') + apps

    def agent_secrets(self, host):
        """Returns the entries of cluster.json that this deployment installs on an agent."""
        pool = str(self.vars['hostvars'][host]['herd_group']) if self.cluster.agent_secrets else ''
        return [entry for entry in self.cluster.agent_secrets_on(host, pool)
                if self.is_selected(pool) or ('app' in entry and self.is_selected(entry['app']))]

    def provision_command(self):
        """Returns the command that provisions this host as an agent, or None if there is nothing to select."""
        group = self.var('herd_group')
        command = [f'slaves/{group}/provision.sh', *self.words('herd_provision_options')]
        if self.cluster.groups[group] == 'agents' and self.is_selected(group):
            return command + (['--prune'] if boolean(self.var('herd_prune', False)) and not self.words('herd_only') else [])
        apps = [word for entry in self.agent_secrets(self.host) for word in ('--app', entry['app'])]
        return command + apps if apps else None

    # --- Calling host.sh ---

    def call(self, operation, *arguments, files=None):
        """Runs an operation of host.sh on the task's target. `files` maps further paths to (bytes, mode).

        Returns the exit status and the output. Raises Unreachable, or DeployError if sudo does not work.
        """
        files = {**{name: (self.cluster.read(f'ansible/files/{name}'), 0o600) for name in ('host.sh', 'proxy.sh')},
                 **(files or {})}
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode='w:gz', compresslevel=1) as tar:
            for path, (content, mode) in files.items():
                entry = tarfile.TarInfo(path)
                entry.size, entry.mode = len(content), mode
                tar.addfile(entry, io.BytesIO(content))
        words = ['sh', '-c', 'umask 022; ' + UNPACK, 'herd', self.cluster.name, self.target,
                 self.state.get('token', ''), operation, *map(str, arguments)]
        try:
            for use_sudo in (True, False):  # root does not need sudo, but Ansible may not know who logs in
                result = self._low_level_execute_command(shlex.join(words), sudoable=use_sudo, in_data=archive.getvalue())
                if result['rc'] != 127 or 'sudo' not in result['stderr']:
                    break
        except AnsibleConnectionFailure as error:
            raise self.explain_connection_error(error) from None
        except AnsibleError as error:
            hint = '; allow sudo without one, or pass --ask-become-pass to Ansible' if 'Missing' in str(error) else ''
            raise DeployError(f'cannot become root: {error}{hint}') from None
        if 'herd: not root' in result['stderr']:
            raise DeployError('cannot become root: sudo is not installed; install it, or set `ssh.user` to "root"')
        return result['rc'], (result['stdout'] + ('' if result['rc'] == 0 else result['stderr'])).strip()

    def explain_connection_error(self, error):
        address = self._connection.get_option('host') if self._connection.transport == 'ssh' else self.target
        for symptom, hint in SSH_HINTS:
            if symptom in str(error):
                return Unreachable(hint.format(address))
        lines = [line for line in str(error).splitlines() if line.strip() and not line.startswith('debug')]
        return Unreachable('unreachable: ' + (lines[-1].rpartition('ssh: ')[2].strip() or 'the connection was lost'))

    def call_with_lock(self, operation, *arguments, files=None):
        """Runs an operation that takes the lock first. The lock of a dead process on this machine is taken over."""
        owner = json.dumps({'user': getpass.getuser(), 'machine': socket.gethostname(), 'pid': os.getppid(),
                            'since': time.strftime('%Y-%m-%d %H:%M:%S UTC', time.gmtime())})
        forced = 'any' if boolean(self.var('herd_break_lock')) else ''
        status, output = self.call(operation, owner, forced, *arguments, files=files)
        if status == LOCKED:
            token, holder = parse_lock(output)
            if holder['machine'] == socket.gethostname() and not is_running(holder['pid']):
                status, output = self.call(operation, owner, token, *arguments, files=files)
        if status != LOCKED:
            return status, output
        self.state.set('locked', True)
        raise DeployError('another deployment is in progress: {user}@{machine} (process {pid}) since {since}; if it is '
                          'no longer running, pass --break-lock (herd_break_lock)'.format(**parse_lock(output)[1]))

    def paths(self):
        return self.cluster.paths_for(self.host, self.var('herd_group'), self.host in self.apps_hosts())

    def release(self):
        return hashlib.sha256(self.cluster.checksums(self.paths())).hexdigest()[:16]

    def tree_files(self):
        paths = self.paths()
        files = {f'tree/{path}': (self.cluster.read(path), int(self.cluster.manifest[path]['mode'], 8)) for path in paths}
        return {**files, 'tree/SHA256SUMS': (self.cluster.checksums(paths), 0o644)}

    def secret_files(self, services):
        """Returns the secrets of `services`, or on an agent those of the agent and its apps."""
        values = self.vars['herd_secrets']['resolved']
        users = [self.cluster.services[service] for service in services] + self.agent_secrets(self.host)
        files = {f'secrets/{name}': (base64.b64decode(values[name]), 0o600)
                 for user in users for name in user.get('secrets', [])}
        return {**files, 'secrets/.keep': (b'', 0o600)}  # the directory tells the scripts that this is a deployment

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

    def do_resolve_secrets(self):
        """Resolves each secret once. `no_log` would hide an error, so do_begin reports it."""
        names = {secret for name, service in self.cluster.services.items() for secret in service.get('secrets', [])
                 if self.is_selected(name) and set(service['hosts']) & set(self.play_hosts)}
        names |= {secret for host in self.play_hosts for entry in self.agent_secrets(host)
                  for secret in entry.get('secrets', [])}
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
        if not self._task.check_mode:
            self.state.set('token', uuid.uuid4().hex)
            try:
                self.call_with_lock('lock')
                self.state.set('holds-lock', True)
            except DeployError:
                if self.state.get('locked'):
                    raise  # any other problem is reported by do_probe, unless --limit excludes the host
        return {}

    def probe_commands(self, for_status):
        """Returns the TITLE=COMMAND arguments of `host.sh probe`."""
        group = self.var('herd_group')
        commands = {'prepare': [f'machines/{group}/prepare.sh', '--plan']}
        for name in filter(self.is_selected, self.cluster.services_on(self.host)):
            commands[f'service {name}'] = [f'core/{name}.sh', '--porcelain', *self.words('herd_service_options')]
            if f'core/{name}-members.sh' in self.cluster.files_of(name) and not for_status:
                commands[f'members {name}'] = [f'core/{name}-members.sh', '--plan']
        script = self.provision_command()
        if script:
            commands.update({'agent status': script + ['--status']} if for_status else {'agent': script + ['--plan']})
        if self.launches_apps():
            commands['apps status'] = ['marathon/launch.sh', '--status', *self.launch_arguments()]
            if not for_status:
                commands['apps'] = ['marathon/launch.sh', '--plan', *self.launch_arguments()]
        if self.chronos_jobs():
            commands['jobs'] = ['chronos/launch.sh', '--status' if for_status else '--plan', *self.chronos_arguments()]
        return [f'{title}={shlex.join(words)}' for title, words in commands.items()]

    def probe(self, files, for_status=False):
        arguments = [self.release(), *self.probe_commands(for_status)]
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
        report = self.probe(self.secret_files(filter(self.is_selected, self.cluster.services_on(self.host))))
        options = {'only': self.words('herd_only'), 'prune': boolean(self.var('herd_prune')),
                   'launches_apps': self.launches_apps(), 'launches_jobs': bool(self.chronos_jobs())}
        findings = herd_plan.find_changes(self.cluster, self.host, self.var('herd_group'), report, options)
        if findings.errors:
            raise DeployError('\n'.join(findings.errors))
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
        known = {*self.cluster.services, *self.cluster.groups, *self.cluster.apps(), *self.cluster.chronos_jobs(),
                 *(c['name'] for c in changes)}
        for name in self.words('herd_only'):
            if name not in known:
                raise DeployError(f'{name} is not a service, job, proxy, agent pool or app of this cluster')
            if name in self.cluster.unpinned:
                raise DeployError(f'cannot deploy {name}: {herd_plan.missing_pins(self.cluster, name)}; run `herdc lock`')
        if self.cluster.apps() and not self.apps_hosts():
            notes.append('the apps are not deployed: the cluster has no Marathon; set herd_apps_host and herd_launch_options')
        launcher = next((host for host in self.apps_hosts() if host in self.play_hosts), None)
        herd_plan.add_app_restarts(changes, notes, launcher, self.is_selected)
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
        if not self.cluster.is_job(name):
            raise DeployError(f'{name} is not a job of this cluster')
        if name not in self.cluster.services_on(self.host):
            return {'skipped': True}
        checksums = self.cluster.checksums(self.cluster.files_of(name))
        status, output = self.call('run_job', name, files={'SHA256SUMS': (checksums, 0o600)})
        if status != 0:
            raise DeployError(f"job {name} {'failed' if status == 1 else 'did not start'}\n{output}")
        return {'changed': True, 'output': output}

    def do_status(self):
        report = self.probe({}, for_status=True)
        rows = herd_plan.status_rows(self.cluster, self.host, self.var('herd_group'), report, self.launches_apps())
        rows += herd_plan.chronos_rows(self.host, self.chronos_jobs(), report)
        sick = [row for row in rows if row['health'] not in HEALTHY and not row['service'].startswith('/')]
        is_fine = not sick and not any(row['drift'] for row in rows) and not any(
            section.status for title, section in report.items() if title == 'apps status')
        return {'rows': rows} if is_fine else {'rows': rows, 'failed': True, 'msg': 'unhealthy or out of date'}

    # --- Applying the changes ---

    def do_schedule(self):
        """Returns the steps of the next round of a stage, or none if the stage is finished."""
        stage = str(self._task.args['stage'])
        pending = [change for change in self.state.get('changes')
                   if change['stage'] == stage and not self.state.get(f"done-{change['id']}")]
        if self.state.get('failed') or not pending:
            return {'steps': []}
        last = self.state.get('round', {'number': 0, 'pending': [], 'stalled': 0, 'since': 0})
        ids = [change['id'] for change in pending]
        stalled = last['stalled'] + 1 if ids == last['pending'] else 0
        since = last['since'] if stalled else time.monotonic()
        wait = int(self.var('herd_wait'))
        if stalled > STALLED_ROUNDS or (stalled > 1 and time.monotonic() - since > wait):
            reasons = [f"{change['host']}: {self.state.get('waiting-' + change['id'])}" for change in pending]
            raise DeployError('\n'.join([f'{stage} is still waiting; see `herdc status` and `herdc logs`:'] + reasons))
        time.sleep(wait / STALLED_ROUNDS if stalled > 1 else 0)
        self.state.set('round', {'number': last['number'] + 1, 'pending': ids, 'stalled': stalled, 'since': since})
        return {'steps': [{'name': herd_plan.name_step(step), 'changes': {change['host']: change['id'] for change in step},
                           'proxies': list(self.drained_servers(step[0]))}
                          for step in herd_plan.next_round(pending, stalled > 0)]}

    def change(self):
        wanted = self.vars['herd_step']['changes'][self.host]
        return next(change for change in self.state.get('changes') if change['id'] == wanted)

    def drained_servers(self, change):
        """Returns the servers to drain for a change, by the host of their proxy."""
        servers = {}
        for proxy, prefix in self.cluster.routes_to(change['name']) if change.get('stops') else []:
            for host in self.cluster.services[proxy]['hosts']:
                servers.setdefault(host, []).append(f"{proxy}/{prefix}{change['host']}")
        return servers

    def is_held_back(self, change):
        return self.state.get('failed') or self.state.get(f"refused-{change['id']}") == self.state.get('round')['number']

    def do_drain(self):
        change = self.change()
        if self.is_held_back(change) or self.state.get(f'lost@{self.target}'):
            return {'skipped': True}
        peers = [host for host in self.cluster.services[change['name']]['hosts'] if host in self.play_hosts]
        servers = self.drained_servers(change)[self.target]
        files = {path: (self.cluster.read(path), 0o600) for path in (f"haproxy/{s.split('/')[0]}.cfg" for s in servers)}
        try:
            status, output = self.call('drain', ','.join(peers), *servers, files=files)
        except Unreachable as error:
            if self.target in self.play_hosts:
                raise
            self.state.set(f'lost@{self.target}', True)
            return {'notes': [f'{self.target}: the proxy was not drained: {error}']}
        self.state.set(f'drained@{self.target}', True)
        if status == WAITING:
            self.state.set(f"refused-{change['id']}", self.state.get('round')['number'])
            return self.postpone(change, output)
        if status != 0:
            raise DeployError(output)
        return {}

    def do_recheck(self):
        if self.state.get(f'drained@{self.target}'):
            self.call('recheck')
        return {}

    def do_resume(self):
        if not self.state.get(f'drained@{self.target}'):
            return {'skipped': True}
        self.state.set(f'drained@{self.target}', False)
        status, output = self.call('resume', 0 if self.state.get('failed') else self.var('herd_wait'))
        if status != 0 and not self.state.get('failed'):
            raise DeployError(f'{output}, although its container is healthy; it receives no requests. '
                              'Deploy a fix or the previous commit')
        return {}

    def postpone(self, change, output):
        reason = herd_plan.waiting_reason(output)
        self.state.set(f"waiting-{change['id']}", reason)
        return {'progress': f'{herd_plan.subject(change)}: waiting: {reason}'}

    def do_apply(self):
        change = self.change()
        if self.is_held_back(change):
            return {'skipped': True}
        start = time.monotonic()
        status, output = self.apply(change)
        notes = [f'{self.host}: {step}' for step in herd_plan.manual_steps(output.splitlines())]
        if status == WAITING and change['kind'] in ('service', 'members', 'remove'):
            return {**self.postpone(change, output), 'stdout': output}
        if status != 0 and change['kind'] == 'cleanup':
            notes.append(f'{self.host}: cannot remove old images: {output.splitlines()[-1]}')
        elif status != 0 and not (status == WAITING and notes):
            raise DeployError(f"{herd_plan.subject(change)}: {change['action']} failed\n{output}")
        self.state.set(f"done-{change['id']}", True)
        if change['kind'] == 'service' and f"haproxy/{change['name']}.settings" in self.cluster.manifest:
            status, problems = self.call('certificates', change['name'], ACME_SECONDS)
            notes += [f"{self.host}: proxy {change['name']}: {line}" for line in problems.splitlines() if status == 0]
        progress = f"{herd_plan.subject(change)}: {change['action']} ({time.monotonic() - start:.1f} s)"
        return {'changed': True, 'progress': progress, 'notes': notes, 'stdout': output}

    def apply(self, change):
        """Runs the script of a change, and returns its exit status and output."""
        kind, name, group, release = change['kind'], change['name'], self.var('herd_group'), self.release()
        if kind == 'files':
            return self.call('deliver', release, *change['in_sync'], files=self.tree_files())
        if kind == 'images':
            return self.deliver_images(release, change['services'])
        if kind == 'service':
            options = [f"--wait={self.var('herd_wait')}", '--gate-wait=2', *self.words('herd_service_options')]
            options += ['--require-peers'] if self.cluster.services[name].get('ensemble') else []
            return self.call('update', release, name, *options, files=self.secret_files([name]))
        if kind == 'agent':
            return self.call('run', release, *self.provision_command(), files=self.secret_files([]))
        prune = ['--prune'] if boolean(self.var('herd_prune')) and not self.words('herd_only') else []
        if kind == 'jobs':
            return self.call('launch_jobs', release, *prune, *self.chronos_arguments())
        if kind == 'apps':
            restarts = [f'--restart={app}' for app in change.get('restarts', [])]
            return self.call('launch', release, *prune, *restarts, *self.launch_arguments())
        if kind == 'resume':
            return 0, self.call('resume', 0)[1]  # a server that is still down is a change of its service
        return self.call(*{
            'prepare': ('run', release, f'machines/{group}/prepare.sh'),
            'members': ('run', release, f'core/{name}-members.sh'),
            'remove': ('remove', release, group, name),
            'cleanup': ('run', release, 'images/gc.sh'),
        }[kind])

    def deliver_images(self, release, services):
        """Lets the host pull its images, and sends it those that it cannot find."""
        status, output = self.call('pull', release, *services)
        missing = {tuple((line.split() + [''])[1:3]) for line in output.splitlines() if line.startswith('missing_image ')}
        missing = sorted(image for image in missing if '@' not in image[0])  # `docker load` drops a registry digest
        for reference, image_id in missing:
            archive = export_image(reference, image_id, self.state.directory)
            try:
                directory = self._make_tmp_path()
                self._transfer_file(str(archive), directory + 'image')
                status, output = self.call('load', release, directory + 'image')
                self._remove_tmp_path(directory, force=True)
            except AnsibleError as error:
                raise DeployError(f'cannot send image {reference}: {error}') from None
            if status != 0:
                return status, output
        return self.call('pull', release, *services) if missing else (status, output)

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


def parse_lock(output):
    token, _, holder = output.splitlines()[-1].partition(' ')
    return token, json.loads(holder)


def is_running(pid):
    try:
        os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, PermissionError)
    return True
