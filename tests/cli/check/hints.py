"""Writes the fields of Docker, Compose, Marathon and Mesos into each kind of block, follows the hint, and compiles."""
import json
import re
import shlex

from herdc import BASES, Case, edited, main

CLUSTER = """\
cluster shop { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
service mesos {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "mesos-master"
  output zk = "zk://ops1:2181/mesos"
}
service marathon {
  image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, provides = "marathon", ports { http = 8090 }
}
component app small-app { image = std.debian.image, cpus = 1, memory = 1GiB, ports { http = 80 } }
component service small-service { image = std.debian.image, on = ops, cpus = 1, memory = 1GiB, ports { http = 81 } }
component slaves pool { hosts = "cow[1..3]", address = "10.0.1.\\(host.number)", masters = mesos }
component machines rack { hosts = "db[1..3]", address = "10.0.2.\\(host.number)" }
app api from small-app {}
"""

# Each block, with `ITEM` for the field, the value of the placeholder NAME in a hint, and the fields to try.
MISTAKES = [
    ("app it from small-app {\nITEM\n}", "extra", [
        'dockerfile = "Dockerfile"', 'build = "."', 'build { context = "." }', 'command = "true"',
        'entrypoint = ["true"]', 'container { docker { image = "nginx" } }', 'id = "/web"', 'id = "web"',
        'container_name = "web"', "replicas = 2", "count = 2", "mem = 256", "mem = 256MiB", 'mem_limit = "512m"',
        "resources { cpu = 1 }", "cpu = 0.5", "memswap_limit = 1GiB", "pids_limit = 100", 'cap_drop = ["ALL"]',
        'environment = ["A=b"]', 'environment = { A = "b" }', 'env_file = ".env"', 'volumes = ["/srv/a:/a"]',
        "port = 80", "expose = [80]", "portMappings = [{ containerPort = 80 }]", "portDefinitions = [{ port = 0 }]",
        'network_mode = "bridge"', 'health_check { path = "/" }', 'health_check = "/"',
        'healthcheck { test = ["CMD", "true"] }', 'healthChecks = [{ protocol = "HTTP", intervalSeconds = 5 }]',
        'readinessChecks = [{ path = "/" }]', 'restart = "always"', "taskKillGracePeriodSeconds = 30",
        "upgradeStrategy { minimumHealthCapacity = 1 }", "backoffSeconds = 5", 'killSelection = "OLDEST_FIRST"',
        'acceptedResourceRoles = ["*"]', "forcePullImage = true", "ports { web = { containerPort = 81 } }",
        "health { intervalSeconds = 5 }", "health { timeoutSeconds = 5 }", "health { gracePeriodSeconds = 5 }",
        "health { maxConsecutiveFailures = 5 }", 'health { test = "true" }', 'networks = ["front"]',
        'workdir = "/srv"', 'uris = ["https://example.com/a.tgz"]', "upgrade { minimum_health_capacity = 0.5 }"]),
    ("app it from small-app {\nITEM\n}", "api", ['depends_on = ["api"]', "dependencies = [api]"]),
    ("service it from small-service {\nITEM\n}", "extra", [
        'dockerfile = "Dockerfile"', 'command = "true"', 'cmd = ["true"]', "instances = 2", "hosts = ops",
        "expose = [5432]", "port = 82", 'volumes = ["/srv/a:/a"]', 'working_dir = "/srv"', 'net = "bridge"',
        'restart_policy = "always"', 'restart_policy { condition = "any" }', 'stop_grace_period = "30s"',
        'logging { driver = "journald" }', 'logging = "journald"', 'log_driver = "journald"',
        'log_opt { tag = "web" }', "log { max_file = 5 }", 'add_host = ["db:10.0.0.9"]', "cpu_shares = 512",
        'dns_search = ["a.example.com", "b.example.com"]', "tty = true", "tty = false",
        'health_check { command = "true" }', 'rolling_update { gate = ["true"] }', "rolling_update = true",
        'healthcheck { test = "true", interval = "30s" }', "ports { web = { listen = 82, published = 83 } }"]),
    ("job it {\nimage = std.debian.image, on = \"ops1\"\nITEM\n}", "extra", [
        'cron = "0 3 * * *"', 'command = "true"', "mem = 64", 'environment = { A = "b" }']),
    ("slaves it from pool {\nITEM\n}", "mesos", [
        'rack = "a"', "zone = 2", 'work_dir = "/var/lib/agent"', 'containerizers = ["docker", "mesos"]',
        "resources { cpus = 8 }", "executor_registration_timeout = 5min", "port = 5052",
        'master = "zk://ops1:2181/mesos"', 'log_dir = "/var/log/mesos"', 'ip = "10.0.3.\\(host.number)"',
        'user = "deploy"', 'workdir = "/var/lib/agent"', 'version = "1.11"', "count = 3", "zone = host.name",
        "gpus = 2"]),
    ("machines it from rack {\nITEM\n}", "extra", ['rack = "a"', "ram = 64GiB", 'ansible_user = "deploy"']),
    ("image it {\nbase = std.debian.base\nITEM\n}", "extra", [
        'run = "true"', 'apt = ["curl"]', 'copy = "Dockerfile"', 'cmd = "true"', 'cmd = ["true"]', "expose = 80"]),
    ("volume it {\nITEM\n}", "extra", ['path = "/srv/a"', 'hostPath = "/srv/a"', 'mode = "RW"']),
    ("secret it {\nITEM\n}", "extra", ['env = "TOKEN"', 'value = "abc"']),
    ("proxy it {\non = ops\nITEM\n}", "api", ["backend = api", 'routes { "example.com" = api.ports.http }']),
    ("proxy it {\non = ops\nroute \"example.com\" {\nITEM\n}\n}", "api", [
        'backend = "api:80"', "target = api", 'backends = ["10.0.0.9:80"]']),
    ("proxy it {\non = ops\nroute \"example.com\" {\nto = api.ports.http\nITEM\n}\n}", "api", [
        "tls = true", 'path = "/admin"', 'whitelist = ["10.0.0.0/8"]']),
]
ROUTE = 'proxy it { on = ops, route "example.com" { to = api.ports.http, %s } }'
POSTGRES = """secret pw { from_env = "PW" }
volume data { host_path = "/srv/db" }
service it from std.postgres.server { on = "ops1", cpus = 1, memory = 1GiB, password = pw
  mounts { "/data" = data }, %s }
"""
PLACEHOLDERS = {"PORT": "http", "PATTERN": "db[1..3]", "PACKAGE": "curl", '"FILE"': '"FILE.yml"'}


