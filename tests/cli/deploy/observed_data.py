"""Tests that `herdc deploy` and the playbook protect the data that the hosts' record does not show."""
import hashlib
import json
import re
import shutil

from fake_hosts import History
from fake_playbook import HOSTS, Playbook
from herdc import main

DATABASE = """\
volume rows { host_path = "/srv/rows" }
service db { image = debian, memory = 64MiB, cpus = 0.1, on = "ops1", mounts { "/data" = rows } }
"""
MOVE = ('on = "ops1"', 'on = "ops2"')
MOUNT = {"kind": "mount", "resource": "rows", "service": "db", "target": "/data", "storage": "/srv/rows",
         "is_writable": True}


class Database(History):
    def setUp(self):
        super().setUp()
        self.edit()

    def edit(self, *edits):
        self.source(more=DATABASE)
        for old, new in edits:
            self.replace(old, new)
        self.run_command("build", "--quiet")

    def disk(self, name):
        return self.state / "hosts" / HOSTS[name]

    def add_reports(self, name, operation, *reports):
        (self.disk(name) / f"{operation}.json").write_text(json.dumps({"reports": reports}))

    def playbook(self, hosts=HOSTS, **settings):
        return Playbook(self, hosts, state_directory=str(self.state / "local/herdc"), **settings)

    def first_advice(self, *options):
        """Expects a conflict, and returns its first hint, and the refusal of the playbook."""
        error = self.deploy("--prune", *options, code=1).err
        self.assert_no_change()
        return re.search(r"error\[HERD7036\].*?help: ([^\n]*)", error, re.DOTALL)[1], self.playbook().check()

    def with_first_block(self, advice):
        """Returns the edit that adds the first `previous` block of the advice."""
        return '"/srv/rows" }', f'"/srv/rows", {re.search(r"previous {[^}]*}", advice)[0]} }}'

    def assert_accepted(self, *options):
        self.assertEqual(self.playbook().check(), "")
        self.deploy("--prune", *options)


