"""The base classes for tests of the commands that contact hosts. `ssh`, Docker and skopeo are fakes."""
import json
import os
import pty
import shutil
import subprocess
from pathlib import Path

from herdc import ROOT, Case
from lock.pins import SKOPEO

CLUSTER = """\
cluster demo { domain = "example.com"REGISTRY }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
machines edge { hosts = "edge1.example.org", address = "10.0.1.1" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
service site { image = IMAGE, on = ops, memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"] }
"""
IMAGES = """\
image tool { base = debian, labels { purpose = "tool" } }
image web { base = tool, labels { version = "VERSION" } }
image other { base = debian, labels { purpose = "other" } }
service idle { image = other, on = edge, memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"] }
"""
COMMIT = "These files changed and should be committed:\n"


class Remote(Case):
    """The project is in `directory`. The fake programs and their records are next to it, in `state`."""

    def setUp(self):
        super().setUp()
        self.state = self.directory
        for name, text in (("ssh", (ROOT / "tests/fakes/deploy_host.py").read_text()),
                           ("docker", (ROOT / "tests/fakes/docker_builder.sh").read_text()), ("skopeo", SKOPEO)):
            self.write(f"bin/{name}", text.replace('"registry.json"', repr(f"{self.state}/registry.json"))).chmod(0o755)
        (self.state / "tmp").mkdir()
        self.variables = {"PATH": f"{self.state}/bin:/usr/bin:/bin", "STATE": str(self.state),
                          "TMPDIR": f"{self.state}/tmp", "PYTHONPATH": str(Path(__file__).parent),
                          "XDG_STATE_HOME": f"{self.state}/local"}
        self.directory = self.state.resolve() / "a {{ project }}"
        self.source()
        self.lock()
        self.write("herd.lock", json.dumps({**self.locked(), "project_id": "0123456789abcdef" * 2}))

    def source(self, image="debian", more="", registry=""):
        self.write("cluster.herd", CLUSTER.replace("IMAGE", image).replace("REGISTRY", registry) + more)

    def run_command(self, *words, code=0, **variables):
        for record in "sessions", "calls", "docker.log":
            (self.state / record).write_text("")
        result = self.herdc(*words, **{**self.variables, **variables})
        self.assert_code(result, code)
        return result

    def deploy(self, *words, **options):
        return self.run_command("deploy", "--yes", *words, **options)

    def assert_refused(self, message, *words, **variables):
        """Checks that the command fails with `message`, changes no file and contacts no host."""
        before = self.files()
        self.assertIn(message, self.run_command(*words, code=2, **variables).err)
        self.assertEqual(self.files(), before)
        self.assertEqual(self.calls(), [])

    def open_terminal(self):
        ends = pty.openpty()
        for end in ends:
            self.addCleanup(os.close, end)
        return ends

    def calls(self, *operations):
        calls = map(json.loads, (self.state / "calls").read_text().splitlines())
        return [call for call in calls if call["operation"] in operations or not operations]

    def hosts(self, operation):
        return sorted(call["host"] for call in self.calls(operation))

    def script(self):
        """Returns the script of `site` that the last command sent."""
        return (self.state / "hosts/10.0.0.2/probed/site").read_text()

    def answer(self, operation, *reports, **more):
        """Makes ops1 answer an operation with further reports, a `log`, a `status`, a delay of `seconds`, or the
        output of a `shell` command."""
        self.write(f"{self.state}/hosts/10.0.0.1/{operation}.json", json.dumps({"reports": reports, **more}))

    def assert_only_the_host_script(self, calls):
        """Checks that each of the three hosts received no file besides the shared ones."""
        self.assertEqual([call["files"] for call in calls], [[]] * 3)

    def assert_no_change(self):
        self.assertLessEqual({call["operation"] for call in self.calls()},
                             {"find_unstarted", "identify", "lock", "probe", "record", "read_log", "revision",
                              "unlock", "volumes"})

    def replace(self, old, new):
        text = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, text)
        self.write("cluster.herd", text.replace(old, new))

    def docker(self, command=""):
        return [line for line in (self.state / "docker.log").read_text().splitlines() if line.startswith(command)]

    def locked(self):
        return json.loads((self.directory / "herd.lock").read_text())


class History(Remote):
    more = ""  # further declarations

    def deploy_memory(self, size):
        self.source(more=self.more)
        self.replace("64MiB", f"{size}MiB")
        self.deploy()

    def rollback(self, *words, **options):
        return self.run_command("rollback", "--yes", *words, **options)

    def elsewhere(self, *words, **options):
        """Runs a command as another machine, which has no copy of any deployment."""
        shutil.rmtree(self.state / "elsewhere", ignore_errors=True)
        return self.run_command(*words, XDG_STATE_HOME=str(self.state / "elsewhere"), **options)

    def history(self):
        return json.loads(self.run_command("history", "--format", "json").out)["entries"]

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                              cwd=self.directory, check=True, capture_output=True, text=True).stdout.strip()

    def commit(self, subject):
        self.git("add", ".")
        self.git("commit", "-m", subject)
        return self.git("rev-parse", "HEAD")

    def use_clone(self, commit="HEAD"):
        self.git("clone", ".", "../clone")
        self.directory = self.directory.parent / "clone"
        self.git("checkout", commit)
