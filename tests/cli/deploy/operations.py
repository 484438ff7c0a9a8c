"""Tests the parts of daily operation that need no real host. The scenario deploy-operations runs the commands."""
import json
import re
import shutil

from fake_hosts import IMAGES, History, Remote
from herdc import ROOT, Case, main


class CommandLine(Case):
    def test_an_unknown_command_is_an_error_even_with_help(self):
        for option in "--help", "--version":
            result = self.herdc("nonsense", option)
            self.assert_code(result, 2)
            self.assertIn("unknown command `nonsense`", result.err)

    def test_limit_points_to_max(self):
        for command in "check", "status":
            result = self.herdc(command, "--limit", "steps=5")
            self.assert_code(result, 2)
            self.assertIn("use `--max ", result.err)

    def test_a_command_needs_the_separator(self):
        self.assertIn("herdc exec db -- psql", self.herdc("exec", "db", "psql").err)


class Hosts(Case):
    def plan(self, *edits):
        self.cluster()
        self.assert_code(self.herdc("build"), 0)
        shutil.copytree(self.directory, self.directory / "old")
        text = (self.directory / "cluster.herd").read_text()
        for old, new in edits:
            text = text.replace(old, new)
        self.write("cluster.herd", text)
        report = json.loads(self.herdc("plan", "--from", "old", "--format", "json").out)
        steps = [(step["host"], step["action"]) for step in report["clusters"][0]["steps"] if step["kind"] == "service"]
        return steps, [finding["code"] for finding in report["findings"]]

    def test_a_new_host_restarts_nothing(self):
        steps, _ = self.plan(("1..3", "1..4"))
        self.assertEqual({action for host, action in steps if host != "ops4"}, {"update in place"})

    def test_a_deleted_host_is_a_warning_and_nothing_is_removed(self):
        steps, findings = self.plan(("1..3", "1..2"))
        self.assertEqual(findings, ["HERD7054"])
        self.assertNotIn("ops3", dict(steps))

    def test_a_retired_host_loses_its_services(self):
        steps, findings = self.plan(('1..3]"', '1..3]", retired = ["ops3"]'))
        self.assertEqual(findings, [])
        self.assertIn(("ops3", "remove"), steps)


class Alerts(Remote):
    def setUp(self):
        super().setUp()
        self.source(more='secret key for name in ["url", "api", "node"] { file = "/etc/herd/secrets/\\(name)" }\n'
                         'group alerts from std.prometheus.alerts {\n'
                         '  on = "ops1", webhook = key["url"], heartbeat = key["url"]\n'
                         '  password = key["api"], node_password = key["node"]\n'
                         '  allow HERD4110 because "a test"\n}\n')
        self.lock()

    def requests(self):
        return [call["arguments"][4] for call in self.calls("notify")]

    def test_a_silence_ends_with_a_command_that_fails(self):
        self.answer("update", status=1)
        self.deploy("--only", "site", code=1)
        self.assertEqual(self.requests(), ["silence", "end-silences"])
        self.answer("update")
        self.deploy("--only", "site")
        self.assertEqual(self.requests(), ["silence", "silence"])

    def test_a_silence_ends_if_the_result_is_unhealthy(self):
        self.answer("probe", {"kind": "check", "resource": "site", "name": "queue", "failed": True, "summary": "stuck"})
        self.deploy("--only", "site", code=1)
        self.assertEqual(self.requests(), ["silence", "end-silences"])

    def test_a_new_host_that_the_alerts_would_not_know_is_a_warning(self):
        warning = "ops1 is not monitored until you also deploy alerts-node and alerts-prometheus"
        self.assertNotIn(warning, self.deploy("--only", "site", "--dry-run").err)
        self.answer("identify", {"kind": "host", "is_new": True}, status=0)
        self.assertIn(warning, self.deploy("--only", "site", "--dry-run").err)

    def test_the_exporter_cannot_have_the_password_of_the_api(self):
        self.replace('key["node"]', 'key["api"]')
        self.assertIn("`node_password` must differ", self.run_command("check", code=1).err)

    def test_the_library_suppresses_no_security_check(self):
        self.replace('allow HERD4110 because "a test"', "")
        self.assertIn("the alerts need the host's network", self.run_command("check", code=1).err)
        codes = {code for path in ROOT.glob("stdlib/*/*.herd")
                 for code in re.findall(r"^[^#\n]*\ballow (HERD\d+)", path.read_text(), re.MULTILINE)}
        self.assertEqual(codes, {"HERD4101"})  # a single host


