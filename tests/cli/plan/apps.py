"""Tests that `herdc plan` shows what launch.sh would do to apps."""
import json

from herdc import main
from plan.changes import CLUSTER, Plan

MARATHONS = """\
service marathon from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper, masters = master }
service second from std.marathon.server {
  on        = ops
  memory    = 1GiB
  cpus      = 1
  zookeeper = zookeeper
  masters   = master
  ports { http = 8090, libprocess = 15102 }
  env { MARATHON_ZK = "zk://\\(zookeeper.connect)/second" }
}
app cron { on = marathon, cmd = "sleep 1", cpus = 0.1, memory = 32MiB }
app shop { on = marathon, cmd = "sleep 1", cpus = 0.1, memory = 32MiB }
"""


class Apps(Plan):
    def source(self):
        return CLUSTER + MARATHONS

    def apps(self):
        """Returns the action and name of each app that changes."""
        return [(step["action"], step["name"])
                for step in self.steps() if step["kind"] == "app" and step["action"] != "keep"]

    def test_to_another_marathon(self):
        self.edit(("app cron { on = marathon", "app cron { on = second"))
        self.assertEqual(self.apps(), [("move", "cron")])
        self.assertIn("app cron from marathon to second  (cluster.herd:", self.herdc("plan").out)

    def test_a_marathon_of_another_name(self):
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd",
                   text.replace("on = marathon", "on = first").replace("service marathon", "service first"))
        self.assertEqual(self.apps(), [])

    def test_what_marathon_takes_when_told_nothing(self):
        """launch.sh compares normalized definitions."""
        for more in ("disk = 0MiB", "upgrade { maximum_over_capacity = 1 }",
                     "marathon { backoff_seconds = 1, backoff_factor = 1.15 }"):
            self.edit(("app cron {", "app cron { " + more + ","))
            self.assertEqual(self.apps(), [], more)
            self.write("cluster.herd", self.source())
        self.edit(("app cron {", "app cron { marathon { backoff_seconds = 2 },"))
        self.assertEqual(self.apps(), [("replace", "cron")])

    def test_a_thing_of_a_list_as_a_whole(self):
        """A removed health check or an inserted port is one change, not a change to each field or later port."""
        app = "app cron { image = std.debian.base, upgrade {}, ports { http = 80 },"
        for old, now, name, before, after in (
                ('health { path = "/ping" }', "", "healthChecks.0", "path /ping, protocol MESOS_HTTP", ""),
                ('health { protocol = "HTTP" }', "", "healthChecks.0", "gracePeriodSeconds 300, intervalSeconds 60, "
                 "maxConsecutiveFailures 3, path /, portIndex 0, protocol HTTP, timeoutSeconds 20", ""),
                ("{ http = 80 }", "{ admin = 81, http = 80 }", "container.portMappings.0", "",
                 "containerPort 81, name admin")):
            self.write("cluster.herd", self.source().replace("app cron {", app if old in app else f"{app} {old},"))
            self.commit()
            self.edit((old + ("" if old in app else ","), now))
            changes = next(step for step in self.steps() if step["name"] == "cron")["changes"]
            self.assertEqual([(change["name"], change["before"], change["after"]) for change in changes],
                             [(name, before, after)])

    def test_older_spelling(self):
        app = 'app tool { on = marathon, image = std.debian.base, cpus = 1, memory = 32MiB, ports { http = 80 } }'
        self.edit(("app cron {", f"{app}\napp cron {{"))
        self.commit()
        self.edit(('domain = "example.com"', 'domain = "example.com", targets { marathon = "1.4" }'))
        self.assertEqual(self.apps(), [])
        self.assertIn(
            "\n\nkeep (script)    apps cron, shop and tool\n    targets.marathon: 1.11 -> 1.4  (cluster.herd:1)\n\n",
            self.herdc("plan").out)

    def test_another_order(self):
        """Apps are launched in the order of their Marathon names, not their declaration names."""
        self.edit(("app cron {", 'app zoo { name = "cron",'))
        self.assertIn("no changes", self.herdc("plan").out)

    def test_one_line_that_many_come_from(self):
        """Each app has its own value. The text output shows one row, and the JSON output shows all apps."""
        job = ('app job for n in 1..9 { on = marathon, name = "job\\(n)", cmd = "sleep 1", cpus = 0.1, memory = 32MiB, '
               'labels { n = "\\(n)" } }\n')
        self.write("cluster.herd", self.source() + job)
        self.commit()
        self.edit(('n = "\\(n)"', 'n = "no\\(n)"'))
        self.assertEqual(len(self.apps()), 9)
        text = self.herdc("plan").out
        self.assertRegex(
            text, r"\n\nreplace          9 apps: job1, job2, job3, …\n    labels.n: 1 -> no1  \(cluster.herd:\d+\)\n"
                  r"    \(values shown for job1; they differ per app\)\n\n")

    def test_a_row_of_data(self):
        """The line that declares the app is unchanged."""
        rows = "shop: old blog\nblog: 2\n"
        self.write("rows.yml", rows)
        self.edit(("app shop {", 'app site for name, n in yaml("rows.yml") { on = marathon, name = "site-\\(name)", '
                                 'cmd = "sleep \\(n)", cpus = 0.1, memory = 32MiB }\napp shop {'))
        self.commit()
        for name in "news", "weblog":  # "weblog" ends with the old name
            self.write("rows.yml", rows.replace("blog:", name + ":"))
            self.assertEqual(
                [(step["action"], step["name"], step.get("because"))
                 for step in self.steps() if step["action"] != "keep"],
                [("remove", "site-blog", "a line was removed, rows.yml:2 in old revision"),
                 ("add", "site-" + name, "rows.yml:2 changed")])

    def test_what_is_new(self):
        """A new resource gets a short description, because it has no diff."""
        self.write("cluster.herd", self.source() + """\
image news-image { base = std.debian.image, steps = [{ apt = ["curl"] }] }
app news {
  on        = marathon
  image     = news-image
  instances = 3
  cpus      = 0.5
  memory    = 64MiB
  ports { http = 8080 }
  health { path = "/ping" }
}
service front { image = news-image, on = ops, cpus = 1, memory = 64MiB, health { command = ["curl", "localhost"] } }
app tick { on = marathon, cmd = "sleep 1", cpus = 1, memory = 32MiB }
""")
        said = {
            "news": "image news-image, 3 instances, 0.5 cpus, 64MiB, port http 8080, health check /ping",
            "tick": "no image, 1 instance, 1 cpu, 32MiB, no health check",
            "news-image": "built on std.debian.image, 1 step",
            "front": "image news-image, 1 cpu, 64MiB, health check curl localhost"}
        self.assertEqual({step["name"]: step["description"] for step in self.steps() if "description" in step}, said)
        text, markdown = self.herdc("plan").out, self.herdc("plan", "--format=markdown").out
        for words in said.values():
            self.assertIn(f"\n    {words}\n", text)
            self.assertIn(f"\n    {words}\n", markdown)

    def test_the_health_check_of_an_image(self):
        """A health check also counts if it comes from a handwritten Dockerfile or a base image."""
        self.write("own/Dockerfile", """\
FROM std.debian.base AS first
HEALTHCHECK --interval=5s CMD curl --fail localhost
FROM first
CMD ["sleep", "infinity"]
""")
        self.write("quiet/Dockerfile", "FROM own\nHEALTHCHECK NONE\n")
        service = "service {} {{ image = {}, on = ops, cpus = 1, memory = 64MiB }}\n"
        self.write("cluster.herd", self.source() + """\
image own { dockerfile = "own/Dockerfile" }
image quiet { dockerfile = "quiet/Dockerfile" }
image later { base = own, steps = [{ run = "true" }] }
image declared { base = std.debian.base, health { command = ["ask", "me"] } }
""" + "".join(service.format("a-" + image, image) for image in ("own", "quiet", "later", "declared")))
        said = {step["name"]: step["description"].partition("64MiB, ")[2]
                for step in self.steps() if step["kind"] == "service"
                and "description" in step}
        self.assertEqual(
            said, {"a-own": "health check curl --fail localhost", "a-later": "health check curl --fail localhost",
                   "a-quiet": "no health check", "a-declared": "health check ask me"})

    def test_another_id(self):
        self.edit(("app cron {", 'app cron { group = "/batch",'))
        self.assertEqual(self.apps(), [("remove", "cron"), ("add", "batch_cron")])


