"""Advice and warnings about the number of instances follow from `replication`."""
import json
import math

from herdc import Case, main

REGISTRY = """
volume data {{ host_path = "/srv/registry" }}
service registry from std.registry.server {{
  on = {}, memory = 256MiB, cpus = 0.1
  mounts {{ "/data" = data }}
  {}
}}
"""
SERVICE = 'service one {{ image = own, on = {}, memory = 64MiB, cpus = 0.1 }}\n'
APP = 'app one {{ cmd = "true", cpus = 1, memory = 64MiB, replication = "single", {} }}\n'


class Replication(Case):
    def findings(self, source):
        self.cluster(more=source)
        return json.loads(self.herdc("check", "--format=json").out)["findings"]

    def codes(self, source):
        return [finding["code"] for finding in self.findings(source)]

    def test_a_registry_is_a_single_instance(self):
        self.assertEqual(self.codes(REGISTRY.format('"ops1"', "")), [])
        self.assertEqual(self.codes(REGISTRY.format("ops", "")), ["HERD4108"])

    def batched(self, size, more=""):
        return self.findings(f"service one {{ image = debian, on = ops, memory = 64MiB, cpus = 0.1, "
                             f"upgrade {{ batch_size = {size} }}, {more} }}")

    def test_values_of_batch_size(self):
        for size in 1, 50, '"1%"', '"2.5%"', '"100%"':
            self.assertEqual(self.batched(size), [], size)
        for size in 0, -1, 1.5, "true", '"2"', '""', '"%"', '"0%"', '"101%"', '"-5%"', '"+5%"':
            [finding] = self.batched(size)
            self.assertIn("a positive integer or a percentage", finding["message"])

    def definition(self, fields):
        self.cluster(more=f'app one {{ cmd = "true", cpus = 1, memory = 64MiB, instances = 3, {fields} }}')
        self.assert_code(self.herdc("build"), 0)
        return json.loads((self.directory / "generated/demo/marathon/one.json").read_text())

    def test_an_app_has_a_batch_size_too(self):
        for size, healthy in (1, 2), ('"70%"', 1), (9, 0):
            strategy = self.definition(f"upgrade {{ batch_size = {size} }}")["upgradeStrategy"]
            self.assertEqual(math.ceil(3 * strategy["minimumHealthCapacity"]), healthy)
        self.assertIn("`batch_size`", self.findings(APP.format("upgrade { batch_size = 0 }"))[0]["message"])

    def test_a_percentage_of_an_app_does_not_depend_on_its_instances(self):
        for size, capacity in ('"12.5%"', 0.875), ('"50%"', 0.5), ('"100%"', 0), ("none", 1):
            strategy = self.definition(f"upgrade {{ batch_size = {size} }}")["upgradeStrategy"]
            self.assertEqual(strategy["minimumHealthCapacity"], capacity)

    def test_both_kinds_accept_both_forms_of_a_health_command(self):
        for command, line in ('"test -e $A"', "test -e $A"), ('["test", "-e", "a b"]', "test -e 'a b'"):
            self.assertEqual(
                self.definition(f"health {{ command = {command} }}")["healthChecks"][0]["command"]["value"], line)
        self.cluster(
            more='service two { image = debian, on = ops, memory = 64MiB, cpus = 0.1, health { command = "a || b" } }')
        self.assert_code(self.herdc("build"), 0)
        self.assertRegex((self.directory / "generated/demo/core/two.sh").read_text(),
                         r'"CMD", ?"/bin/sh", ?"-c", ?"a \|\| b"')

    def test_only_a_stateless_service_has_a_batch_size(self):
        mount = 'volume data { host_path = "/srv/data" }, mounts { "/data" = { volume = data, read_only = %s } }'
        stateless = ', replication = "stateless"'
        for more in mount % "true", mount % "false" + stateless:
            self.assertEqual(self.batched(2, more), [])
        for more, reason in {mount % "false": "volume", 'replication = "replicated"': "not stateless",
                             "ensemble {}" + stateless: "ensemble"}.items():
            findings = self.batched(2, more)
            self.assertTrue(any(each["code"] == "HERD4173" and reason in each["message"] for each in findings),
                            findings)
        findings = self.batched('2, gate = ["true"]', "ports { http = 80 }" + stateless)
        self.assertTrue(any(each["code"] == "HERD4173" and "gate" in each["message"] for each in findings), findings)

    def test_volumes_can_be_shared_only_during_an_update_and_not_by_a_database(self):
        source = """image own {{ base = std.debian.image, database = {} }}
                    volume data {{ host_path = "/srv/data" }}
                    service one {{ image = own, on = "ops1", memory = 64MiB, cpus = 0.1, mounts {{ "/data" = data }}
                                   upgrade {{ share_volumes = true }}, {} }}"""
        for is_database, more, message in [("false", 'replication = "single"', None), ("true", "", "it is a database"),
                                           ("false", 'replication = "replicated"', "each instance is a member"),
                                           ("false", "replicas = 2", "it writes to `/data`")]:
            findings = self.findings(source.format(is_database, more))
            errors = [each for each in findings if each["severity"] == "error"]
            self.assertEqual(len(errors), 1 if message else 0, errors)
            if message:
                self.assertIn(message, errors[0]["message"])
                self.assertEqual(errors[0]["code"] == "HERD4220", "replicas" not in more)

    def test_override_and_suppression(self):
        self.assertEqual(self.codes(REGISTRY.format("ops", 'replication = "stateless"')), [])
        self.assertEqual(self.codes(REGISTRY.format("ops", 'allow HERD4108 because "one mirror for each host"')), [])

    def test_images_inherit_it(self):
        for base in "std.postgres.image", "upstream":
            source = f"image own {{ base = {base}, keeps = [] }}\n" + SERVICE.format("ops")
            if base == "upstream":
                source += ('base upstream { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim", '
                           'replication = "single" }\n')
            self.assertEqual(self.codes(source), ["HERD4108"], base)

    def test_a_dockerfile_inherits_it_through_its_target(self):
        self.write("own/Dockerfile", "FROM single AS first\nFROM first AS db\nFROM debian\nCOPY --from=single /a /a\n")
        source = 'image single { base = debian, replication = "single" }\n' + SERVICE.format("ops")
        for target, codes in ('"db"', ["HERD4108"]), ("none", []):
            self.assertEqual(
                self.codes(source + f'image own {{ dockerfile = "own/Dockerfile", target = {target} }}\n'), codes)

    def test_advice_for_one_host(self):
        for value, advice in ('"stateless"', "a second host"), ('"replicated"', "three"), ("none", "set `replication`"):
            [finding] = self.findings(f"image own {{ base = debian, replication = {value} }}\n"
                                      + SERVICE.format('"ops1"'))
            self.assertEqual(finding["code"], "HERD4101")
            self.assertIn(advice, finding["help"][0])

    def test_apps(self):
        stop_first = 'upgrade { batch_size = "100%", maximum_over_capacity = 0 }'
        self.assertEqual(self.codes(APP.format(stop_first)), [])
        self.assertEqual(self.codes(APP.format("instances = 2")), ["HERD4108"])
        self.assertEqual(self.codes(APP.format("instances = 1")), [])
        self.assertEqual(self.codes(APP.format("upgrade { maximum_over_capacity = 0 }")), ["HERD6363"])


main()
