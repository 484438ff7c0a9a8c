"""Tests the node ports in herd.lock, and what `herdc plan` shows for apps and jobs on Kubernetes."""
import json

from herdc import main
from plan.changes import Plan

SOURCE = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
kubernetes k8s { context = "test", namespace = "shop", nodes = ["10.0.2.1"] }
volume data { size = 20GiB }
app web {
  image  = std.debian.image
  cpus   = 1
  memory = 256MiB
  env { TZ = "UTC" }
  ports { http = 8000, admin = 9000 }
}
app db { image = std.debian.image, cpus = 1, memory = 1GiB, mounts { "/data" = data } }
job migrate { image = std.debian.image, args = ["one"] }
job report { image = std.debian.image, schedule = "0 3 * * *" }
proxy edge {
  on = ops
  route "www.example.com" { to = web.ports.http }
}
"""
ADMIN_ROUTE = ("  on = ops\n", '  on = ops\n  route "admin.example.com" { to = web.ports.admin }\n')


class Kubernetes(Plan):
    def source(self):
        return SOURCE


class NodePorts(Kubernetes):
    def locked(self):
        return json.loads((self.directory / "herd.lock").read_text())["node_ports"]

    def build(self, *edits):
        self.edit(*edits)
        self.assert_code(self.herdc("build"), 0)
        return self.locked()["demo"]

    def test_numbers_are_stable_and_not_reused(self):
        self.assertEqual(self.locked(), {"demo": {"web/http": 30000}})
        self.assertEqual(self.build(("web.ports.http", "web.ports.admin")), {"web/admin": 30001, "web/http": 30000})
        manifest = (self.directory / "generated/demo/kubernetes/k8s/apps/web.yaml").read_text()
        self.assertEqual([line.strip() for line in manifest.splitlines() if "nodePort" in line], ["nodePort: 30001"])

    def test_another_range(self):
        self.assertEqual(self.build(("nodes =", "node_ports { first = 31000, last = 31099 }, nodes =")),
                         {"web/http": 31000})

    def test_check_port(self):
        self.assertEqual(self.build(("ports.http }", 'ports.http, check_port = "admin" }'))["web/admin"], 30001)

    def test_environments_get_different_numbers(self):
        self.write("cluster.herd", SOURCE + "environment staging {}\nenvironment production {}\n")
        self.assert_code(self.herdc("lock"), 0)
        self.assertEqual(sorted(ports["web/http"] for ports in self.locked().values()), [30000, 30001, 30002])

    def test_locked(self):
        self.edit(ADMIN_ROUTE)
        result = self.herdc("build", "--locked")
        self.assert_code(result, 1)
        self.assertIn("is missing Kubernetes node ports", result.err)

    def test_duplicate_after_a_merge(self):
        self.build(ADMIN_ROUTE)
        self.write("herd.lock", (self.directory / "herd.lock").read_text().replace("30001", "30000"))
        self.assert_one(self.herdc("build"), "HERD7002")


class Environments(Kubernetes):
    def test_each_owns_only_its_objects(self):
        self.write("cluster.herd", SOURCE + "environment staging {}\n")
        self.assert_code(self.herdc("build", "--env", "staging"), 0)
        directory = self.directory / "generated/demo-staging/kubernetes"
        self.assertIn("app.kubernetes.io/part-of: demo-staging\n", (directory / "k8s/apps/web.yaml").read_text())
        self.assertIn("\nown_marker=demo-staging\n", (directory / "launch.sh").read_text())


class Changes(Kubernetes):
    def test_variable(self):
        out = self.plan(('TZ = "UTC"', 'LANG = "C", TZ = "UTC"'))
        self.assertRegex(out, r"replace +Kubernetes app web\n +env.LANG.value")
        self.assertNotIn("TZ", out)

    def test_instances(self):
        self.assertRegex(self.plan(("  cpus   = 1\n", "  cpus = 1\n  instances = 2\n")),
                         r"update in place +Kubernetes app web\n")

    def test_jobs(self):
        out = self.plan(('"one"', '"two"'), ("0 3", "0 4"))
        self.assertRegex(out, r"run +Kubernetes job migrate\n")
        self.assertRegex(out, r"update in place +Kubernetes job report\n")

    def test_resized_volume(self):
        self.edit(("20GiB", "40GiB"))
        self.assert_one(self.herdc("plan"), "HERD7033")

    def test_first_volume(self):
        self.assertRegex(self.plan(("  env {", '  mounts { "/data" = data }\n  env {')),
                         r"replace +Kubernetes app web\n")


if __name__ == "__main__":
    main()
