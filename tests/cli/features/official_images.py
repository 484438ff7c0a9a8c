"""Tests that the facts in model/database_facts.cpp apply to each way of naming an image, and can be overridden."""
import json

from herdc import main
from plan.changes import Plan

DIGEST = "sha256:" + "4" * 64
PASSWORDS = {"postgres": "POSTGRES_PASSWORD", "mysql": "MYSQL_ROOT_PASSWORD_FILE", "mariadb": "MYSQL_PASSWORD",
             "mongo": "MONGO_INITDB_ROOT_PASSWORD"}
MIRROR = "mirror.gcr.io/library/postgres"
REPOSITORIES = [*(f"docker.io/library/{name}" for name in [*PASSWORDS, "redis"]), "docker.io/valkey/valkey", MIRROR,
                "docker.io/acme/postgres"]
TAGS = ["17", "17.2-alpine", "18", "17.2", "17.2.5", "17.4", "17-bookworm", "17.2-bookworm", "17-trixie",
        "17-alpine3.21", "17-alpine3.22"]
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

    def test_the_second_number_counts_except_for_postgresql(self):
        for name in "redis", "valkey/valkey", "mysql", "mariadb", "mongo":
            with self.subTest(name):
                for old, new in ("17.2", "17.4"), ("17", "18"):
                    result = self.plan([f'"{name}:{old}"'], [f'"{name}:{new}"'])
                    self.assert_refused(result)
                    self.assertRegex(result.err, f"(?s)can damage the existing data.*changes from {old} to {new}")
                for harmless in "17.2.5", "17":
                    self.assert_code(self.plan([f'"{name}:17.2"'], [f'"{name}:{harmless}"']), 0)
        self.assert_code(self.plan(['"postgres:17.2"'], ['"postgres:17.4"']), 0)

    def test_a_tag_with_another_base_system(self):
        for old, new in ("17-bookworm", "17-trixie"), ("17-alpine3.21", "17-alpine3.22"):
            self.assert_refused(self.plan([f'"postgres:{old}"'], [f'"postgres:{new}"']))
        self.assert_code(self.plan(['"postgres:17-bookworm"'], ['"postgres:17.2-bookworm"']), 0)

    def test_another_data_directory(self):
        pgdata = 'env { POSTGRES_USER = "a", PGDATA = "PATH" }'
        for image, target, setting, default in [
                ("postgres:17", "/var/lib/postgresql/data", pgdata, ""),
                ("postgres:18", "/var/lib/postgresql", pgdata, "/18/docker"),
                ("acme/postgres:17", "/var/lib/postgresql", pgdata, "/18/docker"),
                ("mysql:17", "/var/lib/mysql", 'args = ["--datadir=PATH"]', "/"),
                ("mariadb:17", "/var/lib/mysql", 'args = ["--datadir", "PATH"]', ""),
                ("mongo:17", "/data/db", 'args = ["--dbpath", "PATH"]', ""),
                ("redis:17", "/data", 'args = ["sh", "-c", "redis-server --dir PATH"]', ""),
                ("valkey/valkey:17", "/data", 'args = ["--dir", "PATH"]', "")]:
            def source(path):
                field = 'env { POSTGRES_USER = "a" }' if path is None else setting.replace("PATH", target + path)
                return f'"{image}"', f'mounts {{ "{target}" = data }}, {field}'

            with self.subTest(image):
                for old, new in (None, "/data"), ("/one", "/two"), ("/one", None):
                    result = self.plan(source(old), source(new))
                    self.assert_refused(result)
                    self.assertIn("abandons the existing data", result.err)
                for old, new in (None, default), ("/one", "/one/"):
                    self.assert_code(self.plan(source(old), source(new)), 0)

    def test_the_default_directory_of_another_version_is_no_default(self):
        for tag, target, path in ("17", "", "/17/docker"), ("18", "/data", "/data"):
            with self.subTest(tag):
                unset = f'mounts {{ "/var/lib/postgresql{target}" = data }}'
                moved = f'{unset}, env {{ PGDATA = "/var/lib/postgresql{path}" }}'
                result = self.plan([f'"postgres:{tag}"', moved], [f'"postgres:{tag}"', unset])
                self.assert_refused(result)
                self.assertIn("abandons the existing data", result.err)

    def test_a_data_directory_for_each_host(self):
        def source(path, hosts):
            fields = f'{MOUNT}, replication = "independent", env {{ PGDATA = "/data/{path}\\(host.name)" }}'
            return '"postgres:17"', fields, "", hosts

        self.assert_refused(self.plan(source("a", "ops"), source("b", "ops")))
        self.assert_code(self.plan(source("a", '"ops1"'), source("a", "ops")), 0)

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
