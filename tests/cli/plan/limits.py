"""Tests which changes of a limit `herdc plan` applies in place; see docs/concepts/rolling-updates.md."""
from herdc import main
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
service web { image = std.debian.base, on = ops, memory = 1GiB, swap = 64MiB, cpus = 1, restart = "always" }
service free { image = std.debian.base, on = ops }
job seed { image = std.debian.base, on = ops, memory = 128MiB, args = ["true"] }
"""
IN_PLACE = "update in place"


class Limits(Plan):
    def source(self):
        return CLUSTER

    def assert_action(self, name, old, new, action):
        with self.subTest(old=old, new=new):
            self.write("cluster.herd", CLUSTER)
            self.edit((old, new))
            self.assertEqual([(step["name"], step["action"]) for step in self.steps()], [(name, action)])

    def test_memory(self):
        self.assert_action("web", "1GiB", "1025MiB", IN_PLACE)
        self.assert_action("web", "1GiB", "1023MiB", "replace")
        self.assert_action("web", "memory = 1GiB, swap = 64MiB, ", "", "replace")
        self.assert_action("free", "on = ops }", "on = ops, memory = 1GiB }", "replace")

    def test_swap(self):
        self.assert_action("web", "64MiB", "1GiB", IN_PLACE)
        self.assert_action("web", "64MiB", "32MiB", "replace")
        self.assert_action("web", "swap = 64MiB, ", "", "replace")
        self.assert_action("web", "1GiB, swap = 64MiB", "1025MiB, swap = 1MiB", "replace")

    def test_only_the_edited_field_is_a_reason(self):
        def reasons(old, new):
            self.edit((old, new))
            names = [change["name"] for step in self.steps() for change in step["changes"]]
            self.commit()
            return names

        self.assertEqual(reasons("128MiB", "256MiB"), ["memory"])
        added = reasons("on = ops }", 'on = ops, ports { http = 80 }, health { path = "/" } }')
        self.assertEqual([name for name in added if not name.startswith("health.")], ["allow_from http", "publish"])
        self.assertEqual(reasons('path = "/"', 'path = "/up"'), ["health.path"])

    def test_cpus(self):
        self.assert_action("web", "cpus = 1", "cpus = 2", IN_PLACE)
        self.assert_action("web", "cpus = 1", "cpus = 0.5", IN_PLACE)
        self.assert_action("web", "cpus = 1, ", "", "replace")
        self.assert_action("free", "on = ops }", "on = ops, cpus = 1 }", IN_PLACE)

    def test_restart(self):
        self.assert_action("web", '"always"', '"unless-stopped"', IN_PLACE)

    def test_another_change_at_the_same_time(self):
        self.assert_action("web", "cpus = 1", "cpus = 2, env { A = 1 }", "replace")

    def test_no_limit_runs_a_job_again(self):
        self.assert_action("seed", "128MiB", "256MiB", IN_PLACE)
        self.assert_action("seed", "128MiB", "96MiB", IN_PLACE)


if __name__ == "__main__":
    main()
