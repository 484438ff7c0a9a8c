"""Tests `herdc deploy` and `herdc status` with fake hosts and a fake Docker.

The scenarios in tests/scenarios deploy to real machines.
"""
import fcntl
import hashlib
import json
import os
import pickle
import pty
import re
import shutil
import signal
import subprocess
import tarfile
import termios
import time
import unittest
from pathlib import Path

from herdc import HERDC, ROOT, Case, main
from pins import BUILT, SKOPEO, digest_of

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
# Stores each image as STATE/images/ID, with a copy for each tag.
DOCKER = """#!/usr/bin/python3
import os, pathlib, pickle, sys
from archives import BASE, docker_archive
state, words = pathlib.Path(os.environ["STATE"]), sys.argv[1:]
def path(name): return state / "images" / name.replace("/", "_")
def load(name): return pickle.loads(path(name).read_bytes()) if path(name).exists() else sys.exit("No such image")
def pushed(image): return state / f"pushed-{image.id}"
def option(name): return words[words.index(name) + 1]
def tag(image, name): path(name).write_bytes(pickle.dumps(image))
print(*words, file=open(state / "docker.log", "a"))
(state / "images").mkdir(exist_ok=True)
match words:
    case ["version", _, "{{.Server.Arch}}"]: print("amd64")
    case ["version", *_]: print("20.10.24")
    case ["image", "inspect", _, "{{.Id}}", name]: print(load(name).id)
    case ["image", "inspect", _, template, *names] if template.startswith("id "):
        for image in map(load, names):
            print("id", image.id)
            if pushed(image).exists(): print("digests", pushed(image).read_text())
    case ["push", name]: pushed(load(name)).write_text(f"{name.rpartition(':')[0]}@sha256:{'d' * 64}")
    case ["image", "inspect", *_] | ["info", *_]: pass
    case ["tag", source, name]: tag(load(source), name)
    case ["save", name]: sys.stdout.buffer.write(docker_archive(load(name)))
    case ["build", *_] if "BROKEN_BUILD" not in os.environ:
        text = open(option("--file")).read()
        parent = text.split("FROM ")[1].split()[0]
        image = (BASE if "@" in parent else load(parent)).build(text, os.urandom(4).hex().encode())
        tag(image, image.id), tag(image, option("--tag"))
        open(option("--iidfile"), "w").write(image.id)
        if "EDIT_IN_BUILD" in os.environ: open(os.environ["EDIT_IN_BUILD"], "w").write("two")
    case _: sys.exit("failed")
"""
COMMIT = "These files changed and should be committed:\n"


class Remote(Case):
    """The project is in `directory`. The fake programs and their records are next to it, in `state`."""

    def setUp(self):
        super().setUp()
        self.state = self.directory
        for name, text in (("ssh", (ROOT / "tests/fakes/deploy_host.py").read_text()), ("docker", DOCKER),
                           ("skopeo", SKOPEO)):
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
                             {"identify", "lock", "probe", "record", "read_log", "revision", "unlock"})

    def replace(self, old, new):
        text = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, text)
        self.write("cluster.herd", text.replace(old, new))

    def record_as_the_playbook(self):
        """Removes the sources from the deployment record, because the playbook stores none."""
        for path in self.state.glob("hosts/*/record"):
            body = json.dumps(json.loads(path.read_text().partition("\n")[2]) | {"versions": []})
            path.write_text(f"9 {hashlib.sha256(body.encode()).hexdigest()}\n{body}")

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

    def history(self):
        return json.loads(self.run_command("history", "--format", "json").out)["entries"]

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                              cwd=self.directory, check=True, capture_output=True, text=True).stdout.strip()


