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
from image_gate import MARATHON

ELSEWHERE = "elsewhere"  # the state of another machine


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
        return self.rollback(*words, XDG_STATE_HOME=str(self.state / ELSEWHERE), **options)

    def edit_logs(self, edit):
        for log in self.state.glob("hosts/*/commands/log"):
            log.write_text(edit(log.read_text()))

    def forge_sources(self, edit):
        """Applies `edit` to the sources of the first deployment, and makes the history refer to the result."""
        digest = self.history()[0]["sources"]
        for directory in self.state.glob("hosts/*/commands"):
            sources = json.loads((directory / digest).read_text())
            edit(sources)
            forged = json.dumps(sources)
            name = hashlib.sha256(forged.encode()).hexdigest()
            (directory / name).write_text(forged)
        self.edit_logs(lambda log: log.replace(digest, name))

    def assert_only_read(self):
        self.assertEqual({call["operation"] for call in self.calls()}, {"read_log"})


def replace_text(old, new):
    def edit(sources):
        [entry] = [file for file in sources["files"] if file["path"] == "cluster.herd"]
        assert old in entry["text"]
        entry["text"] = entry["text"].replace(old, new)
    return edit


class ForgedSources(Hostile):
    more = 'secret key { command = ["echo", "harmless"] }\n' \
           'service user { image = debian, on = edge, memory = 32MiB, cpus = 0.1, args = ["a"], secrets = [key] }\n'

    def prepare(self):
        self.git("init")
        self.deploy_memory(65)
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.deploy_memory(66)

    def claim_head(self):
        """Makes the first deployment, which preceded the commit, appear as one of that commit."""
        head = self.git("rev-parse", "HEAD")
        self.edit_logs(lambda log: re.sub('"commit": *""', f'"commit": "{head}"', log))
        self.assertEqual(self.history()[0]["commit"], head)

    def test_the_machine_that_deployed_uses_its_own_copy(self):
        self.forge_sources(replace_text("infinity", "forged"))
        entry = self.history()[0]["id"]
        self.claim_head()
        for words in [], ["--to", entry], ["--to", "HEAD"]:
            self.rollback("--dry-run", *words)
            self.assertIn("--memory=65m", self.script())
            self.assertNotIn("forged", self.script())
        self.assertNotIn("forged", self.run_command("history", "--diff", entry).out)

    def test_another_machine_prefers_the_commit(self):
        self.forge_sources(replace_text("infinity", "forged"))
        self.claim_head()
        self.rollback_elsewhere("--to", "HEAD")
        self.assertIn("--memory=65m", self.script())
        self.assertNotIn("forged", self.script())

    def test_another_machine_shows_every_change_and_needs_trust(self):
        def hide(sources):
            replace_text("infinity", "forged")(sources)
            sources["placeholders"] = ["cluster.herd"]
            sources["files"].append({"path": "other.herd", "text": "# added\033[2J\n"})
            sources["params"].append({"name": "size", "value": "1"})
        self.forge_sources(hide)
        for words in ["--dry-run"], [], ["--to", self.history()[0]["id"]]:
            shown = self.rollback_elsewhere(*words, code=2).out
            self.assert_only_read()
            for added in '"forged"', r"# added\u{1b}", "--param size=1":
                self.assertRegex(shown, r"(?m)^\+.*" + re.escape(added))

    def test_trust_applies_to_the_sources_that_were_shown(self):
        words = re.search(r"`(--to \w+ --trust)`", self.rollback_elsewhere(code=2).err)[1].split()
        self.rollback_elsewhere("--dry-run", *words)
        self.assertIn("--memory=65m", self.script())
        self.forge_sources(replace_text("infinity", "forged"))
        self.rollback_elsewhere(*words, code=2)
        self.assert_only_read()

    def test_sources_that_nobody_could_review_are_refused(self):
        self.forge_sources(lambda sources: sources["files"].append({"path": "padding", "text": "\n" * 5_000_000}))
        self.assertIn("too much", self.rollback_elsewhere("--trust", code=2).err)
        self.assert_only_read()

    def test_trusted_sources_do_not_choose_how_a_secret_is_read(self):
        self.forge_sources(replace_text('"echo"', '"touch"'))
        self.rollback_elsewhere("--trust")
        self.assertFalse((self.directory / "harmless").exists())
        self.assertIn({"key": b"harmless".hex()}, [call["secrets"] for call in self.calls("probe")])

    def test_a_host_cannot_select_an_older_version(self):
        self.deploy_memory(67)
        hidden = self.history()[1]["id"]
        self.edit_logs(lambda log: re.sub(f".*{hidden}.*\n", "", log))
        self.rollback(code=2)
        self.assert_only_read()


