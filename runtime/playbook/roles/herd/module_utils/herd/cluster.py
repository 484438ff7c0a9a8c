"""The generated directory. "Resources of the playbook" in herdc's documentation describes ansible/cluster.json."""
import base64
import dataclasses
import graphlib
import hashlib
import io
import json
import re
import tarfile
from pathlib import Path

from .ledger import Entry, Ledger


class Refusal(Exception):
    """Ends a run before it has changed a host. Each argument is one line for the user."""


@dataclasses.dataclass
class Resource:
    """An entry of `resources`."""

    kind: str
    name: str
    hosts: list
    files: list
    secrets: list
    group: str = ""
    inventory_group: str = ""
    command: list = ()
    claim: str = ""
    tags: list = ()
    bundle_suffix: str = ""
    images: list = ()
    unpinned: str = ""
    partial: bool = False
    missing_builds: list = ()
    prefix: str = ""
    proxy: bool = False
    marathon_login: str = ""
    watch_seconds: str = "10"
    ensemble: bool = False
    gate: bool = False
    peer_checks: list = ()
    job: str = ""
    before: list = ()
    engine: str = ""
    workloads: list = ()
    selected_hosts: list = ()  # those on which this run deploys it; a launcher runs on only one

    @property
    def runs_on_mesos(self):
        return self.engine in ("marathon", "chronos")


class Cluster:
    """Reads only files that match the manifest, and raises Refusal for any other."""

    def __init__(self, tree):
        self.tree = Path(tree)
        owners = json.loads((self.tree / "herd.manifest.json").read_bytes())["files"]
        self.manifest = {path: entry for files in owners.values() for path, entry in files.items()}
        self.facts = json.loads(self.read("ansible/cluster.json"))
        self.name = self.facts["name"]
        lines = [line for path in self.paths_below(["ledger"]) for line in self.read(path).decode().split("\n")]
        lines += [entry["ledger"] for entry in self.manifest.values() if "ledger" in entry]  # stateless apps
        self.ledger = Ledger(Entry.parse(line) for line in lines if line and not line.startswith("#"))

        parts = [json.loads(self.read(path)) for path in self.paths_below(["ansible/cluster.d"])]
        part_of = {part["resources"][0]["name"]: part for part in parts}
        self.dependencies = {name: part["after"] for name, part in part_of.items()}
        self.urls = [url for part in parts for url in part.get("urls", [])]
        start_order = graphlib.TopologicalSorter(self.dependencies).static_order()
        entries = [entry for entry in self.facts["resources"] if entry["kind"] == "setup"]
        entries += [entry for name in start_order if name in part_of for entry in part_of[name]["resources"]]
        entries += [entry for entry in self.facts["resources"] if entry["kind"] != "setup"]
        self.resources = [Resource(**entry) for entry in entries]

        hosts_of = {setup.name: setup.hosts for setup in self.of_kind("setup")}
        for resource in self.resources:
            resource.hosts = hosts_of.get(resource.group, resource.hosts)
        self.group_of = {host: group for group, hosts in hosts_of.items() for host in hosts}
        self.services = {service.name: service for service in self.of_kind("service")}
        self.retired = [resource.name for resource in self.of_kind("retired")]
        self.machines = [*self.group_of, *self.retired]
        agents = {host for pool in self.of_kind("agent") for host in pool.hosts}
        self.record_keepers = [host for host in self.group_of if host not in agents]
        # The missing pins of each service, agent pool, app and job that is skipped because of them.
        self.unpinned = {name: service.unpinned for name, service in self.services.items() if service.unpinned}
        self.unpinned.update(self.facts["unpinned"])

    def of_kind(self, *kinds):
        return [resource for resource in self.resources if resource.kind in kinds]

    def find_bundle(self, image, suffix):
        """Returns the name of the file with the recorded build, or "" if there is none; see runtime/docker/bundles.sh.

        ansible/cluster.d does not repeat the ID, so that a new build changes fewer files.
        """
        entry = self.read(f"images/build.d/{image}.conf").decode()
        build = re.search(rf"^recorded\['?{re.escape(image + suffix)}'?\]=sha256:([0-9a-f]{{12}})", entry, re.MULTILINE)
        return f"{image}{suffix}-{build[1]}.tar" if build else ""

    def read(self, path):
        file = self.tree / path
        contents = file.read_bytes() if file.is_file() else None
        if contents is None or hashlib.sha256(contents).hexdigest() != self.manifest[path]["sha256"]:
            raise Refusal(f"{path} differs from the manifest; restore it from git, or run `herdc build`.")
        return contents

    def paths_below(self, roots):
        """Returns the sorted paths of the generated files that are among `roots`, or in those directories."""
        prefixes = tuple(f"{root}/" for root in roots)
        return sorted(path for path in self.manifest if f"{path}/".startswith(prefixes))

    def pack(self, roots):
        """Returns the ID of the release with these files, and a compressed tar archive of it in Base64."""
        paths = self.paths_below(roots)
        checksums = "".join(f"{self.manifest[path]['sha256']}  {path}\n" for path in paths).encode()
        files = [(path, self.read(path), self.manifest[path]["mode"]) for path in paths]
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=1) as archive:
            for path, contents, mode in [*files, ("SHA256SUMS", checksums, "0644")]:
                member = tarfile.TarInfo(path)
                member.size = len(contents)
                member.mode = int(mode, 8)
                archive.addfile(member, io.BytesIO(contents))
        return hashlib.sha256(checksums).hexdigest()[:16], base64.encodebytes(buffer.getvalue()).decode()