class Arguments(Remote):
    def test_options(self):
        self.deploy("--only", "site", "--wait", "7", "--limit", "ops,edge1,!ops2", "cluster.herd",
                    "--service-option=site=--adopt", "--ssh-option", "User=me", "-i", "key",
                    "--allow-data-change", "notes")
        self.assertEqual(set(self.hosts("probe")), {"edge1.example.org", "ops1"})
        [update] = self.calls("update")
        self.assertEqual(update["arguments"][1:],
                         ["site", "--wait=7", "--gate-wait=2", "--adopt", "--allow-data-change=notes"])
        self.assertIn("-i key -o User=me", " ".join(update["ssh"]))

    def test_an_override_reaches_only_its_service(self):
        self.source(more="service db { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n")
        self.deploy("--skip-gate=db", "--start=db", "--skip-check=db=HERD7053", "--service-option=db=--skip-test")
        options = {call["arguments"][1]: call["arguments"][4:] for call in self.calls("update")}
        self.assertEqual(options["db"], ["--skip-gate=db", "--skip-test", "--start", "--allow-init-change"])
        self.assertEqual(options["site"], [])

    def updates_with(self, option):
        """Returns the host and the service of each update that has received an option."""
        return {(call["host"], call["arguments"][1]) for call in self.calls("update") if option in call["arguments"]}

    def test_an_empty_volume_is_accepted_on_one_host(self):
        self.source(more='volume rows { host_path = "/srv/rows" }\n')
        self.replace("on = ops", 'on = ops, mounts { "/data" = rows }')
        self.assert_refused("as in `--init-volume ops1:rows`", "deploy", "--yes", "--init-volume=rows")
        self.assert_refused("no selected host mounts", "deploy", "--yes", "--init-volume=cows")
        self.deploy("--dry-run", "--init-volume=rows", "--limit=ops1")
        self.deploy("--init-volume=ops2:rows")
        for option in "--init-volume=rows", "--init-volume=/srv/rows":
            self.assertEqual(self.updates_with(option), {("ops2", "site")})

    def test_only_named_containers_are_adopted(self):
        self.source(more='service db { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, adopts = "pg" }\n')
        self.assert_refused("unknown service or proxy `sight`", "deploy", "--yes", "--adopt=db,sight")
        self.deploy("--adopt", "cluster.herd")
        self.assertEqual(self.updates_with("--adopt=any"), {("ops1", "db")})
        self.replace("64MiB", "96MiB")
        self.deploy("--adopt=site")
        self.assertEqual(self.updates_with("--adopt=any"), {("ops1", "site"), ("ops2", "site")})

    def test_only_the_named_lock_is_broken(self):
        self.answer("probe", {"kind": "lock", "machine": "elsewhere", "token": "abc"}, status=4)
        for given, broken in ("def", {""}), ("abc", {"", "abc"}):
            self.assertIn("`--break-lock abc`", self.deploy("--break-lock", given, code=1).err)
            self.assertEqual({call["arguments"][1] for call in self.calls("lock", "probe")}, broken)

    def test_an_override_needs_a_name(self):
        for word in "--service-option=--skip-test", "--provision-option=--drained", "--skip-check=HERD7053":
            self.assertIn("expected", self.deploy(word, code=2).err)
        self.assertIn("unknown service", self.deploy("--service-option=sight=--skip-test", code=2).err)

    def test_limit_from_a_file(self):
        self.write("hosts.txt", "ops2\nops1\n")
        self.deploy("--limit", "@hosts.txt")
        self.assertEqual(set(self.hosts("probe")), {"ops1", "ops2"})
        self.assertEqual(self.hosts("lock"), ["edge1.example.org"])

    def test_arguments_after_two_dashes_are_refused(self):
        self.assert_refused("takes no arguments after `--`", "deploy", "--yes", "--", "-vv")
        self.assert_refused("takes no arguments after `--`", "logs", "site", "--", "-i", "key")

    def test_prune_may_name_a_removed_service(self):
        self.deploy()
        self.replace("service site", "service other")
        self.assertIn("stie is not a service", self.deploy("--only", "stie", "--prune", code=1).err)
        self.deploy("--only", "site", "--prune")
        self.assertEqual((self.hosts("remove"), self.hosts("update")), (["ops1", "ops2"], []))

    def test_confirmation_on_a_terminal(self):
        keyboard, terminal = self.open_terminal()
        for answer, status, updated in (b"\n", 1, []), (b"y\n", 0, ["ops1", "ops2"]):
            os.write(keyboard, answer)
            result = subprocess.run([HERDC, "deploy"], cwd=self.directory, env=self.variables, stdin=terminal,
                                    capture_output=True)
            self.assertEqual((result.returncode, self.hosts("update")), (status, updated))

    def test_no_connection_is_shared(self):
        def sockets():
            self.run_command("status", code=1)
            return {word for call in self.calls() for word in call["ssh"] if "ControlPath" in word}

        self.assertEqual(len(sockets() | sockets()), 6)
        self.assertEqual(len(self.calls()), 3)
        self.assertEqual(list((self.state / "tmp").iterdir()), [])

    def sessions(self):
        sessions = map(json.loads, (self.state / "sessions").read_text().splitlines())
        return sorted((session["address"], session["has_received_shared"]) for session in sessions)

    def test_each_host_has_one_session_and_receives_the_runtime_once(self):
        self.deploy()
        self.assertEqual(self.sessions(), [("10.0.0.1", True), ("10.0.0.2", True), ("10.0.1.1", True)])
        with tarfile.open(self.state / "shared-10.0.0.1") as shared:
            others = [name for name in shared.getnames() if not name.startswith("tree/runtime/")]
        self.assertEqual(others, ["session.pl", "tree/machines/deploy.sh"])

        (self.state / "shared-10.0.0.1").unlink()  # as a reboot does
        self.run_command("status")
        self.assertEqual(self.sessions(), [("10.0.0.1", True), ("10.0.0.2", False), ("10.0.1.1", False)])

    def test_an_operation_whose_session_ends_is_not_repeated(self):
        self.answer("update", shell='kill "$SESSION"; sleep 1')
        self.assertIn("the connection was lost", self.deploy(code=1).err)
        self.assertEqual(self.hosts("update").count("ops1"), 1)
        self.assertIn("ops1", self.hosts("unlock"))

    def test_several_clusters(self):
        self.write("cluster.herd", "".join(
            f'cluster {name} {{ machines ops {{ hosts = "{name}1", address = "10.0.0.{number}" }}\n'
            '  service site { image = debian, on = ops, memory = 64MiB, cpus = 0.1 } }\n'
            for number, name in enumerate(["east", "west"], 1)) + CLUSTER.splitlines()[3] + "\n")
        self.assert_refused("select east or west with `--cluster`", "deploy", "--yes")
        self.assert_refused("did you mean `west`?", "deploy", "--yes", "--cluster", "wets")
        self.deploy("--cluster", "west")
        self.assertEqual(self.hosts("update"), ["west1"])


