"""Tests the checks that depend on the volumes, the user and the `init_env` of a third-party image."""
import json

from herdc import main
from plan.changes import Plan

DIGEST = "sha256:" + "4" * 64
SOURCE = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
allow HERD4101 because "a test"
base pg { repository = "docker.io/library/postgres", tag = "15", init_env = ["POSTGRES_USER"] }
volume data { host_path = "/srv/db" }
service db {
  image = pg, on = ops, memory = 1GiB, cpus = 1
  env { POSTGRES_USER = "app", OTHER = "a" }
  mounts { "/var/lib/postgresql/data" = data }
}
"""


class Settings(Plan):
    def source(self):
        self.record({"settings": {"volumes": ["/var/lib/postgresql/data/"], "user": "472"}})
        return SOURCE

    def record(self, row):
        self.write("herd.lock", json.dumps({
            "version": 2, "bases": {"docker.io/library/postgres:15": DIGEST},
            "verdicts": {f"docker.io/library/postgres@{DIGEST}": {"linux/amd64": {"verdict": "dockerfile", **row}}}}))

    def test_a_volume_needs_its_own_mount(self):
        self.assertNotIn("HERD4142", self.herdc("check").err)
        self.edit(("/var/lib/postgresql/data", "/var/lib/postgresql"))
        self.assertIn("`db` mounts no volume for its data in `/var/lib/postgresql/data`", self.herdc("check").err)

    def test_an_image_inherits_the_volumes(self):
        self.write("Dockerfile", "FROM pg\n")
        self.edit(("image = pg", "image = own"), ("/var/lib/postgresql/data", "/other"),
                  ("volume data", 'image own { dockerfile = "Dockerfile" }\nvolume data'))
        self.assertIn("error[HERD4142]", self.herdc("check").err)

    def test_the_user_owns_a_new_directory(self):
        self.assertIn("directory /srv/db 472:0 0750", (self.directory / "generated/demo/core/db.sh").read_text())

    def test_the_health_check_of_the_image_is_known(self):
        self.record({"settings": {"health": ["CMD", "pg_isready"]}})
        self.edit(("volume data", 'service other { image = pg, on = ops, memory = 1GiB, cpus = 1 }\nvolume data'))
        self.assertIn("pg_isready", self.herdc("plan").out)

    def test_a_named_volume_is_guarded(self):
        self.edit(('host_path = "/srv/db"', ""))
        self.assert_one(self.herdc("plan"), "HERD7036")

    def test_HERD4147_a_lock_without_settings(self):
        self.record({})
        result = self.herdc("build", "--locked")
        self.assert_code(result, 0)
        self.assertEqual(result.err.count("warning[HERD4147]"), 1, str(result))

    def test_HERD7053_a_variable_of_the_initialization(self):
        self.edit(('"a"', '"b"'))
        self.assert_code(self.herdc("plan"), 0)
        self.edit(('"app"', '"shop"'))
        self.assert_one(self.herdc("plan"), "HERD7053")


class BackupKey(Plan):
    def source(self):
        return """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
secret key for name in ["db", "s3", "first", "second"] { from_env = upper(name) }
volume data for name in ["db", "files"] { host_path = "/srv/\\(name)" }
group to for name in ["db", "files"] from std.backup.destination {
  url = "s3://s3.example.com/\\(name)", credentials = key["s3"], key = key["first"]
}
service db from std.postgres.server {
  on = ops, memory = 1GiB, cpus = 1, password = key["db"], backup = to["db"], mounts { "/data" = data["db"] }
}
job copy from std.backup.files { on = ops, source = data["files"], to = to["files"] }
"""

    def test_HERD7053_another_key_is_reported_once_for_each_destination(self):
        self.edit(('key["first"]', 'key["second"]'), ('(name)", credentials', '(name)/", credentials'))
        result = self.herdc("plan")
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("error[HERD7053]"), 2, str(result))

    def test_a_new_destination_can_have_another_key(self):
        self.edit(('key["first"]', 'key["second"], folder = "new"'))
        self.assert_code(self.herdc("plan"), 0)


if __name__ == "__main__":
    main()
