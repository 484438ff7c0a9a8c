"""Tests that the hook, `herdc deploy` and the playbook give the same verdict on an edit, whichever way made the last
deployment, and that the two ways of deploying write the same record.
"""
import shutil

from fake_hosts import History
from fake_playbook import HOSTS, Playbook
from herdc import main

SMALL = "image = debian, memory = 64MiB, cpus = 0.1"

DATABASE = f"""\
volume rows {{ host_path = "/srv/rows" }}
service db {{ {SMALL}, on = "ops1", mounts {{ "/data" = rows }} }}
"""
LEAVE_ROWS = '"/srv/rows", previous { at = ["ops1:/srv/rows"], data = "leave" }'
INITIALIZED = """\
base store { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim", init_env = ["OWNER"] }
""" + DATABASE.replace("image = debian", 'image = store, env { OWNER = "app" }')
REPLICAS = DATABASE.replace('on = "ops1"', 'on = ["ops1", "ops2"], replication = "replicated"')
ENSEMBLE = f"""\
volume state {{ host_path = "/srv/zookeeper" }}
service zookeeper {{
  {SMALL}, on = ["ops1", "ops2", "edge1.example.org"]
  env {{ ZK_SERVER_ID = host.ordinal }}
  ensemble {{ id_env = "ZK_SERVER_ID", data_dir = "/data" }}
  mounts {{ "/data" = state }}
}}
"""
APP = f"""\
service nomad {{ {SMALL}, on = "ops1", provides = "nomad", ports {{ http = 4646, rpc = 4647 }} }}
volume files {{ host_path = "/srv/files", shared = true }}
app shop {{ {SMALL}, on = nomad, mounts {{ "/files" = files }} }}
"""
BACKUPS = """\
secret key { from_env = "BACKUP_KEY" }
group backups from std.backup.destination { url = "/srv/backups", key = key }
volume rows { host_path = "/srv/rows" }
service db from std.postgres.server {
  on = "ops1", memory = 1GiB, cpus = 1, password = key, backup = backups
  mounts { "/data" = rows }
}
"""


class Ways(History):
    def setUp(self):
        super().setUp()
        self.variables["BACKUP_KEY"] = "a key"

    def edit(self, *edits):
        for old, new in edits:
            self.replace(old, new)
        self.run_command("build", "--quiet")

    def use_hosts(self, name):
        """Each history has its own copy of the fake hosts."""
        (self.state / name).mkdir(exist_ok=True)
        (self.state / "hosts").unlink(missing_ok=True)
        (self.state / "hosts").symlink_to(name)
        if "app shop" in (self.directory / "cluster.herd").read_text():
            self.answer("probe", {"kind": "launcher", "resource": "nomad"},
                        {"kind": "app", "resource": "shop", "scheduler": "nomad", "health": "healthy"})

    def records(self):
        """Leaves out the serial."""
        texts = [(self.state / "hosts" / address / "record").read_text() for address in HOSTS.values()]
        return [text.splitlines()[1:] for text in texts]

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--quiet", "--allow-empty", "--message=edit")

    def apply(self):
        """Commits the source, and deploys it to the hosts `herdc` and `playbook`, each in that way."""
        self.commit()
        self.use_hosts("herdc")
        self.deploy("--prune")
        expected = self.records()
        self.use_hosts("playbook")
        self.assertEqual(Playbook(self).run(), "")
        self.assertEqual(self.records(), expected)

    def start(self, declarations, *steps):
        """Deploys the declarations, and then each list of edits.

        The hosts `both` are those of herdc after a harmless run of the playbook.
        """
        self.source(more=declarations)
        self.git("init", "--quiet")
        self.edit()
        self.apply()
        for edits in steps:
            self.edit(*edits)
            self.apply()
        shutil.copytree(self.state / "herdc", self.state / "both")
        self.use_hosts("both")
        self.edit(('"infinity"', '"1000"'))
        self.commit()
        self.assertEqual(Playbook(self).run(), "")

    def verdicts(self, *edits):
        """Returns the error of each way, or None if it accepts the edits."""
        self.edit(*edits)
        self.git("add", "--all")
        hook = self.herdc("check", "--staged", **self.variables)
        errors = {"hook": hook.err if hook.code else None}
        self.commit()
        for history in "herdc", "playbook", "both":
            self.use_hosts(history)
            errors[f"playbook after {history}"] = Playbook(self).check() or None
            result = self.herdc("deploy", "--dry-run", "--prune", **self.variables)
            errors[f"herdc after {history}"] = result.err if result.code else None
        return errors

    def assert_conflict(self, code, refusal, *edits):
        """`code` is the error of herdc, and `refusal` is a part of that of the playbook."""
        for way, error in self.verdicts(*edits).items():
            self.assertIn(refusal if way.startswith("playbook") else code, error or "accepted", way)

    def assert_harmless(self, *edits):
        self.assertEqual({way: error for way, error in self.verdicts(*edits).items() if error}, {})
        self.apply()