class Errors(Remote):
    def test_missing_ssh(self):
        for command in ["deploy", "--yes"], ["status"]:
            self.assert_refused("apt-get install openssh-client", *command, PATH=str(self.state))

    def test_no_terminal(self):
        self.assert_refused("use `--yes` or `--dry-run`", "deploy")

    def test_unknown_names(self):
        self.assert_refused("did you mean `site`?", "deploy", "--yes", "--only", "stie")
        self.assert_refused("did you mean `edge`?", "deploy", "--yes", "--limit", "ops1,egde")
        self.assert_refused("did you mean `edge`?", "status", "--limit", "egde")
        self.assert_refused("unknown image `site`", "deploy", "--yes", "--rebuild", "site")

    def test_invalid_source(self):
        self.source(image="missing")
        self.assert_refused("error[HERD", "deploy", "--yes")
        self.assert_refused("error[HERD", "status")

    def test_failed_host_stops_the_update(self):
        self.deploy()
        self.replace("infinity", "1")
        self.answer("update", status=1, log="it crashed")
        result = self.deploy(code=1)
        self.assertIn("it crashed", result.err)
        self.assertIn(COMMIT + "  generated/demo/\n", result.out)
        self.assertEqual((self.hosts("update"), len(self.calls("unlock"))), (["ops1"], 3))

    def interrupt(self, send):
        """Calls `send(process, keyboard)` while the first host is updated."""
        self.deploy()
        self.replace("infinity", "1")
        self.answer("update", seconds=300)
        (self.state / "calls").write_text("")
        keyboard, terminal = self.open_terminal()

        def attach():
            signal.signal(signal.SIGINT, signal.SIG_DFL)
            fcntl.ioctl(0, termios.TIOCSCTTY, 0)

        with subprocess.Popen([HERDC, "deploy", "--yes"], cwd=self.directory, env=self.variables,
                              stdin=terminal, stdout=subprocess.PIPE, text=True, start_new_session=True,
                              preexec_fn=attach) as process:
            while '"update"' not in (self.state / "calls").read_text() and process.poll() is None:
                time.sleep(0.05)
            send(process, keyboard)
            self.assertIn("site: not done on ops1, ops2\n  The last step may still be running on ops1.",
                          process.stdout.read())
        self.assertEqual((self.hosts("update"), len(self.calls("unlock"))), (["ops1"], 3))
        self.assertEqual(process.returncode, 130)

    def test_ctrl_c(self):
        self.interrupt(lambda _, keyboard: os.write(keyboard, b"\x03"))

    def test_termination(self):
        self.interrupt(lambda process, _: process.terminate())