class DnsNames(Remote):
    def resolve(self, address, *words, code=0):
        self.write(f"{self.state}/bin/getent",
                   f"#!/bin/sh\nfor a in {address}; do echo \"$a STREAM $3\"; done\n").chmod(0o755)
        return self.run_command("lock", *words, code=code)

    def setUp(self):
        super().setUp()
        self.replace('"10.0.1.1"', '"edge1.example.org"')

    def test_an_address_changes_only_on_request(self):
        self.assertIn("HERD7012", self.run_command("build", code=1).err)
        for address, words, expected in (("10.0.1.7", [], "10.0.1.7"), ("10.0.1.8", [], "10.0.1.7"),
                                         ("10.0.1.8", ["--refresh", "edge1.example.org"], "10.0.1.8")):
            self.resolve(address, *words)
            self.assertEqual(self.locked()["addresses"], {"edge1.example.org": expected})
        self.run_command("build")
        self.assertIn("10.0.1.8", (self.directory / "generated/demo/hosts.conf").read_text())

    def test_a_name_must_identify_one_host(self):
        for address in "", "127.0.1.1", "10.0.1.7 10.0.1.8":
            self.assertIn("edge1.example.org", self.resolve(address, code=2).err)
            self.assertNotIn("addresses", self.locked())


class Deployments(Remote):
    def respond(self, address, operation, **answer):
        (self.state / "hosts" / address).mkdir(parents=True, exist_ok=True)
        (self.state / "hosts" / address / f"{operation}.json").write_text(json.dumps(answer))

    def test_a_retired_host_that_does_not_answer(self):
        self.deploy()
        self.replace('"ops[1..2]"', '"ops[1..2]", retired = ["ops2"]')
        self.respond("10.0.0.2", "identify", status=255)
        for _ in "the other hosts are updated", "nothing is left to do":
            result = self.deploy("--prune", code=1)
            self.assertNotIn("No changes", result.out)
            self.assertIn("ops2: this retired host did not answer", result.err)
            self.assertIn("delete it from `hosts` and `retired`", result.err)
        self.assertIn("The selected hosts and services match", self.deploy("--limit", "!ops2").out)
        self.respond("10.0.0.2", "identify", status=0, reports=[{"kind": "host", "is_new": True}])
        self.assertIn("No changes. The hosts match", self.deploy().out)

    def report_apps(self, **actions):
        """Lets each scheduler report an action for `db`."""
        apps = [{"kind": "app", "resource": "db", "id": "db", "scheduler": name, "action": action, "health": "healthy"}
                for name, action in actions.items()]
        launchers = [{"kind": "launcher", "resource": name} for name in ("old", "new")]
        self.respond("10.0.0.1", "probe", reports=apps + launchers)

    def test_an_app_moves_without_its_data_only_if_that_is_declared(self):
        nomad = 'image = debian, on = "ops1", memory = 1GiB, cpus = 1, provides = "nomad"'
        self.source(more=f"""volume rows {{ size = 1GiB }}
service old {{ {nomad}, ports {{ http = 4646 }} }}
service new {{ {nomad}, ports {{ http = 5646 }} }}
app db {{ on = old, image = debian, cpus = 1, memory = 64MiB, mounts {{ "/data" = rows }} }}
""")
        self.report_apps(old="keep")
        self.deploy()
        self.replace("on = old", "on = new")
        self.report_apps(old="remove", new="add")
        error = self.deploy(code=1).err
        self.assertIn("error[HERD7052]", error)
        self.assertIn("`db` moves without its data in `/data`, which stays on old", error)
        self.replace("size = 1GiB", 'size = 1GiB, previous { at = ["old:db/rows"], data = "leave" }')
        self.deploy("--dry-run")

    def test_the_record_guards_the_data_of_apps(self):
        nomad = 'image = debian, on = "ops1", memory = 1GiB, cpus = 1, provides = "nomad", ports { http = 4646 }'
        self.source(more=f"""volume rows {{ host_path = "/srv/rows", shared = true }}
service old {{ {nomad} }}
app db {{ on = old, image = debian, cpus = 1, memory = 64MiB, mounts {{ "/data" = rows }} }}
""")
        self.report_apps(old="keep")
        self.deploy()
        self.deploy("--dry-run")

        self.replace("service old", "service new")
        self.replace("on = old", "on = new")
        self.report_apps(new="add")
        refusal = 'previous { at = ["old:/srv/rows"], data = "leave" }'
        self.assertIn(refusal, self.deploy(code=1).err)
        self.replace("app db { on = new", 'service db { on = "ops2"')
        self.report_apps()
        self.assertIn(refusal, self.deploy(code=1).err)

        self.replace("shared = true", "shared = false")
        self.deploy("--allow-data-change", "rows")
        self.replace('service db { on = "ops2"', "app db { on = new")
        self.report_apps(new="add")
        self.assertIn('previous { at = ["ops2:/srv/rows"], data = "leave" }', self.deploy(code=1).err)


