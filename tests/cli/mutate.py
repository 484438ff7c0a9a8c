"""Tests `herdc test --mutate`, which reports source changes that no test, rule or lint detects."""
from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = ["ops[1..2]", "ops3"], address = "10.0.0.\\(host.number)" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
volume data { host_path = "/srv/data" }
service web {
  image  = debian
  on     = ops
  memory = 64MiB
  cpus   = 0.5
  ports { http = 8080, admin = 9090 }
  mounts { "/data" = data, "/more" = { volume = data, read_only = true } }
}
"""
NOTHING = 'test "nothing" { require true }\n'
ALL = """
test "all of it" {
  require count(web.hosts) == 3
  require count(ops.hosts) == 3
  require web.memory == 64MiB and web.cpus == 0.5
  require web.ports.http.host_port == 8080 and web.ports.admin.host_port == 9090
  require keys(web.mounts) == ["/data", "/more"]
}
"""


class Mutate(Case):
    def mutate(self, tests, *more, cluster=CLUSTER):
        self.lock()
        self.write("cluster.herd", cluster + tests)
        before = self.files()
        result = self.herdc("test", "--mutate", *more)
        self.assertEqual(self.files(), before)
        return result

    def test_HERD4105_without_tests_every_change_is_shown(self):
        result = self.mutate(NOTHING)
        self.assert_code(result, 1)
        for words in ("host removed", "number lowered: 32MiB",
                      "number lowered: 0.25", "ports swapped: 9090, 8080", "mount removed"):
            self.assertIn(words, result.out)
        self.assertEqual(result.out.count("[HERD4105]"), 7)  # two are at the same place
        self.assertTrue(result.out.endswith("8 mutations: 0 detected (0 by tests, 0 by diagnostics), 8 undetected\n"), result.out)

    def test_tests_that_look_at_all_of_it(self):
        result = self.mutate(ALL)
        self.assert_code(result, 0)
        self.assertEqual(result.out, "8 mutations: 8 detected (8 by tests, 0 by diagnostics), 0 undetected\n")

    def test_rules_notice(self):
        result = self.mutate('policy p1 { require all([for n, s in every(service): s.memory >= 64MiB and s.cpus >= 0.5]) }\n')
        self.assert_code(result, 1)
        self.assertIn("8 mutations: 2 detected (0 by tests, 2 by diagnostics), 6 undetected", result.out)

    def test_lints_notice(self):
        result = self.mutate('machines other { hosts = "other1", address = "10.0.1.1" }\n', cluster=CLUSTER.replace('["ops[1..2]", "ops3"]', '"ops[1..2]"'))
        self.assertIn("1 detected (0 by tests, 1 by diagnostics)", result.out)  # HERD4101: one host only

    def test_neither_tests_nor_requirements_are_changed(self):
        result = self.mutate(ALL + "require 3 == 3\npolicy p2 { require 7 > 2 }\n")
        self.assert_code(result, 0)
        self.assertIn("8 mutations", result.out)

    def test_a_value_that_is_written_over_changes_nothing(self):
        text = ALL + "component service base-web { memory = 1GiB }\nenvironment staging { }\n"
        result = self.mutate(text.replace('test "all of it" {', 'test "all of it" {\n  environment = "staging"'), "--env", "staging",
                             cluster=CLUSTER.replace("service web {", "service web from base-web {"))
        self.assert_code(result, 0)
        self.assertIn("; 1 more had no effect on the output", result.out)

    def test_with_a_failing_test_there_is_nothing_to_compare(self):
        result = self.mutate('test "no" { require false }\n')
        self.assert_code(result, 2)
        self.assertIn("herdc test", result.err)

    def test_each_environment_of_the_tests(self):
        text = """
param size : bytes = 64MiB
environment production { size = 128MiB }
environment staging { }
test "production" { environment = "production", require web.memory == 128MiB }
"""
        result = self.mutate(text, "--env", "staging", cluster=CLUSTER.replace("memory = 64MiB", "memory = size"))
        self.assert_code(result, 1)
        self.assertIn("number lowered: 32MiB", result.out)  # the param: no test covers staging
        self.assertNotIn("number lowered: 64MiB", result.out)


main()
