"""`herdc check --fix` applies a fix only if the meaning cannot change. Guesses remain suggestions."""
import json

from herdc import CLUSTER, Case, main

APP = 'app worker {{\n  cmd = "true"\n  cpus = 1\n  {}\n}}\n'
SIZED = APP.replace("{}", "memory = 64MiB\n  {}")

# Each of these has a suggested fix that could change the meaning.
GUESSES = [
    'task migrate { cmd = "./migrate", cpus = 1, memory = 64MiB }\n',
    'container db { image = debian, on = ops, cpus = 1, memory = 64MiB }\n',
    'service db { image = debian, cpus = 1, memory = 64MiB, instances = 2, cmd = "true" }\n',
    APP.format("memory = 64MB"),
    APP.format('memory = "2g"'),
    APP.format("mem = 64MiB"),
    SIZED.format('pid = "host"'),
    SIZED.format("instances = 7 // 2"),
    SIZED.format("instances == 2"),
    SIZED.format("instances => 2"),
    SIZED.format("instances = 1,5"),
    SIZED.format('env { A = "\\$HOME" }'),
    SIZED.format('env { A = "\\d" }'),
    SIZED.format('env { A = "${cluster.domain}" }'),
    SIZED.format('env { A = join(["--name=" "x"], " ") }'),
    SIZED.format('env { A = join(["a",, "b"], " ") }'),
    SIZED.format('env { A = "echo "a && b" done" }'),
    SIZED.format("env { A = !true == false }"),
    SIZED.format('after = "workers"') + 'app workers { cmd = "true", cpus = 1, memory = 64MiB }\n',
    SIZED.format("after = [reader]") + 'app leader { cmd = "true", cpus = 1, memory = 64MiB }\n',
]

REWRITES = [
    ("instances: 2", "instances = 2"),
    ("instances 2", "instances = 2"),
    ('instances = "2"', "instances = 2"),
    ("instacnes = 2", "instances = 2"),
    ("stopTimeout = 30sec", "stop_timeout = 30s"),
    ("disk = 2 Gi", "disk = 2GiB"),
    ("env { A = 'x' }", 'env { A = "x" }'),
    ("env { A = true && false }", "env { A = true and false }"),
    ("// a comment", "# a comment"),
]


class SafeFixes(Case):
    def fixed(self, source):
        """Returns `source` after `--fix`."""
        self.cluster(more=source)
        self.assert_ran(self.herdc("check", "--fix"))
        return (self.directory / "cluster.herd").read_text().removeprefix(CLUSTER.replace("ON", "ops"))

    def test_a_cron_job_does_not_become_another_kind(self):
        source = 'cronjob backup { cmd = "./backup", cpus = 1, memory = 64MiB }\n'
        self.assertEqual(self.fixed(source), source)
        self.assertIn("use a `job` with a `schedule`", self.herdc("check").err)

    def test_guesses_are_only_suggested(self):
        for source in GUESSES:
            with self.subTest(source):
                self.assertEqual(self.fixed(source), source)
                findings = json.loads(self.herdc("check", "--format=json").out)["findings"]
                self.assertEqual({fix["safe"] for finding in findings for fix in finding["fixes"]}, {False})

    def test_notation_is_rewritten(self):
        for before, after in REWRITES:
            with self.subTest(before):
                self.assertEqual(self.fixed(SIZED.format(before)), SIZED.format(after))
                self.assert_code(self.herdc("check"), 0)


main()