class Files(Remote):
    def unpinned(self):
        manifest = "a manifest"
        config = json.dumps({"os": "linux", "architecture": "amd64", "history": BUILT,
                             "rootfs": {"type": "layers", "diff_ids": [digest_of("a layer")]}})
        names = ["docker.io/library/redis:7", f"docker.io/library/redis@{digest_of(manifest)}",
                 *(f"{name.split(':')[0]}@{digest}" for name, digest in self.locked()["bases"].items())]
        (self.state / "registry.json").write_text(json.dumps(
            {name: {"manifest": manifest, "configs": {"amd64": config}} for name in names}))
        self.source(image='"redis:7"')
        return digest_of(manifest)

    def test_second_deployment_writes_nothing(self):
        self.deploy()
        before = self.files()
        self.assertIn("No changes.", self.deploy().out)
        self.assert_no_change()
        self.assertFalse([call for call in self.calls("unlock") if "record" in call["files"]])
        self.deploy("--locked")
        self.assertEqual(self.files(), before)
        self.assertEqual(self.docker(), [])

    def test_locked_with_scripts_that_git_adds_without_their_mode(self):
        self.deploy()
        for words in ["init", "-q"], ["config", "core.fileMode", "false"], ["add", "generated"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True)
        self.assertIn("[HERD7027]", self.herdc("deploy", "--yes", "--locked").err)

    def test_missing_pin(self):
        digest = self.unpinned()
        self.assert_refused("[HERD7001]", "deploy", "--yes", "--locked")
        self.assertIn(COMMIT + "  generated/demo/\n  herd.lock\n", self.deploy().out)
        self.assertEqual(self.locked()["bases"]["docker.io/library/redis:7"], digest)
        self.assertIn(digest, self.script())
        self.assertEqual(self.docker(), [])

    def test_suppressed_pin_that_cannot_be_resolved(self):
        blocked = """image cache { base = "redis:7", ALLOW }
service store { image = cache, on = edge, memory = 64MiB, cpus = 0.1 }
service client { image = debian, on = edge, memory = 64MiB, cpus = 0.1, after = [store] }
"""
        self.write(f"{self.state}/registry.json", "{}")
        self.source(more=blocked.replace(", ALLOW", ""))
        self.assert_refused("cannot resolve", "deploy", "--yes")
        self.source(more=blocked.replace("ALLOW", 'allow HERD7001 because "offline"'))
        self.assert_refused("missing pins", "deploy", "--yes", "--locked")
        result = self.deploy()
        self.assertIn("continuing without the missing pins", result.err)
        self.assertIn("client: needs image docker.io/library/redis:7", result.out)
        self.assertEqual(self.hosts("update"), ["ops1", "ops2"])

    def test_project_id_is_written_once(self):
        self.lock()
        self.assert_refused("no project ID", "deploy", "--yes", "--locked")
        self.deploy()
        first = self.locked()["project_id"]
        self.deploy()
        self.assertEqual(self.locked()["project_id"], first)

    def test_locked(self):
        self.assert_refused("generated/demo is out of date", "deploy", "--yes", "--locked")
        self.deploy()
        self.source(more="service numbered { image = debian, on = ops, memory = 64MiB, cpus = 0.1, "
                         "env { ID = host.ordinal } }\n")
        self.assert_refused("herd.lock is out of date", "deploy", "--yes", "--locked")

    def test_dry_run(self):
        digest = self.unpinned()
        before = self.files()
        self.run_command("deploy", "--dry-run")
        self.assertEqual(self.files(), before)
        self.assert_no_change()
        self.assertIn(digest, self.script())
        self.assertEqual(list((self.state / "tmp").iterdir()), [])

    def test_status_uses_the_current_source(self):
        self.deploy()
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text().replace("infinity", "12345"))
        before = self.files()
        result = self.run_command("status", "--format", "json", "--limit", "ops2", code=1)
        self.assertEqual(json.loads(result.out)["services"][0]["drift"], ["out of date"])
        self.assertEqual(self.files(), before)
        self.assertIn("12345", self.script())

    def test_nothing_in_the_generated_directory_runs(self):
        self.deploy()
        self.write("generated/demo/ansible/vars_plugins/x.py", f"open('{self.state}/ran', 'w')")
        self.write("generated/demo/core/site.sh", "tampered")
        self.run_command("status")
        self.assertFalse((self.state / "ran").exists())
        self.assertNotIn("tampered", self.script())


