"""Tests that the deployment record of each release protects the same data after an upgrade, without an override.

The hosts are fakes. Unless a test says otherwise, their containers are gone, so only the record knows the data.
"""
import hashlib
import json
import shutil
from pathlib import Path

from changelog import RELEASES
from fake_hosts import History
from herdc import main

ADDRESSES = {"ops1": "10.0.0.1", "ops2": "10.0.0.2", "edge": "10.0.1.1"}
MOVE = ('cpus = 0.1, on = "ops1"\n', 'cpus = 0.1, on = "ops2"\n')
ARCHIVE = """
volume tapes { host_path = "/srv/tapes" }
service archive { image = debian, memory = 64MiB, cpus = 0.1, on = "ops2", mounts { "/tapes" = tapes } }
"""
APP = ({"kind": "launcher", "resource": "nomad"},
       {"kind": "app", "resource": "shop", "scheduler": "nomad", "health": "healthy"})


class Starter(History):
    def test_each_release(self):
        for release in RELEASES:
            with self.subTest(release.name):
                host = release / "host"
                self.directory = shutil.copytree(host / "project", self.state / release.name)
                shutil.copytree(host / "workstation/keys", self.state / "config/herdc/keys", dirs_exist_ok=True)
                self.variables["XDG_CONFIG_HOME"] = str(self.state / "config")
                self.write("herd.lock", json.dumps({**self.locked(), "images": {}}))  # the corpus has none
                old = (host / "root/var/lib/herd/owners/e2e/record").read_text()
                record = self.write(f"{self.state}/hosts/10.77.0.100/record", old)
                self.deploy("--dry-run")

                self.replace('"ops100" = {', '"ops101" = { address = "10.77.0.101" }, "ops100" = {')
                self.replace('on       = "ops100"', 'on = "ops101"')
                self.replace("= servers", '= "ops101"')
                self.assertIn("db would start on ops101 without its data on ops100",
                              self.deploy("--dry-run", code=1).err)
                self.assertEqual(record.read_text(), old)


