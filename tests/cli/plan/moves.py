"""Tests how `herdc plan` shows apps and jobs that move between schedulers, and how it guards their data."""
import re

from herdc import main
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1", memory = 8GiB, cpus = 4 }
service nomad { image = std.debian.base, on = ops, memory = 1GiB, cpus = 1, provides = "nomad", \
ports { http = 4646, rpc = 4647 } }
service marathon { image = std.debian.base, on = ops, memory = 1GiB, cpus = 1, provides = "marathon", \
ports { http = 8080 }, env { MARATHON_MESOS_ROLE = "m", MARATHON_MESOS_AUTHENTICATION_PRINCIPAL = "m" } }
kubernetes k8s { context = "prod", namespace = "shop", nodes = ["10.0.2.1"] }
app shop { on = nomad, image = std.debian.base, cpus = 1, memory = 64MiB, ports { http = 8080 } }
app blog { on = marathon, image = std.debian.base, cpus = 1, memory = 64MiB }
job report { on = nomad, image = std.debian.base, schedule = "0 3 * * *" }
proxy edge { on = ops, route "shop.example.com" { to = shop.ports.http } }
"""
TO_KUBERNETES = "shop { on = nomad", "shop { on = k8s"


class Moves(Plan):
    def source(self):
        return CLUSTER

    def workloads(self):
        return [(step["action"], step["name"], step.get("stages")) for step in self.steps()
                if step["name"] in ("shop", "blog", "report")]

    def start_from(self, *edits):
        self.edit(*edits)
        self.commit()

    def test_stages_are_in_safe_order(self):
        text = self.plan(TO_KUBERNETES)
        self.assertTrue(text.startswith("1 app will be moved to k8s"), text)
        self.assertIn(f"move             app shop from nomad to k8s  ({self.line('app shop')})\n"
                      "    1. start on k8s\n    2. wait until healthy on k8s\n"
                      "    3. shift the traffic of proxy edge\n    4. stop on nomad\n", text)
        self.assertEqual([action for action, _, _ in self.workloads()], ["move"])
        self.assertEqual({step["action"] for step in self.steps() if step["name"] == "edge"}, {"reload"})
        self.assertIn("\nmove             app shop from nomad to k8s",
                      self.herdc("plan", "--format", "markdown").out)

    def test_the_last_app_can_leave_marathon(self):
        self.edit(("blog { on = marathon", "blog { on = k8s"))
        self.assertEqual(self.workloads(),
                         [("move", "blog", ["start on k8s", "wait until healthy on k8s", "stop on marathon"])])
        self.commit()
        self.assertTrue((self.directory / "generated/demo/marathon/launch.sh").exists())

    def test_a_sole_marathon_keeps_its_launcher_to_prune_the_last_app(self):
        others = "service nomad", "kubernetes k8s", "app shop", "app blog", "job report", "proxy edge"
        self.start_from(*((block, f"# {block}") for block in others))
        self.assertTrue((self.directory / "generated/demo/marathon/launch.sh").exists())

    def test_job(self):
        self.edit(("report { on = nomad", "report { on = k8s"))
        self.assertEqual(self.workloads(), [("move", "report", ["schedule on k8s", "stop on nomad"])])

    def test_both_schedulers_in_between(self):
        self.edit(("shop { on = nomad", "shop { on = [nomad, k8s]"))
        self.assertEqual(self.workloads(), [("add", "shop", None)])
        self.commit()
        self.edit(("[nomad, k8s]", "k8s"))
        self.assertEqual(self.workloads(),
                         [("move", "shop",
                           ["wait until healthy on k8s", "shift the traffic of proxy edge", "stop on nomad"])])

    def test_an_undeclared_scheduler_cannot_stop_the_app(self):
        self.edit(("blog { on = marathon", "blog { on = k8s"), ("service marathon", "# service marathon"))
        self.assertIn("manual step: stop on marathon", self.workloads()[0][2][-1])

    def test_a_renamed_block_moves_nothing(self):
        self.start_from(TO_KUBERNETES)
        self.edit(("kubernetes k8s", "kubernetes prod"), ("on = k8s", "on = prod"))
        self.assertNotIn("move", [action for action, _, _ in self.workloads()])

    def test_data_stays_behind(self):
        volumes = 'volume files { host_path = "/srv/files" }\nvolume fonts { host_path = "/srv/fonts" }\n'
        self.start_from(("app shop { on = nomad,",
                         volumes + 'app shop { on = nomad, mounts { "/files" = files, '
                                   '"/fonts" = { volume = fonts, read_only = true } },'))
        self.edit(TO_KUBERNETES)
        self.assertIn("error[HERD7052]: `shop` moves without its data in `/files`, which stays on nomad",
                      self.herdc("plan").err)
        self.assertEqual(self.workloads()[0][2][-1], "stop on nomad")

    def test_a_persistent_volume_is_not_deleted(self):
        self.start_from(("app shop { on = nomad,",
                         'volume files { size = 1GiB }\napp shop { on = nomad, mounts { "/files" = files },'))
        self.edit(TO_KUBERNETES)
        self.assertIn("HERD7052", self.herdc("plan").err)
        self.assertIn("--destroy", self.workloads()[0][2][-1])


WITH_DATA = CLUSTER.partition("app shop")[0] + """\
volume rows { size = 1GiB }
volume files { host_path = "/srv/files" }
app db { on = nomad, image = std.debian.base, cpus = 1, memory = 64MiB, mounts { "/data" = rows } }
app wiki { on = nomad, image = std.debian.base, cpus = 1, memory = 64MiB, mounts { "/files" = files }, \
constraints = [["hostname", "CLUSTER", "cow1"]] }
"""
AS_SERVICE = (("app wiki { on = nomad", "service wiki { on = ops"),
              (', constraints = [["hostname", "CLUSTER", "cow1"]]', ""))


class AppData(Plan):
    def source(self):
        return WITH_DATA

    def start_from(self, *edits):
        self.edit(*edits)
        self.commit()

    def assert_guarded(self, location, *edits, code="HERD7036"):
        """The change is refused, and passes with either of the two fixes that the error offers."""
        source = (self.directory / "cluster.herd").read_text()
        self.edit(*edits)
        result = self.herdc("plan")
        self.assertEqual(re.findall(r"error\[(\w+)\]", result.err), [code], result.err)
        error = " ".join(result.err.split())
        block, volume = re.search(r"add `(previous .*?)` to volume `(\S+)`", error).groups()
        self.assertEqual(block, f'previous {{ at = ["{location}"], data = "leave" }}')
        self.assert_code(self.herdc("plan", *re.search(r"`(--allow-data-change .*?)`", error)[1].split()), 0)
        self.edit((f"volume {volume} {{", f"volume {volume} {{ {block},"))
        self.assert_code(self.herdc("plan"), 0)
        self.write("cluster.herd", source)

    def test_on_each_scheduler(self):
        for scheduler in "nomad", "marathon", "k8s":
            with self.subTest(scheduler):
                self.write("cluster.herd", WITH_DATA.replace("on = nomad", f"on = {scheduler}"))
                if scheduler != "nomad":
                    self.commit()
                self.assert_guarded(f"{scheduler}:db/rows", ("app db {", "app store {"))
                self.assert_guarded(f"{scheduler}:/srv/files", ("/srv/files", "/srv/wiki"))

    def test_other_changes_of_an_app(self):
        self.assert_guarded("nomad:db/rows", ("app db {", 'app db { group = "/shop",'))
        self.assert_guarded("nomad:db/rows", ("volume rows", "volume tables"), ("= rows", "= tables"))
        self.assert_guarded("nomad:db/rows", ("app db", "app pg"), ("volume rows", "volume pg-rows"),
                            ("= rows", "= pg-rows"))
        self.assert_guarded("nomad:db/rows", ('"/data"', '"/var/lib/data"'))
        self.assert_guarded("nomad:db/rows", (', mounts { "/data" = rows }', ""))
        self.assert_guarded("nomad:db/rows", ("size = 1GiB", 'external { driver = "rexray" }'))
        self.assert_guarded("nomad:/srv/files", ("cow1", "cow2"))
        self.assert_guarded("nomad:db/rows", ("db { on = nomad", "db { on = k8s"), code="HERD7052")

    def test_a_job_with_the_same_mount_does_not_hide_a_rename(self):
        job = 'job dump { on = nomad, image = std.debian.base, schedule = "manual", mounts { "/files" = files } }'
        self.start_from(("app wiki {", job + "\napp wiki {"))
        self.assert_guarded("nomad:/srv/files", ("app wiki", "app docs"), ("cow1", "cow2"))

    def test_another_namespace(self):
        self.start_from(("db { on = nomad", "db { on = k8s"))
        self.assert_guarded("k8s:db/rows", ('"shop"', '"store"'), code="HERD7052")

    def test_an_app_becomes_a_service_and_back(self):
        self.assert_guarded("nomad:/srv/files", *AS_SERVICE)
        self.start_from(*AS_SERVICE)
        self.assert_guarded("ops1:/srv/files", ("service wiki { on = ops", "app wiki { on = nomad"))

    def test_changes_that_keep_the_data(self):
        self.edit(("app wiki", "app docs"), ("volume files", "volume pages"), ("= files", "= pages"),
                  ("size = 1GiB", "size = 2GiB"), ("app db {", "app db { instances = 2,"))
        self.assert_code(self.herdc("plan"), 0)

    def test_a_block_excuses_one_change(self):
        self.start_from(("volume files {", 'volume files { previous { at = ["nomad:/srv/files"], data = "leave" },'))
        self.edit(("cow1", "cow2"))
        self.assertIn("error[HERD7036]", self.herdc("plan").err)


if __name__ == "__main__":
    main()
