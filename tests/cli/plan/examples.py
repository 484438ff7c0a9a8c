"""Tests `herdc plan` with edits to the examples in which the cause and the changed value are on different lines."""
import shutil

from herdc import ROOT, Case, main


class Examples(Case):
    def plan(self, example, *pairs, file="cluster.herd", env=None):
        for side in "before", "now":
            shutil.copytree(ROOT / "examples" / example, self.directory / side, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns("generated"))
        text = (self.directory / "now" / file).read_text()
        for old, new in pairs:
            self.assertIn(old, text)
            text = text.replace(old, new)
        self.write(f"now/{file}", text)
        return self.herdc("plan", "--from=./before", "--verbose", *(["--env", env] if env else []), "now/cluster.herd")

    def test_numbers_that_are_computed_in_another_way(self):
        plan = self.plan("factual", ("host.ordinal", "host.number"))
        self.assert_code(plan, 1)
        self.assertEqual(plan.err.count("error["), 1, str(plan))
        self.assertIn("error[HERD7030]", plan.err)

    def test_a_row_that_a_filter_leaves_out(self):
        plan = self.plan("apps", ("blog: { shape: web", "blog: { shape: wbe"), file="apps.yml", env="production")
        self.assertRegex(plan.out, r"remove +app blog .*\s+because apps.yml:3 changed")

    def test_a_row_that_loses_a_key_is_not_gone(self):
        plan = self.plan("apps", ("search, cpus: 1, memory: 1GiB", "search, cpus: 1"), file="apps.yml",
                         env="production")
        self.assertIn("because apps.yml:5 changed", plan.out)

    def test_removals_that_are_new(self):
        plan = self.plan("environments", ("  racks   = 3\n", "  racks   = 3\n  remove watch\n"), env="production")
        self.assertIn("because remove watch was added, cluster.herd:", plan.out)
        source = self.directory / "before/cluster.herd"
        source.write_text(source.read_text().replace("  remove watch\n", ""))  # also new in staging
        plan = self.herdc("plan", "--from=./before", "--env=production", "now/cluster.herd")
        self.assertIn("because remove watch was added, in 2 places", plan.out)

    def test_removals_that_are_gone(self):
        for target in "watch", "env.ZK_AUTOPURGE_INTERVAL":
            plan = self.plan("environments", (f"remove {target}\n", "\n"), env="staging")
            self.assertIn(f"because remove {target} was deleted", plan.out)

    def test_what_another_cluster_has_is_not_new(self):
        head = next(line for line in (ROOT / "examples/two-datacentres/cluster.herd").read_text().splitlines()
                    if line.startswith("cluster west"))
        plan = self.plan("two-datacentres", (head, head + "\n  change zookeeper { ports { client = 2182 } }"))
        self.assertIn("because west.zookeeper.ports changed", plan.out)
        self.assertNotIn("zookeeper was added", plan.out)

    def test_the_same_machines_in_other_words_are_no_cause(self):
        plan = self.plan("factual", ("client = 2181", "client = 2182"),
                         ('"ops[100..120 step 10]"', '["ops100", "ops110", "ops120"]'))
        self.assertIn("because zookeeper.ports changed", plan.out)
        self.assertNotIn("ops.hosts changed", plan.out)

    def test_values_that_look_like_others(self):
        plan = self.plan("apps", ("blog: { shape: web, team: press", "blog: { shape: web, team: none"), file="apps.yml",
                         env="production")
        self.assertIn("press -> 'none'", plan.out)

    def test_a_change_with_another_target(self):
        plan = self.plan("apps", ('change site["shop"] { instances = 2,', 'change site["cart"] { instances = 2,'),
                         env="staging")
        self.assertIn('because change site["cart"] was added, cluster.herd:', plan.out)
        self.assertIn('because change site["shop"] was deleted, cluster.herd:', plan.out)

    def test_hosts_that_are_spelt_otherwise_are_no_reason(self):
        self.plan("two-datacentres", ("change chronos { instances = 1 }", "change marathon { cpus = 3 }"))
        now = (self.directory / "now/cluster.herd").read_text()
        self.write("before/cluster.herd", now.replace("change marathon { cpus", "change zookeeper { cpus")
                   .replace('"w-ops[1..3]"', '["w-ops1", "w-ops2", "w-ops3"]'))
        plan = self.herdc("plan", "--from=./before", "now/cluster.herd")
        self.assertEqual((plan.out.count("because "), plan.out.count("because change ")), (2, 2), str(plan))

    def test_a_default_that_is_written_out(self):
        plan = self.plan("factual", ("service zookeeper {", "service zookeeper {\n  read_only = false"))
        self.assertTrue(plan.out.startswith("no changes"), str(plan))

    def test_arguments_that_trade_places(self):
        service = 'service zookeeper {{\n  args = ["-a", "{}", "-b", "{}"]'
        self.plan("factual", ("service zookeeper {", service.format(2, 1)))
        now = (self.directory / "now/cluster.herd").read_text()
        self.write("before/cluster.herd", now.replace(service.format(2, 1), service.format(1, 2)))
        plan = self.herdc("plan", "--from=./before", "now/cluster.herd")
        self.assertEqual(plan.out.count(" -> "), 2, str(plan))

    def assert_each_because(self, edit, reason):
        plan = self.plan("apps", edit, env="production")
        self.assertIn(" -> ", plan.out, str(plan))
        self.assertEqual(plan.out.count(f"because {reason}\n"), plan.out.count(" -> "), str(plan))

    def test_another_component(self):
        self.assert_each_because(('"cron" from singleton', '"cron" from common'),
                                 "task now derives from common, cluster.herd:97")

    def test_a_layer_that_hides_another_one(self):
        self.assert_each_because(("  constraints = []\n", ""), "a line was removed, cluster.herd:58 in old revision")
        self.assert_each_because(("from worker {", "from worker {\n  constraints = []"), "cluster.herd:88 changed")
        self.assert_each_because(("env   = { PG_", "env { PG_"), "cluster.herd:72 changed")

    def test_the_owner_of_a_volume(self):
        plan = self.plan("factual", ("host_path", 'owner = "9:9"\nhost_path'))
        self.assertRegex(plan.out, r"-> 9:9 .*\s+because \S+owner changed")

    def test_a_port_in_front_of_those_of_chronos(self):
        http = "http = { service = 4400 }"
        self.assertIn("HERD4020", self.plan("factual", (http, http + ", debug = {}")).err)
        self.assert_code(self.plan("factual", (http, http + ", metrics = {}")), 0)


if __name__ == "__main__":
    main()
