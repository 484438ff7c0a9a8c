"""Tests that `herdc deploy` checks a change against the hosts' record of the last deployment."""
import hashlib
import json
import shutil

from fake_hosts import History, Remote
from herdc import main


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

    def test_a_failed_deployment_protects_only_the_data_that_it_may_have_created(self):
        self.source(more='volume rows { host_path = "/srv/rows" }\nservice db { image = debian, on = "ops1", '
                         'memory = 64MiB, cpus = 0.1, mounts { "/data" = rows } }\n')
        self.answer("update", status=1)
        self.deploy(code=1)
        self.replace('on = "ops1"', 'on = "ops2"')
        self.deploy("--dry-run")

        (self.state / "hosts/10.0.0.1/running").mkdir(exist_ok=True)
        (self.state / "hosts/10.0.0.1/running/db").write_text("{}")
        self.assert_guarded("without its data on ops1")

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
        shutil.rmtree(self.state / "local")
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

    def test_a_host_that_has_missed_a_deployment(self):
        stale = (self.state / "hosts/10.0.1.1/record").read_text()
        self.deploy("--allow-data-change", "rows", "--prune")
        (self.state / "hosts/10.0.1.1/record").write_text(stale)
        self.deploy("--dry-run")

        self.replace("ops[1..2]", "ops[2..2]")  # now only the new host says that the data has left
        self.assertIn("--allow-data-change rows", self.deploy("--dry-run", code=1).err)
        self.deploy("--allow-data-change", "rows")
        self.deploy("--dry-run")

    def test_another_host_forges_a_newer_record(self):
        (self.state / "hosts/10.0.1.1/record").write_text(f"4294967295 {hashlib.sha256(b'').hexdigest()}\n")
        self.replace("ops[1..2]", "ops[2..2]")
        self.assert_refused()

    def test_nothing_is_selected(self):
        self.assert_refused("--only", "db", "--limit", "edge", message="none of the selected hosts can deploy db")


class Warnings(History):
    """The other checks of `herdc plan` need the sources of the deployed version, which no host has."""
    more = 'service api { image = debian, on = ops, memory = 64MiB, cpus = 0.1, ports { http = 8080 }\n' \
           '  health { command = ["curl", "http://localhost:8080/"] } }\n'
    WARNING = "warning[HERD7040]"
    NOTE = "note: the warnings of `herdc plan` are left out"

    def setUp(self):
        super().setUp()
        self.source(more=self.more)

    def change_port(self):
        self.replace("http = 8080", "http = 8081")

    def test_without_git_only_the_machine_that_deployed_has_them(self):
        self.assertNotIn(self.NOTE, self.deploy().err)
        self.assertNotIn(self.NOTE, self.elsewhere("deploy", "--yes").err)
        self.assertEqual(self.calls("read_log"), [])
        self.change_port()
        self.assertIn(self.WARNING, self.deploy("--dry-run").err)
        self.assertNotIn(self.WARNING, self.deploy("--dry-run", "--only", "site").err)
        self.assertEqual(self.elsewhere("deploy", "--yes").err.count(self.NOTE), 1)

        self.replace("64MiB", "65MiB")  # this machine's copy is no longer the deployed version
        error = self.deploy("--dry-run").err
        self.assertIn(self.NOTE, error)
        self.assertNotIn(self.WARNING, error)

    def test_another_machine_uses_the_deployed_commit(self):
        self.git("init")
        self.commit("first")
        self.deploy()
        self.change_port()
        self.commit("Change the port")
        self.assertIn(self.WARNING, self.elsewhere("deploy", "--dry-run").err)

    def test_the_deployed_files_were_committed_afterwards(self):
        self.git("init")
        self.source()
        self.commit("first")
        self.source(more=self.more)
        self.deploy()
        self.change_port()
        self.assertIn(self.NOTE, self.elsewhere("deploy", "--dry-run").err)
        self.source(more=self.more)
        self.commit("Add a service")
        self.change_port()
        self.assertIn(self.WARNING, self.elsewhere("deploy", "--dry-run").err)

    def test_a_later_run_of_the_playbook_counts(self):
        self.git("init")
        self.commit("first")
        self.deploy()
        logs = {path: path.read_text() for path in self.state.glob("hosts/*/commands/log")}
        self.change_port()
        self.commit("Change the port")
        self.elsewhere("deploy", "--yes")
        for path, text in logs.items():  # the playbook writes only the revision
            path.write_text(text)
        self.replace("64MiB", "65MiB")
        self.assertNotRegex(self.deploy("--dry-run").err, "HERD7040|left out")

    def test_a_conflict_is_reported_once(self):
        self.source(more='volume rows { host_path = "/srv/rows" }\n')
        self.replace("on = ops", 'on = "ops1", mounts { "/data" = rows }')
        self.deploy()
        self.replace("/srv/rows", "/srv/other")
        self.assertEqual(self.deploy(code=1).err.count("error[HERD7036]"), 1)


if __name__ == "__main__":
    main()
