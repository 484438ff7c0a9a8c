"""Tests which containers and agents may connect to a server without authentication.

light/closed-ports tests what the kernel and HAProxy do with these settings.
"""
import re
import resource

from herdc import Case, main

HEAD = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
allow HERD7001 because "the test has no network"
allow HERD4110 because "a test"

component service small { image = std.debian.image, on = ops, memory = 64MiB, cpus = 1 }
component app task { image = std.debian.image, memory = 64MiB, cpus = 1 }
image open { base = std.debian.base, unauthenticated = true, replication = "stateless" }

service zk from small { image = open, ports { client = 2181 } }
service masters from small {
  provides = "mesos-master"
  ports { http = 5050 }
  env { MESOS_ZK = self.zk }
  output zk = "zk://\\(zk.ports.client.endpoints[0])/mesos"
}
service marathon from small { provides = "marathon", ports { http = 8080 } }
slaves cattle { hosts = "cow[2..3]", address = "10.0.1.\\(host.number)", masters = masters }
slaves tools { hosts = "tool1", address = "10.0.2.1", masters = masters, flags { attributes = { kind = "tools" } } }
"""
ON_TOOLS = 'constraints = [["kind", "CLUSTER", "tools"]]'
ALLOW = 'allow HERD4237 because "a test"'
CONSOLE = """
app console from task { image = open, ports { http = { listen = 80, service = 4400 } },
  allow HERD4158 because "a test" }
