"""Tests the options, the errors and the output of `herdc deploy` and `herdc status`, with fake hosts."""
import fcntl
import json
import os
import signal
import subprocess
import tarfile
import termios
import time

from fake_hosts import CLUSTER, COMMIT, Remote
from herdc import HERDC, main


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


if __name__ == "__main__":
    main()
