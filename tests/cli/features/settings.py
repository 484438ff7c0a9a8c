"""Tests how `settings` become environment variables. The real servers read them in the tests integration/stdlib and
integration/registry."""
import json

from herdc import Case, main

SIZE = "memory = 1GiB, cpus = 1"
STACK = f"""\
secret token {{ from_env = "TOKEN" }}
service zookeeper from std.zookeeper.server {{ on = ops, {SIZE} }}
service master from std.mesos.master {{ on = ops, {SIZE}, zookeeper = zookeeper }}
service marathon from std.marathon.server {{ on = ops, {SIZE}, zookeeper = zookeeper, masters = master }}
app chronos from std.chronos.app {{ {SIZE}, zookeeper = zookeeper, masters = master }}
service registry from std.registry.server {{ on = "ops1", {SIZE} }}
service db from std.postgres.server {{ on = "ops1", {SIZE}, password = token }}
image own {{ base = std.postgres.image }}
service maps {{ image = own, on = "ops2", {SIZE} }}
allow HERD4142 because "a test"
allow HERD4158 because "a test"
"""
CHRONOS = f"""\
secret token {{ from_env = "TOKEN" }}
service zookeeper from std.zookeeper.server {{ on = ops, {SIZE} }}
service master from std.mesos.master {{ on = ops, {SIZE}, zookeeper = zookeeper }}
service marathon from std.marathon.server {{ on = ops, {SIZE}, zookeeper = zookeeper, masters = master }}
slaves cattle {{ hosts = "cow1", address = "10.0.1.1", masters = master }}
app chronos from std.chronos.app {{ FIELDS {SIZE}, zookeeper = zookeeper, masters = master, api_login = login }}
secret login {{ from_env = "LOGIN" }}
allow HERD4142 because "the test keeps no data"
allow HERD4237 because "a test"
"""


