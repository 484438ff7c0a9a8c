"""Deploys a newly installed host from the generated directory that a URL serves:  first_boot.py HOST GROUP URL...

It runs the steps of `herdc deploy` that concern only this host and need no secret, through the same host.sh and under
the same lock. It never passes --force and never changes the members of an ensemble, so the gates decide whether a
member may start. Exits with status 1 if it should run again.

HERD_FIRST_BOOT overrides the directory of its state.
"""

import hashlib
import http.client
import importlib.util
import json
import os
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
import uuid
from pathlib import Path

STATE = Path(os.environ.get('HERD_FIRST_BOOT', '/var/lib/herd/first-boot'))
WAITING = 3  # the exit status of a script that waits for other hosts or for a manual step
WAIT_SECONDS = 120  # the default of `herdc deploy --wait`


class Failure(Exception):
    pass


def save(path, content, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    path.chmod(mode)


class Source:
    """One server of the generated directory."""

    def __init__(self, url):
        self.url = url
        self.manifest_bytes = self.get('herd.manifest.json')
        owners = json.loads(self.manifest_bytes)['files']
        self.manifest = {path: record for files in owners.values() for path, record in files.items()}

    def get(self, path):
        with urllib.request.urlopen(f'{self.url}/{urllib.parse.quote(path)}', timeout=30) as response:
            return response.read()

    def download(self, path, destination):
        content = self.get(path)
        if hashlib.sha256(content).hexdigest() != self.manifest[path]['sha256']:
            raise Failure(f'{path} differs from the manifest')
        save(destination, content, int(self.manifest[path]['mode'], 8))


def download(url, host, group, work):
    """Fills `work` as host.sh expects it. Returns the Cluster of herd_project.py and the name of the release."""
    source = Source(url)
    save(work / 'source/herd.manifest.json', source.manifest_bytes)
    for path in ('ansible/cluster.json', 'ansible/lib/herd_project.py'):
        source.download(path, work / 'source' / path)
    for name in ('host.sh', 'proxy.sh'):
        source.download(f'ansible/files/{name}', work / name)
    spec = importlib.util.spec_from_file_location('herd_project', work / 'source/ansible/lib/herd_project.py')
    project = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(project)
    cluster = project.Cluster()
    if group not in cluster.groups:
        raise Failure(f'cluster {cluster.name} has no group {group}')
    paths = cluster.paths_for(host, group)
    for path in paths:
        source.download(path, work / 'tree' / path)
    checksums = cluster.checksums(paths)
    save(work / 'tree/SHA256SUMS', checksums)
    return cluster, hashlib.sha256(checksums).hexdigest()[:16]


class Deployment:
    def __init__(self, cluster, release, host, group, work):
        self.cluster, self.release, self.host, self.group, self.work = cluster, release, host, group, work
        self.token = uuid.uuid4().hex
        self.left = {}  # the reason, by the name of each service or pool that is left to `herdc deploy`

    def call(self, *arguments):
        words = ['bash', str(self.work / 'host.sh'), self.cluster.name, self.host, self.token, *arguments]
        return subprocess.run(words, stdin=subprocess.DEVNULL, check=False).returncode

    def run(self):
        owner = {'user': 'herd-first-boot', 'machine': self.host, 'pid': os.getpid(),
                 'since': time.strftime('%Y-%m-%d %H:%M:%S UTC', time.gmtime())}
        if self.call('lock', json.dumps(owner), '') != 0:
            raise Failure('another deployment holds the lock')
        try:
            if self.is_superseded():
                print('`herdc deploy` has already deployed this host')
                return
            self.prepare()
            for name in self.cluster.services_on(self.host):
                self.attempt(name, self.start_service)
            if self.cluster.groups[self.group] == 'agents':
                self.attempt(self.group, self.provision_agent)
        finally:
            self.call('unlock')
        for name, reason in self.left.items():
            print(f'{name} is incomplete: {reason}')
        print(f'first boot has finished; run `herdc deploy --accept-new-host {self.host}`')

    def is_superseded(self):
        """Tests whether the host has files from a deployment, which may be newer than those of the source."""
        current = Path('/var/lib/herd/tree', self.cluster.name)
        return current.exists() and not (STATE / 'releases' / current.resolve().name).exists()

    def prepare(self):
        save(STATE / 'releases' / self.release, b'')
        if self.call('deliver', self.release) != 0:
            raise Failure('the files were not installed')
        if self.call('run', self.release, f'machines/{self.group}/prepare.sh') not in (0, WAITING):
            raise Failure('prepare.sh failed')

    def attempt(self, name, step):
        reason = f'herd.lock does not pin {self.cluster.unpinned[name]}' if name in self.cluster.unpinned else step(name)
        if reason:
            self.left[name] = reason

    def start_service(self, name):
        """Returns None, or the reason why the service is not running or not healthy."""
        service = self.cluster.services[name]
        if service.get('secrets'):
            return 'it needs a secret'
        if service.get('keeps_data'):
            return 'its data may need to be restored first'
        if service.get('job') == 'once':
            return 'only a deployment runs this job'
        if any(name in self.cluster.waiting_for(job) for job in self.cluster.services):
            return 'it waits for a job'
        if self.call('pull', self.release, name) != 0:
            return 'its image is not available from a registry'
        options = [f'--wait={WAIT_SECONDS}', *(['--require-peers'] if service.get('ensemble') else [])]
        status = self.call('update', self.release, name, *options)
        return {0: None, WAITING: 'it waits for other hosts'}.get(status, 'its script failed')

    def provision_agent(self, pool):
        if any(entry.get('secrets') for entry in self.cluster.agent_secrets_on(self.host, pool)):
            return 'the agent or one of its apps needs a secret'
        status = self.call('run', self.release, f'slaves/{pool}/provision.sh')
        return {0: None, WAITING: 'a manual step is required'}.get(status, 'provision.sh failed')


def main(host, group, *urls):
    STATE.mkdir(parents=True, exist_ok=True)
    for url in urls:
        with tempfile.TemporaryDirectory(prefix='herd-first-boot.') as directory:
            work = Path(directory)
            try:
                cluster, release = download(url, host, group, work)
            except (Failure, OSError, ValueError, KeyError, http.client.HTTPException) as error:
                print(f'cannot use {url}: {error}')
                continue
            Deployment(cluster, release, host, group, work).run()
            save(STATE / 'done', b'')
            return
    raise Failure('no source has a valid generated directory')


if __name__ == '__main__':
    try:
        main(*sys.argv[1:])
    except Failure as failure:
        sys.exit(f'first boot failed: {failure}')
