"""Tests that root on one host gains nothing through the history, and cannot exhaust herdc with its answers."""
import hashlib
import json
import re
import shlex
import shutil
import stat
import tempfile

from fake_hosts import History
from herdc import main
from deploy.image_gate import MARATHON


class Hostile(History):
    saved = None  # the result of `prepare`, which all tests of a class share

    def prepare(self):
        """Makes the deployments that each test starts from."""

    def setUp(self):
        super().setUp()
        cls = type(self)
        if cls.saved is None:
            self.prepare()
            cls.saved = cls.enterClassContext(tempfile.TemporaryDirectory())
            shutil.copytree(self.state, cls.saved, ignore=shutil.ignore_patterns("bin"), dirs_exist_ok=True)
        else:
            shutil.copytree(cls.saved, self.state, dirs_exist_ok=True)

    def rollback_elsewhere(self, *words, **options):
        return self.elsewhere("rollback", "--yes", *words, **options)

    def edit_logs(self, edit):
        for log in self.state.glob("hosts/*/commands/log"):
            log.write_text(edit(log.read_text()))

    def hosts_with(self, text):
        return {path.relative_to(self.state / "hosts").parts[0] for path in self.state.glob("hosts/**/*")
                if path.is_file() and text in path.read_text()}

    def assert_only_read(self):
        self.assertEqual({call["operation"] for call in self.calls()}, {"read_log"})


class ForgedHistory(Hostile):
    """The first deployment was made from a commit, and the second from uncommitted changes."""
    more = "# a remark in the source\n"

    def prepare(self):
        self.git("init")
        self.source(more=self.more)
        self.replace("64MiB", "65MiB")
        self.commit("The first version")
        self.deploy()
        self.deploy_memory(66)

    def claim_commit(self, commit):
        self.edit_logs(lambda log: re.sub('"commit": *"[0-9a-f]*"', f'"commit": "{commit}"', log))

    def test_no_host_has_the_sources(self):
        for text in self.more, "machines ops", "service site {":
            self.assertEqual(self.hosts_with(text.strip()), set())
        self.assertEqual({path.name for path in self.state.glob("hosts/*/commands/*")}, {"log"})

    def test_the_machine_that_deployed_uses_its_own_copy(self):
        self.replace("infinity", "forged")
        self.claim_commit(self.commit("Another version"))
        for words in [], ["--to", self.history()[0]["id"]]:
            self.rollback("--dry-run", *words)
            self.assertIn("--memory=65m", self.script())
            self.assertNotIn("forged", self.script())

    def test_another_machine_uses_a_commit_only_if_the_user_names_it(self):
        for words in ["--dry-run"], [], ["--to", self.history()[0]["id"]]:
            error = self.rollback_elsewhere(*words, code=2).err
            self.assertIn("The first version", error)
            self.assert_only_read()
        self.rollback_elsewhere(*re.search(r"pass `(--to \w+)`", error)[1].split())
        self.assertIn("--memory=65m", self.script())

    def test_a_commit_outside_the_history_of_the_checkout_is_not_recommended(self):
        unreviewed = self.git("commit-tree", "-m", "unreviewed", "-p", "HEAD", "HEAD^{tree}")
        self.git("branch", "abcdef")
        for commit in unreviewed, "1" * 40, "abcdef":
            self.claim_commit(commit)
            self.assertIn("not in the history of this checkout", self.rollback_elsewhere(code=2).err)
            self.assert_only_read()

    def test_another_machine_cannot_restore_uncommitted_changes(self):
        entry = self.history()[1]["id"]
        error = self.rollback_elsewhere("--to", entry, code=2).err
        self.assertIn("was made from uncommitted files", error)
        self.assertIn("roll back on the machine that made it", error)
        self.assert_only_read()
        self.assertIn("use `git diff`", self.elsewhere("history", "--diff", entry, code=2).err)

    def test_a_host_cannot_select_an_older_version(self):
        self.deploy_memory(67)
        hidden = self.history()[1]["id"]
        self.edit_logs(lambda log: re.sub(f".*{hidden}.*\n", "", log))
        error = self.rollback(code=2).err
        self.assert_only_read()
        self.rollback(*re.search(r"pass `(--to \S+)`", error)[1].split())
        self.assertIn("--memory=65m", self.script())