class PrivateFiles(Hostile):
    more = 'service app { image = debian, on = edge, memory = 32MiB, cpus = 0.1, args = ["a"]\n' \
           '  config { mounts { "/etc/app" = "conf" } } }\n'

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

    def hosts_with(self, text):
        return {path.relative_to(self.state / "hosts").parts[0] for path in self.state.glob("hosts/**/*")
                if path.is_file() and text in path.read_text()}

    def test_only_their_host_receives_them(self):
        self.assertEqual(self.hosts_with("old-word"), {"10.0.1.1"})
        [directory] = self.state.glob("local/herdc/deployments/*")
        self.assertEqual(stat.S_IMODE(directory.stat().st_mode), 0o700)

    def test_a_rollback_restores_them_only_where_they_are_stored(self):
        self.deploy_password("new-word")
        self.rollback("--dry-run")
        self.assertEqual(self.hosts_with("second old-word"), {"10.0.1.1"})
        self.assertIn("current contents are deployed", self.rollback_elsewhere("--dry-run").err)
        self.assertEqual(self.hosts_with("second new-word"), {"10.0.1.1"})

    def test_they_stay_private_when_a_rollback_restores_them(self):
        for name in "conf/by-user.ini", ".git/info/exclude":
            (self.directory / name).unlink()
        self.deploy_memory(66)
        self.rollback()
        self.assertEqual(self.hosts_with("second old-word"), {"10.0.1.1"})

    def test_the_rules_of_a_nested_repository_apply(self):
        self.write("conf/inner/key.ini", "inner-word\n")
        self.git("init", "conf/inner")
        self.write("conf/inner/.git/info/exclude", "key.ini\n")
        self.deploy_memory(66)
        self.assertEqual(self.hosts_with("inner-word"), {"10.0.1.1"})

    def test_a_host_cannot_empty_them(self):
        self.deploy_password("new-word")
        self.forge_sources(lambda sources: sources["private_files"].clear())
        self.rollback_elsewhere("--dry-run")
        self.assertEqual(self.hosts_with("second new-word"), {"10.0.1.1"})
        patch = self.run_command("history", "--diff", self.history()[0]["sources"]).out
        self.assertEqual(patch, "")

    def test_a_host_cannot_request_another_file(self):
        self.write(".env", "local-word\n")
        self.deploy_memory(66)
        self.forge_sources(lambda sources: sources["private_files"].append(".env"))
        self.rollback_elsewhere("--trust", code=2)
        self.assert_only_read()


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

    def test_a_path_in_the_recorded_sources_is_quoted_too(self):
        scheduler = MARATHON.replace("image = web", "image = debian")
        self.source(more='volume rows { host_path = "/srv/rows" }\n' +
                    scheduler.replace("args", f'mounts {{ "/{self.EVIL}" = rows }}, args'))
        self.deploy(code=1)  # the fake host reports no app
        self.source(more=scheduler)
        result = self.deploy("--dry-run", code=1)
        self.assertIn(f"`--allow-data-change '/{self.EVIL}'`", result.out + result.err)

    def test_a_record_with_an_invalid_name_is_ignored(self):
        self.deploy()
        entry = {"service": "site", "host": self.EVIL, "volumes": ["a"]}
        forge_record(self.state / "hosts/10.0.0.1/record", data=[entry])
        self.assertIn("has an invalid name", self.deploy("--dry-run").err)

    def test_an_entry_of_the_history_with_an_invalid_commit_is_skipped(self):
        self.deploy()
        self.edit_logs(lambda log: log + json.dumps({"id": "2027-01-01T00:00:00.000Z", "commit": self.EVIL}) + "\n")
        self.assertEqual([entry["commit"] for entry in self.history()], [""])


def forge_record(path, **additions):
    """Appends entries to the lists of a host's deployment record, and makes it the latest one."""
    record = json.loads(path.read_text().partition("\n")[2])
    for key, entries in additions.items():
        record[key] = record.get(key, []) + entries
    body = json.dumps(record)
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
        claim = [{"service": "db", "host": "ops1", "volumes": ["rows"]}]
        forge_record(self.state / "hosts/10.0.0.1/record", data=claim, placements=claim)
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