class Containers(Database):
    def setUp(self):
        super().setUp()
        self.deploy()

    def start_by_script(self):
        shutil.copy(self.disk("ops1") / "running/db", self.disk("ops2") / "running/db")
        self.add_reports("ops2", "probe", MOUNT)

    def test_a_move_by_scripts_and_a_revert(self):
        self.start_by_script()
        (self.disk("ops1") / "stopped/db").write_text("yes")
        self.assertIn("HERD7036", self.deploy("--limit", "ops1", code=1).err)
        for advice in self.first_advice():
            self.assertIn("run on ops2", advice)
            self.assertIn('previous { at = ["ops1:/srv/rows"], data = "leave" }', advice)
        self.edit(MOVE, self.with_first_block(advice))
        self.assert_accepted()

    def test_a_rename_by_scripts_and_a_revert(self):
        shutil.copy(self.disk("ops1") / "running/db", self.disk("ops2") / "running/store")
        self.add_reports("ops2", "probe", {**MOUNT, "service": "store"})
        self.assertEqual(self.playbook().check(), "")  # db is running, so the deployment changes nothing for it
        self.deploy("--dry-run")

        (self.disk("ops1") / "stopped/db").write_text("yes")
        for advice in self.first_advice():
            self.assertIn("run on ops2", advice)
        self.edit(MOVE, self.with_first_block(advice))
        self.assert_accepted()

    def test_a_service_that_runs_on_its_recorded_copy_is_not_sent_to_the_other_one(self):
        self.start_by_script()
        for advice in self.first_advice():
            self.assertNotIn("run on ops2", advice)
            self.assertIn('previous { at = ["ops2:/srv/rows"], data = "leave" }', advice)
        self.edit(self.with_first_block(advice))
        self.assert_accepted()

    def test_a_container_that_an_earlier_herdc_has_left(self):
        self.add_reports("ops1", "probe", MOUNT)
        self.edit(MOVE, self.with_first_block('previous { at = ["ops1:/srv/rows"], data = "leave" }'))
        self.deploy()
        for record in self.state.glob("hosts/*/record"):
            header, *lines = record.read_text().splitlines(keepends=True)
            body = "".join(line for line in lines if not line.endswith("\tpossible\n"))
            self.assertNotEqual(body, "".join(lines))
            record.write_text(f"{header.rpartition(' ')[0]} {hashlib.sha256(body.encode()).hexdigest()}\n{body}")
        self.assertEqual(self.playbook().check(), "")
        self.deploy("--dry-run")

        (self.disk("ops2") / "stopped/db").write_text("yes")  # as after a move back by scripts
        self.assertIn("HERD7036", self.deploy(code=1).err)
        self.assertIn("which is in /srv/rows on ops1", self.playbook().check())

    def test_another_deployment_does_not_excuse_it(self):
        self.start_by_script()
        self.replace("on = ops,", 'on = ops, env { A = "1" },')
        self.deploy("--only", "site")
        self.first_advice()

    def test_a_container_without_files_does_not_count(self):
        (self.disk("ops2") / "running/db").write_text("no volume has files")
        self.assert_accepted()

    def test_a_container_that_a_deployment_has_left_does_not_count(self):
        self.edit(MOVE)
        self.deploy("--allow-data-change", "rows")
        self.assertIn("--prune removes it", self.deploy().out)
        self.assert_accepted()

        shutil.copy(self.disk("ops2") / "running/db", self.disk("ops1") / "running/db")  # it is new again
        self.first_advice()

    def test_swapped_addresses(self):
        self.disk("ops1").rename(self.state / "swapped")
        self.disk("ops2").rename(self.disk("ops1"))
        (self.state / "swapped").rename(self.disk("ops2"))
        for name in "ops1", "ops2":
            self.add_reports(name, "identify", {"kind": "host", "action": "take over", "record": "0" * 64})
        self.add_reports("ops2", "probe", MOUNT)

        for advice in self.first_advice("--take-over", "ops"):
            self.assertRegex(advice, r'along, add `previous { at = \["ops2:/srv/rows"\], data = "move"')
        self.assertNotIn("--move", self.deploy("--take-over", "ops", code=1).err)
        self.edit(self.with_first_block(advice))
        self.assertIn("rows: ops2:/srv/rows -> /srv/rows", self.deploy("--take-over", "ops", "--dry-run").out)

    def test_swapped_addresses_without_the_old_machine(self):
        shutil.rmtree(self.disk("ops1"))
        shutil.copytree(self.disk("ops2"), self.disk("ops1"))
        (self.disk("ops2") / "down").touch()
        self.add_reports("ops1", "identify", {"kind": "host", "action": "take over", "record": "0" * 64})
        self.assertIn("ops1 is another machine now", self.deploy("--take-over", "ops1", "--limit", "ops1", code=1).err)

    def test_a_removed_service_returns_on_another_host(self):
        self.edit((DATABASE, ""))
        self.deploy("--prune")
        self.edit(MOVE)
        for advice in self.first_advice():
            self.assertRegex(advice, "along, first deploy `?db`? to ops1")

        self.edit()
        self.assert_accepted()
        self.add_reports("ops1", "probe", MOUNT)
        self.edit(MOVE)
        self.edit(MOVE, self.with_first_block(self.first_advice()[0]))
        self.assertIn("rows: ops1:/srv/rows -> /srv/rows", self.deploy("--dry-run").out)

    def test_the_hook_advises_only_what_it_accepts(self):
        self.git("init", "--quiet")
        self.commit("first")
        self.edit(MOVE)
        self.git("add", "--all")
        error = self.run_command("check", "--staged", code=1).err
        self.assertNotIn("--allow-data-change", error)
        self.assertIn("--allow-data-change rows", self.run_command("plan", code=1).err)
        self.edit(MOVE, self.with_first_block(error))
        self.git("add", "--all")
        self.run_command("check", "--staged")


