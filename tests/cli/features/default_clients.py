"""Tests who may connect to a port whose source names no clients, in a new project and in an upgraded one."""
import json
import re

from herdc import Case, main

HEAD = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
allow HERD7001 because "the test has no network"

component service small { image = std.debian.image, on = ops, memory = 64MiB, cpus = 1 }
"""
NOMAD = """
volume data { host_path = "/srv/nomad" }
service nomad from std.nomad.server {
  on     = ops
  memory = 1GiB
  cpus   = 1
  mounts { "/data" = data }
}
slaves workers { hosts = "worker1", address = "10.0.1.1", masters = nomad }
app api { image = std.debian.image, memory = 64MiB, cpus = 1, ports { http = { listen = 80, service = 10000 } } }
proxy edge { on = ops, service_ports {} }
"""
MESOS = """
allow HERD4142 because "the test keeps no data"
service zookeeper from std.zookeeper.server { on = ops, memory = 1GiB, cpus = 1 }
service master from std.mesos.master { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper }
slaves workers { hosts = "worker1", address = "10.0.1.1", masters = master, flags { resources = RESOURCES } }
"""
OPEN = 'allow_from = "0.0.0.0/0"'
COMMENT = " # open to everyone, as before herdc 1.1"


class Project(Case):
    def source(self, text):
        self.write("cluster.herd", HEAD + text)

    def text(self, path="cluster.herd"):
        return (self.directory / path).read_text()

    def build(self, *options):
        self.assert_code(self.herdc("build", *options), 0)

    def restrictions(self, service, tree="demo"):
        return re.findall(r"(?m)^  restrict \S+ (.*)", self.text(f"generated/{tree}/core/{service}.sh"))

    def task_settings(self):
        return re.findall(r"(?m)^task_.*", self.text("generated/demo/machines/workers/prepare.sh"))

    def codes(self, *options):
        return re.findall(r"\[(HERD\d+)\]", self.herdc("check", *options).err)

    def version(self):
        return json.loads(self.text("herd.lock"))["version"]


class NewProject(Project):
    def test_a_port_admits_the_cluster_unless_it_has_ipv6_or_is_on_loopback(self):
        self.source("""service web from small { ports {
          a = 1, b = "2-3/udp", c = { listen = 4, address = "127.0.0.1" }, d = { listen = 5, publish = false }
          e = { listen = 6, address = "0.0.0.0", ipv6 = true }, f = { listen = 7, allow_from = "0.0.0.0/0" }
        } }""")
        self.build()
        self.assertEqual(self.restrictions("web"), ["tcp 1 1 cluster", "udp 2:3 2:3 cluster"])
        self.assertEqual(self.version(), 2)

    def test_only_the_listeners_of_service_ports_are_restricted_in_a_proxy(self):
        self.source(NOMAD.replace("service_ports {}", 'service_ports {}, route ":81" { to = api.ports.http }'))
        self.build()
        self.assertEqual(self.restrictions("edge"), ["tcp 10000 10000 cluster"])
        self.assertNotIn("allowed", self.text("generated/demo/haproxy/edge.cfg"))

    def test_a_written_route_for_a_service_port_stays_open(self):
        self.source(NOMAD.replace("service_ports {}", 'service_ports {}, route ":10000" { to = api.ports.http }'))
        self.build()
        self.assertEqual(self.restrictions("edge"), [])
        self.assertNotIn("HERD6448", self.codes())

    def test_the_nodes_of_kubernetes_reach_no_service_without_authentication(self):
        self.source("""kubernetes k8s { context = "a", namespace = "shop", nodes = ["10.0.2.1"] }
        image console { base = std.debian.base, unauthenticated = true }
        service web from small { ports { http = 80 } }
        service admin from small { image = console, ports { http = 81 } }""")
        self.build()
        self.assertEqual(self.restrictions("web"), ["tcp 80 80 cluster 10.0.2.1/32"])
        self.assertEqual(self.restrictions("admin"), ["tcp 81 81 cluster"])

    def test_the_ports_of_tasks_exclude_those_of_ssh_and_of_services(self):
        pool = 'tasks_allow_from = "10.8.0.0/24", ssh { port = 22222 }, nomad { client { max_dynamic_port = 30000 } }'
        text = NOMAD.replace("listen = 80,", "listen = 80, host_port = 443,").replace("masters =", pool + ", masters =")
        self.source(text + "service exporter from small { on = workers, ports { metrics = 25000 } }")
        self.build()
        self.assertEqual(self.task_settings(), ["task_clients=(10.8.0.0/24 cluster)",
                                                "task_ports='443 20000:22221 22223:24999 25001:30000'"])

    def test_the_ports_of_tasks_include_those_that_raw_fields_reserve(self):
        networks = 'Networks = [{{ ReservedPorts = [{{ Label = "raw", Value = {} }}] }}]'
        size = "image = std.debian.image, memory = 64MiB, cpus = 1"
        self.source(NOMAD + f"""app raw {{ {size}, nomad {{ group {{ {networks.format(81)} }} }} }}
        job once {{ {size}, on = nomad, args = ["true"], nomad {{ group {{ {networks.format(90)} }} }} }}""")
        self.build()
        self.assertEqual(self.task_settings()[1:], ["task_ports='81 90 20000:32000'"])

    def test_each_spelling_of_the_ports_that_mesos_offers(self):
        self.lock_stack()
        message = {"name": "ports", "type": "RANGES", "ranges": {"range": [{"begin": 100, "end": 200}]}}
        for resources in (
            '"ports:[100-200]"',
            "{ ports = [100, 200] }",
            '{ ports = ["100-150", "151-200"] }',
            '{ ports = "[100-150]", "ports(web)" = [[151, 160], [161, 200]] }',
            "{ ports = [100 * host.number, 200] }",
            '[{ name = "ports", type = "RANGES", ranges = { range = [{ begin = 100, end = 200 }] } }]',
            json.dumps(json.dumps([message])),
        ):
            with self.subTest(resources):
                self.source(MESOS.replace("RESOURCES", resources))
                self.build()
                self.assertEqual(self.task_settings()[1:], ["task_ports=100:200"])


class EarlierProject(Project):
    def setUp(self):
        super().setUp()
        self.write("herd.lock", '{"version": 1}')

    def fixed(self, text):
        self.source(text)
        self.assertIn("HERD4234", self.codes())
        self.assert_code(self.herdc("check", "--fix"), 0)
        return self.text().removeprefix(HEAD)

    def test_no_build_passes_until_the_clients_are_named(self):
        self.source('allow HERD4234 because "a test"\nservice web from small { ports { http = 80 } }\n')
        result = self.herdc("build")
        self.assert_code(result, 1)
        self.assertIn('allow_from = "cluster"', result.err)
        self.assertEqual(self.version(), 1)

        self.source('service web from small { ports { http = { listen = 80, allow_from = "cluster" } } }\n')
        self.build()
        self.assertEqual(self.version(), 2)

    def test_the_fix_keeps_each_spelling_open(self):
        for before, after in (
            ("ports { a = 80 }", f"ports {{ a = {{ listen = 80, {OPEN} }} }}"),
            ("ports { a = number }", f"ports {{ a = {{ listen = number, {OPEN} }} }}"),
            ("ports { a = record }", f"ports {{ a = merge({{ {OPEN} }}, record) }}"),
            ('ports { a = "5-7/udp" }', f'ports {{ a = {{ listen = 5, last = 7, protocol = "udp", {OPEN} }} }}'),
            ("ports { a { listen = 80 } }", f"ports {{ a {{ listen = 80, {OPEN} }} }}"),
            ("ports = { a = { listen = 80 }, b = 81 }",
             f"ports = {{ a = {{ listen = 80, {OPEN} }}, b = {{ listen = 81, {OPEN} }} }}"),
            ('ports = { for n in [1, 2]: "p\\(n)" = n }',
             f'ports = {{ for n in [1, 2]: "p\\(n)" = {{ listen = n, {OPEN} }} }}'),
        ):
            with self.subTest(before):
                block = "let number = 80\nlet record = {{ listen = 80 }}\nservice web from small {{\n  {}\n}}\n"
                self.assertEqual(self.fixed(block.format(before)), block.format(after + COMMENT))

    def test_the_fix_reaches_libraries_service_ports_and_pools(self):
        for selection in "service_ports {}", "service_ports = [api]":
            with self.subTest(selection):
                self.write("herd.lock", '{"version": 1}')
                self.assertIn(f"  ports {{\n    http {{ {OPEN} }}{COMMENT}\n",
                              self.fixed(NOMAD.replace("service_ports {}", selection)))
                self.build()
                self.assertEqual(self.restrictions("nomad") + self.restrictions("edge") + self.task_settings(), [])

    def test_the_fix_changes_a_service_inside_a_component_of_a_package(self):
        self.write("vendor/shop/herd.package", '{"name": "shop", "version": "1.0"}')
        self.write("vendor/shop/shop.herd", """component group site {
          param hosts : hosts
          service web { image = std.debian.image, on = hosts, memory = 64MiB, cpus = 1, ports { a = 80, b = 81 } }
        }""")
        self.source('use "vendor/shop" as shop\ngroup first from shop.site {\n  hosts = ops\n}\n')
        self.herdc("check", "--fix")
        self.assert_code(self.herdc("lock"), 0)
        self.build()
        self.assertEqual(self.restrictions("first-web"), [])

    def test_the_fix_does_not_override_the_clients_of_another_environment(self):
        text = """param clients : list(client_network) = none
        component service site from small { ports { http = { listen = 80, allow_from = clients } } }
        service web from site { ports { http { host_port = 81 } } }
        """
        self.source(text)
        self.assertIn("HERD4234", self.codes("--fix"))
        self.assertEqual(self.text(), HEAD + text)

    def test_a_build_of_one_environment_does_not_vouch_for_the_others(self):
        self.source("""service web from small {}
        environment staging {}
        environment production {
          change ops { hosts = "ops2", address = "10.0.0.2" }
          change web { ports { http = 80 } }
        }
        """)
        self.build("--env", "staging")
        self.assertEqual(self.version(), 1)
        self.assertIn("HERD4234", self.codes("--env", "production"))
        self.assert_code(self.herdc("check", "--fix"), 0)
        self.build()
        self.assertEqual((self.version(), self.restrictions("web", "demo-production")), (2, []))


if __name__ == "__main__":
    main()
