"""A run of the playbook on the control node, for a made-up cluster with the hosts a, b and c, and their answers."""
import base64
import dataclasses
import hashlib
import json
import shutil
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ROLE = ROOT / "runtime/playbook/roles/herd"
sys.path.insert(0, str(ROLE / "module_utils"))

from herd import control, plans
from herd.cluster import Cluster, Refusal
from herd.reports import Report
from herd.run import Examination, Run, Settings


def ledger(*lines):
    """In `lines`, spaces separate the columns."""
    return [line.replace(" ", "\t") for line in lines]


def resource(kind, name, hosts=(), **members):
    return {"kind": kind, "name": name, "hosts": list(hosts), "files": [], "secrets": [], "command": [name],
            "tags": [f"herd-{name}"], **members}


def service(name, hosts, **members):
    return resource("service", name, hosts, **members)


def report(kind, resource="web", **members):
    return Report(kind=kind, resource=resource, **members)


def record_of(body, header="1 v1"):
    """Returns a record in Base64."""
    return base64.b64encode(f"{header} {hashlib.sha256(body.encode()).hexdigest()}\n{body}".encode()).decode()


def host(*reports, knows=None, serial=1, **members):
    """The answers of a host, whose record has the lines `knows`, unless that is None."""
    if knows is not None:
        members["record"] = record_of("".join(f"{line}\n" for line in sorted(knows)), f"{serial} v1")
    return Examination(list(reports), **members)


@dataclasses.dataclass
class Situation:
    hosts: dict  # the answers of those that are connected
    ledger: list = ()  # the new one
    resources: list = ()  # in addition to those for the workloads in the ledger, or instead of them
    after: dict = dataclasses.field(default_factory=dict)  # the dependencies of the services
    facts: dict = dataclasses.field(default_factory=dict)  # further members of cluster.json
    settings: dict = dataclasses.field(default_factory=dict)  # by default, the connected hosts are selected
    unreachable: list = ()
    has_checked_ancestry: bool = True

    def accept(self, test):
        """Returns the run after the operation `accept`, whose refusals are in its `errors`."""
        directory = Path(tempfile.mkdtemp())
        test.addCleanup(shutil.rmtree, directory)
        self.write_tree(directory)
        run = Run(Cluster(directory), Settings(str(directory), **{"selected_hosts": list(self.hosts), **self.settings}))
        plans.plan_arrival(run, directory)
        run.examined = dict(self.hosts)
        run.unreachable = list(self.unreachable)
        run.has_checked_ancestry = self.has_checked_ancestry
        try:
            control.accept(run, [])
        except Refusal as refusal:
            run.errors += refusal.args
        return run

    def list_resources(self):
        """Each host receives the secret `new`, and the host a launches the apps."""
        rows = [line.split("\t") for line in self.ledger]
        given = {one["name"] for one in self.resources}
        hosts = [name for name in "abc" if name not in given]
        resources = [resource("setup", "ops", hosts, group="ops", secrets=["new"]), *self.resources]
        for name in [row[0] for row in rows if row[1:3] == ["workload", "service"] and row[0] not in given]:
            resources.append(service(name, [row[3] for row in rows if row[:2] == [name, "host"]]))
        if apps := [row[0] for row in rows if row[1:3] == ["workload", "app"]]:
            resources.append(resource("launcher", "grid", "a", workloads=apps))
        return resources

    def write_tree(self, directory):
        resources = self.list_resources()
        others = [one for one in resources if one["kind"] != "service"]
        files = {
            "ansible/cluster.json": json.dumps({"name": "demo", "identity": "demo", "unpinned": {},
                                                "resources": others, **self.facts}),
            "ledger/all.tsv": "".join(f"{line}\n" for line in self.ledger),
        }
        for one in resources:
            if one["kind"] == "service":
                part = {"after": self.after.get(one["name"], []), "resources": [one]}
                files[f"ansible/cluster.d/{one['name']}.json"] = json.dumps(part)
        for script in [*ROLE.glob("files/*"), ROOT / "runtime/ledger/conflicts.awk"]:
            files[f"ansible/roles/herd/files/{script.name}"] = script.read_text()

        manifest = {}
        for path, text in files.items():
            (directory / path).parent.mkdir(parents=True, exist_ok=True)
            (directory / path).write_text(text)
            manifest[path] = {"sha256": hashlib.sha256(text.encode()).hexdigest(), "mode": "0644"}
        (directory / "herd.manifest.json").write_text(json.dumps({"files": {"cluster demo": manifest}}))


def conclude(run, *answers):
    """Returns the lines of the report. The answers are those of the operation `judge`, or of a failed one."""
    control.conclude(run, [control.TaskResult(answer) for answer in answers])
    return control.summarize(run)["lines"]