app shop from task { ports { http = { listen = 80, service = 10000 } } }
proxy edge { on = ops, service_ports {} }
"""
INTERNAL = 'allow_from = ["10.0.0.0/8"]'


class Project(Case):
    def build(self, text):
        self.write("cluster.herd", HEAD + text)
        self.assert_code(self.herdc("build"), 0)

    def generated(self, path):
        return (self.directory / "generated/demo" / path).read_text()

    def values(self, variable, group):
        found = re.findall(rf"(?m)^{re.escape(variable)}\+=(.*)", self.generated(f"machines/{group}/isolation.conf"))
        return [value.removeprefix("(").removesuffix(")").strip("' ") for value in found]

    def access(self, service):
        return self.values(f"client_access[{service}]", "ops")

    def shared(self, pool):
        return self.values("shared_access", pool)

    def refusal(self, backend):
        """Returns the addresses of the agents that a backend refuses, and the rule."""
        text = re.search(rf"(?ms)^backend {backend}\n.*?\n\n", self.generated("haproxy/edge.cfg"))[0]
        return re.findall(r"acl agent src (.*)", text), re.findall(r"(?m)^  (.* if agent.*)", text)


class Services(Project):
    def test_only_a_client_gets_an_identity(self):
        self.build("""service db from small { ports { sql = 5432 } }
          service web from small { env { DB = db.ports.sql.endpoints[0] } }
          service linked from small { links = [zk] }
          service written from small { env { AGENT = "cow2:5051", DB = "ops1:5432" } }""")
        self.assertNotIn("isolated", self.generated("core/web.sh"))
        self.assertIn("is_isolated=yes", self.generated("core/linked.sh"))
        self.assertEqual(self.access("web"), [])
        self.assertEqual(self.access("linked"), ["zk:*", "zk:2181"])
        self.assertEqual(self.access("written"), ["10.0.1.2:5051"])
        self.assertLessEqual({"(agents):5051", "zk:2181", "marathon:8080"}, set(self.access("masters")))

    def test_a_port_without_a_network_is_an_ordinary_error(self):
        self.write("cluster.herd", HEAD + 'service offline from small { network = "none", ports { http = 80 } }')
        self.assertIn("error[HERD", self.herdc("check").err)

    def test_a_proxy_reaches_the_scheduler_of_its_app_but_no_agent(self):
        self.build("""app shop from task { ports { http = 80 } }
          proxy edge { on = ops, route "*" { to = shop.ports.http } }""")
        self.assertEqual(self.access("edge"), ["marathon:8080"])


class Tasks(Project):
    def test_a_bridged_app_needs_a_suppression_and_opens_only_its_pool(self):
        app = f"app framework from task {{ env {{ MASTER = masters.zk }}, {ON_TOOLS} }}\n"
        self.write("cluster.herd", HEAD + app)
        self.assertIn("error[HERD4237]", self.herdc("check").err)
        self.build(app.replace("env", ALLOW + ", env"))
        self.assertEqual(self.shared("tools"), ["masters:5050", "zk:2181"])
        self.assertEqual(self.shared("cattle"), [])

    def test_a_task_that_looks_like_its_agent_opens_nothing(self):
        self.build("""app framework from task { network = "host", env { MASTER = masters.zk } }
          app raw from task { marathon { networks = [{ mode = "host" }] }, env { MASTER = masters.zk } }
          app script { cmd = "exec framework", memory = 64MiB, cpus = 1, env { MASTER = masters.zk } }""")
        self.assertEqual(self.shared("cattle"), [])

    def test_an_executor_on_a_bridge_needs_its_agent(self):
        app = f'app render from task {{ containerizer = "mesos", {ON_TOOLS}, allow HERD6223 because "a test" }}\n'
        self.write("cluster.herd", HEAD + app)
        self.assertIn("error[HERD4237]", self.herdc("check").err)
        self.build(app.replace("containerizer", ALLOW + ", containerizer"))
        self.assertEqual(self.shared("tools"), ["(agents):5051"])
        self.assertEqual(self.shared("cattle"), [])

    def test_the_address_of_another_app_opens_nothing(self):
        self.build(CONSOLE + """app client from task {
          env { SHOP = shop.ports.http.endpoint, WRITTEN = "\\(edge.hosts[0]):10000" }
        }""")
        self.assertEqual(self.shared("cattle"), [])

    def test_an_address_with_the_number_of_a_guarded_port_does_not_slow_the_compiler(self):
        def cpu_seconds(port):
            self.write("cluster.herd", HEAD + f"""
              app site for i in 1..2000 from task {{
                name = "site\\(i)", ports {{ http = 80 }}, env {{ API = "http://elsewhere.org:{port}" }}
              }}
              proxy edge {{
                on = ops
                route for key, one in site {{ host = "\\(one.name).example.com", to = one.ports.http }}
              }}""")
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.assert_code(self.herdc("check"), 0)
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before

        self.assertLess(cpu_seconds(8080), 3 * cpu_seconds(8081))


class Routes(Project):
    AGENTS = ["10.0.1.2/31", "10.0.2.1/32"]

    def test_a_route_refuses_the_agents_unless_it_has_a_login(self):
        self.build(f"""secret users {{ from_env = "USERS" }}
          service registry from small {{ image = open, ports {{ http = 5000 }} }}
          proxy edge {{
            on = ops
            route "open.example.com" {{ to = marathon.ports.http, {INTERNAL} }}
            route "written.example.com" {{ servers = ["10.0.0.1:8080"], {INTERNAL} }}
            route "login.example.com" {{ to = marathon.ports.http, auth = users, {INTERNAL} }}
            route "registry.example.com" {{ to = registry.ports.http, {INTERNAL} }}
          }}""")
        rule = "http-request deny deny_status 403 if agent"
        self.assertEqual(self.refusal("open.example.com"), (self.AGENTS, [rule]))
        self.assertEqual(self.refusal("written.example.com"), (self.AGENTS, [rule]))
        self.assertEqual(self.refusal("login.example.com"), ([], []))
        self.assertEqual(self.refusal("registry.example.com"), (self.AGENTS, [rule + " !METH_GET"]))

    def test_a_service_port_admits_the_pool_of_its_client(self):
        self.build(CONSOLE)
        self.assertEqual(self.refusal("port:4400"), (self.AGENTS, ["tcp-request content reject if agent"]))
        self.assertEqual(self.refusal("port:10000"), ([], []))
        self.assertIn("edge:4400", self.values("guarded", "cattle"))

        client = f"app client from task {{ env {{ CONSOLE = console.ports.http.endpoint }}, {ON_TOOLS}, FIELD }}\n"
        for field, shared in (ALLOW, ["edge:4400"]), ('network = "host"', []):
            self.build(CONSOLE + client.replace("FIELD", field))
            self.assertEqual(self.refusal("port:4400")[0], ["10.0.1.2/31"])
            self.assertEqual(self.shared("tools"), shared)


if __name__ == "__main__":
    main()