class PrivateFiles(Hostile):
    more = 'service app { image = debian, on = edge, memory = 32MiB, cpus = 0.1, args = ["a"]\n' \
           '  config { mounts { "/etc/app" = "conf" } }, allow HERD6046 because "a test" }\n'

    def deploy_password(self, password):
        self.write("conf/by-project.ini", f"first {password}\n")
        self.write("conf/by-user.ini", f"second {password}\n")
        self.deploy_memory(65)

    def prepare(self):
        self.git("init")
        self.write(".gitignore", "by-project.ini\n")
        self.write(".git/info/exclude", "by-user.ini\n")
        self.write("conf/public.ini", "public\n")
        self.deploy_password("old-word")

    def test_only_their_host_receives_them(self):
        self.assertEqual(self.hosts_with("old-word"), {"10.0.1.1"})
        [directory] = self.state.glob("local/herdc/deployments/*")
        self.assertEqual(stat.S_IMODE(directory.stat().st_mode), 0o700)

    def test_only_the_copy_on_this_machine_restores_them(self):
        self.commit("first")
        self.deploy_password("new-word")
        self.rollback("--dry-run")
        self.assertEqual(self.hosts_with("second old-word"), {"10.0.1.1"})
        self.rollback_elsewhere("--dry-run", "--to", "HEAD")
        self.assertEqual(self.hosts_with("second new-word"), {"10.0.1.1"})

    def test_a_host_cannot_test_a_guess_of_them(self):
        """Another machine has another key, so the same files have another digest."""
        for path in self.state.glob("hosts/*/running/app"):
            path.unlink()
        self.elsewhere("deploy", "--yes")
        first, second = (entry["sources"] for entry in self.history())
        self.assertNotEqual(first, second)
        self.assertTrue(first and second)


class Answers(Hostile):
    def assert_only_ops1_fails(self, reason, *words):
        rows = json.loads(self.run_command("status", "--format", "json", *words, code=1).out)["services"]
        [failure] = [row for row in rows if row["host"] == "ops1"]
        self.assertIn(reason, failure["drift"][0])
        self.assertIn("absent", [row["health"] for row in rows if row["host"] == "ops2"])

    def test_an_answer_that_never_ends(self):
        self.answer("probe", shell="while echo; do sleep 0.1; done")
        self.assert_only_ops1_fails("within 5 s", "--timeout", "5", "--limit", "ops")

    def test_answers_that_are_too_large(self):
        self.answer("probe", shell="yes")
        self.assert_only_ops1_fails("larger than 8 MiB")
        self.answer("probe", {"kind": "routes", "resource": "site", "notes": [""] * 200_000})
        self.assert_only_ops1_fails("too many entries")

    def test_a_malformed_frame(self):
        for frame in "junk", "output 1 99999999999", "x" * 100:
            self.answer("probe", shell=f"echo {frame} >/proc/$SESSION/fd/1")
            self.assert_only_ops1_fails("malformed")

    def test_the_output_is_no_larger_than_the_answer(self):
        strays = [{"kind": "container", "resource": str(number)} for number in range(3000)]
        self.answer("probe", {"kind": "container", "resource": "x", "health": "x" * 600_000}, *strays)
        self.assertLess(len(self.run_command("status", code=1).out), 1_000_000)

    def test_a_proxy_that_does_not_respond_fails(self):
        self.answer("probe", {"kind": "check", "resource": "site", "name": "route", "failed": True,
                              "summary": "no response"})
        self.assertRegex(self.run_command("status", code=1).out, r"ops1 +site +route +no response")

    def test_a_long_log_keeps_its_end(self):
        self.answer("update", shell="seq 2000000 >&2; exit 1")
        error = self.deploy(code=1).err
        self.assertIn("2000000", error)
        self.assertLess(len(error), 2_000_000)


