"""Tests `herdc plan` for DHCP.

Reservations are readable, and changes that could lease an address twice are reported.
"""
from herdc import main
from plan.changes import Plan

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
network lan {
  subnet = "10.0.0.0/24"
  dynamic { first = "10.0.0.100", last = "10.0.0.159" }
}
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)", mac = "52:54:00:00:00:0\\(host.number)" }
machines web { hosts = "web", address = "10.0.0.20", mac = "52:54:00:00:00:20" }
dhcp kea { on = ["ops1", "ops2"] }
"""
THIRD_SERVER = '"ops2"]', '"ops2", "ops3"]'


class Dhcp(Plan):
    def source(self):
        return CLUSTER

    def plan(self, *edits):
        self.edit(*edits)
        plan = self.herdc("plan")
        self.assert_code(plan, 0)
        return plan

    def test_a_replaced_machine_is_one_reloaded_line(self):
        plan = self.plan(("00:20", "00:21"))
        self.assertIn("reload", plan.out)
        self.assertRegex(plan.out, r'- +{"hostname": "web", "hw-address": "52:54:00:00:00:20"')
        self.assertRegex(plan.out, r'\+ +{"hostname": "web", "hw-address": "52:54:00:00:00:21"')
        self.assertEqual(plan.err, "")

    def test_a_new_network_keeps_the_other_id(self):
        plan = self.plan(("network lan", 'network early { subnet = "9.0.0.0/24" }\nnetwork lan'))
        self.assertRegex(plan.out, r'\+ +"id": 150994944')
        self.assertNotRegex(plan.out, r'- +"id"')

    def test_the_order_of_servers_does_not_matter(self):
        plan = self.plan(('"ops1", "ops2"', '"ops2", "ops1"'))
        self.assertNotIn("servers.json", plan.out)
        self.assertEqual(plan.err, "")

    def test_a_new_server_takes_leased_addresses(self):
        errors = self.plan(THIRD_SERVER).err
        self.assertEqual(errors.count("warning[HERD7048]"), 1)
        self.assertIn("10.0.0.120 to 10.0.0.129 could be in use twice after moving from the pool of `ops1` to the pool "
                      "of `ops2`", errors)

    def test_a_new_server_with_a_new_range_is_safe(self):
        self.assertEqual(self.plan(THIRD_SERVER, (".159", ".250"), (".100", ".160")).err, "")

    def test_a_range_that_grows_at_both_ends_is_safe(self):
        self.assertEqual(self.plan((".100", ".90"), (".159", ".169")).err, "")

    def test_a_host_takes_a_leased_address(self):
        self.assertIn("from the pool of `ops1` to host `web`",
                      self.plan((".100", ".101"), (".159", ".158"), ("0.20", "0.100")).err)

    def test_a_replaced_server_loses_its_leases(self):
        self.assertIn("warning[HERD7049]: `ops1`", self.plan(("00:00:0\\", "00:01:0\\")).err)

    def test_a_reinstalled_server_loses_its_leases(self):
        self.assertIn("warning[HERD7049]: `ops2`",
                      self.plan(("machines ops {", "machines ops { install_generation = 2,")).err)


if __name__ == "__main__":
    main()