class NewHosts(Database):
    """One commit replaces all hosts."""
    EDITS = [("ops[1..2]", "ops[3..4]"), ('on = "ops1"', 'on = "ops3"'), ("edge1", "edge2"), ("10.0.1.1", "10.0.1.2")]
    HOSTS = {"ops3": "10.0.0.3", "ops4": "10.0.0.4", "edge2.example.org": "10.0.1.2"}

    def assert_guarded(self):
        self.edit(*self.EDITS)
        self.assertIn("db would start on ops3 without its data on ops1", self.deploy(code=1).err)
        self.assertIn("which is in /srv/rows on ops1", self.playbook(self.HOSTS).check())

    def test_after_herdc(self):
        self.deploy()
        self.assert_guarded()
        self.deploy("--only", "site")
        self.assert_guarded()
        self.assertEqual(self.playbook(self.HOSTS, allow_data_change=["rows"]).check(), "")
        self.deploy("--allow-data-change", "rows")
        self.assertIn("No changes.", self.deploy().out)

    def test_after_the_playbook(self):
        self.assertEqual(self.playbook().run(), "")
        self.assert_guarded()

    def forget_copy(self):
        """Leaves what an earlier herdc has kept on this machine."""
        [copy] = self.state.glob("local/herdc/deployments/*/record")
        copy.unlink()

    def test_after_an_earlier_herdc(self):
        self.deploy()
        self.forget_copy()
        self.edit(*self.EDITS)
        self.assertIn("db would start on ops3 without its data on ops1", self.deploy(code=1).err)
        self.deploy("--allow-data-change", "rows")

    def test_a_failure_of_an_earlier_herdc_is_no_evidence(self):
        self.answer("update", status=1)
        self.deploy(code=1)
        self.forget_copy()
        self.edit(*self.EDITS)
        self.deploy()

    def test_the_first_advice_moves_the_data(self):
        self.deploy()
        self.edit(*self.EDITS)
        error = self.deploy(code=1).err
        self.assertIn("keep ops1 in the source, and add `previous", error)
        self.add_reports("ops1", "probe", MOUNT)
        self.edit(*self.EDITS, ('"ops[3..4]"', '["ops1", "ops3", "ops4"], retired = ["ops1"]'),
                  self.with_first_block(error))
        self.assertIn("rows: ops1:/srv/rows -> /srv/rows", self.deploy("--dry-run").out)

    def test_blank_hosts_with_the_same_names(self):
        self.deploy()
        shutil.rmtree(self.state / "hosts")
        self.assertIn("ops1 is another machine now or was reinstalled", self.deploy(code=1).err)
        self.assertIn("earlier installation of ops1", self.playbook().check())
        self.deploy("--dry-run", "--init-volume", "rows")
        self.deploy("--allow-data-change", "rows")

    def test_a_commit_is_no_evidence(self):
        self.git("init", "--quiet")
        self.commit("first")
        self.deploy("--dry-run")
        self.edit(*self.EDITS)
        self.commit("Replace the hosts")
        self.assertEqual(self.playbook(self.HOSTS).check(), "")
        self.deploy()

    def test_neither_is_a_deployment_that_has_not_started_the_service(self):
        self.answer("update", status=1)
        self.deploy(code=1)
        self.edit(*self.EDITS)
        self.assertEqual(self.playbook(self.HOSTS).check(), "")
        self.deploy()

    def test_a_cluster_without_data_can_be_replaced(self):
        self.edit((', mounts { "/data" = rows }', ""))
        self.deploy()
        self.edit((', mounts { "/data" = rows }', ""), *self.EDITS)
        self.assertEqual(self.playbook(self.HOSTS).check(), "")
        self.deploy()

    def test_the_record_of_a_host_outranks_the_copy(self):
        self.deploy()
        self.edit(MOVE)
        self.elsewhere("deploy", "--yes", "--prune", "--allow-data-change", "rows")
        self.assert_accepted()

    def test_a_damaged_copy_is_a_warning(self):
        self.deploy()
        [copy] = self.state.glob("local/herdc/deployments/*/record")
        copy.write_text("damaged")
        self.edit(*self.EDITS)
        self.assertIn("this machine's copy is ignored", self.deploy("--dry-run").err)


if __name__ == "__main__":
    main()