class Output(Remote):
    def test_logs_are_shown_on_request(self):
        self.answer("update", log="a detail")
        self.assertNotIn("a detail", self.deploy().out)
        self.replace("infinity", "1")
        self.assertIn("ops1 | a detail", self.deploy("--verbose").out)

    def test_json_events(self):
        self.lock()
        events = [json.loads(line) for line in self.deploy("--format", "json").out.splitlines()]
        for kind in "change", "done":
            self.assertIn({"event": kind, "host": "ops2", "resource": "site", "message": "add"}, events)

    def test_hosts_cannot_print_control_characters(self):
        evil = "\x1b]0;title\x07\rx\x9b\u202e"
        self.answer("probe", {"kind": "setup", "action": "update", "changes": [evil]},
                    {"kind": "container", "resource": "stray", "health": evil})
        self.answer("run", {"kind": "setup", "notes": [evil]}, log=evil)
        self.answer("update", status=1, log=evil)
        for words in (["deploy", "--yes", "-v"], ["deploy", "--yes", "--format=json"], ["status"],
                      ["status", "--format=json"]):
            result = self.run_command(*words, code=1)
            self.assertIn("title", result.out)
            self.assertTrue((result.out + result.err).replace("\n", "").isprintable(), result)

    def test_incomplete_or_invalid_report_is_an_error(self):
        self.answer("probe", {"kind": "service", "resource": "site", "action": "explode"})
        self.assertIn("invalid report", self.deploy(code=1).err)
        self.assert_no_change()


class Record(Remote):
    """The project has no git history, so only the hosts know what was deployed."""

    def database(self, fields='on = ops.hosts[0]'):
        self.source(more='volume rows { host_path = "/srv/rows" }\n'
                         f'service db {{ image = debian, memory = 64MiB, cpus = 0.1, mounts {{ "/data" = rows }}, '
                         f'{fields} }}\n')
        self.deploy()

    def assert_guarded(self, message):
        error = self.deploy("--prune", "--skip-check", "db=HERD7036", "--allow-data-change", "other", code=1).err
        self.assertIn(message, error)
        self.assertIn("--allow-data-change rows", error)
        self.assert_no_change()

    def test_new_first_host_does_not_take_the_database(self):
        self.database()
        self.replace("ops[1..2]", "ops[0..2]")
        self.replace("10.0.0.\\(host.number)", '10.0.0.\\(if host.number == 0 then 9 else host.number)')
        self.assert_guarded("HERD7036")
        self.deploy("--only", "site")
        self.assert_guarded("db would start on ops0 without its data on ops1")
        self.deploy("--allow-data-change", "rows")
        self.assertIn("No changes.", self.deploy().out)

    def test_host_with_the_data_has_left_the_source(self):
        self.database()
        self.replace("ops[1..2]", "ops2")
        self.assert_guarded("without its data on ops1")

    def test_host_with_the_data_is_another_machine(self):
        self.database()
        shutil.rmtree(self.state / "hosts/10.0.0.1")
        self.deploy("--only", "site")
        self.assert_guarded("ops1 is another machine now")

    def test_move_in_two_steps(self):
        self.database("on = ops.hosts")
        self.replace("ops.hosts", '"ops2"')
        self.assert_guarded("HERD7036")

    def test_successor_on_another_host(self):
        self.database()
        for old, new in ("service db", "service pg"), ('"/data"', '"/var/lib/pg"'), ("hosts[0]", "hosts[1]"):
            self.replace(old, new)
        self.assert_guarded("HERD7036")

    def test_limit_to_a_new_host_does_not_hide_the_record(self):
        self.database('on = "ops1"')
        self.replace('on = "ops1" }', 'on = app }\nmachines app { hosts = "app3", address = "10.0.0.3" }')
        self.assertIn("without its data on ops1", self.deploy("--limit", "app3", code=1).err)

    def test_undeployed_change_can_be_undone(self):
        self.database()
        self.replace("/srv/rows", "/srv/other")
        self.deploy("--only", "site")
        self.assert_guarded("HERD7036")
        self.replace("/srv/other", "/srv/rows")
        self.deploy()

    def test_data_is_left_behind_once(self):
        self.database('on = "ops1"')
        self.replace('"/srv/rows"', '"/srv/new", previous { at = ["ops1:/srv/rows"], data = "leave" }')
        self.deploy()
        self.assertIn("--abandon=/srv/rows", str(self.calls("probe")))
        self.replace("/srv/new", "/srv/newer")
        self.assert_guarded("HERD7036")
        self.assertNotIn("--abandon", str(self.calls("probe")))

    def test_first_deployment_with_a_move_from_an_unknown_host(self):
        self.source(more='volume rows { host_path = "/srv/a", previous { at = ["gone:/srv/a"], data = "move" } }\n')
        self.replace("on = ops", 'on = "ops1", mounts { "/data" = rows }')
        self.assertIn("pass `--allow-data-change rows` once", self.deploy(code=1).err)
        self.assertEqual(self.calls("update"), [])
        self.deploy("--allow-data-change", "rows")
        self.assertIn("No changes.", self.deploy().out)

        shutil.rmtree(self.state / "hosts")
        self.replace("previous {", 'previous if environment.name == "production" {')
        self.deploy()

    def test_suppression_reaches_its_script_once(self):
        self.database('on = "ops1"')
        self.replace('on = "ops1" }', 'on = "ops1", allow HERD7053 because "the password was changed" }')
        for expected in 1, 0:
            self.deploy()
            self.assertEqual(str(self.calls("probe")).count("--allow-init-change"), expected)

    def test_other_plan_checks_run(self):
        self.source(
            more="service ring { image = debian, on = ops, memory = 64MiB, cpus = 0.1, env { ID = host.ordinal } }\n")
        self.deploy()
        shutil.rmtree(self.directory / "generated")
        self.write("herd.lock", json.dumps({**self.locked(), "ordinals": {"demo": {"ring": {"ops1": 2, "ops2": 1}}}}))
        self.assertIn("error[HERD7030]", self.deploy(code=1).err)
        self.assert_no_change()
        self.assertIn("--skip-check ring=HERD7030", self.deploy("--skip-check", "site=HERD7030", code=1).err)
        self.deploy("--skip-check", "ring=HERD7030")


