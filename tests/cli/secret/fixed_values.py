"""Tests that the hook and the plan refuse a new value of a stored secret on which existing data depends."""
from herdc import main
from secret.store import FILE, Project

SOURCE = """\
secret key for name in ["backup", "db", "owner", "seed"] { generate = true }
group backups from std.backup.destination { url = "/srv/backups", key = key["backup"] }
volume data for name in ["db", "store"] { host_path = "/srv/\\(name)" }
service db from std.postgres.server {
  on = "ops1", memory = 1GiB, cpus = 1, password = key["db"], backup = backups
  mounts { "/data" = data["db"] }
}
base once { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim", init_env = ["OWNER", "SEED_FILE"] }
service store {
  image = once, on = "ops1", memory = 64MiB, cpus = 0.1, args = ["store"], secrets = [key["seed"]]
  env { OWNER = key["owner"], SEED_FILE = "/run/secrets/key-seed" }
  mounts { "/data" = data["store"] }
}
"""


class FixedValues(Project):
    def setUp(self):
        super().setUp()
        self.source(more=SOURCE)
        for name in "backup", "db", "owner", "seed":
            self.set(f"key-{name}", "first")
        self.run_command("build", "--quiet")
        self.commit()

    def check(self, code):
        """Runs the plan and the hook, and returns their errors."""
        self.run_command("build", "--quiet")
        self.shell("git add -A")
        return [self.run_command(*words, code=code).err for words in (["plan"], ["check", "--staged"])]

    def assert_refused_once(self, variable):
        for error in self.check(1):
            self.assertEqual(error.count("error["), 1, error)
            self.assertIn(f"error[HERD7053]: changing `{variable}`", error)
            self.assertIn("this secret has another value", error)

    def test_key_of_the_backups(self):
        self.set("key-backup", "second")
        self.assert_refused_once("BACKUP_KEY_FILE")
        self.shell(f"git checkout HEAD -- {FILE}")
        self.check(0)

    def test_new_key_for_a_new_destination(self):
        self.set("key-backup", "second")
        self.replace("/srv/backups", "/srv/backups2")
        self.check(0)

    def test_harmless_changes_of_the_file(self):
        self.set("key-db", "second")
        self.set("key-backup", "first")
        self.secret("rekey")
        self.check(0)

    def test_new_value_with_a_new_key_of_the_file(self):
        self.set("key-backup", "second")
        self.secret("rekey")
        self.assert_refused_once("BACKUP_KEY_FILE")

    def test_values_that_only_initialization_reads(self):
        for secret, variable in ("key-owner", "OWNER"), ("key-seed", "SEED_FILE"):
            self.shell(f"git checkout HEAD -- {FILE}")
            self.set(secret, "second")
            self.assert_refused_once(variable)
        self.replace('args = ["store"]', 'args = ["store"], allow HERD7053 because "the data has it too"')
        self.check(0)


if __name__ == "__main__":
    main()