class Rollback(History):
    def test_each_rollback_goes_further_back_and_writes_nothing(self):
        for size in 65, 66, 67:
            self.deploy_memory(size)
        before = self.files()
        for size in 66, 65:
            advice = re.search(r"herdc (history --diff \S+)", self.rollback().out)[1]
            self.assertIn(f"--memory={size}m", self.script())
            self.assertRegex(self.run_command(*advice.split()).out, rf"(?m)^\+.*{size}MiB")
        self.assertIn("no earlier successful deployment", self.rollback(code=2).err)
        self.assertEqual(self.files(), before)
        self.rollback("--to", self.history()[2]["id"])
        self.assertIn("--memory=67m", self.script())

    def test_a_dry_run_is_not_recorded_and_a_deployment_without_changes_is_no_version(self):
        self.deploy_memory(65)
        self.deploy_memory(66)
        self.deploy()
        self.rollback("--dry-run")
        self.assert_no_change()
        self.assertEqual([bool(entry["sources"]) for entry in self.history()], [True, True, False])

    def test_after_a_failure_the_last_success_is_restored(self):
        self.deploy_memory(65)
        self.deploy_memory(66)
        self.replace("66MiB", "67MiB")
        self.answer("update", status=1)
        self.deploy(code=1)
        self.assertEqual(self.history()[-1]["result"], "failed")
        self.answer("update")
        self.rollback()
        self.assertIn("--memory=66m", self.script())

    def test_a_commit_that_was_never_deployed(self):
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.deploy_memory(65)
        self.rollback("--to", "HEAD")
        self.assertIn("--memory=64m", self.script())
        self.assertEqual([(entry["commit"], entry["is_modified"]) for entry in self.history()],
                         [(self.git("rev-parse", "HEAD"), dirty) for dirty in (True, False)])

    def deploy_commit(self, version):
        """Commits a version of an image, deploys it, and commits its build."""
        self.source("web", IMAGES.replace("VERSION", version))
        commit = self.commit(f"Version {version}")
        self.deploy()
        self.commit("Record the builds")
        return commit

    def test_a_fresh_clone_finds_the_builds_and_pins_in_a_later_commit(self):
        self.git("init")
        (self.directory / "herd.lock").unlink()
        first = self.deploy_commit("1")
        script = self.script()
        self.deploy_commit("2")
        self.assertNotEqual(self.script(), script)
        self.use_clone()
        for path in self.state.glob("hosts/*/running/site"):
            path.unlink()
        self.elsewhere("rollback", "--yes", "--to", first)
        self.assertEqual(self.script(), script)
        self.assertEqual(self.docker("build"), [])
        self.assertEqual(self.git("status", "--short"), "")

    def test_a_later_build_of_another_source_is_not_used(self):
        self.git("init")
        self.source("web", IMAGES.replace("VERSION", "1"))
        unbuilt = self.commit("Version 1")
        self.deploy_commit("2")
        self.assertIn("no up-to-date build of web;", self.rollback("--to", unbuilt, code=2).err)

    def test_a_commit_whose_files_need_a_git_filter_is_refused(self):
        self.write(".gitattributes", "site.conf filter=crypt\n")
        self.write("site.conf", "as git stores it\n")
        self.replace("args =", 'config { mounts { "/etc/site.conf" = "site.conf" } }, args =')
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.write("site.conf", "decrypted\n")
        self.assertIn("cannot reproduce", self.rollback("--to", "HEAD", code=2).err)
        self.assertEqual(self.calls(), [])


main()
