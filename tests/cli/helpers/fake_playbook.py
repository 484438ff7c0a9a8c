"""Runs the decisions of the playbook on the fake hosts of fake_hosts.py, without Ansible."""
import base64
import json
import re
import shutil
import sys
import tempfile
from pathlib import Path

from herdc import ROOT

sys.path.append(str(ROOT / "tests/playbook"))
from situation import Cluster, Refusal, Report, Run, Settings, conclude, control, host, plans, report  # noqa: E402

HOSTS = {"ops1": "10.0.0.1", "ops2": "10.0.0.2", "edge1.example.org": "10.0.1.1"}


def read(file):
    return file.read_text() if file.exists() else ""


def write(file, text):
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


class Playbook:
    """Calls the operations `accept` and `conclude` of the role's control module, with the answers of the fake hosts.

    `hosts` has the address of each one, and `settings` are further members of `Settings`.
    """

    def __init__(self, case, hosts=HOSTS, **settings):
        self.tree = case.directory / "generated/demo"
        self.disks = {name: case.state / "hosts" / address for name, address in hosts.items()}
        self.state = Run(Cluster(self.tree), Settings(str(self.tree), **{"selected_hosts": list(hosts), **settings}))
        self.state.has_checked_ancestry = True
        with tempfile.TemporaryDirectory() as directory:
            plans.plan_arrival(self.state, Path(directory))
        self.state.unreachable = [name for name, disk in self.disks.items() if (disk / "down").exists()]
        self.state.examined = {name: self.examine(disk) for name, disk in self.disks.items()
                               if name not in self.state.unreachable}
        self.events = []  # each has an operation, a service and a host

    def examine(self, disk):
        reports = []
        for path in disk.glob("running/*"):
            running = not read(disk / "stopped" / path.name)
            volumes = re.findall(r" volume=(\S+)", path.read_text())
            reports += [report("container", path.name, service=path.name, running=running, volumes=volumes),
                        report("service", path.name, action="replace", running=running, image="1")]
        for operation in "identify", "probe":
            reports += [Report(line) for line in json.loads(read(disk / f"{operation}.json") or "{}").get("reports", [])
                        if line["kind"] not in ("launcher", "app")]
        return host(*reports, record=base64.b64encode(read(disk / "record").encode()).decode())

    def check(self):
        """Returns the refusals."""
        try:
            control.accept(self.state, [])
        except Refusal as refusal:
            self.state.errors += refusal.args
            return "\n".join(control.summarize(self.state)["lines"])
        return ""

    def run(self, is_interrupted=False):
        """Returns the refusals. An interrupt comes after the last update."""
        if refusals := self.check():
            return refusals
        self.store_records()
        for step in self.state.steps:
            if step.resource.kind == "service":
                self.update(step)
        if is_interrupted:
            return ""
        for copy in self.state.removals:
            (self.disks[copy.host] / "running" / copy.name).unlink()
            self.events.append(("remove", copy.name, copy.host))
        conclude(self.state, *({"item": step.host, "operation": "judge", "done": step.resource.workloads or [step.name]}
                               for step in self.state.steps))
        self.store_records()
        return ""

    def update(self, step):
        for copy in step.predecessors:
            write(self.disks[copy.host] / "stopped" / copy.name, "yes")
            self.events.append(("stop", copy.name, copy.host))
        disk = self.disks[step.host]
        (disk / "running").mkdir(parents=True, exist_ok=True)
        shutil.copy(self.tree / f"core/{step.name}.sh", disk / "running" / step.name)
        write(disk / "stopped" / step.name, "")
        self.events.append(("update", step.name, step.host))

    def store_records(self):
        for name, disk in self.disks.items():
            if record := self.state.plans.get(name, {}).get("record"):
                write(disk / "record", base64.b64decode(record).decode())
