"""Marathon apps: the order of ports, `user`, the names that Marathon accepts, and checks of raw blocks."""
import json

from herdc import Case, main

HEAD = 'cluster demo { domain = "example.com", registry = "registry.example.com" }\n'
SIZE = "cpus = 0.1, memory = 32MiB"
CONTAINER = f"image = std.debian.image, {SIZE}"
MESOS = """\
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
service master {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB
  output zk = "zk://ops1:2181/mesos"
}
"""


class Apps(Case):
    def build(self, source):
        self.write("cluster.herd", HEAD + source + "\n")
        self.lock()
        return self.herdc("build")

    def definition(self, name="web"):
        return json.loads((self.directory / f"generated/demo/marathon/{name}.json").read_text())

    def compile(self, source, name="web"):
        result = self.build(source)
        self.assert_code(result, 0)
        self.assertNotIn("[HERD", result.err)
        return self.definition(name)

    def web(self, body):
        return self.compile(f"app web {{ {CONTAINER}\n{body}\n}}")

    def assert_rejected(self, body, code):
        with self.subTest(body):
            result = self.build(f"app web {{ {CONTAINER}\n{body}\n}}")
            self.assert_one(result, code)
            return result


def port_names(app):
    return [port["name"] for port in app["container"]["portMappings"]]


def parameter(key, value):
    return f'marathon {{ container {{ docker {{ parameters = [{{ key = "{key}", value = "{value}" }}] }} }} }}'


class PortOrder(Apps):
    def test_the_first_port_gets_the_health_check(self):
        app = self.web('ports { http = 8080, admin = 9000 }, health { path = "/" }')
        self.assertEqual(port_names(app), ["http", "admin"])
        self.assertEqual(app["healthChecks"][0]["portIndex"], 0)

    def test_host_network(self):
        app = self.web('network = "host", ports { http = {}, admin = {} }, health { port = "admin" }, '
                       'allow HERD4110 because "a test"')
        self.assertEqual([port["name"] for port in app["portDefinitions"]], ["http", "admin"])
        self.assertEqual(app["healthChecks"][0]["portIndex"], 1)

    def test_every_way_to_write_a_map(self):
        self.write("ports.yml", "z: 1\na: 2\nm: 3\n")
        for body in ["ports = { z = 1, a = 2, m = 3 }",
                     "ports { z { listen = 1 }, a { listen = 2 }, m = 3 }",
                     "ports { z = 1 }\nports if true { a = 2 }\nports { m = 3 }",
                     "let all = { z = 1, a = 2, m = 3 }\nports = all",
                     "ports = merge({ z = 9, a = 2 }, { m = 3, z = 1 })",
                     'ports = {for name in ["z", "a", "m"]: name = {}}',
                     'ports = {for name, number in yaml("ports.yml"): name = { listen = number }}',
                     'ports = yaml("ports.yml")']:
            with self.subTest(body):
                self.assertEqual(port_names(self.web(body)), ["z", "a", "m"])

    def test_many_ports(self):
        names = [f"p{n}" for n in range(20, 0, -1)]
        self.assertEqual(port_names(self.web("ports { " + ", ".join(f"{name} = {{}}" for name in names) + " }")), names)

    def test_lower_layers_come_first(self):
        for lower in ["ports { z = 1, y = 2, x = 3 }", "ports = merge({ z = 1, y = 2 }, { x = 3 })"]:
            with self.subTest(lower):
                app = self.compile(f"""\
group shop from stack {{ change web {{ ports {{ a = 6 }} }} }}
component group stack {{
  app web from server {{
    remove ports.y
    ports {{ b = 4, z = 5 }}
  }}
}}
component app server {{ {CONTAINER}, {lower} }}""", "shop-web")
                self.assertEqual(port_names(app), ["z", "x", "b", "a"])

    def test_fmt_keeps_the_order(self):
        self.web("ports {http=8080,admin=9000}")
        self.assert_code(self.herdc("fmt"), 0)
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(port_names(self.definition()), ["http", "admin"])

    def test_reordering_does_not_change_a_service(self):
        scripts = []
        for ports in ["http = 80, admin = 81", "admin = 81, http = 80"]:
            self.assert_code(self.build(MESOS + f"service web {{ {CONTAINER}, on = ops, ports {{ {ports} }} }}"), 0)
            scripts.append((self.directory / "generated/demo/core/web.sh").read_text())
        self.assertEqual(*scripts)