class Resident(Plan):
    """Marathon's AppDefinition.residentUpdateIsValid rejects changes to resources, host ports and volumes."""

    def source(self):
        return CLUSTER + """\
volume tiles { size = 20GiB }
app maps {
  image  = std.debian.image
  cpus   = 1
  memory = 4GiB
  args   = ["sleep", "infinity"]
  mounts { "/data" = tiles }
  upgrade { batch_size = "100%", maximum_over_capacity = 0 }
}
"""

    def test_what_marathon_refuses(self):
        for old, new, name in (("4GiB", "8GiB", "mem"), ("20GiB", "40GiB", "volume tiles persistent.size")):
            self.edit((old, new))
            result = self.herdc("plan")
            self.assert_one(result, "HERD7033")
            self.assertIn(f"Marathon refuses to change its {name}\n", result.err)
            self.assertIn("refuse           app maps\n", result.out)
            self.write("cluster.herd", self.source())

    def test_another_name(self):
        """The volume is reserved for the old ID, so the warning points to the old revision."""
        line = self.source()[:self.source().index("app maps")].count("\n") + 1
        self.edit(("app maps {", "app geodata {"))
        found = self.herdc("plan").err
        self.assertIn(f"cluster.herd:{line}:5: warning[HERD7037]: removing app `maps` loses the data", found)
        self.assertIn("app maps {\n", found)
        self.assertIn("error[HERD7036]: `geodata` will start with an empty `/data`", found)
        findings = json.loads(self.herdc("plan", "--format=json").out)["findings"]
        self.assertIn(f"cluster.herd:{line} in old revision", [finding["location"] for finding in findings])

    def test_a_cluster_of_another_name(self):
        """On the same hosts, ZooKeeper keeps Marathon's state, so the app keeps its ID and its volume."""
        self.edit(("cluster demo", "cluster live"))
        result = self.herdc("plan")
        self.assertIn("replace          app maps\n", result.out)
        self.assertIn("warning[HERD7035]: the hosts of `live` run cluster `demo`", result.err)
        self.assertNotIn("HERD7037", result.err)

    def test_another_cluster(self):
        self.edit(("cluster demo", "cluster live"), ("10.0.0.", "10.0.7."))
        self.assertIn("warning[HERD7037]: removing app `maps` loses the data", self.herdc("plan").err)

    def test_what_it_takes(self):
        self.edit(('"infinity"', '"10"'))
        result = self.herdc("plan")
        self.assert_code(result, 0)
        self.assertIn("replace          app maps\n", result.out)


if __name__ == "__main__":
    main()
