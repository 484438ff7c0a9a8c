"""Tests that the hook, `herdc deploy` and the playbook keep a service from leaving its local backups behind."""
import re

from deploy.ledger_ways import BACKUPS
from fake_hosts import History
from fake_playbook import Playbook, report
from herdc import main

FILES = """\
volume uploads { host_path = "/srv/uploads" }
service web { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, args = ["web"], mounts { "/files" = uploads } }
job copy from std.backup.files { of = web, source = uploads, to = backups }
"""
DUMP = """\
volume tables { host_path = "/srv/tables" }
service own { image = std.postgres.image, on = "ops1", memory = 1GiB, cpus = 1, env { PG_PASSWORD = key }
  mounts { "/data" = tables } }
job dump from std.backup.dump { of = own, to = backups }
"""
NEW_HOST = ('on = "ops1"', 'on = "ops2"')
MOUNT = {"kind": "mount", "resource": "db-backups", "service": "db", "target": "/backups",
         "storage": "/srv/backups/db", "is_writable": True}
FILLED = {"kind": "container", "resource": "db", "service": "db", "transient": ["db-backups"]}


def previous(action, directory="rows"):
    path = f"/srv/{directory}"
    return f'"{path}"', f'"{path}", previous {{ at = ["ops1:{path}"], data = "{action}" }}'


class LocalBackups(History):
    def start(self, declarations=BACKUPS):
        self.variables["BACKUP_KEY"] = "a key"
        self.source(more=declarations)
        self.git("init", "--quiet")
        self.run_command("build", "--quiet")
        self.commit("first")

    def hook(self, *edits):
        """Returns its error, or None."""
        for old, new in edits:
            self.replace(old, new)
        self.run_command("build", "--quiet")
        self.git("add", "--all")
        result = self.herdc("check", "--staged", **self.variables)
        return result.err if result.code else None

    def deployments(self, *reports):
        """Returns the errors of `herdc deploy` and of the playbook, if ops1 has these further reports."""
        self.answer("probe", *reports)
        result = self.herdc("deploy", "--dry-run", "--prune", **self.variables)
        playbook = Playbook(self)
        playbook.state.examined["ops1"].reports += [report(**members) for members in reports]
        return result.err if result.code else None, playbook.check() or None

    def test_data_that_is_copied_by_hand(self):
        self.start()
        self.deploy()
        error = self.hook(NEW_HOST, previous("leave"))
        self.assertIn("`db` will start with no backups on ops2, and its data remains in `/srv/backups/db` on ops1",
                      error or "accepted")
        line = 'previous { at = ["ops1:/srv/backups/db"], data = "leave" }'
        for refusal in self.deployments(MOUNT, FILLED):
            self.assertIn("db would run on ops2 without its backups", refusal or "accepted")
            self.assertIn(line, refusal)
        self.assertEqual(self.deployments(MOUNT), (None, None), "a directory without files")
        self.answer("probe", MOUNT, FILLED)
        self.deploy("--dry-run", "--prune", "--allow-data-change=db-backups")

        advice = re.search(r"add `(change backups .*?)` to `db`", " ".join(error.split()))[1]
        self.assertIsNone(self.hook(("backup = backups", f"backup = backups, {advice}")))
        self.assertEqual(self.deployments(MOUNT, FILLED), (None, None))

    def test_new_destination(self):
        self.start()
        self.deploy()
        self.assertIsNone(self.hook(("/srv/backups", "/srv/safe")))
        self.assertEqual(self.deployments(MOUNT, FILLED), (None, None))
        self.assertIsNone(self.hook(NEW_HOST, previous("leave")))
        self.assertEqual(self.deployments(MOUNT, FILLED), (None, None))

    def test_each_kind_of_backup_follows_only_a_move(self):
        self.start(BACKUPS + FILES + DUMP)
        volumes = "rows", "uploads", "tables"
        self.assertNotIn("no backups", self.hook(NEW_HOST))
        self.assertIsNone(self.hook(*(previous("move", volume) for volume in volumes)))
        for old, new in ("move", "restore"), ("restore", "leave"):
            error = self.hook((f'"{old}"', f'"{new}"'))
            refused = re.findall(r"`(\w+)` will start with no backups", error or "")
            self.assertEqual(sorted(refused), ["copy", "db", "dump"], new)

    def test_renamed_host(self):
        self.start(BACKUPS.replace("ops1", "edge1.example.org"))
        self.assertIsNone(self.hook(("edge1.example.org", "edge2.example.org")))


if __name__ == "__main__":
    main()