class Hints(Case):
    def setUp(self):
        super().setUp()
        self.lock_stack()
        self.write("FILE.yml", "A: b\n")
        base = next(name for name in BASES if "debian" in name)
        self.write("Dockerfile", f"FROM {base}\n")

    def errors(self, source):
        self.write("cluster.herd", source)
        return self.findings()

    def findings(self, code=None):
        """Returns the errors, and the warnings with `code`."""
        findings = json.loads(self.herdc("check", "--format=json").out)["findings"]
        return [finding for finding in findings if finding["severity"] == "error" or finding["code"] == code]

    def hints(self, block):
        error, = self.errors(CLUSTER + block)
        self.assertEqual(error["code"], "HERD3001", error)
        return error["help"]

    def following(self, error, source, item, name):
        """Returns the source after each of the alternatives that an error about `item` offers."""
        hint = error["help"][0]
        if error["fixes"] and not hint.startswith("remove it"):
            self.assertNotIn("remove it", [fix["title"] for fix in error["fixes"]])
            return [edited(source, fix["edits"]) for fix in error["fixes"]]
        if hint.startswith("remove it"):
            return [source.replace(item, "")]
        for placeholder, value in {**PLACEHOLDERS, "NAME": name}.items():
            hint = hint.replace(placeholder, value)
        snippets = [code for code in re.findall("`(.*?)`", hint) if " = " in code]
        declaration = snippets.pop(0) if hint.count("declare `") else ""
        field = re.fullmatch(r"(?:health|ports|log|upgrade) \{ (.*) \}", item)
        return [source.replace(field[1] if field else item, code) + declaration for code in snippets]

    def test_each_hint_leads_to_source_that_compiles(self):
        for block, name, items in MISTAKES:
            for item in items:
                with self.subTest(block=block.split()[0], item=item):
                    source = CLUSTER + block.replace("ITEM", item) + "\n"
                    error, = self.errors(source)
                    self.assertEqual(error["code"], "HERD3001", error)
                    results = self.following(error, source, item, name)
                    self.assertTrue(results, error["help"])
                    for result in results:
                        self.assertEqual([found["message"] for found in self.errors(result)], [], error["help"])

    def test_a_field_that_cannot_take_the_value_is_no_fix(self):
        for item in "memroy = 2", 'Ports = ["80:80"]', 'ram = 1GiB, memory = 1GiB', "cap_add = 1":
            with self.subTest(item):
                error, = self.errors(CLUSTER + f"app it from small-app {{ {item} }}")
                self.assertEqual(error["fixes"], [])
                self.assertRegex(error["help"][0], "cannot take this value|already set")

    def test_health_check_is_health(self):
        for kind in "app", "service":
            for item in 'health_check { path = "/" }', 'health_check = "/"':
                self.assertIn("did you mean `health`?", self.hints(f"{kind} it from small-{kind} {{ {item} }}")[0])

    def test_five_likely_names_start_with_the_params(self):
        component = ("component service tuned from small-service {\n"
                     "  param timeout_text : string = \"a\", param idle_timeout : duration = 1s\n"
                     "  param wait : duration = 1s, param _own_timeout : duration = 1s\n}\n")
        likely = self.hints(component + "service it from tuned { shutdown_timeout = 5s }")[0]
        self.assertEqual(likely, "did you mean `idle_timeout` or `stop_timeout`?")
        many = "component service many from small-service { %s }\n" % ", ".join(
            f"param timeout_{name} : duration = 1s" for name in "abcdefg")
        likely = self.hints(many + "service it from many { shutdown_timeout = 5s }")[0]
        self.assertEqual(re.findall(r"`timeout_(.)`", likely), list("abcde"))

    def test_the_type_of_a_value_is_no_reason_for_a_guess(self):
        for block in POSTGRES % "version = 16", ROUTE % "colour = true":
            with self.subTest(block):
                self.assertRegex(self.hints(block)[0], "^run `herdc reference")

    def follow(self, source, old, pattern, new="{}", code=None):
        """Replaces `old` with the part of a hint that `pattern` finds, and expects no error or `code` then."""
        self.write("cluster.herd", CLUSTER + source)
        findings = self.findings(code)
        self.assertEqual(len(findings), 1, findings)
        self.assertRegex(findings[0]["help"][0], pattern)
        advice = re.search(pattern, findings[0]["help"][0])[1]
        self.write("cluster.herd", CLUSTER + source.replace(old, new.format(advice)))
        self.assertEqual([found["message"] for found in self.findings(code)], [])

    def test_the_address_of_a_service_in_an_app(self):
        self.follow("slaves cows from pool {}\nservice db from small-service {}\n"
                    'app it from small-app { env { DB = "http://db" } }',
                    '"http://db"', "`(.*?)`", code="HERD4153")

    def test_a_keyword_in_place_of_a_field(self):
        self.follow(ROUTE % 'allow = ["10.0.0.0/8"]', "allow", "did you mean `(.*?)`")
        self.follow("image it { from = std.debian.base }", "from", "did you mean `(.*?)`")

    def test_an_environment_modifies_a_block_with_change(self):
        for item in "api { instances = 1 }", "app api { instances = 1 }", "api.instances = 1":
            with self.subTest(item):
                self.follow(f"environment staging {{\n{item}\n}}", item, "^[^`]*`(change api) ",
                            "{} {{ instances = 1 }}")

    def test_a_host_that_one_environment_lacks(self):
        source = ('service it from small-service { on = "ops2", env { DB = "api:80" } }\nenvironment production {}\n'
                  'environment staging {\n'
                  '  change ops { hosts = "sops[1..3]", address = "10.1.0.\\(host.number)" }\n  # more\n}')
        self.follow(source, '"ops2"', r"write `(ops.hosts\[1\])`")
        self.follow(source, "# more", "add `(.*?)`")
        self.write("cluster.herd", CLUSTER + source)
        result = self.herdc("check")
        self.assertIn("warning[", result.err)
        self.assertNotIn("only in environment `production`", result.err)

    def test_a_string_in_place_of_a_list_or_a_component(self):
        self.assertIn("in brackets", self.errors(CLUSTER + ROUTE % 'allow_from = "10.0.0.0/8"')[0]["help"][0])
        self.assertIn("`group NAME from std.backup.destination",
                      self.errors(CLUSTER + POSTGRES % 'backup = "s3://x/y"')[0]["help"][0])

    def test_the_user_of_a_database(self):
        self.follow(POSTGRES % 'user = "app"', "user =", "`(username)`", "{} =", code="HERD6019")

    def test_marathon_takes_no_secret_in_a_string(self):
        error, = self.errors(CLUSTER + 'app it from small-app { env { URL = "postgres://app:hunter2@far/app" } }')
        self.assertNotIn("\\(NAME)", error["help"][0])
        solved = "slaves cattle from pool {}\nsecret url {}\napp it from small-app { env { URL = url } }"
        self.assertEqual(self.errors(CLUSTER + solved), [])

    def test_a_value_in_place_of_a_block_names_a_field_that_takes_it(self):
        error, = self.errors(CLUSTER + 'app it from small-app { health = "/" }')
        self.assertEqual(error["help"], ["write `health { path = … }` or `health { command = … }`"])

    def test_the_pointer_to_the_reference_works(self):
        for block, listed in (("app it from small-app { colour = 1 }", "instances"),
                              ("app it from small-app { health { colour = 1 } }", "start_period"),
                              ("service it from std.mesos.master { colour = 1 }", "zookeeper")):
            command = re.search("`herdc (reference .*?)`", self.hints(block)[-1])[1]
            result = self.herdc(*shlex.split(command))
            self.assert_code(result, 0)
            self.assertIn(listed, result.out)


if __name__ == "__main__":
    main()
