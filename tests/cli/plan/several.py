"""Tests `herdc plan` for combined edits, and for source renames that do not affect hosts."""
from herdc import main
from plan.changes import CLUSTER, Plan

MORE = """\
let canary = "ops2"
image front { base = std.debian.base }
image tools { base = std.debian.base }
service cache { image = tools, on = ops, memory = 64MiB, cpus = 0.1 }
service queue { image = tools, on = ops, memory = 64MiB, cpus = 0.1 }
service api {
  image  = front
  on     = ops
  memory = 128MiB
  cpus   = 0.1
  after  = [cache, queue]
  env {
    HEAP   = mib(self.memory / 2)
    CANARY = host.name == canary
  }
  config { files = ["api.conf"], to = "/etc/api" }
}
service marathon from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper, masters = master }
app cron { cmd = "sleep 1", cpus = 0.1, memory = 32MiB, instances = 2 }
app shop { cmd = "sleep 1", cpus = 0.1, memory = 32MiB }
"""
ZK = ("service zookeeper from std.zookeeper.server {", 'service zk from std.zookeeper.server { name = "zookeeper"'), \
     ("zookeeper = zookeeper", "zookeeper = zk"), ("zookeeper = zookeeper", "zookeeper = zk")


class Several(Plan):
    beside = ("api.conf",)

    def source(self):
        return CLUSTER + MORE

    def details(self, *edits):
        self.edit(*edits)
        return self.herdc("plan", "--verbose").out

    def assert_same(self, *edits):
        self.assertRegex(self.plan(*edits), r"\Ano changes: .*\n\Z")

    def test_a_service_that_keeps_its_name_starts_when_it_did(self):
        self.assert_same(("service api {", 'service web { name = "api"'))

    def test_so_does_one_that_another_one_waits_for(self):
        self.assert_same(("service cache {", 'service store { name = "cache",'), ("[cache,", "[store,"))

    def test_an_app_that_keeps_its_name(self):
        self.assert_same(("app cron {", 'app timer { name = "cron",'))

    def test_an_image_that_keeps_its_name(self):
        self.assert_same(("image front {", 'image web { name = "front",'), ("= front", "= web"))

    def test_another_path_is_no_reason_for_what_comes_with_it(self):
        plan = self.details(*ZK, ("ops[1..3]", "ops[1..4]"))
        self.assertRegex(plan, r"env MESOS_ZK: .*\n +because ops gained ops4, cluster.herd:2\n")
        self.assertNotIn("zk was added", plan)

    def test_a_field_of_what_has_another_path(self):
        plan = self.plan(("service api {", 'service web { name = "api"'), ("128MiB", "256MiB"))
        self.assertIn(f"because web.memory changed, {self.line('128MiB')}\n", plan)

    def test_a_text_is_no_path(self):
        self.plan(("let canary", 'let url = "tcp://cache:1"\nlet n = 1\nlet canary'),
                  ("mib(self.memory / 2)", '"\\(url)/\\(n)"'))
        self.commit()
        plan = self.details(("service cache {", 'service store { name = "cache",'), ("[cache,", "[store,"),
                            ("//cache", "//store"), ("n = 1\n", "n = 2\n"))
        self.assertRegex(plan, "because url changed, .*; n changed")

    def test_a_line_that_only_has_another_path(self):
        self.plan(("mib(self.memory / 2)", "mib(cache.memory)"))
        self.commit()
        plan = self.plan(("service cache {", 'service store { name = "cache",'), ("[cache,", "[store,"),
                         ("(cache.", "(store."), ("64MiB", "96MiB"))
        self.assertIn(f"because store.memory changed, {self.line('64MiB')}\n", plan)

    def test_the_marathon_of_an_app_is_known_by_its_name(self):
        second = ("service second from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper\n"
                  'masters = master, ports { http = 8090, libprocess = 15102 }, '
                  'env { MARATHON_ZK = "zk://ops1:2181/2" } }\n')
        self.plan(("app cron {", second + "app cron { on = marathon,"), ("app shop {", "app shop { on = marathon,"))
        self.commit()
        plan = self.plan(
            ("service marathon from std.marathon.server {", 'service aa from std.marathon.server { name = "marathon",'),
            ("service second from std.marathon.server {", 'service bb from std.marathon.server { name = "second",'),
            ("on = marathon", "on = bb"), ("on = marathon", "on = aa"))
        self.assertIn("1 app will be moved to second", plan)
        self.assertIn("app cron from marathon to second", plan)

    def test_a_dockerfile_means_a_path_before_a_name(self):
        self.write("own/Dockerfile", "FROM late\n")
        images = ['image early { name = "late", base = std.debian.base }\n',
                  'image late { name = "other", base = std.debian.base }\n']
        for order in images, images[::-1]:
            self.write("cluster.herd", self.source() + "".join(order) + 'image own { dockerfile = "own/Dockerfile" }\n')
            self.assert_code(self.herdc("build", "--quiet"), 0)
            self.assertIn("FROM demo.invalid/other:",
                          (self.directory / "generated/demo/images/own/Dockerfile").read_text())

    def test_no_value_ends_its_code_in_markdown(self):
        self.edit(("sleep 1", "a```<b>"))
        self.assertRegex(self.herdc("plan", "--format=markdown").out,
                         r"\n````text\nreplace .*\n    cmd: sleep 1 -> a```<b> .*\n````\n")

    def test_lines_of_each_host(self):
        plan = self.plan(("cpus = 0.1 }", "cpus = 0.1, ports { http = 8000 } }"))
        self.assertIn("on ops2: publish: + 10.0.0.2:8000", plan)

    def test_a_line_that_is_changed_together_with_what_it_reads(self):
        plan = self.details(("128MiB", "256MiB"), ("mib(self.memory / 2)", "mib(self.memory) / 2"))
        self.assertIn(f"because api.memory changed, {self.line('128MiB')}; {self.line('HEAP')} changed\n", plan)

    def test_what_a_changed_line_reads_for_the_first_time_has_not_changed(self):
        self.assertNotIn("because",
                         self.plan(("let canary", "let more = 96\nlet canary"), ("mib(self.memory / 2)", "more")))

    def test_hosts_that_change_in_opposite_ways(self):
        plan = self.plan(('canary = "ops2"', 'canary = "ops3"'))
        self.assertIn("env CANARY: true -> false", plan)
        self.assertIn("on ops3: env CANARY: false -> true\n", plan)
        self.assertIn("on ops3: env CANARY: false -> true\n", self.details())

    def test_no_line_of_somebody_elses_file_is_taken_for_a_comment(self):
        self.write("api.conf", "a 1;\n# b 1;\n")
        self.commit()
        self.write("api.conf", "a 2;\n# b 2;\n")
        plan = self.plan()
        self.assertIn("2 added, 2 removed", plan)
        self.assertIn("+ # b 2;  (api.conf:2)", plan)
        self.assertNotIn("because", plan)

    def test_comments_of_our_own_files_are_left_out(self):
        self.plan(
            ("let canary", 'proxy edge { on = ops\nroute "a.example.com" { servers = ["10.0.9.1:80"] } }\nlet canary'))
        self.commit()
        file = self.directory / "generated/demo/haproxy/edge.cfg"
        before = file.read_text().splitlines()
        self.edit(('route "a.', 'route "b.example.com" { servers = ["10.0.9.2:80"] }\nroute "a.'))
        shown = [line for step in self.steps() for change in step["changes"] for line in change.get("lines", [])]
        self.commit()
        self.assertGreater(file.read_text().splitlines().count(""), before.count(""))
        self.assertTrue(any("b.example.com" in line for line in shown))
        self.assertEqual(
            [line for line in shown if line[1:].strip().startswith(("# ", "(")) or not line[1:].strip()], [])

    def test_instances_need_no_manual_step(self):
        self.assertNotIn("manual step", self.plan(("instances = 2", "instances = 3")))


if __name__ == "__main__":
    main()
