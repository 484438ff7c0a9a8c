"""Tests the computed parts of Nomad jobs, and their plans. A real Nomad runs them in integration/nomad_launch."""
import json

from herdc import ROOT, main
from plan.changes import Plan

POOL = r"""
slaves workers {
  hosts   = "cow[1..3]"
  address = "10.0.1.\(host.number)"
  masters = nomad
  package { repository = "https://apt.releases.hashicorp.com", suite = "bookworm", name = "nomad" }
  allow HERD7001 because "`herdc lock` pins Nomad"
}
"""


class Jobs(Plan):
    def source(self):
        return (ROOT / "tests/golden/nomad/jobs/cluster.herd").read_text()

    def compile(self, declarations):
        """Returns the jobs by name, for the golden case without its apps and jobs."""
        head = self.source().partition("secret api-token")[0].replace("http = 4646", "http = 4646, rpc = 4647")
        self.write("cluster.herd", head + declarations)
        self.assert_code(self.herdc("build", "--quiet"), 0)
        return {path.stem: json.loads(path.read_text())["Job"]
                for path in self.directory.glob("generated/demo/nomad/*.json")}

    def apps(self, *fields, more=""):
        """Returns the task group of one app for each of `fields`."""
        jobs = self.compile(more + "".join(
            f"app web{i} {{ image = debian, cpus = 1, memory = 64MiB, {own} }}\n" for i, own in enumerate(fields)))
        return [jobs[f"web{i}"]["TaskGroups"][0] for i in range(len(fields))]

    def test_schedules(self):
        expected = {"*/20 * * * *": "0,20,40 * * * *", "@weekly": "0 0 * * 0", "0 3 * * 6-7": "0 3 * * 0,6",
                    "0 3 1 * mon": "0 3 1 * 1", "0 3 1-31 * mon": "0 3 * * *"}
        jobs = self.compile(
            "".join(f'job run{i} {{ image = debian, schedule = "{cron}" }}\n' for i, cron in enumerate(expected)))
        self.assertEqual([jobs[f"run{i}"]["Periodic"]["Specs"][0] for i in range(len(expected))],
                         list(expected.values()))

    def test_canaries_and_parallel_replacements(self):
        expected = {"": (10, 1), "upgrade { maximum_over_capacity = 0.25 }": (2, 1),
                    "upgrade { maximum_over_capacity = 0 }": (1, 1),
                    'upgrade { batch_size = "25%" }': (0, 2), "placement { one_per_host = true }": (1, 1),
                    "ports { http = { listen = 80, host_port = 80 } }": (1, 1), 'mounts { "/data" = data }': (0, 1)}
        groups = self.apps(*(f"instances = 10, {own}" for own in expected), more="volume data { size = 1GiB }\n")
        self.assertEqual([(group["Update"]["Canary"], group["Update"]["MaxParallel"]) for group in groups],
                         list(expected.values()))

    def test_unlike_excludes_the_declared_values(self):
        [group] = self.apps('constraints = [["hostname", "UNLIKE", "cow[13]|ow2"]]', more=POOL)
        self.assertEqual([(one["Operand"], one["RTarget"]) for one in group["Constraints"]],
                         [("!=", "cow1"), ("!=", "cow3")])

    def test_service_names_are_distinct_labels(self):
        jobs = self.compile("".join(
            f'app web{i} {{ name = "{name}", image = debian, cpus = 1, memory = 64MiB, ports {{ {port} = 80 }} }}\n'
            for i, (name, port) in enumerate(
                [("my-web", "http"), ("my", "web-http"), ("my.web", "http"), ("x" * 63, "http")])))
        names = {job["TaskGroups"][0]["Services"][0]["Name"] for job in jobs.values()}
        self.assertEqual(len(names), 4)
        for name in names:
            self.assertRegex(name, r"^[a-z0-9-]{1,63}$")

    def test_a_raw_service_uses_the_provider_of_the_others(self):
        [group] = self.apps(
            'ports { http = 80 }, nomad { group { Services = [{ Name = "alias", PortLabel = "http" }] } }')
        self.assertEqual([service["Provider"] for service in group["Services"]], ["nomad", "nomad"])

    def test_environments_are_different_owners(self):
        self.write("cluster.herd", self.source() + "environment staging {}\nenvironment production {}\n"
                   + 'allow HERD4208 because "a test"\n')
        for environment in "staging", "production":
            self.assert_code(self.herdc("build", "--quiet", "--env", environment), 0)
            [path] = self.directory.glob(f"generated/*{environment}*/nomad/search.json")
            owner = json.loads(path.read_text())["Job"]["Meta"]["org.herdc.cluster"]
            self.assertIn(environment, owner)
            self.assertRegex((path.parent / "launch.sh").read_text(), f"\nown_marker='?{owner}'?\n")

    def test_plan(self):
        shown = self.plan(('"hello"', '"hi"'), ("instances   = 4", "instances   = 2"), ("30 4", "31 4"),
                          ('["migrate"]', '["up"]'))
        for pattern in (r"replace +Nomad app retail_shop\n +Env.GREETING: hello -> hi",
                        r"update in place +Nomad app search\n", r"update in place +Nomad job export",
                        r"run +Nomad job migrate"):
            self.assertRegex(shown, pattern)


if __name__ == "__main__":
    main()
