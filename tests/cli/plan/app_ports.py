"""Tests `herdc plan` for app ports. Marathon indexes them, so inserting a port renumbers the later ones."""
from herdc import main
from plan.changes import CLUSTER, Plan

MORE = """\
allow HERD4142 because "a test"
service marathon from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper, masters = master }
slaves cattle { hosts = "cow[1..2]", address = "10.0.1.\\(host.number)", masters = master }
app web {
  cmd    = "serve $PORT_HTTP"
  cpus   = 0.1
  memory = 32MiB
  ports { http = {} }
  health { path = "/ping", port = "http" }
}
proxy edge {
  on = ops
  route "web.example.com" { to = web.ports.http }
}
"""
IN_FRONT = "http = {}", "admin = {}, http = {}"
UNNAMED_CHECK = ', port = "http"', ""
BY_NUMBER = "$PORT_HTTP", "$PORT0"


class Ports(Plan):
    def source(self):
        return CLUSTER + MORE

    def plan(self, earlier, *edits):
        if earlier:
            self.edit(*earlier)
            self.commit()
        self.edit(*edits)
        plan = self.herdc("plan", "--verbose")
        self.assert_code(plan, 0)
        return plan

    def test_what_names_its_port_keeps_it(self):
        plan = self.plan([], IN_FRONT)
        self.assertRegex(plan.out, r"portIndex: 0 -> 1 .*\s+because web.ports changed")
        self.assertNotIn("http -> admin", plan.out)
        self.assertEqual(plan.err, "")

    def test_a_check_without_a_port(self):
        plan = self.plan([UNNAMED_CHECK], IN_FRONT)
        self.assertIn("health.port: http -> admin", plan.out)
        self.assertIn("warning[HERD7044]: the health check of `web`", plan.err)

    def test_a_variable_with_a_number(self):
        plan = self.plan([BY_NUMBER], IN_FRONT)
        self.assertIn("$PORT0: http -> admin", plan.out)
        self.assertIn("warning[HERD7044]: $PORT0 of `web`", plan.err)

    def test_a_number_beside_a_name(self):
        self.assertIn("HERD7044", self.plan([BY_NUMBER], IN_FRONT, ("$PORT0", "$PORT_ADMIN $PORT0")).err)

    def test_a_number_in_the_check(self):
        self.assertIn("HERD7044",
                      self.plan([('path = "/ping", port = "http"', 'command = "ask $PORT0"')], IN_FRONT).err)

    def test_once_for_all_apps_of_a_line(self):
        many = [UNNAMED_CHECK, ("app web", "app web for n in 1..3"), ("web.ports", "web[1].ports")]
        self.assertEqual(self.plan(many, IN_FRONT).err.count("[HERD7044]"), 1)

    def test_on_purpose_with_the_same_number(self):
        plan = self.plan([], IN_FRONT, ('"http"', '"admin"'), ("ports.http", "ports.admin"))
        self.assertIn("health.port: http -> admin", plan.out)
        self.assertIn("route web.example.com of edge: http -> admin", plan.out)
        self.assertEqual(plan.err, "")

    def test_a_port_behind(self):
        self.assertEqual(self.plan([UNNAMED_CHECK, BY_NUMBER], ("http = {}", "http = {}, admin = {}")).err, "")

    def test_reordered_ports(self):
        plan = self.plan([UNNAMED_CHECK, ("http = {}", "http = {}, admin = {}")],
                         ("http = {}, admin = {}", "admin = {}, http = {}"))
        self.assertIn("health.port: http -> admin", plan.out)
        self.assertIn("because web.ports changed", plan.out)
        self.assertIn("HERD7044", plan.err)

    def test_a_port_of_another_name(self):
        plan = self.plan([UNNAMED_CHECK, BY_NUMBER], ("http = {}", "api = {}"), ("ports.http", "ports.api"))
        self.assertIn("warning[HERD7046]: route `web.example.com` will be unavailable", plan.err)
        self.assertEqual(plan.err.count("[HERD"), 1)

    def test_a_new_port_does_not_change_the_proxy(self):
        self.assertNotIn("edge", self.plan([], ("http = {}", "admin = {}, http = {}")).out)


if __name__ == "__main__":
    main()