class User(Apps):
    def test_docker_parameter(self):
        app = self.web('user = "33:33", tmpfs { "/tmp" = 1MiB }')
        self.assertNotIn("user", app)
        self.assertEqual(app["container"]["docker"]["parameters"],
                         [{"key": "user", "value": "33:33"}, {"key": "tmpfs", "value": "/tmp:size=1m,uid=33,gid=33"}])

    def test_without_docker(self):
        self.assertEqual(self.compile(f'app web {{ cmd = "serve", {SIZE}, user = "www" }}')["user"], "www")
        app = self.web('user = "www", marathon { container { type = "mesos" } }')
        self.assertEqual(app["user"], "www")
        self.assertNotIn("parameters", app["container"]["docker"])

    def test_both_users(self):
        app = self.web('user = "33", marathon { user = "nobody" }')
        self.assertEqual((app["user"], app["container"]["docker"]["parameters"][0]["value"]), ("nobody", "33"))


class Names(Apps):
    def test_port_names(self):
        app = self.web('ports { http-api = 80, "9p" = 564 }, env { P = self.ports.http-api.listen }\n'
                       'health { port = "9p" }, marathon { readiness_checks = [{ path = "/" }] }')
        self.assertEqual(port_names(app), ["http-api", "9p"])

    def test_hints_for_port_names_are_valid(self):
        for name in ["HTTP_API", "httpApi", "http_api", "HTTP-API"]:
            result = self.build(f"app web {{ {CONTAINER}, ports {{ {name} = 80 }} }}")
            self.assert_code(result, 1)
            self.assertIn("write `http-api`", result.err)

    def test_the_variable_of_a_port_with_a_dash(self):
        result = self.build(f'app web {{ {SIZE}, cmd = "serve $PORT_HTTP_API", ports {{ http-api = {{}} }} }}')
        self.assertIn("use `$PORT0`", result.err)

    def test_app_names(self):
        for name in ["api-1.3.2", "a", "3scale"]:
            app = self.compile(f"""app web {{
  {CONTAINER}, name = "{name}", group = "/v1.2"
  volume data {{ size = 1GiB }}
  mounts {{ "/data" = data }}
}}""", "v1.2_" + name)
            self.assertEqual(app["id"], "/v1.2/" + name)
        for name in ["a..b", "a.", "a-.b", "a_b", "_a"]:
            self.assert_rejected(f'name = "{name}"', "HERD3005")
        self.assert_rejected('name = "tasks", group = "/prod"', "HERD6301")

    def test_one_name_in_several_groups(self):
        self.compile(f"""\
app web for stage in ["prod", "staging"] {{
  {CONTAINER}, name = "web", group = "/\\(stage)"
  secret key {{ marathon = "\\(stage)/key" }}
  env {{ KEY = key }}
}}
app plain {{ {CONTAINER}, name = "web", after = [web["prod"]] }}""")
        self.assertEqual([self.definition(name)["id"] for name in ("prod_web", "staging_web", "web")],
                         ["/prod/web", "/staging/web", "/web"])
        self.assertEqual(self.definition("staging_web")["secrets"], {"web-key": {"source": "staging/key"}})
        self.assertEqual(self.definition()["dependencies"], ["/prod/web"])

    def test_one_name_twice_in_a_group(self):
        result = self.build(f'app web for n in 1..2 {{ {CONTAINER}, name = "web", group = "/prod" }}')
        self.assert_code(result, 1)
        self.assertEqual(result.err.count("[HERD"), 1)

    def test_variables_and_labels(self):
        app = self.web('env { log-level = 1, "2FA" = "x", "Db:Host" = "x" }, labels { _a = 1, "b:c d" = 2 }')
        self.assertEqual(set(app["env"]), {"log-level", "2FA", "Db:Host"})
        self.assertEqual((app["labels"]["_a"], app["labels"]["b:c d"]), ("1", "2"))

    def test_enums_in_any_case(self):
        source = """network = "{}", ports {{ dns = {{ listen = 53, protocol = "{}" }} }}, health {{ protocol = "{}" }}
marathon {{ kill_selection = "{}", container {{ type = "{}", volumes = [
  {{ container_path = "data", mode = "{}", persistent = {{ size = 1, type = "{}", \
constraints = [["path", "{}", "a"]] }} }}] }} }}"""
        words = ["bridge", "tcp", "MESOS_TCP", "OLDEST_FIRST", "DOCKER", "RW", "mount", "LIKE"]
        self.assertEqual(self.web(source.format(*map(str.swapcase, words))), self.web(source.format(*words)))

    def test_empty_lists(self):
        self.web("""cmd = "serve", args = []
marathon { uris = [], fetch = [{ uri = "https://example.com/a" }], container { volumes = [
  { container_path = "data", mode = "RW", persistent = { size = 1, type = "root", constraints = [] } }] } }""")


