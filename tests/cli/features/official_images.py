"""Tests that the facts in stdlib/official_images.yaml apply to each way of naming an image, and can be overridden."""
import json

from herdc import main
from plan.changes import Plan

DIGEST = "sha256:" + "4" * 64
PASSWORDS = {"postgres": "POSTGRES_PASSWORD", "mysql": "MYSQL_ROOT_PASSWORD_FILE", "mariadb": "MYSQL_PASSWORD",
             "mongo": "MONGO_INITDB_ROOT_PASSWORD"}
MIRROR = "mirror.gcr.io/library/postgres"
REPOSITORIES = [*(f"docker.io/library/{name}" for name in [*PASSWORDS, "redis"]), "docker.io/valkey/valkey", MIRROR,
                "docker.io/acme/postgres"]
TAGS = ["17", "17.2-alpine", "18"]
MOUNT = 'mounts { "/data" = data }'
BASE = 'base own { repository = "docker.io/library/postgres", tag = "17", FIELDS }'


class OfficialImages(Plan):
    def source(self):
        lock = json.loads((self.directory / "herd.lock").read_text())
        for repository in REPOSITORIES:
            lock["bases"].update({f"{repository}:{tag}": DIGEST for tag in TAGS})
            lock.setdefault("verdicts", {})[f"{repository}@{DIGEST}"] = {
                "linux/amd64": {"verdict": "dockerfile", "settings": {}}}
        self.write("herd.lock", json.dumps(lock))
        self.write("db/Dockerfile", "FROM redis:17 AS other\nFROM postgres:17 AS first\nFROM first\n")
        return self.declare('"postgres:17"')

    def declare(self, image, fields=MOUNT, more="", on='"ops1"'):
        """Writes a project with the service `db`, and returns its source."""
        source = f"""\
cluster demo {{ trusted_publishers = ["docker.io/valkey", "docker.io/acme", "mirror.gcr.io/library"] }}
machines ops {{ hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }}
volume data {{ host_path = "/srv/db" }}
secret key {{ from_env = "KEY" }}
service db {{ image = {image}, on = {on}, memory = 1GiB, cpus = 1, {fields} }}
{more}
"""
        self.write("cluster.herd", source)
        return source

    def findings(self, *arguments, **fields):
        self.declare(*arguments, **fields)
        return self.herdc("check").err

    def plan(self, before, after):
        """Returns the plan between two lists of arguments for `declare`."""
        self.declare(*before)
        self.git("commit", "--quiet", "--all", "--allow-empty", "--message=before")
        self.declare(*after)
        return self.herdc("plan")

    def password_plan(self, image, variable="POSTGRES_PASSWORD", more=""):
        return self.plan(*((image, f'{MOUNT}, env {{ {variable} = "{value}" }}', more) for value in ["/a", "/b"]))

    def assert_refused(self, result):
        self.assert_code(result, 1)
        self.assertEqual((result.err.count("error["), result.err.count("error[HERD7053]")), (1, 1), str(result))

    def test_each_password_is_guarded(self):
        for name, variable in PASSWORDS.items():
            with self.subTest(name):
                result = self.password_plan(f'"{name}:17"', variable)
                self.assert_refused(result)
                self.assertIn("herdc exec db --", " ".join(result.err.split()))

    def test_each_way_to_name_the_image(self):
        for image, more in [(f'"{MIRROR}:17"', ""), (f'"postgres@{DIGEST}"', ""), ("own", BASE.replace("FIELDS", "")),
                            ("own", 'image own { base = "postgres:17" }'),
                            ("own", 'image own { dockerfile = "db/Dockerfile" }')]:
            with self.subTest(image + more):
                self.assert_refused(self.password_plan(image, more=more))
                self.assertIn("warning[HERD4211]", self.herdc("check").err)

    def test_other_images_and_declarations_of_the_user(self):
        for image, more in [('"acme/postgres:17"', ""), ("own", BASE.replace("FIELDS", "init_env = []")),
                            ("own", 'image own { base = "postgres:17", database = false }')]:
            with self.subTest(image + more):
                self.assert_code(self.password_plan(image, more=more), 0)

    def test_a_derived_image_is_recognized_by_its_variables_and_its_data(self):
        postgres = 'env { POSTGRES_PASSWORD = key }'
        for target, env, command in [("/var/lib/postgresql/data", postgres, "psql"),
                                     ("/var/lib/postgresql", 'env { POSTGRES_PASSWORD_FILE = "/a" }', "psql"),
                                     ("/data", 'env { POSTGRES_USER = "a", PGDATA = "/data/pg" }', "psql"),
                                     ("/var/lib/mysql", "env { MYSQL_ROOT_PASSWORD = key }", "mysql -u"),
                                     ("/var/lib/mysql", "env { MARIADB_ROOT_PASSWORD = key }", "mariadb -u"),
                                     ("/data/db", 'env { MONGO_INITDB_DATABASE = "a" }', "mongosh")]:
            with self.subTest(target + env):
                fields = f'mounts {{ "{target}" = data }}, {env}'
                self.assertIn("error[HERD4108]", self.findings('"acme/postgres:17"', fields, on="ops"))
                self.assertIn("warning[HERD4211]", self.findings('"acme/postgres:17"', fields))
                self.assert_code(self.herdc("build"), 0)
                script = next(self.directory.glob("generated/*/core/db.sh")).read_text()
                self.assertRegex(script, f"(?s)(?=.*data_versions)(?=.*password_change=.{command})")

    def test_any_sign_of_a_database_prevents_shared_volumes(self):
        shared = "upgrade { share_volumes = true }, "
        for image, fields in [('"acme/postgres:17"', 'mounts { "/var/lib/postgresql/data" = data }'),
                              ('"acme/postgres:17"', 'mounts { "/data/db" = data }'), ('"redis:17"', "")]:
            self.assertIn("error[HERD4220]", self.findings(image, shared + fields))
        self.assertNotIn("error", self.findings('"acme/postgres:17"', shared + MOUNT))

        lock = json.loads((self.directory / "herd.lock").read_text())
        lock["verdicts"][f"docker.io/acme/postgres@{DIGEST}"]["linux/amd64"]["settings"] = {"volumes": ["/data/db"]}
        self.write("herd.lock", json.dumps(lock))
        self.assertIn("error[HERD4220]", self.findings('"acme/postgres:17"', shared + MOUNT))

    def test_a_client_of_a_database_is_none(self):
        for fields in [f'{MOUNT}, env {{ POSTGRES_PASSWORD = key }}', 'mounts { "/var/lib/postgresql" = data }',
                       'mounts { "/var/lib/mysql" = { volume = data, read_only = true } }, env { MYSQL_USER = "a" }']:
            with self.subTest(fields):
                self.assertNotRegex(self.findings('"acme/postgres:17"', fields), "HERD4211|error")

    def test_a_password_can_move_into_a_secret(self):
        versions = (('"postgres:17"', f"{MOUNT}, env {{ POSTGRES_PASSWORD = {value} }}") for value in ['"/a"', "key"])
        self.assert_code(self.plan(*versions), 0)

    def test_a_tag_with_another_major_version(self):
        self.assert_refused(self.plan(['"postgres:17.2-alpine"'], ['"postgres:18"']))
        self.assert_code(self.plan(['"postgres:17"'], ['"postgres:17.2-alpine"']), 0)  # the host decides

    def test_one_writer_unless_there_are_replicas(self):
        self.assertIn("error[HERD4108]", self.findings('"mongo:17"', on="ops"))
        for fields in 'args = ["--replSet", "rs0"]', 'replication = "replicated"':
            self.assertNotIn("error", self.findings('"mongo:17"', f"{MOUNT}, {fields}", on="ops"))

    def test_a_cache_is_no_database(self):
        for image in '"redis:17"', '"valkey/valkey:17"':
            self.assertIn("HERD4211", self.findings(image))
            for fields in "", 'mounts { "/etc/redis" = { volume = data, read_only = true } }':
                self.assertNotRegex(self.findings(image, fields, on="ops"), "HERD4211|HERD4108|error")

    def test_a_dump_is_a_backup(self):
        backup = """group disk from std.backup.destination { url = "/srv/backups", key = key }
                    job db-backup from std.backup.dump { of = db, to = disk }"""
        self.assertNotIn("HERD", self.findings('"postgres:17"', more=backup))

    def test_only_the_files_of_a_log_may_be_copied(self):
        backup = """group disk from std.backup.destination { url = "/srv/backups", key = key }
                    job copy from std.backup.files { of = db, source = data, to = disk }"""
        for image, fields in [('"mysql:17"', 'mounts { "/var/lib/mysql" = data }'),
                              ('"postgres:17"', MOUNT + ', env { PGDATA = "/data/pg" }')]:
            self.assertIn("HERD4224", self.findings(image, fields, more=backup))
        self.assertNotIn("error", self.findings('"redis:17"', more=backup))


if __name__ == "__main__":
    main()