class Secrets(Remote):
    def ansible_vault(self, *words, text):
        return subprocess.run(["ansible-vault", *words, "--vault-id", f"team@{self.state}/password"],
                              input=text, check=True, capture_output=True,
                              env={"PATH": self.variables["PATH"], "HOME": str(self.state),
                                   "LC_ALL": "C.UTF-8"}).stdout.decode()

    def test_vault_secrets_reach_only_their_hosts(self):
        self.write(f"{self.state}/password", "sesame\n")
        binary = bytes(range(256))
        self.write("whole", self.ansible_vault("encrypt", text=binary))
        self.write("keyed.yml", self.ansible_vault("encrypt", text=b'token: "two\\nlines"\n'))
        self.write("inline.yml", self.ansible_vault("encrypt_string", "--stdin-name", "token", text=b"inner"))
        self.source(more="""secret whole { vault = "whole" }
secret keyed { vault { file = "keyed.yml", key = "token" } }
secret inline { vault { file = "inline.yml", key = "token" } }
service safe { image = debian, on = edge, memory = 64MiB, cpus = 0.1, secrets = [whole, keyed, inline] }
""")
        self.assertIn("--vault-password-file", self.deploy(code=1).err)
        self.assertIn("the password is wrong", self.deploy("--vault-password-file", "cluster.herd", code=1).err)
        self.answer("probe", {"kind": "service", "resource": "safe", "action": "add"})
        self.deploy(ANSIBLE_VAULT_PASSWORD_FILE=f"{self.state}/password")
        self.assertEqual({(call["host"], call["operation"]) for call in self.calls() if call["secrets"]},
                         {("edge1.example.org", "probe"), ("edge1.example.org", "update")})
        self.assertIn({"whole": binary.hex(), "keyed": b"two\nlines".hex(), "inline": b"inner".hex()},
                      [call["secrets"] for call in self.calls("update")])
        self.assertNotIn("AES256", (self.state / "hosts/10.0.0.1/record").read_text())

        self.write(f"{self.state}/script", "#!/bin/sh\necho sesame\n").chmod(0o755)
        self.replace("infinity", "1")
        self.assertNotIn("were skipped", self.deploy("--vault-password-file", f"{self.state}/script").err)

    def test_foreign_host_receives_no_secret(self):
        self.source(more='secret token { from_env = "PATH" }\n')
        self.replace("on = ops", "on = ops, secrets = [token]")
        self.answer("identify", {"kind": "host", "error": "it was renamed", "claimable": True}, status=5)
        self.assertIn("--take-over ops1", self.deploy(code=1).err)
        self.assert_only_the_host_script(self.calls())


