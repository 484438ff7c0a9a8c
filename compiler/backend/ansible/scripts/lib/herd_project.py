"""Reads what a deployment needs from the deploying machine: generated files, secrets, images and host keys."""

import fcntl
import gzip
import hashlib
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

ANSIBLE_DIRECTORY = Path(__file__).resolve().parent.parent
TREE = ANSIBLE_DIRECTORY.parent


class DeployError(Exception):
    """An error whose message is shown to the user as it is."""


class Cluster:
    """The contents of cluster.json and of the manifest. They bypass Ansible's variables, so nothing is templated."""

    def __init__(self):
        data = json.loads((ANSIBLE_DIRECTORY / 'cluster.json').read_bytes())
        self.name = data['name']
        self.groups = data.get('groups', {})
        self.secrets = data.get('secrets', {})
        self.agent_secrets = data.get('agent_secrets', [])
        self.unpinned = data.get('unpinned', {})  # the missing pins of each service, pool and app that is skipped
        self.routes = data.get('routes', [])
        self.services = {service['name']: service for service in data.get('services', [])}  # in start order
        self.launchers = data.get('launchers', [])  # one for each scheduler, in launch order
        self.owners = json.loads((TREE / 'herd.manifest.json').read_bytes())['files']
        self.manifest = {path: record for files in self.owners.values() for path, record in files.items()}

    def services_on(self, host):
        return [name for name, service in self.services.items() if host in service['hosts']]

    def agent_secrets_on(self, host, pool):
        """Returns the entries for one agent. Each has the names of `secrets`, and the `app` unless they are its own."""
        return [entry for entry in self.agent_secrets if entry['pool'] == pool and host in entry.get('hosts', [host])]

    def files_of(self, service):
        return [path for kind in ('service', 'job', 'proxy') for path in self.owners.get(f'{kind} {service}', ())]

    def is_job(self, name):
        return 'job' in self.services.get(name, {})

    def waiting_for(self, name):
        """Returns the services and jobs that must not be deployed until the job `name` has succeeded."""
        direct = self.services.get(name, {}).get('before', [])
        return set(direct).union(*map(self.waiting_for, direct))

    def routes_to(self, service):
        """Returns (proxy, "BACKEND/PREFIX") for each route that drains a service. A host name completes the prefix."""
        return [(route['proxy'], f"{route['backend']}/{drain.get('prefix', '')}")
                for route in self.routes for drain in route.get('drains', ()) if drain['service'] == service]

    def is_proxy(self, name):
        return f'proxy {name}' in self.owners

    def is_local(self, host):
        """Returns whether an inventory host is not a machine, but a scheduler whose launcher runs on the deploying machine."""
        return any(launcher.get('local') and host in launcher['hosts'] for launcher in self.launchers)

    def read(self, path):
        """Returns the bytes of a generated file. Raises DeployError unless they match the manifest."""
        try:
            content = (TREE / path).read_bytes()
        except OSError as error:
            raise DeployError(f'cannot read {TREE / path}: {error.strerror}; run `herdc build`') from error
        if hashlib.sha256(content).hexdigest() != self.manifest[path]['sha256']:
            raise DeployError(f'{TREE / path} differs from the manifest; restore it, or delete it and run `herdc build`')
        return content

    def paths_for(self, host, group):
        """Returns the sorted paths of the files that a host needs."""
        paths = {'core/lib.sh', f'core/{group}-up.sh'}
        prefixes = [f'machines/{group}/', f'slaves/{group}/']
        prefixes += [launcher['engine'] + '/' for launcher in self.launchers if host in launcher['hosts']]
        for name in self.services_on(host):
            paths.update(self.files_of(name), ['images/lib.sh', 'images/gc.sh', 'RUNBOOK.md'])
        return sorted(path for path in self.manifest if path in paths or path.startswith(tuple(prefixes)))

    def checksums(self, paths):
        """Returns the manifest's entries for `paths` in the format of sha256sum."""
        return ''.join(f"{self.manifest[path]['sha256']}  {path}\n" for path in paths).encode()


def workloads_of(launcher):
    """Returns the apps and jobs of a launcher by name. Each may list the `secrets` that the launcher needs for it."""
    return {**launcher.get('apps', {}), **launcher.get('jobs', {})}


def variable_of(launcher, setting):
    """Returns the name of the variable that sets the 'options' or the 'host' of a launcher."""
    name = f"herd_{launcher['engine']}_{setting}"
    return {'herd_marathon_options': 'herd_launch_options', 'herd_marathon_host': 'herd_apps_host',
            'herd_chronos_host': 'herd_apps_host'}.get(name, name)


