"""A port of an app with both UDP and TCP, on each scheduler and in `herdc up`."""
import json

import yaml

from herdc import Case, main

SOURCE = """\
cluster demo { domain = "example.com", registry = "registry.example.net" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
%s
app resolver {
  image = std.debian.image, cpus = 0.1, memory = 32MiB
  ports { dns = { listen = 5353, service = 10053, protocol = "udp,tcp" }, admin = 8000 }
  health { protocol = "TCP" }
}
proxy edge { on = ops, service_ports { allow_from = "0.0.0.0/0" } }
"""
SCHEDULER = """\
service boss { image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "%s", ports { http = 4646 } }
"""


class BothProtocols(Case):
    def build(self, scheduler, pattern):
        """Returns the file of the app, after checking that the proxy forwards the port's TCP side."""
        self.write("cluster.herd", SOURCE % scheduler)
        self.lock()
        self.assert_code(self.herdc("build"), 0)
        self.assertRegex((self.directory / "generated/demo/haproxy/edge.cfg").read_text(), r"bind \S*:10053")
        return next(self.directory.glob("generated/demo/" + pattern)).read_text()

    def test_marathon_has_one_entry(self):
        app = json.loads(self.build(SCHEDULER % "marathon", "marathon/resolver.json"))
        self.assertEqual([(port["name"], port["protocol"]) for port in app["container"]["portMappings"]],
                         [("dns", "udp,tcp"), ("admin", "tcp")])
        self.assertEqual(app["healthChecks"][0]["portIndex"], 0)

    def test_nomad_has_one_entry(self):
        group = json.loads(self.build(SCHEDULER % "nomad", "nomad/resolver.json"))["Job"]["TaskGroups"][0]
        self.assertEqual([(port["Label"], port["To"]) for port in group["Networks"][0]["DynamicPorts"]],
                         [("dns", 5353), ("admin", 8000)])
        self.assertEqual([bool(service.get("Checks")) for service in group["Services"]], [True, False])

    def test_kubernetes_has_an_entry_for_each_protocol(self):
        text = self.build('kubernetes kube { context = "test", namespace = "shop", nodes = ["10.0.5.1"] }',
                          "kubernetes/kube/apps/resolver.yaml")
        specs = {(item["kind"], item["metadata"]["name"]): item["spec"] for item in yaml.safe_load_all(text)}
        container = specs["Deployment", "resolver"]["template"]["spec"]["containers"][0]
        self.assertEqual([(port["name"], port["containerPort"], port["protocol"]) for port in container["ports"]],
                         [("dns", 5353, "TCP"), ("dns-udp", 5353, "UDP"), ("admin", 8000, "TCP")])
        self.assertEqual(container["livenessProbe"]["tcpSocket"], {"port": 5353})
        self.assertEqual([(port["port"], port["targetPort"], port["protocol"])
                          for port in specs["Service", "resolver"]["ports"]],
                         [(10053, "dns", "TCP"), (10053, "dns-udp", "UDP"), (8000, "admin", "TCP")])
        self.assertEqual([port["protocol"] for port in specs["Service", "resolver-nodes"]["ports"]], ["TCP"])

    def test_up_publishes_both(self):
        self.build(SCHEDULER % "marathon", "marathon/resolver.json")
        result = self.herdc("up", "--print")
        self.assert_code(result, 0)
        self.assertCountEqual(yaml.safe_load(result.out)["services"]["resolver.task1"]["ports"],
                              ["127.0.0.1::5353/udp", "127.0.0.1::5353/tcp", "127.0.0.1::8000/tcp"])


if __name__ == "__main__":
    main()