class ThreeHosts(History):
    """herdc at 5edef2a67 has deployed the source in this record, and before it the service of ARCHIVE."""

    RECORD = Path(__file__).parent / "corpus/5edef2a67/records/three-hosts"

    def setUp(self):
        super().setUp()
        self.variables["PASSWORD"] = "a password"
        self.answer("probe", *APP)
        document = json.loads(self.RECORD.read_text().partition("\n")[2])
        self.write("cluster.herd", document["versions"][0]["files"][0]["text"])
        self.old = self.stored(document)
        for name in ADDRESSES:
            self.write(self.path(name), self.old)

    def stored(self, document):
        return self.RECORD.read_text()

    def path(self, name):
        return self.state / "hosts" / ADDRESSES[name] / "record"

    def assert_guarded(self, message, *edits, options=()):
        """Checks that the edits are refused, and undoes them."""
        source = (self.directory / "cluster.herd").read_text()
        records = [self.path(name).read_text() for name in ADDRESSES]
        for old, new in edits:
            self.replace(old, new)
        self.assertIn(message, self.deploy("--prune", *options, code=1).err)
        self.assertEqual([self.path(name).read_text() for name in ADDRESSES], records)
        self.write("cluster.herd", source)

    def assert_move_is_guarded(self, *options):
        self.assert_guarded("db would start on ops2 without its data on ops1", MOVE, options=options)

    def test_an_unchanged_source_is_deployed(self):
        self.assertNotIn("record", self.deploy().err)
        self.assertNotIn("--abandon", str(self.calls("probe")), "the `previous` block has been used")
        (record,) = {self.path(name).read_text() for name in ADDRESSES}
        self.assertRegex(record, r"^\d+ v1 ")
        self.assertIn("db\tdata\t/data\tops1\t/srv/rows\trows\n", record)
        (self.state / "hosts/10.0.0.1/running/db").unlink()
        self.assert_move_is_guarded()

    def test_data_stays_protected(self):
        self.assert_move_is_guarded("--take-over", "all")
        self.assert_guarded("without its data on ops1", MOVE, ("service db", "service pg"))
        self.assert_guarded("HERD7036", ("/srv/files", "/srv/new"))
        self.path("ops1").write_text("")
        self.assert_guarded("ops1 is another machine now")

    def test_harmless_changes(self):
        self.replace("service db", "service pg")
        self.replace("volume files", "volume uploads")
        self.replace("= files", "= uploads")
        self.deploy("--prune")

    def test_data_is_left_behind(self):
        self.replace(*MOVE)
        self.replace('"/srv/rows"', '"/srv/new", previous { at = ["ops1:/srv/rows"], data = "leave" }')
        self.deploy()
        self.assertNotIn("ops1\t/srv/rows\trows", self.path("ops1").read_text())

    def test_a_removed_service_returns_only_to_its_data(self):
        self.deploy()
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text() + ARCHIVE)
        self.assert_guarded("without its data on ops2", ('"ops2", mounts { "/tapes"', '"ops1", mounts { "/tapes"'))
        self.deploy()

    def test_the_secrets_of_an_evicted_host_are_known(self):
        self.source()
        self.replace("ops[1..2]", "ops2")
        self.assertIn("rotate the secrets that it had: password", str(self.deploy("--dry-run")))

    def test_queries_write_nothing(self):
        self.deploy("--dry-run")
        self.herdc("status", **self.variables)
        self.assertEqual({self.path(name).read_text() for name in ADDRESSES}, {self.old})

    def test_only_some_hosts_are_migrated(self):
        self.assert_move_is_guarded("--limit", "ops2")
        self.deploy("--limit", "ops2", "--only", "site")
        self.assertEqual([self.path(name).read_text() == self.old for name in ADDRESSES], [True, False, False])
        self.assert_move_is_guarded()

        # The JSON record on the edge misses a move, and has a higher serial, as after a take-over by 72a00f17b.
        self.replace(*MOVE)
        self.deploy("--limit", "ops", "--allow-data-change", "rows")
        self.path("edge").write_text("9" + self.old)
        self.deploy()
        self.assertEqual(len({self.path(name).read_text() for name in ADDRESSES}), 1)

    def test_damage_and_invalid_names(self):
        body = self.old.partition("\n")[2]
        for text in self.old[:-9], with_digest(body.replace('"ops2"', '"$(reboot)"')):
            self.path("ops2").write_text(text)
            self.assert_guarded("Set it aside")

    def test_paths_and_fixed_values(self):
        self.assert_guarded("/srv/rows", ("/srv/rows", "/srv/new"))
        self.assert_guarded("HERD7053", ('"app"', '"shop"'))


def with_digest(body):
    return f"2 {hashlib.sha256(body.encode()).hexdigest()}\n{body}"


class RemovedSpelling(ThreeHosts):
    def stored(self, document):
        document["versions"][0]["files"][0]["text"] += "service web { rolling_update = true }\n"
        return with_digest(json.dumps(document))

    def test_paths_and_fixed_values(self):
        """Only a container can show them, and its script compares the variables."""
        self.answer("probe", *APP,
                    {"kind": "mount", "resource": "rows", "service": "db", "target": "/data", "storage": "/srv/rows"})
        self.assert_guarded("/srv/rows", ("/srv/rows", "/srv/new"), options=["--dry-run"])
        self.replace("/srv/rows", "/srv/new")
        self.deploy("--only", "site")
        self.replace("/srv/new", "/srv/rows")
        self.deploy()

    def test_a_new_path_without_a_container(self):
        self.write(self.path("ops1").with_name("volumes"), "db rows /srv/rows\ndb rows /srv/abandoned\n")
        self.deploy("--dry-run")
        self.write(self.path("ops1").with_name("volumes"), "db rows /srv/rows\n")
        self.assert_guarded("/srv/rows", ("/srv/rows", "/srv/new"))
        self.deploy()

    def test_the_record_of_the_playbook(self):
        """It has no sources, and a host that only `data` names is no source of a move."""
        document = {**json.loads(self.old.partition("\n")[2]), "versions": [], "placements": []}
        for name in ADDRESSES:
            self.path(name).write_text(with_digest(json.dumps(document)))
        self.assert_move_is_guarded()
        self.deploy("--only", "site")
        self.assertIn("db\tunconfirmed\t/data\tops1\t/srv/rows\trows\n", self.path("ops2").read_text())


if __name__ == "__main__":
    main()
