"""Helpers for the tests of the launchers' surveys: changing a launcher, counting its processes, and many apps."""
import contextlib
import hashlib
import json
import re
import shutil
import subprocess
import sys
import tempfile

from herdc import ROOT

sys.path.append(str(ROOT / "tests/integration/schedulers/launch"))
from launch_fixture import CLUSTER, RECORDS, Fixture  # noqa: E402

RECORD_MEMBERS = ("owner", "digest", "instances", "excuses", "fingerprint", "healthy")
BUILTINS = {"echo", "printf", "true", "false", "kill", "pwd", "test", "["}  # those that also exist as programs


@contextlib.contextmanager
def patch_launcher(script, code):
    """Makes a launch.sh run `code` before it starts."""
    text = script.read_text()
    script.write_text(text.replace("\nlaunch_main ", f"\n{code}\nlaunch_main "))
    try:
        yield
    finally:
        script.write_text(text)


def count_processes(script, launch, *words):
    """Calls `launch`, and returns the numbers of the shells and the programs that the script has started."""
    with tempfile.NamedTemporaryFile("r", errors="replace") as trace:
        with patch_launcher(script, f"exec 9>>{trace.name}; BASH_XTRACEFD=9 PS4='+shell $BASHPID '; set -x"):
            launch(*words)
        # Bash writes a long command in parts, so that of another process of a pipeline can start within a line.
        commands = re.findall(r"\+shell (\d+) (\S+)", trace.read())
    programs = {name for name in {command[-1] for command in commands} - BUILTINS if shutil.which(name)}
    return len({command[0] for command in commands}), sum(command[-1] in programs for command in commands)


def digests(values, function):
    """Returns what the launcher computes for each value with a function of records.jq."""
    program = "".join((ROOT / "runtime/marathon" / name).read_text() for name in ("normal.jq", "records.jq"))
    program = (ROOT / "runtime/launcher/common.jq").read_text() + program
    lines = subprocess.run(["jq", "-cS", f'{program} .[] | {function} | (.. | numbers) += 0'],
                           input=json.dumps(values).encode(), capture_output=True, check=True).stdout
    return [hashlib.sha256(line).hexdigest()[:32] for line in lines.splitlines(keepends=True)]


class Marathon(Fixture):
    """A fake Marathon that has the apps of a project, as a launch would have left them, which would take longer."""

    def __init__(self, work, declarations):
        work.mkdir(exist_ok=True)
        shutil.copy(ROOT / "examples/factual/herd.lock", work)
        self.declarations = declarations
        super().__init__(work)
        self.control(delay=0)
        self.definitions = {path.stem: json.loads(path.read_text())
                            for path in sorted(self.script.parent.glob("*.json"))}
        self.records = {}

    def compile(self, **_):
        head = CLUSTER.format(version=self.version, port=self.port, db="", web="", more="").partition("\napp ")[0]
        try:
            super().compile(source=f"{head}\n{self.declarations}")
        except AssertionError:
            self.close()
            raise

    def fill(self):
        """Creates all apps with their launch records."""
        self.control(apps={app["id"]: app for app in self.definitions.values()})
        stored = {app["id"]: app for app in self.call("/v2/apps")["apps"]}
        desired = list(self.definitions.values())
        live = [stored[app["id"]] for app in desired]
        for name, app, digest, fingerprint in zip(self.definitions, live, digests(desired, "digested"),
                                                  digests(live, "fingerprinted")):
            self.records[name] = {
                "owner": "demo//", "digest": digest, "instances": str(app["instances"]), "fingerprint": fingerprint,
                "healthy": [{"digest": digest, "fingerprint": fingerprint, "version": app["version"]}]}
        self.store_records(self.records)

    def store_records(self, records):
        """Stores launch records, which are given by the names of their apps. The members of a record get the order in
        which a launch leaves them, because it would otherwise write the record again."""
        def text(record):
            if isinstance(record, str):
                return record
            return json.dumps({key: record[key] for key in RECORD_MEMBERS if key in record})

        self.control(apps={
            RECORDS + self.definitions[name]["id"][1:]: {
                "cmd": "true", "instances": 0, "labels": {"org.herdc.record": text(record)}}
            for name, record in records.items()})