class Settings(Case):
    def build(self, **settings):
        changes = "".join(f"change {name} {{ settings {{ {entries} }} }}\n" for name, entries in settings.items())
        self.lock_stack()
        self.cluster(more=f"{STACK}environment test {{\n{changes}}}\n")
        return self.herdc("build", "--env", "test")

    def generated(self, path):
        return (self.directory / "generated/demo-test" / path).read_text()

    def test_every_server(self):
        result = self.build(zookeeper='"4lw.commands.whitelist" = "ruok", "ssl.alias" = host.name',
                            master='offer_timeout = "5mins"', marathon='framework_name = "apps"',
                            chronos='mesos_role = "batch"', registry='"log.level" = "warn", "http.secret" = token',
                            db="max_connections = 20", maps="jit = false")
        self.assert_code(result, 0)
        self.assertNotIn("HERD4112", result.err)
        for service, text in (("zookeeper", "--env=SETTING_4lw.commands.whitelist=ruok\n"),
                              ("zookeeper", '--env=SETTING_ssl.alias="$env_2"\n'), ("zookeeper", "env_2=ops2"),
                              ("master", "--env=MESOS_OFFER_TIMEOUT=5mins\n"),
                              ("marathon", "--env=MARATHON_FRAMEWORK_NAME=apps\n"),
                              ("registry", "--env=REGISTRY_LOG_LEVEL=warn\n"),
                              ("registry", "REGISTRY_HTTP_SECRET=token"), ("db", "--env=SETTING_max_connections=20\n"),
                              ("maps", "--env=SETTING_jit=false\n")):
            self.assertIn(text, self.generated(f"core/{service}.sh"))
        self.assertEqual(json.loads(self.generated("marathon/chronos.json"))["env"]["SETTING_mesos_role"], "batch")

    def test_errors(self):
        for service, entry, code in (
                ("zookeeper", 'dataDir = "/tmp"', "HERD3048"), ("master", "quorum = 1", "HERD3048"),
                ("marathon", "http_port = 80", "HERD3048"), ("chronos", "http_port = 80", "HERD3048"),
                ("registry", '"storage.s3.bucket" = "images"', "HERD3048"), ("db", "PORT = 5433", "HERD3048"),
                ("zookeeper", '"ssl.keyStore.password" = "hunter2xyz"', "HERD4116"),
                ("db", 'archive_command = "PGPASSWORD=hunter2xyz upload %p"', "HERD4116")):
            with self.subTest(entry):
                result = self.build(**{service: entry})
                self.assertEqual(result.err.count("error["), 1, result.err)
                self.assertIn(f"error[{code}]", result.err)

    def test_no_password_of_chronos_becomes_an_argument(self):
        password = "mail_password = token"
        for settings, variables, errors in (
                (f'{password}, mail_from = "The Cron"', "", 1),
                (f'{password}, mesos_role = ""', "", 1),
                (rf'{password}, user = "a\tb"', "", 1),
                (password, 'CHRONOS_CLUSTER_NAME = "two words"', 1),
                ("", "CHRONOS_JAVA_OPTIONS = token", 1),
                (f'{password}, mail_from = "cron@example.com", mail_ssl = true', "", 0),
                ('ssl_keystore_password = token, mail_from = "The Cron"', "", 0),
                (password, 'CHRONOS_CLUSTER_NAME = "", CHRONOS_JAVA_OPTIONS = "-Xss1m -Xms1g"', 0)):
            with self.subTest(settings=settings, variables=variables):
                fields = f"settings {{ {settings} }}, env {{ {variables} }},"
                result = self.check_chronos(fields)
                self.assertEqual((result.code, result.err.count("error[HERD3043]")), (errors, errors), result)
        allowed = 'env { CHRONOS_JAVA_OPTIONS = token }, allow HERD3043 because "a test",'
        self.assert_code(self.check_chronos(allowed), 0)

    def test_an_earlier_source_with_an_exposed_password_still_compiles(self):
        """The baseline of a plan is compiled like the source of a rollback."""
        for fields in 'settings { mail_password = token, mail_from = "The Cron" },', \
                      "env { CHRONOS_JAVA_OPTIONS = token },":
            with self.subTest(fields):
                self.assertIn("error[HERD3043]", self.check_chronos(fields).err)
                for name in "cluster.herd", "herd.lock":
                    self.write("earlier/" + name, (self.directory / name).read_text())
                self.check_chronos("")
                result = self.herdc("plan", "--from", "earlier")
                self.assert_code(result, 0)
                self.assertIn("-> none", result.out)

    def check_chronos(self, fields):
        self.lock_stack()
        self.cluster(more=CHRONOS.replace("FIELDS", fields))
        return self.herdc("check")

    def test_third_party_image(self):
        image = (
            'image own { base = "debian:bookworm-20260824-slim", settings_env { prefix = "GF_", names = "upper" } }\n')
        job = ('job once {{ image = {}, on = "ops1", memory = 1GiB, cpus = 1, '
               'settings {{ "server.root_url" = "/" }} }}\n')
        self.cluster(more=job.format('"debian:bookworm-20260824-slim"'))
        self.assert_one(self.herdc("build"), "HERD3049")
        self.cluster(more=image + job.format("own"))
        self.assert_code(self.herdc("build"), 0)
        script, = (self.directory / "generated").rglob("once.sh")
        self.assertIn("--env=GF_SERVER_ROOT_URL=/\n", script.read_text())

    def test_fatal_settings(self):
        for service, entry, hint in (
                ("master", 'offer_timeuot = "5mins"', "did you mean `MESOS_OFFER_TIMEOUT`?"),
                ("chronos", 'mesos_rolle = "x"', "did you mean `SETTING_mesos_role`?"),
                ("marathon", 'framework_nmae = "x"', "did you mean `MARATHON_FRAMEWORK_NAME`?"),
                ("marathon", 'deprecated_features = "bogus"', "the value must match"),
                ("marathon", 'plugin_conf = "/etc/plugins.json"', "set `MARATHON_PLUGIN_DIR` too")):
            with self.subTest(entry):
                result = self.build(**{service: entry})
                self.assert_code(result, 1)
                self.assertIn("HERD4159", result.err)
                self.assertIn(hint, result.err)


main()