class Edits(Ways):
    def test_new_path(self):
        self.start(DATABASE)
        self.assert_conflict("HERD7036", 'add `previous { at = ["ops1:/srv/rows"], data = "move" }` to the volume rows',
                             ("/srv/rows", "/srv/new"))

    def test_new_path_of_a_member(self):
        self.start(ENSEMBLE)
        self.assert_conflict("stop the service and copy it yourself", "/srv/zookeeper", ("/srv/zookeeper", "/srv/new"))

    def test_new_path_is_in_use(self):
        self.start(DATABASE + DATABASE.replace("rows", "logs").replace("service db", "service log"))
        self.assert_conflict("choose another place than `/srv/logs`", "/srv/rows", ("/srv/logs", "/srv/new"),
                             ("/srv/rows", "/srv/logs"))

    def test_new_host(self):
        self.start(DATABASE)
        self.assert_conflict("HERD7036", "which is in /srv/rows on ops1", ('on = "ops1"', 'on = "ops2"'))

    def test_dropped_mount(self):
        self.start(DATABASE)
        self.assert_conflict("HERD7036", 'data = "leave" }` to any volume', (', mounts { "/data" = rows }', ""))
        self.edit(('"/srv/rows"', LEAVE_ROWS))
        self.apply()

    def test_rename_and_move(self):
        self.start(DATABASE)
        self.assert_conflict("HERD7036", "store would run without", ("service db", "service store"),
                             ("volume rows", "volume table"), ("= rows", "= table"), ('on = "ops1"', 'on = "ops2"'))

    def test_id_of_a_member(self):
        self.start(ENSEMBLE)
        self.assert_conflict("HERD7030", "ZK_SERVER_ID of zookeeper on ops1 changes",
                             ("host.ordinal", "host.ordinal + 1"))

    def test_members(self):
        self.start(ENSEMBLE)
        self.assert_conflict("HERD703", "The members of zookeeper change", ('"ops1", "ops2", "edge1', '"edge1'))

    def test_init_variable(self):
        self.start(INITIALIZED)
        self.assert_conflict("HERD7053", 'OWNER of db changes from "app" to "shop"', ('"app"', '"shop"'))

    def test_storage_of_an_app(self):
        self.start(APP)
        self.assert_conflict("HERD7036", "shop would run without", ("/srv/files", "/srv/new"))

    def test_app_is_renamed_and_becomes_stateless(self):
        """Only its image, which is in the manifest, shows that the new app is the old one."""
        self.start(APP)
        self.assert_conflict("HERD7036", "files", ("app shop {", "app shop2 {"), (', mounts { "/files" = files }', ""))

    def test_stale_previous_line(self):
        self.start(DATABASE.replace('on = "ops1"', 'on = "ops2"').replace('"/srv/rows"', LEAVE_ROWS),
                   [('on = "ops2"', 'on = ["ops1", "ops2"], replication = "independent"')])
        self.assert_conflict("delete it", "earlier change; delete it", ('["ops1", "ops2"]', '"ops2"'))
        self.edit(('on = "ops2"', 'on = ["ops1", "ops2"]'), (LEAVE_ROWS, '"/srv/rows"'))
        self.apply()
        self.edit(('["ops1", "ops2"]', '"ops2"'), ('"/srv/rows"', LEAVE_ROWS))
        self.apply()

    def test_stale_previous_line_of_an_app(self):
        pinned = APP.replace(", shared = true", "").replace(
            "on = nomad", 'on = nomad, constraints = [["hostname", "CLUSTER", "cow1"]]')
        leave = '"/srv/files", previous { at = ["nomad:/srv/files"], data = "leave" }'
        self.start(pinned, [('"/srv/files"', leave), ("cow1", "cow2")])
        self.assert_conflict("delete it", "earlier change; delete it", ("cow2", "cow3"))

    def test_previous_line_survives_a_failed_launch(self):
        self.start(APP)
        self.edit((', mounts { "/files" = files }', ""),
                  ("shared = true", 'previous { at = ["nomad:/srv/files"], data = "leave" }'))
        self.commit()
        self.use_hosts("herdc")
        self.answer("probe")
        self.answer("launch", status=1)
        self.deploy(code=1)
        self.deploy("--dry-run")

    def test_data_is_left_behind(self):
        self.start(DATABASE)
        self.assert_harmless(('"/srv/rows"', '"/srv/new", previous { at = ["ops1:/srv/rows"], data = "leave" }'))

    def test_new_destination_for_backups(self):
        self.start(BACKUPS)
        self.assert_harmless(('"/srv/backups"', '"s3://s3.example.com/backups", credentials = key'))

    def test_volume_becomes_transient(self):
        self.start(DATABASE)
        self.assert_harmless(('"/srv/rows"', '"/srv/cache", transient = true'))

    def test_replica_is_replaced(self):
        self.start(REPLICAS)
        self.assert_harmless(('"ops2"]', '"edge1.example.org"]'))

    def test_service_is_removed(self):
        self.start(DATABASE)
        self.assert_harmless((DATABASE, ""))


if __name__ == "__main__":
    main()
