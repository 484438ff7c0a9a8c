"""Tests that a second environment disturbs neither the deployed project nor the recovery of one of its hosts."""
import json

from fake_hosts import History
from herdc import main

SOURCE = """\
secret token {}
volume rows {}
group backups from std.backup.destination { url = "s3://s3.example.com/bucket", key = token, credentials = token }
service db { image = debian, on = ops.hosts[0], memory = 64MiB, cpus = 0.1, args = ["db"], secrets = [token]
  env { FOLDER = backups.folder, ENVIRONMENT = environment.name }
  mounts { "/data" = rows }, replication = "single" }
"""
ENVIRONMENTS = """\
environment default {}
environment staging {
  change ops { hosts = "try[1..2]", address = "10.9.0.\\(host.number)" }
  change edge { hosts = "gate1", address = "10.9.1.1" }
}
"""


class Deployed(History):
    def setUp(self):
        super().setUp()
        self.variables["XDG_CONFIG_HOME"] = f"{self.state}/config"
        self.source(more=SOURCE)
        self.set_token()
        self.git("init")
        self.deploy()
        self.first = self.commit("first")
        self.source(more=SOURCE + ENVIRONMENTS)

    def set_token(self, *words):
        self.run_command("secret", "set", "token", *words, shell='echo hunter2 | "$@"')

    def test_the_default_environment_keeps_everything(self):
        self.set_token("--env=staging")
        self.assertEqual(self.run_command("build").err, "")
        self.assertEqual(self.git("status", "--short").split(),
                         ["M", "cluster.herd", "??", "generated/demo-staging/", "??", "herd.secrets.staging.yml"])
        default, staging = json.loads(self.run_command("plan", "--format=json").out)["clusters"]
        self.assertEqual((default["environment"], default["steps"]), ("default", []))
        self.assertNotEqual(staging["steps"], [])

        for words in [], ["--env=default"]:
            self.assertIn("No changes", self.deploy(*words).out)
            self.assertEqual(self.run_command("secret", "get", "token", *words).out, "hunter2")
            self.rollback("--to", self.first, *words)
            self.assert_no_change()
        self.deploy("--env=staging")
        self.assertEqual(set(self.hosts("probe")), {"gate1", "try1", "try2"})

    def test_a_conflict_also_stops_a_command_without_the_option(self):
        self.source(more=SOURCE + "environment default {}\nenvironment staging {}\n")
        self.assert_refused("environments `default` and `staging` conflict", "deploy", "--yes")

    def test_a_new_environment_on_the_same_hosts_is_no_rename(self):
        self.source(more=SOURCE + "environment default {}\nenvironment staging { remove site, remove db }\n")
        self.assertNotRegex(self.run_command("plan").err, "HERD70[345]")

    def test_its_name_is_empty_in_the_source(self):
        self.replace("ENVIRONMENT = environment.name", 'LIVE = environment.name == "default"')
        self.assertIn('`environment.name` is ""', self.run_command("check", code=1).err)
        self.replace('== "default"', '== ""')
        self.run_command("check")


class EarlierNames(History):
    """5edef2a67 treated `default` like any other environment. tests/upgrade takes the upgrade step."""

    def setUp(self):
        super().setUp()
        self.source(more=SOURCE + ENVIRONMENTS)
        self.git("init")
        self.run_command("build")
        self.commit("first")

    def assert_needs_the_step(self):
        self.git("add", "--all")
        before = self.git("status", "--short")
        for words in (["check"], ["check", "--staged"], ["build"], ["plan"], ["deploy", "--yes"],
                      ["secret", "generate", "token"]):
            result = self.herdc(*words, **self.variables)
            self.assertNotEqual(result.code, 0, words)
            self.assertIn("HERD2051", result.err, words)
            self.assertIn("`demo-default_rows`", result.err, words)
            self.assertNotIn("herdc secret generate", result.err, words)
        self.assertEqual((self.git("status", "--short"), self.calls()), (before, []))
        self.run_command("build", "--env=staging")

    def test_the_earlier_secrets_file(self):
        self.write("herd.secrets.default.yml", "herd_secrets:\n")
        self.assert_needs_the_step()

    def test_the_earlier_generated_directory(self):
        self.git("mv", "generated/demo", "generated/demo-default")
        self.assert_needs_the_step()

    def test_another_output_directory(self):
        self.write("out/demo-default/herd.manifest.json", "{}")
        self.assertIn("HERD2051", self.run_command("build", "--output=out", code=1).err)

    def test_a_cluster_with_the_earlier_name_is_no_reason(self):
        self.write("cluster.herd", "cluster demo {}\ncluster demo-default {}\nenvironment default {}\n")
        for _ in range(2):
            self.run_command("build", "--output=out")


class Retired(History):
    def retire(self, name, environments=ENVIRONMENTS):
        self.source(more=environments)
        self.replace('"ops[1..2]"', f'"ops[1..2]", retired = ["{name}"]')

    def test_the_host_of_another_environment(self):
        self.retire("ops2")
        for words in ["build"], ["build", "--env=staging"], ["deploy", "--yes", "--env=staging"]:
            self.assertNotIn("error", self.run_command(*words).err)

    def test_the_other_environment_may_still_have_errors(self):
        self.retire("ops2", ENVIRONMENTS.replace("default {}", 'default { change site { memory = "none" } }'))
        self.run_command("build", "--env=staging")

    def test_a_name_that_no_environment_has(self):
        self.retire("ops3")
        for words in ["check"], ["build", "--env=staging"], ["build", "--env=default"]:
            self.assertEqual(self.run_command(*words, code=1).err.count("unknown host `ops3`"), 1, words)
        self.assert_refused("unknown host `ops3`", "deploy", "--yes")

    def test_an_environment_retires_only_its_own_hosts(self):
        self.source(more=ENVIRONMENTS.replace("default {}", 'default { change ops { retired = ["try1"] } }'))
        self.assertIn("unknown host `try1`", self.run_command("check", code=1).err)

    def test_the_guide_to_a_dead_server(self):
        restored = 'volume rows { host_path = "/srv/rows", previous { at = ["ops1:/srv/rows"], data = "restore" } }'
        backup = "job copy from std.backup.files { on = db.hosts, source = rows, to = backups }\n"
        self.retire("ops1", SOURCE.replace("volume rows {}", restored) + backup + ENVIRONMENTS)
        self.run_command("build", "--env=staging")


main()
