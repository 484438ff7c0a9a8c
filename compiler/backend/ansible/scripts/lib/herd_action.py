"""The base of the `herd` action: what the variables select, and how a script runs on a host.

Each call sends files/host.sh, so the hosts need no Python. Files and secrets travel on standard input, where Ansible
neither templates nor logs them.
"""

import base64
import getpass
import hashlib
import io
import json
import os
import shlex
import socket
import subprocess
import tarfile
import time
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from herd_project import TREE, Cluster, DeployError, variable_of, workloads_of

WAITING, LOCKED = 3, 4  # exit statuses of host.sh

UNPACK = ('[ "$(id -u)" = 0 ] || { echo "herd: not root" >&2; exit 2; }; d=$(mktemp -d /run/herd-deploy.XXXXXX) || exit; '
          'trap \'rm -rf "$d"\' EXIT; tar -xmzf - -C "$d" && bash "$d/host.sh" "$@"')
# The shell deletes the secrets, because Ansible kills the action when it is interrupted.
UNPACK_LOCALLY = ('d=$(mktemp -d /dev/shm/herd-deploy.XXXXXX) || exit; trap \'rm -rf "$d"\' EXIT; tar -xmzf - -C "$d" || exit; '
                  'if [[ -d $d/secrets ]]; then export HERD_SECRETS=$d/secrets; fi; bash "$@" </dev/null')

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


class Action(ActionBase):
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
            for launcher in self.cluster.launchers:
                launcher['hosts'] = self.words(variable_of(launcher, 'host')) or launcher['hosts']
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

    def host_of(self, launcher):
        """Returns the host that runs a launcher, or None if --limit excludes all of its hosts."""
        return next((host for host in launcher['hosts'] if host in self.play_hosts), None)

    def selected_workloads(self, launcher):
        return list(filter(self.is_selected, workloads_of(launcher)))

    def selects_all(self, launcher):
        return not self.words('herd_only') and self.cluster.unpinned.keys().isdisjoint(workloads_of(launcher))

    def launchers_on(self, host):
        """Returns the launchers that a host runs in this deployment. One without workloads may have some to remove."""
        return [launcher for launcher in self.cluster.launchers
                if self.host_of(launcher) == host and launcher['name'] not in self.cluster.unpinned
                and (self.selects_all(launcher) or self.selected_workloads(launcher))]

    def launcher_command(self, launcher, *arguments):
        return [f"{launcher['engine']}/launch.sh", *launcher.get('arguments', []),
                *self.words(variable_of(launcher, 'options')), *arguments]

    def selection_for(self, launcher):
        """Names the workloads only if some are left out, because a launcher otherwise also looks for undeclared ones."""
        return [] if self.selects_all(launcher) else self.selected_workloads(launcher)

    def secrets_of(self, launchers):
        """Returns the names of the secrets that launchers need for the selected workloads."""
        return {secret for launcher in launchers for name, workload in workloads_of(launcher).items()
                if self.is_selected(name) for secret in workload.get('secrets', [])}

    def agent_secrets(self, host):
        """Returns the entries of cluster.json that this deployment installs on an agent."""
        pool = str(self.vars['hostvars'][host].get('herd_group')) if self.cluster.agent_secrets else ''
        return [entry for entry in self.cluster.agent_secrets_on(host, pool)
                if self.is_selected(pool) or ('app' in entry and self.is_selected(entry['app']))]

    def provision_command(self):
        """Returns the command that provisions this host as an agent, or None if there is nothing to select."""
        group = self.var('herd_group')
        command = [f'slaves/{group}/provision.sh', *self.words('herd_provision_options')]
        if self.cluster.groups[group] == 'agents' and self.is_selected(group):
            return command
        apps = [word for entry in self.agent_secrets(self.host) for word in ('--app', entry['app'])]
        return command + apps if apps else None

    # --- Calling host.sh ---

    def call(self, operation, *arguments, files=None):
        """Runs an operation of host.sh on the task's target. `files` maps further paths to (bytes, mode).

        Returns the exit status and the output. Raises Unreachable, or DeployError if sudo does not work.
        """
        files = {**{name: (self.cluster.read(f'ansible/files/{name}'), 0o600) for name in ('host.sh', 'proxy.sh')},
                 **(files or {})}
        words = ['sh', '-c', 'umask 022; ' + UNPACK, 'herd', self.cluster.name, self.target,
                 self.state.get('token', ''), operation, *map(str, arguments)]
        try:
            for use_sudo in (True, False):  # root does not need sudo, but Ansible may not know who logs in
                result = self._low_level_execute_command(shlex.join(words), sudoable=use_sudo, in_data=pack(files))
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

    def call_locally(self, command, files):
        """Runs a generated script on the deploying machine. Returns the exit status and the output, without secrets."""
        result = subprocess.run(['bash', '-c', UNPACK_LOCALLY, 'herd', str(TREE / command[0]), *command[1:]], input=pack(files),
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        output = result.stdout
        for line in (line for content, _ in files.values() for line in content.splitlines() if len(line) >= 4):
            output = output.replace(line, b'********')
        return result.returncode, output.decode(errors='replace').strip()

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
        return self.cluster.paths_for(self.host, self.var('herd_group'))

    def release(self):
        return hashlib.sha256(self.cluster.checksums(self.paths())).hexdigest()[:16]

    def tree_files(self):
        paths = self.paths()
        files = {f'tree/{path}': (self.cluster.read(path), int(self.cluster.manifest[path]['mode'], 8)) for path in paths}
        return {**files, 'tree/SHA256SUMS': (self.cluster.checksums(paths), 0o644)}

    def secret_files(self, services=(), launchers=()):
        """Returns the secrets of `services` and `launchers`, and on an agent those of the agent and its apps."""
        values = self.vars['herd_secrets']['resolved']
        users = [self.cluster.services[service] for service in services] + self.agent_secrets(self.host)
        names = self.secrets_of(launchers).union(*(user.get('secrets', []) for user in users))
        files = {f'secrets/{name}': (base64.b64decode(values[name]), 0o600) for name in sorted(names)}
        return {**files, 'secrets/.keep': (b'', 0o600)}  # the directory tells the scripts that this is a deployment


def pack(files):
    """Returns a compressed archive of `files`, which maps paths to (bytes, mode)."""
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode='w:gz', compresslevel=1) as tar:
        for path, (content, mode) in files.items():
            entry = tarfile.TarInfo(path)
            entry.size, entry.mode = len(content), mode
            tar.addfile(entry, io.BytesIO(content))
    return archive.getvalue()


def parse_lock(output):
    token, _, holder = output.splitlines()[-1].partition(' ')
    return token, json.loads(holder)


def is_running(pid):
    try:
        os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, PermissionError)
    return True
