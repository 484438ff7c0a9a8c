"""Shared helpers for the CLI tests. Each test runs the binary named by $HERDC in its own directory."""
import atexit
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HERDC = os.environ["HERDC"]
ROOT = Path(__file__).resolve().parents[3]
BASES = json.loads((ROOT / "stdlib/herd.lock").read_text())["bases"]
DEBIAN_TAG = "trixie-20261123-slim"  # the default

# Keeps the keys of new projects out of the user's own directory.
os.environ["XDG_CONFIG_HOME"] = tempfile.mkdtemp()
atexit.register(shutil.rmtree, os.environ["XDG_CONFIG_HOME"])

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
service web {
  image  = debian
  on     = ON
  memory = 64MiB
  cpus   = 0.1
  env { ID = host.ordinal }
}
"""


class Result:
    def __init__(self, code, out, err):
        self.code, self.out, self.err = code, out, err

    def __str__(self):
        return f"exit code {self.code}\nout: {self.out}\nerr: {self.err}"


def reference():
    """Returns the schema as printed by `herdc reference --format=json`."""
    return json.loads(subprocess.run([HERDC, "reference", "--format=json"], capture_output=True, check=True).stdout)


def unwrapped(text):
    """Removes the line breaks that wrap messages at 80 columns."""
    return re.sub(r"\n {4,}(?=[^\s|])", " ", text)


def edited(text, edits):
    """Returns `text` with one fix from `herdc check --format=json` applied."""
    starts = [0] + [match.end() for match in re.finditer(r"\r\n|\r|\n", text)]
    for edit in reversed(edits):
        begin, end = (starts[at["line"] - 1] + at["column"] - 1
                      for at in (edit["location"]["begin"], edit["location"]["end"]))
        text = text[:begin] + edit["text"] + text[end:]
    return text


class Case(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        holder = tempfile.TemporaryDirectory()
        self.addCleanup(holder.cleanup)
        self.directory = Path(holder.name)

    def herdc(self, *words, shell=None, **environment):
        """Runs `herdc WORDS` in the test directory. `shell` is a bash command in which "$@" expands to that call."""
        variables = {key: value for key, value in os.environ.items() if key not in ("NO_COLOR", "HERDC_UPDATE")}
        variables["HTTPS_PROXY"] = variables["HTTP_PROXY"] = "http://127.0.0.1:1"  # keeps skopeo off the network
        command = ["bash", "-c", shell, "bash", HERDC, *words] if shell else [HERDC, *words]
        done = subprocess.run(command, cwd=self.directory, env={**variables, **environment}, timeout=240,
                              stdin=subprocess.DEVNULL, capture_output=True)
        return Result(done.returncode, done.stdout.decode(), unwrapped(done.stderr.decode()))

    def write(self, name, text):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text if isinstance(text, bytes) else text.encode())
        return path

    def cluster(self, on="ops", more=""):
        self.write("cluster.herd", CLUSTER.replace("ON", on) + more)
        if not (self.directory / "herd.lock").exists():
            self.lock()

    def lock(self, ordinals=None):
        document = {"bases": BASES, "debian_tag": DEBIAN_TAG, "version": 2}
        if ordinals is not None:
            document["ordinals"] = {"demo": {"web": ordinals}}
        self.write("herd.lock", json.dumps(document, indent=2, sort_keys=True) + "\n")

    def lock_stack(self):
        """Also pins Mesos, Marathon and Chronos, with placeholders."""
        self.write("herd.lock", (ROOT / "tests/support/herd.lock").read_text())

    def access(self):
        """Returns the ports of others to which each service may connect, as a plan from an empty cluster lists them."""
        name = re.search(r"(?m)^cluster (\S+)", (self.directory / "cluster.herd").read_text())[1]
        self.write("empty/cluster.herd", f"cluster {name} {{}}\n")
        result = self.herdc("plan", "--from", "empty", "--format", "json")
        self.assert_code(result, 0)
        access = {}
        for change in json.loads(result.out)["clusters"][0]["access"]:
            access.setdefault(change["client"], []).append(change["destination"])
        return access

    def ordinals(self):
        return json.loads((self.directory / "herd.lock").read_text())["ordinals"]["demo"]["web"]

    def files(self):
        """Returns the inode and timestamp of every file. Equal results mean that nothing was written."""
        return {str(path.relative_to(self.directory)): (path.lstat().st_ino, path.lstat().st_mtime_ns)
                for path in self.directory.rglob("*")}

    def assert_code(self, result, code):
        self.assertEqual(result.code, code, str(result))

    def assert_ran(self, result):
        """Checks that herdc exited with one of its three statuses, not by a signal or an abort."""
        self.assertIn(result.code, (0, 1, 2), str(result))

    def assert_one(self, result, code):
        """Checks that exactly one diagnostic was reported, with this code."""
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("[HERD"), 1, str(result))
        self.assertIn(f"[{code}]", result.err)


def main():
    unittest.main(verbosity=1)