class RawBlocks(Apps):
    def test_secrets(self):
        for body in ['marathon { env { DB_PASSWORD = "abc" } }',
                     "marathon { env { DB_PASSWORD = 123456 } }",
                     'marathon { env { secret = "abc" } }',
                     parameter("env", "DB_PASSWORD=abc"),
                     parameter("log-opt", "splunk-token=abc"),
                     'marathon { container { type = "MESOS", docker { credential { principal = "a", '
                     'secret = "b" } } } }',
                     'marathon { health_checks = [{ protocol = "COMMAND", '
                     'command = { value = "ping --password abc" } }] }',
                     'marathon { fetch = [{ uri = "https://example.com/a?token=abc" }] }',
                     'ports { http = { labels = { API_KEY = "abc" } } }',
                     'cmd = "DB_PASSWORD=abc serve"',
                     'health { command = "ping --password=abc" }',
                     'env { JAVA_OPTS = "-Xss1m -Ddb.password=abc" }']:
            self.assert_rejected(body, "HERD4116")
            self.web(body + '\nallow HERD4116 because "it is a test value"')

    def test_passwords_in_urls(self):
        for body in ['marathon { env { DB = "mysql://a:b@db.example.com" } }',
                     'labels { DB = "https://a:b@example.com" }',
                     'marathon { fetch = [{ uri = "https://a:b@example.com/c" }] }']:
            self.assert_rejected(body, "HERD4152")

    def test_references_to_secrets(self):
        self.web("""marathon {
  secrets { password = { source = "db/password" } }
  env { DB_PASSWORD = { secret = "password" } }
  container { type = "MESOS", docker { pull_config { secret = "password" } }
    volumes = [{ container_path = "p", secret = "password" }] }
}""")

    def test_agent_flags(self):
        for flag in ['executor_environment_variables = { API_TOKEN = "abc" }',
                     'docker_config = { auths = { "example.com" = { auth = "dXNlcjpwYXNzd29yZA==" } } }']:
            self.assert_one(
                self.build(MESOS + f'slaves cows {{ hosts = "cow[1..2]", masters = master, flags {{ {flag} }} }}\n'
                           + 'allow HERD6226 because "a test"' * flag.startswith("docker")), "HERD4116")

    def test_images(self):
        for body in ['labels { API_TOKEN = "abc" }', 'steps = [{ run = "API_TOKEN=abc make" }]',
                     'command = ["serve", "--password", "abc"]', 'env { DB = "mysql://a:b@db.example.com" }']:
            self.assert_one(self.build(f"image own {{ base = std.debian.base, {body} }}"), "HERD6044")
        for line, code in [("LABEL api_token=abc", "HERD6052"), ("RUN API_TOKEN=abc make", "HERD6052"),
                           ('CMD ["serve", "--password", "abc"]', "HERD6052"), ("ENV DOCKER_HOST=tcp://a", "HERD4120")]:
            self.write("own/Dockerfile", f"FROM scratch\n{line}\n")
            self.assertIn(f"[{code}]", self.build('image own { dockerfile = "own/Dockerfile" }').err)

    def test_other_checks(self):
        self.assert_rejected('marathon { env { DOCKER_HOST = "tcp://a" } }', "HERD4120")
        self.assert_rejected(parameter("env", "DOCKER_HOST=tcp://a"), "HERD4120")
        self.assert_rejected('marathon { env { "A=B" = "c" } }', "HERD3005")
        self.assert_rejected(parameter("sysctl", "vm.swappiness=1"), "HERD3005")
        self.assert_rejected(parameter("label", "org.herdc.cluster=a"), "HERD3005")
        for path in ["//etc", "/./etc", "/var/"]:
            self.assert_rejected(f'marathon {{ container {{ volumes = [{{ container_path = "/a", host_path = "{path}", '
                                 'mode = "RO" }] } }', "HERD6355")

    def test_a_host_port_that_no_agent_offers(self):
        self.assert_one(self.build(MESOS + f"""\
slaves cows {{ hosts = "cow[1..2]", masters = master, allow HERD6220 because "Mesos is preinstalled" }}
app web {{ {CONTAINER}, marathon {{ container {{ port_mappings = [{{ container_port = 80, host_port = 80 }}] }} }} }}\
"""), "HERD6320")

    def test_warnings_about_variables(self):
        for variable, code in [('JAVA_OPTS = "-Xmx2g"', "HERD4136"), ('DB = "http://master:5050"', "HERD4153"),
                               ('P = "$PORT3"', "HERD6325")]:
            self.assertIn(code,
                          self.build(MESOS + f"app web {{ {CONTAINER}, marathon {{ env {{ {variable} }} }} }}").err)


if __name__ == "__main__":
    main()