class Images(Remote):
    def version(self, version, more="", **options):
        self.source("web", IMAGES.replace("VERSION", version) + more, **options)

    def ids(self):
        return {name: build["id"] for name, build in self.locked()["images"]["demo"].items()}

    def built(self):
        return sorted(line.split("--tag ")[1].split(":")[0].split("/")[-1] for line in self.docker("build"))

    def forget(self, image):
        """Removes an image and its tags from the fake engine."""
        identifier = self.ids()[image]
        for path in list((self.state / "images").iterdir()):
            if pickle.loads(path.read_bytes()).id == identifier:
                path.unlink()

    def test_builds_and_records(self):
        self.version("1")
        self.assert_refused("no up-to-date build of", "deploy", "--yes", "--locked")
        self.assertIn(COMMIT + "  generated/demo/\n  herd.lock\n", self.deploy("--build-network", "host").out)
        self.assertEqual(self.built(), ["other", "tool", "web"])
        self.assertIn("--network=host", self.docker("build")[0])
        self.assertEqual(self.docker("push") + self.docker("pull"), [])
        self.assertIn(f"recorded_id={self.ids()['web']}", self.script())
        self.run_command("build", "--check")
        self.deploy("--locked")
        self.assertEqual(self.docker(), [])

    def test_pushes_only_new_images(self):
        self.version("1", registry=', registry = "registry.example.com"')
        self.deploy()
        self.version("2", registry=', registry = "registry.example.com"')
        self.deploy()
        self.assertTrue(any("/web:" in line for line in self.docker("push")))
        self.assertFalse(any("/other:" in line for line in self.docker("push")))

    def test_unrelated_image_may_be_missing(self):
        self.version("1")
        self.deploy()
        before = self.ids()
        self.forget("other")
        self.version("2")
        self.deploy()
        self.assertEqual(self.built(), ["web"])
        self.assertEqual(self.ids(), {**before, "web": self.ids()["web"]})
        self.assertNotEqual(self.ids()["web"], before["web"])

    def test_missing_parent_is_rebuilt_only_on_request(self):
        self.version("1")
        self.deploy()
        self.forget("tool")
        self.version("2")
        self.assertIn("the build of tool that herd.lock records is not available", self.deploy(code=2).err)
        self.deploy("--rebuild", "tool")
        self.assertEqual(self.built(), ["tool", "web"])

    def test_changed_context(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.write("web/page", "one")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.deploy()
        first = self.ids()["web"]
        self.write("web/page", "two")
        before = self.files()
        self.assertIn("would build image web", self.run_command("deploy", "--dry-run").out)
        self.assertIn("recorded_id=sha256:" + "0" * 64, self.script())  # a tag would match the running image
        self.assertEqual((self.files(), self.docker()), (before, []))
        self.assertIn("would first build 1 image: web", self.run_command("status").err)
        self.deploy()
        self.assertNotEqual(self.ids()["web"], first)

    def hashed_bytes(self, name):
        """Deploys, and returns the bytes that herdc and sha256sum have read of the files with this name."""
        trace = self.state / "trace"
        shell = f'strace -f -y -Y -s 0 -e trace=read,pread64 -e status=successful -o "{trace}" "$@"'
        self.deploy(shell=shell, ASAN_OPTIONS="detect_leaks=0", XDG_CACHE_HOME=f"{self.state}/cache")
        reads = re.findall(rf"<(?:herdc|sha256sum)> \w+\(\d+<[^>]*/{name}>.* = (\d+)$", trace.read_text(), re.MULTILINE)
        return sum(map(int, reads))

    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_a_context_is_hashed_once(self):
        size = 4 << 20  # the search for secrets also reads a small part
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.write("web/large", "a" * size)
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.assertEqual(self.hashed_bytes("large") // size, 2)  # the new file, and the builder's copy

        time.sleep(max(0, (self.directory / "web/large").stat().st_ctime + 2.1 - time.time()))
        self.deploy(XDG_CACHE_HOME=f"{self.state}/cache")  # a newer file is not remembered
        self.write("web/page", "new")
        self.assertEqual(self.hashed_bytes("large") // size, 1)
        self.assertEqual(self.built(), ["web"])

        large = self.directory / "web/large"
        before = large.stat()
        large.write_text("b" * size)
        os.utime(large, ns=(before.st_atime_ns, before.st_mtime_ns))
        self.deploy(XDG_CACHE_HOME=f"{self.state}/cache")
        self.assertEqual(self.built(), ["web"])

    def test_a_context_that_changes_during_the_build_is_not_recorded(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        page = self.write("web/page", "one")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.assertIn("No host was changed", self.deploy(code=2, EDIT_IN_BUILD=str(page)).out)
        self.assertEqual(self.built(), ["web"])
        self.assertFalse(self.locked().get("images"))

    def test_one_export_serves_the_audit_and_the_hosts(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.run_command("build")
        entry = (self.directory / "generated/demo/images/build.d/web.conf").read_text()
        reference = re.search(r"'web (\S+)'", entry)[1]
        self.answer("probe", {"kind": "service", "resource": "site", "action": "add", "needs_image": True,
                              "missing_images": [reference]})
        self.deploy("--wait=1", code=1)  # the host keeps reporting the service as missing
        self.assertEqual(len(self.docker("save")), 1)
        calls = self.calls("count_layers", "load", "pull")
        self.assertEqual([call["operation"] for call in calls], ["count_layers", "load", "pull"])

    def test_renamed_cluster_keeps_its_images(self):
        self.version("1")
        self.deploy()
        self.replace("cluster demo", "cluster shop")
        self.deploy()
        self.assertEqual(self.built(), ["web"])  # its Dockerfile names its parent, whose reference has changed

    def test_failed_build(self):
        self.version("1")
        result = self.deploy(code=2, BROKEN_BUILD="1")
        self.assertIn("No host was changed", result.out)
        self.assertIn(COMMIT, result.out)
        self.assert_no_change()

    def test_hosts_are_checked_before_the_build(self):
        self.version("1")
        self.answer("identify", status=255)
        self.deploy(code=1)
        self.assertEqual(self.docker(), [])

    def test_host_receives_only_its_own_images(self):
        self.version("1")
        self.deploy()
        builds = self.locked()["images"]["demo"].values()
        self.answer("probe", *({"kind": "service", "resource": name, "action": "add", "needs_image": True}
                               for name in ("site", "idle")))
        self.answer("pull",
                    *({"kind": "image", "resource": build[key]} for build in builds for key in ("reference", "id")))
        self.deploy("--wait=1", code=1)  # the host keeps reporting the service as missing
        self.assertEqual(self.docker("save"), [f"save {self.ids()['web']}"])

    def test_a_rejected_login_stops_before_the_build(self):
        self.version("1", more='secret token { command = ["echo", "x"] }\n',
                     registry=', registry = "ghcr.io/acme", login "ghcr.io" { username = "ci", password = token }')
        (self.state / "bin/skopeo").write_text(
            "#!/bin/sh\necho 'invalid status code from registry 403 (Forbidden)' >&2; exit 1\n")
        result = self.herdc("deploy", "--yes", **self.variables)
        self.assertIn("the registry ghcr.io rejects the user ci", result.err)
        self.assertFalse((self.state / "docker.log").exists())

    def test_warnings_are_printed_once(self):
        self.version("1", more="let unused = 1\n")
        self.assertEqual(self.deploy().err.count("`unused`"), 1)


class Records(Remote):
    """The database is on ops1, and is about to move to ops2 without its data."""

    def setUp(self):
        super().setUp()
        self.source(more='volume rows { host_path = "/srv/rows" }\nservice db { image = debian, on = "ops1", '
                         'memory = 64MiB, cpus = 0.1, mounts { "/data" = rows } }\n')
        self.deploy()
        self.replace('on = "ops1"', 'on = "ops2"')

    def assert_refused(self, *words, message="--allow-data-change rows"):
        result = self.herdc("deploy", "--yes", *words, **self.variables)
        self.assert_code(result, 1)
        self.assertIn(message, result.err)
        self.assertFalse((self.state / "hosts/10.0.0.2/running/db").exists())

    def test_a_host_outside_the_limit_has_the_data_but_no_record(self):
        for path in self.state.glob("hosts/*/record"):
            path.unlink()
        self.assert_refused("--limit", "ops2")
        self.replace("service db", "service store")
        self.assert_refused("--prune")

    def test_the_playbook_has_deployed_since(self):
        self.record_as_the_playbook()
        self.replace("ops[1..2]", "ops[2..2]")
        self.assert_refused()

    def test_another_host_forges_a_newer_record(self):
        body = '{"versions": [], "data": []}'
        (self.state / "hosts/10.0.1.1/record").write_text(
            f"4294967295 {hashlib.sha256(body.encode()).hexdigest()}\n{body}")
        self.replace("ops[1..2]", "ops[2..2]")
        self.assert_refused()

    def test_nothing_is_selected(self):
        self.assert_refused("--only", "db", "--limit", "edge", message="none of the selected hosts can deploy db")


if __name__ == "__main__":
    main()
