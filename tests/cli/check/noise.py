"""Each problem is reported once, in the user's source, and hides no unrelated error."""
import json

from herdc import ROOT, Case, main

HOSTS = """\
cluster shop { domain = "example.com" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
"""
DEBIAN = '"debian:13"'  # herdc ships no pin for this tag
ENVIRONMENTS = "environment staging { }\nenvironment production { }\n"
DATABASE = """\
secret password { file = "/etc/herd/secrets/password" }
volume data { host_path = "/srv/db" }
service db from std.postgres.server {
  on = "ops1", memory = 512MiB, cpus = 1, username = "app", password = password
  mounts { "/data" = data }
  MORE
}
"""


def service(name, more="", image="std.debian.image", on="ops"):
    return f"service {name} {{\n  image = {image}, on = {on}, memory = 64MiB, cpus = 0.1\n  {more}\n}}\n"


class Noise(Case):
    def errors(self, source):
        self.write("cluster.herd", source)
        findings = json.loads(self.herdc("check", "--format=json").out)["findings"]
        return [finding for finding in findings if finding["severity"] == "error"]

    def codes(self, source):
        return sorted(error["code"] for error in self.errors(source))


class Pins(Noise):
    def test_all_pins_of_all_environments_are_one_error(self):
        [error] = self.errors(HOSTS + service("tool", image=DEBIAN) + service("cache", image='"redis:7"') +
                              'environment staging { change cache { image = "redis:8" } }\n'
                              'environment production { change ops { hosts = "prod[7..8]" } }\n')
        self.assertIn("2 more pins are missing", error["message"])
        for image in "debian:", "redis:7", "redis:8":
            self.assertIn(image, str(error))
        self.assert_one(self.herdc("build", "--env=staging"), "HERD7001")
        self.assertFalse((self.directory / "generated").exists())

    def test_each_pin_of_a_loop_is_named(self):
        [error] = self.errors(HOSTS + 'service kv for n, v in { a = "redis:7", b = "redis:8" } '
                                      '{ image = v, on = ops, memory = 64MiB, cpus = 1 }\n')
        self.assertIn("1 more pin is missing", error["message"])
        self.assertRegex(self.herdc("check", "--format=github").out, "redis:7.*redis:8")

    def test_each_pin_is_suppressed_separately(self):
        [error] = self.errors(HOSTS + service("tool", 'allow HERD7001 because "a test"', image=DEBIAN) +
                              service("cache", image='"redis:7"'))
        self.assertEqual(error["message"], "image `docker.io/library/redis:7` is not pinned")

    def test_a_missing_pin_hides_no_error_of_a_generator(self):
        source = (ROOT / "tests/diagnostics/HERD6501_dns_without_domain.herd").read_text()
        self.assertEqual(self.codes(source + f"image own {{ base = {DEBIAN} }}\n"), ["HERD6501", "HERD7001"])

    def test_a_missing_pin_hides_no_conflict_between_environments(self):
        self.assertEqual(len(set(self.codes(HOSTS + ENVIRONMENTS + service("tool", image=DEBIAN)))), 2)

    def test_a_dns_cycle_hides_no_error_of_a_rule(self):
        self.lock()
        source = (ROOT / "tests/diagnostics/HERD4207_registry.herd").read_text()
        self.assertEqual(self.codes(source + service("tool", 'network = "host"')), ["HERD4110", "HERD4207"])


class Repeats(Noise):
    def setUp(self):
        super().setUp()
        self.lock()

    def test_loop(self):
        [error] = self.errors(HOSTS + ENVIRONMENTS + service('web for n in ["a", "b", "c"]', 'network = "host"'))
        note = 'also reported for `web["b"]` and `web["c"]`'
        self.assertEqual(error["notes"][-1]["text"], note)
        self.assertIn(note, self.herdc("check", "--format=github").out)
        self.assert_one(self.herdc("build", "--env=staging"), "HERD4110")

    def test_values_from_different_entries(self):
        [error] = self.errors(HOSTS + service("web for n, size in { a = 64, b = 128 }").replace("64MiB", "size"))
        self.assertIn("also reported for", error["notes"][-1]["text"])

    def test_distinct_errors_in_a_loop_stay_separate(self):
        errors = self.errors(HOSTS + DATABASE.replace("service db", 'service db for n in ["a", "b"]')
                             .replace("MORE", 'restore = "latest", ports { sql = 5433 }'))
        self.assertEqual([error["code"] for error in errors].count("HERD4020"), 2, errors)

    def test_environments_with_different_hosts(self):
        port = "ports { http = 80 }"
        [error] = self.errors(HOSTS + service("api", port) + service("web", port) +
                              'environment staging { change ops { hosts = "test[7..8]" } }\n'
                              "environment production { }\n")
        self.assertIn("test7", error["message"])
        self.assertEqual(error["notes"][-1]["text"],
                         "in environment `production`: port 80/tcp of ops1 is published twice")


class Library(Noise):
    def test_errors_are_located_in_the_project(self):
        errors = self.errors(HOSTS + DATABASE.replace("MORE", 'restore = "latest"'))
        self.assertEqual(sorted(error["code"] for error in errors), ["HERD4020"])
        for error in errors:
            self.assertEqual((error["location"]["path"], error["location"]["begin"]["line"]), ("cluster.herd", 5))
            self.assertRegex(error["notes"][0]["location"]["path"], "^std:")
        self.assertNotIn("file=std", self.herdc("check", "--format=github").out)
        self.assertNotRegex(self.herdc("build").err, "(?m)^std:")


class Defaults(Noise):
    def test_unpinned_packages_are_reported_if_selected(self):
        image = 'image tool { base = debian, steps = [{ run = "apt-get install -y curl" }] }\n'
        self.cluster(more=image + service("user", image="tool"))
        self.assertEqual(self.herdc("check").err, "")
        for option in "--select", "--error-on":
            self.assertIn("[HERD6041]", self.herdc("check", option, "HERD6041").err)

    def test_a_suppression_of_an_unselected_rule_is_not_unused(self):
        self.cluster(more='allow HERD6041 because "a test"\n')
        self.assertEqual(self.herdc("check").err, "")


class Hints(Noise):
    def test_service_and_proxy_on_one_port(self):
        self.lock()
        proxy = HOSTS + 'proxy edge { on = ops, route "*" { to = web.ports.http } }\n'
        [error] = self.errors(proxy + service("web", "ports { http = 80 }"))
        self.assertIn("`publish = false`", error["help"][0])
        self.assertEqual(self.errors(proxy + service("web", "ports { http = { listen = 80, publish = false } }")), [])
        # The proxies on the other hosts could not reach a private port.
        [error] = self.errors(proxy + service("web", "ports { http = 80 }", on='"ops1"'))
        self.assertNotIn("publish", error["help"][0])

    def test_help(self):
        for words in [], ["build"]:
            result = self.herdc("help", *words)
            self.assert_code(result, 0)
            self.assertEqual(result.out, self.herdc(*words, "--help").out)
        self.assert_code(self.herdc("help", "help"), 0)
        self.assert_code(self.herdc("help", "nonsense"), 2)

    def test_commands_of_other_tools(self):
        for word, command in {"lint": "check", "validate": "check", "apply": "deploy", "diff": "plan"}.items():
            result = self.herdc(word)
            self.assert_code(result, 2)
            self.assertIn(f"did you mean `{command}`?", result.err)


if __name__ == "__main__":
    main()