class Names(Hostile):
    EVIL = "rows$(touch ran)"

    def test_an_invalid_name_fails_the_report(self):
        members = {"container": ["resource", "service", "image"], "mount": ["resource", "service", "target", "storage"],
                   "volume": ["resource", "state", "peer_storage"], "lock": ["token"], "app": ["id", "scheduler"],
                   "host": ["revision"], "image": ["resource"]}
        lists = {"container": "volumes", "service": "abandons", "volume": "peers", "agent": "restarts"}
        lines = [{"kind": kind, key: self.EVIL} for kind, keys in members.items() for key in keys]
        lines += [{"kind": kind, key: [self.EVIL]} for kind, key in lists.items()]
        lines += [{"kind": "container", "resource": "--prune"}, {"kind": "mount", "storage": "/srv\nnext: evil"}]
        for line in lines:
            self.answer("probe", line)
            self.assertIn("invalid report", self.deploy("--dry-run", "--limit=ops1", code=1).err, line)

    def test_a_path_is_one_word_of_a_recommended_command(self):
        path = f"/it's {self.EVIL}"
        self.answer("probe", {"kind": "volume", "resource": path, "state": "incoming", "storage": "/srv/old"},
                    {"kind": "service", "resource": "site", "abandons": [path]})
        result = self.deploy("--dry-run", code=1)
        commands = re.findall(r"`([^`]*touch ran[^`]*)`", result.out + result.err)
        self.assertEqual({shlex.split(command)[-1] for command in commands}, {path})
        self.assertGreaterEqual(len(commands), 2)

    def test_a_path_in_the_record_is_quoted_too(self):
        scheduler = MARATHON.replace("image = web", "image = debian")
        self.source(more='volume rows { host_path = "/srv/rows" }\n' +
                    scheduler.replace("args", f'mounts {{ "/{self.EVIL}" = rows }}, args'))
        self.deploy(code=1)  # the fake host reports no app
        self.source(more=scheduler)
        result = self.deploy("--dry-run", code=1)
        self.assertIn(f"`--allow-data-change '/{self.EVIL}'`", result.out + result.err)

    def test_a_record_with_an_invalid_name_is_refused(self):
        self.deploy()
        forge_record(self.state / "hosts/10.0.0.1/record", ["site", "data", "/data", self.EVIL, "/srv/a", "a"])
        self.assertIn("has an invalid line", self.deploy("--dry-run", code=1).err)

    def test_an_entry_of_the_history_with_an_invalid_commit_is_skipped(self):
        self.deploy()
        self.edit_logs(lambda log: log + json.dumps({"id": "2027-01-01T00:00:00.000Z", "commit": self.EVIL}) + "\n")
        self.assertEqual([entry["commit"] for entry in self.history()], [""])


def forge_record(path, *entries):
    """Adds entries, each a list of columns, to a host's deployment record, and makes it the latest one."""
    body = path.read_text().partition("\n")[2] + "".join("\t".join(entry) + "\n" for entry in entries)
    path.write_text(f"99 {hashlib.sha256(body.encode()).hexdigest()}\n{body}")


class MoveSources(Hostile):
    """The service `db` is declared on ops2, and ops1 reports that it has the data."""
    REFUSAL = "ops1 reports that it has volume rows, but"
    COPY = "rows: ops1:/srv/rows -> /srv/rows"

    def declare(self, host, previous=""):
        self.source(more=f'volume rows {{ host_path = "/srv/rows"{previous} }}\n'
                         f'service db {{ image = debian, on = "{host}", memory = 32MiB, cpus = 0.1\n'
                         '  mounts { "/data" = rows } }\n')

    def move(self, code, previous=""):
        self.declare("ops2", previous)
        self.answer("probe", {"kind": "mount", "resource": "rows", "service": "db", "target": "/data",
                              "storage": "/srv/rows", "is_writable": True})
        result = self.deploy("--dry-run", "--move=rows", code=code)
        return result.out + result.err

    def test_the_record_names_the_source(self):
        self.declare("ops1")
        self.deploy()
        self.assertIn(self.COPY, self.move(0))

    def test_the_project_names_the_source(self):
        self.deploy()
        self.assertIn(self.COPY, self.move(0, ', previous { at = ["ops1:/srv/rows"], data = "move" }'))

    def test_neither_a_report_nor_its_own_record_makes_a_host_the_source(self):
        self.deploy()
        refusal = self.move(1)
        self.assertIn(self.REFUSAL, refusal)
        self.assertNotIn("pass `--move", refusal)
        forge_record(self.state / "hosts/10.0.0.1/record", ["db", "workload", "service", "-", "debian"],
                     ["db", "host", "-", "ops1", "10.0.0.1"], ["db", "data", "/data", "ops1", "/srv/rows", "rows"])
        self.assertIn(self.REFUSAL, self.move(1))

        # Another deployment copies the record to the other hosts.
        self.source()
        self.answer("probe")
        self.deploy("--only=site")
        self.assertIn(self.REFUSAL, self.move(1))

    def test_no_host_has_a_record(self):
        """As after the scripts have deployed the cluster, or if the only host is being retired."""
        self.assertIn(self.COPY, self.move(0))

    def test_the_only_host_has_the_only_record(self):
        self.declare("ops1")
        self.deploy()
        for address in "10.0.0.2", "10.0.1.1":
            shutil.rmtree(self.state / "hosts" / address)
        self.assertIn(self.COPY, self.move(0))


main()
