"""The address of an app's port: which one it is, who can reach it, and what is missing if there is none."""
import json
import re

from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.net", %(cluster)s }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
machines other { hosts = "other1", address = "10.0.1.1" }
component app small { image = std.debian.image, cpus = 0.1, memory = 32MiB }
app api from small { ports { http = { listen = 8080, service = 10000 }, admin = {} }, %(api)s }
%(more)s
"""
MARATHON = """service marathon {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "marathon", ports { http = 8080 }
}
"""
KUBERNETES = 'kubernetes kube { context = "test", namespace = "shop", nodes = ["10.0.5.1"] }\n'
APP = "app client from small { env { API = %s } }\n"
SERVICE = "service client { image = std.debian.image, on = %s, cpus = 1, memory = 1GiB, env { API = %s } }\n"
ENDPOINT = "api.ports.http.endpoint"
AGENTS = 'slaves cattle { hosts = "cow1", address = "10.0.2.1", masters = mesos }\n' + MARATHON.replace(
    "marathon {", "mesos {").replace(
    '"marathon"', '"mesos-master", output zk = "zk://ops1:2181/mesos"').replace("8080", "5050")
ONE_HOST = 'proxy edge { on = "ops1", service_ports {} }\n'
TWO_HOSTS = "proxy edge { on = ops, service_ports {} }\n"
OPEN = 'service_ports { allow_from = "0.0.0.0/0" }'
DNS = 'network lan { subnet = "10.0.0.0/16" }\ndns bind { on = ops }\n'


class AppAddresses(Case):
    def source(self, more, api="", cluster=""):
        if AGENTS not in more:  # the default would not admit the tasks
            more = more.replace("service_ports {}", OPEN)
        self.write("cluster.herd", (CLUSTER % {"more": more, "api": api, "cluster": cluster}).replace(",  }", " }"))
        self.lock()

    def assert_value(self, expression, expected, more, api=""):
        self.source(f"{more}policy address {{ require {expression} == {json.dumps(expected)} }}\n", api)
        self.assert_code(self.herdc("check"), 0)

    def assert_error(self, code, text, more, api=""):
        self.source(more, api)
        result = self.herdc("check")
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("error["), 1, str(result))
        self.assertIn(f"error[{code}]", result.err)
        self.assertIn(text, result.err)

    def test_the_host_is_the_one_address_of_the_proxy(self):
        with_vip = TWO_HOSTS.replace("{}", '{}, vip { address = "10.0.0.100" }')
        self.assert_value(ENDPOINT, "10.0.0.1:10000", MARATHON + ONE_HOST)
        self.assert_value(ENDPOINT, "10.0.0.100:10000", MARATHON + with_vip + DNS)
        self.assert_value(ENDPOINT, "edge.example.com:10000", MARATHON + TWO_HOSTS + DNS)
        self.assert_value(ENDPOINT + "s", ["10.0.0.1:10000", "10.0.0.2:10000"], MARATHON + TWO_HOSTS)

    def test_a_route_on_a_port_is_a_listener(self):
        proxy = 'proxy edge { on = "ops2", route ":9000" { to = api.ports.admin } }\n'
        self.assert_value("api.ports.admin.endpoint", "10.0.0.2:9000", MARATHON + proxy)

    def test_a_route_that_is_not_only_for_the_port_does_not_take_its_clients(self):
        others = MARATHON + 'app green from small { ports { http = 80 } }\nsecret users { from_env = "USERS" }\n'
        others += 'allow HERD6411 because "a test"\nallow HERD6448 because "a test"\n'
        for fields in ("targets = [{ to = api.ports.%s }, { to = green.ports.http }]",
                       'to = api.ports.%s, mode = "http", auth = users'):
            proxy = ONE_HOST.replace("{}", f'{{}}, route ":9000" {{ {fields} }}')
            self.assert_value(ENDPOINT, "10.0.0.1:10000", others + proxy % "http")
            self.assert_error("HERD4221", "no service port",
                              others + proxy % "admin" + APP % "api.ports.admin.endpoint")

    def test_a_plan_warns_of_an_address_that_closes(self):
        self.source(MARATHON + ONE_HOST + APP % ENDPOINT)
        self.herdc(shell='git init -q && git add . && git -c user.name=a -c user.email=a@b commit -qm first')
        moved = (self.directory / "cluster.herd").read_text().replace("10000", "10001")
        self.write("cluster.herd", moved)
        self.assertIn("[HERD7046]: the address of `api` will be unavailable", self.herdc("plan").err)
        route = 'route ":10000" { to = api.ports.http }'
        self.write("cluster.herd", moved.replace(OPEN, f"{OPEN}, {route}"))
        plan = self.herdc("plan")
        self.assert_code(plan, 0)
        self.assertNotIn("HERD7046", plan.err)

    def test_kubernetes_names_a_port_that_has_no_listener(self):
        self.assert_value(ENDPOINT, "api.shop.svc:10000", KUBERNETES)
        self.assert_value(ENDPOINT, "10.0.0.1:10000", KUBERNETES + ONE_HOST)
        self.assert_value("api.ports.admin.endpoint", "retail-api.shop.svc:8081", KUBERNETES, 'group = "/retail"')
        self.assert_code(self.herdc("build"), 0)
        manifest = (self.directory / "generated/demo/kubernetes/kube/apps/retail_api.yaml").read_text()
        self.assertIn("name: retail-api\n", manifest)
        self.assertIn(" port: 8081\n", manifest)

    def test_the_error_says_what_is_missing(self):
        client = MARATHON + APP % ENDPOINT
        other_app = "app other-api from small { ports { http = { service = 10001 } } }\n"
        self.assert_error("HERD4221", "declare `proxy edge", client)
        self.assert_error("HERD4221", "no common address", client + TWO_HOSTS)
        self.assert_error("HERD4221", "add `api` to the `apps`",
                          client + other_app +
                          ONE_HOST.replace("{}", '{ apps = [other-api], allow_from = ["10.0.0.0/8"] }'))
        taken = ONE_HOST.replace("{}", '{}, route ":10000" { to = other-api.ports.http }')
        self.assert_error("HERD4221", "no proxy forwards its service port 10000 to it", client + other_app + taken)
        self.assert_error("HERD4221", "it has no service port", MARATHON + ONE_HOST + APP % "api.ports.admin.endpoint")
        self.assert_error("HERD4221", "UDP", MARATHON + ONE_HOST + APP % "resolver.ports.dns.endpoint" +
                          'app resolver from small { ports { dns = { protocol = "udp", service = 10053 } } }\n')

    def paste_solution(self, attempt):
        """Makes the changes that the only diagnostic about `attempt` shows. Returns their number."""
        finding, = (found for found in json.loads(self.herdc("check", "--format=json").out)["findings"]
                    if found["code"] in ("HERD4153", "HERD4221") or found["severity"] == "error")
        text, changes = (self.directory / "cluster.herd").read_text(), 0
        for hint in finding["help"]:
            changed = text
            if match := re.search(r"here, write `(.*?)`", hint):
                changed = text.replace(f"API = {attempt}", f"API = {match[1]}")
            elif match := re.search(r"in the app `api`, .*`(ports .*)`", hint):
                changed = re.sub(r"(?m)^app api .*", f"app api from small {{ {match[1]} }}", text)
            elif match := re.search(r"in the proxy `edge`, add `(.*?)`", hint):
                changed = text.replace("proxy edge {", f"proxy edge {{ {match[1]},")
            elif match := re.search(r"declare `(proxy .*?)`", hint):
                changed = text + match[1] + "\n"
            text, changes = changed, changes + (changed != text)
        self.write("cluster.herd", text)
        return changes

    def assert_solved(self, attempt, more, changes, ports="ports { http = 80 }"):
        self.source(more.replace(MARATHON, MARATHON + AGENTS) + APP % attempt)
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", re.sub(r"(?m)^app api .*", f"app api from small {{ {ports} }}", text))
        self.assertEqual(self.paste_solution(attempt), changes)
        result = self.herdc("check")
        self.assert_code(result, 0)
        self.assertNotIn("HERD4153", result.err)
        self.assertIn("client reads api\n", self.herdc("check", "--print=graph").out)

    def test_the_first_error_shows_the_whole_solution(self):
        routed = MARATHON + 'proxy edge { on = ops, route "www.example.com" { to = api.ports.http } }\n'
        for attempt in ("api", "api.address", "api.url", "api.hosts", "api.endpoint", "api.port", "api.ports.http",
                        "api.ports.http.url", "api.ports.http.address", '"http://\\(api.ports.http)"',
                        '"http://\\(api):80"', '"http://\\(api.name):80"', '"api:80"', '"http://api:80/v1"'):
            with self.subTest(attempt):
                self.assert_solved(attempt, routed, changes=4)
        self.assertIn(f'API = "http://\\({ENDPOINT})/v1"', (self.directory / "cluster.herd").read_text())
        self.assert_solved(ENDPOINT, routed, changes=3)
        self.assert_solved(ENDPOINT + "s[0]", routed, changes=2)

    def test_the_solution_has_only_the_missing_parts(self):
        taken = "app other-api from small { ports { http = { service = 10000 } } }\n"
        for attempt in "api.address", '"http://api:81"':  # on Kubernetes, port 80 would work
            for more, changes in ((MARATHON, 3), (MARATHON + ONE_HOST + taken, 2), (KUBERNETES, 1),
                                  (MARATHON + 'proxy edge { on = "ops1", route ":90" { to = api.ports.http } }\n', 1)):
                with self.subTest(attempt=attempt, more=more):
                    self.assert_solved(attempt, more, changes)
        self.assert_solved("api.address", MARATHON + TWO_HOSTS, changes=3, ports="")

    def test_the_solution_admits_only_the_cluster(self):
        route = 'route "www.example.com" { to = api.ports.http, allow_from = ["10.9.0.0/16"] }'
        for proxy, changes in ("", 3), (f'proxy edge {{ on = "ops1", {route} }}\n', 3), (ONE_HOST, 2):
            with self.subTest(proxy):
                self.assert_solved("api.address", MARATHON + proxy, changes)
                result = self.herdc("build")
                self.assert_code(result, 0)
                self.assertNotIn("HERD6448", result.err)
                self.assertIn("10000 10000 cluster\n", (self.directory / "generated/demo/core/edge.sh").read_text())
        self.assert_error("HERD4221", "each environment needs its own", MARATHON + TWO_HOSTS + APP % ENDPOINT)

    def test_the_error_shows_the_address_of_a_service(self):
        for client in APP % "marathon.url", SERVICE % ("other", "marathon.url"):
            self.source(MARATHON + AGENTS + client)
            address = re.search("help: write `(.*?)`", self.herdc("check").err)[1]
            self.source(MARATHON + AGENTS + client.replace("marathon.url", address) + 'allow HERD4237 because "a test"')
            result = self.herdc("check")
            self.assert_code(result, 0)
            self.assertNotIn("HERD4153", result.err)

    def test_the_hints_cause_no_cycle(self):
        self.assert_error("HERD2016", "`to = api.ports.http`",
                          MARATHON + 'proxy edge { on = ops, route "example.com" { to = api.url } }\n')
        self.assert_error("HERD2016", "api.ports.http.endpoint",
                          MARATHON + "app client from small { ports { http = api.port } }\n")

    def test_a_syntax_error_in_the_proxy_is_the_only_error(self):
        self.assert_error("HERD1053", "`=`", MARATHON + APP % ENDPOINT + ONE_HOST.replace("on =", "on:"))
        self.assert_error("HERD1057", "name", MARATHON + APP % ENDPOINT + ONE_HOST.replace("edge", "edge.lan"))

    def test_a_name_of_kubernetes_resolves_only_in_pods(self):
        self.source(KUBERNETES + APP % ENDPOINT)
        self.assert_code(self.herdc("check"), 0)
        self.assert_error("HERD6091", "resolves only in the pods", KUBERNETES + SERVICE % ("ops", ENDPOINT))
        job = f"job client {{ image = std.debian.image, on = %s, env {{ API = {ENDPOINT} }} }}\n"
        self.source(KUBERNETES + job % "kube")
        self.assert_code(self.herdc("check"), 0)
        self.assert_error("HERD6091", "resolves only in the pods", KUBERNETES + job % '"ops1"')
        relay = f"group relay {{ output url = {ENDPOINT} }}\n"
        self.assert_error("HERD6091", "resolves only in the pods", KUBERNETES + relay + SERVICE % ("ops", "relay.url"))

    def test_the_proxy_must_admit_the_client(self):
        def cluster(hosts, *networks):
            proxy = ONE_HOST.replace("{}", f"{{ allow_from = {json.dumps(networks)} }}")
            return MARATHON + proxy + SERVICE % (hosts, ENDPOINT)

        self.assert_error("HERD6091", "add the network of 10.0.1.1", cluster("other", "10.0.0.0/24"))
        self.assert_error("HERD6091", "Docker's address", cluster("ops", "10.0.0.0/24"))
        self.assert_error("HERD6091", "add the network of 10.0.5.1",
                          KUBERNETES + ONE_HOST.replace("{}", '{ allow_from = ["10.0.0.0/24"] }') + APP % ENDPOINT +
                          'allow HERD6807 because "a test"\n')
        self.assert_error("HERD6091", "expects a PROXY header",
                          cluster("other", "0.0.0.0/0").replace("edge {", 'edge { proxy_protocol = ["10.0.0.0/8"],'))
        on_host_network = cluster("ops", "10.0.0.0/24")
        for name in ("edge", "client"):
            on_host_network = on_host_network.replace(
                name + " {", name + ' { network = "host", allow HERD4110 because "a test",')
        for admitted in (cluster("other", "10.0.1.0/24"), cluster("ops", "10.0.0.0/24", "172.16.0.0/12"),
                         on_host_network):
            self.source(admitted)
            self.assert_code(self.herdc("check"), 0)

    def test_the_address_is_an_edge_even_through_an_output(self):
        self.source(MARATHON + ONE_HOST + f"group relay {{ output url = {ENDPOINT} }}\n" + APP % "relay.url")
        graph = self.herdc("check", "--print=graph").out
        self.assertIn("client reads api\n", graph)
        self.assertNotIn("client reads marathon", graph)

    def test_an_isolated_service_reaches_only_the_listener(self):
        self.source(MARATHON + ONE_HOST + SERVICE % ("other", f'split({ENDPOINT}, ":")[0]') + """
            service masters {
              image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "mesos-master"
              output zk = "zk://ops1:2181/mesos"
            }
            slaves cattle {
              hosts = "cow1", address = "10.0.2.1", masters = masters
              allow HERD6220 because "Mesos is preinstalled"
            }""", cluster='isolation = "enforce"')
        reach = " ".join(self.access()["client"])
        self.assertIn("edge:10000", reach)
        self.assertNotIn("(agents)", reach)

    def test_a_missing_cluster_block_is_reported(self):
        for member in "ports.http.endpoint", "address":
            self.source(MARATHON + SERVICE % ("other", f"api.{member}"))
            source = (self.directory / "cluster.herd").read_text()
            self.write("cluster.herd", re.sub(r"(?m)^cluster .*$", "", source))
            result = self.herdc("check")
            self.assert_code(result, 1)
            self.assertIn("[HERD2009]", result.err)

    def test_an_unused_component_can_output_its_address(self):
        self.source(MARATHON + "component app server from small { ports { http = 80 }\n"
                               "  output url = self.ports.http.endpoint }\n")
        self.assert_code(self.herdc("check"), 0)


if __name__ == "__main__":
    main()