def resolve_secret(name, source, project, loader):
    """Returns the bytes of a secret. `loader` is Ansible's DataLoader, which has the vault passwords.

    Raises DeployError, whose message never contains the value.
    """
    try:
        if 'from_env' in source:
            value = os.environb.get(source['from_env'].encode())
            if value is None:
                raise DeployError(f"the environment variable {source['from_env']} is not set")
        elif 'command' in source:
            value = _run_secret_command(source['command'], project)
        else:
            value = _read_vault(Path(project, source['vault']['file']), source['vault'].get('key'), loader)
        if not value:
            raise DeployError('the value is empty')
        return value
    except (DeployError, OSError) as error:
        raise DeployError(f'cannot resolve secret {name}: {error}') from None


def _run_secret_command(command, project):
    result = subprocess.run(command, cwd=project, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if result.returncode != 0:
        reason = result.stderr.decode(errors='replace').strip()
        raise DeployError(f'{command[0]} exited with status {result.returncode}' + (f': {reason}' if reason else ''))
    return result.stdout[:-1] if result.stdout.endswith(b'\n') else result.stdout


def _read_vault(path, key, loader):
    content = path.read_bytes()
    try:
        if content.startswith(b'$ANSIBLE_VAULT;'):
            content = loader._vault.decrypt(content)  # the public methods would write a temporary file
        if key is None:
            return content
        values = loader.load(content.decode(), show_content=False)
        value = values.get(key) if isinstance(values, dict) else None
        if value is not None and not isinstance(value, (bool, int, float, list, dict)):
            return str(value).encode()  # this decrypts an inline `!vault` value
    except Exception:  # the message of a YAML error could quote the decrypted file
        raise DeployError(f'cannot decrypt or parse {path}; set ANSIBLE_VAULT_PASSWORD_FILE, '
                          'or pass --ask-vault-pass to Ansible') from None
    raise DeployError(f'{path} has no string with the key {key}')


def export_image(reference, image_id, directory):
    """Returns the path of an archive of an image, from its bundle or from the local Docker engine.

    `image_id` is empty if herd.lock records no build. All hosts share one archive in `directory`.
    """
    name = reference.rsplit('/', 1)[-1].split('@')[0].split(':')[0]
    bundle = TREE / 'images' / 'bundle' / f'{name}.tar'
    label = Path(f'{bundle}.sha256')
    if bundle.exists() and label.exists() and (image_id or reference) in label.read_text().split():
        return bundle
    archive = Path(directory, hashlib.sha256((image_id or reference).encode()).hexdigest() + '.tar.gz')
    with open(f'{archive}.lock', 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not archive.exists() and not _save_image(image_id or reference, archive):
            raise DeployError(f'image {name} ({image_id or reference}) is not on this host, in the registry or on the '
                              f'deploying machine; to build it again, run `herdc deploy --rebuild {name}`')
    return archive


def _save_image(image, archive):
    if not shutil.which('docker'):
        return False
    with subprocess.Popen(['docker', 'save', image], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as docker:
        with gzip.open(f'{archive}.new', 'wb', compresslevel=1) as output:
            shutil.copyfileobj(docker.stdout, output, 1 << 20)
    if docker.returncode == 0:
        os.rename(f'{archive}.new', archive)
    return docker.returncode == 0


def accept_host_key(ssh, arguments):
    """Replaces the entries of a host in the user's known_hosts with the key that it presents, and returns its fingerprint.

    `arguments` are the options and the destination for `ssh`. It connects with them, because ssh-keyscan knows neither
    jump hosts nor the user's configuration. Raises DeployError, and keeps the old entries, if no key is received.
    """
    def run(*words):
        return subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    settings = dict(line.partition(' ')[::2] for line in run(ssh, '-G', *arguments).stdout.splitlines())
    with tempfile.NamedTemporaryFile('r') as received:
        # The first value of an option wins. The key is recorded before the login, so no login is attempted.
        options = (f'UserKnownHostsFile={received.name}', 'GlobalKnownHostsFile=/dev/null', 'StrictHostKeyChecking=accept-new',
                   'ControlPath=none', 'ConnectTimeout=10', 'BatchMode=yes', 'PreferredAuthentications=none')
        result = run(ssh, *(f'-o{option}' for option in options), *arguments, 'true')
        entries = received.read()
        if not entries:
            raise DeployError('cannot get the host key: ' + result.stderr.strip().rpartition('\n')[2])
        fingerprint = run('ssh-keygen', '-l', '-f', received.name).stdout.split()[1]
    name = settings['hostname'] if settings['port'] == '22' else f"[{settings['hostname']}]:{settings['port']}"
    files = [Path(path).expanduser() for path in settings['userknownhostsfile'].split()]
    for path in filter(Path.is_file, files):
        removal = run('ssh-keygen', '-R', settings.get('hostkeyalias', name), '-f', str(path))
        if removal.returncode != 0:
            raise DeployError(f'cannot remove the old host key from {path}: {removal.stderr.strip()}')
    files[0].parent.mkdir(mode=0o700, exist_ok=True)
    with files[0].open('a') as known_hosts:
        known_hosts.write(entries)
    return fingerprint
