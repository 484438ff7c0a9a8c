"""The operations of the `herd` action that apply the planned changes, in the tasks of tasks/."""

import time

from ansible.errors import AnsibleError

import herd_plan
from herd_action import WAITING, Action, Unreachable
from herd_project import DeployError, export_image

STALLED_ROUNDS = 10  # consecutive rounds without progress after which a stage fails
ACME_SECONDS = 30  # how long a deployment waits for the first certificates of a proxy


class Apply(Action):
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
                           'proxies': list(self.drained_servers(step[0])),
                           'handovers': list(filter(self.proxies_on, self.play_hosts)) if step[0]['kind'] == 'stop' else []}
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

    def proxies_on(self, host):
        return list(filter(self.cluster.is_proxy, self.cluster.services_on(host)))

    def do_hand_over(self):
        if self.state.get('failed'):
            return {'skipped': True}
        status, output = self.call('hand_over', self.var('herd_wait'), *self.proxies_on(self.target))
        if status != 0:
            raise DeployError(f"a proxy still depends on the previous tasks, so they keep running on {self.change()['launcher']}\n{output}")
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
        if 'launcher' in change:
            return self.launch(change)
        kind, name, group, release = change['kind'], change['name'], self.var('herd_group'), self.release()
        if kind == 'files':
            return self.call('deliver', release, *change['in_sync'], files=self.tree_files())
        if kind == 'images':
            return self.deliver_images(release, change['services'])
        if kind == 'service':
            options = [f"--wait={self.var('herd_wait')}", '--gate-wait=2', *self.words('herd_service_options')]
            options += ['--require-peers'] if self.cluster.services[name].get('ensemble') else []
            return self.call('update', release, name, *options, files=self.secret_files([name]))
        if kind in ('agent', 'prune'):
            options = ['--prune'] if kind == 'prune' else []
            return self.call('run', release, *self.provision_command(), *options, files=self.secret_files())
        if kind == 'resume':
            return 0, self.call('resume', 0)[1]  # a server that is still down is a change of its service
        return self.call(*{
            'prepare': ('run', release, f'machines/{group}/prepare.sh'),
            'members': ('run', release, f'core/{name}-members.sh'),
            'remove': ('remove', release, group, name),
            'cleanup': ('run', release, 'images/gc.sh'),
        }[kind])

    def launch(self, change):
        launcher = next(one for one in self.cluster.launchers if one['name'] == change['launcher'])
        command = self.launcher_command(launcher, *change['arguments'], *self.selection_for(launcher))
        files = self.secret_files(launchers=[launcher])
        if launcher.get('local'):
            return self.call_locally(command, files)
        return self.call('launch', self.release(), launcher['name'], *command, files=files)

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
