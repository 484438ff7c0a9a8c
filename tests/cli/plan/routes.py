"""Tests `herdc plan` for routes to apps on Nomad and Kubernetes."""
from herdc import main
from plan.changes import CLUSTER, Plan

MORE = """\
secret authority { file = "/etc/herd/secrets/ca.pem" }
service nomad {
  image    = std.debian.image
  on       = ops
  memory   = 64MiB
  cpus     = 0.1
  provides = "nomad"
  ports { http = 4646 }
  output ca = authority.name
}
kubernetes k8s { context = "prod", namespace = "shop", nodes = ["10.0.2.1"] }
app shop {
  on     = nomad
  image  = std.debian.image
  cpus   = 0.1
  memory = 32MiB
  ports { http = 8000 }
  health { path = "/ping" }
}
proxy edge {
  on = ops
  route "shop.example.com" { to = shop.ports.http }
}
"""


class Routes(Plan):
    def source(self):
        return CLUSTER + MORE

    def plan(self, *edits):
        self.edit(*edits)
        plan = self.herdc("plan")
        self.assert_code(plan, 0)
        return plan

    def test_a_new_health_path(self):
        self.assertIn("warning[HERD7059]: route `shop.example.com` will be unavailable unless the new tasks still pass "
                      "the health check at `/ping`", self.plan(("/ping", "/ready")).err)

    def test_a_move_only_reloads_the_proxy(self):
        plan = self.plan(("/ping", "/ready"), ("on     = nomad", "on     = k8s"))
        self.assertNotIn("HERD7059", plan.err)
        self.assertRegex(plan.out, r"edge.*reload|reload.*edge")
        self.assertNotRegex(plan.out, r"edge.*replace|replace.*edge")


if __name__ == "__main__":
    main()
