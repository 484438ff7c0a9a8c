"""`herdc check`, `build` and `deploy` report environments that conflict on a host."""
import re

from fake_hosts import Remote
from herdc import ROOT, Case, main

ENVIRONMENT = """
environment {env} {{
  machines ops {{ hosts = "{host}", address = "{address}", {group} }}
  volume data {{ host_path = "{path}" }}
  service {name} {{
    image = std.debian.image, on = ops, memory = 64MiB, cpus = 0.1, replication = "single"
    ports {{ http = {{ listen = {port}, allow_from = "cluster" }} }}
    mounts {{ "/data" = {{ volume = data, read_only = {read_only} }} }}
  }}
}}
"""
LIVE = dict(env="live", host="ops1", address="10.0.0.1", group="", path="/srv/web", name="web", port=80,
            read_only="false")
TRIAL = dict(LIVE, env="trial", path="/srv/web2", name="web2", port=81)
HEAD = 'cluster demo { domain = "example.com" }\n'


class SharedHosts(Case):
    def project(self, live={}, **trial):
        self.lock()
        self.write("cluster.herd", HEAD + ENVIRONMENT.format(**LIVE | live) + ENVIRONMENT.format(**TRIAL | trial))

    def assert_conflict(self, reason, *options):
        result = self.herdc("check", *options)
        self.assert_code(result, 1)
        self.assertEqual(set(re.findall(r"error\[(\w+)", result.err)), {"HERD4208"}, result.err)
        self.assertIn(reason, result.err)

    def assert_clean(self, command="check", *options):
        result = self.herdc(command, *options)
        self.assert_code(result, 0)
        self.assertNotIn("[HERD", result.err)

    def test_disjoint_environments_share_a_host(self):
        for trial in {}, dict(path="/srv/web", read_only="true"), dict(port='80, protocol = "udp"'):
            self.project(**trial)
            self.assert_clean()

    def test_conflicts(self):
        for reason, trial in {"container named `web`": dict(name="web"), "port 80/tcp": dict(port="79, last = 82"),
                              "write to `/srv/web/a`": dict(path="/srv/web/a"),
                              "mounts `/srv/web/a`": dict(path="/srv/web/a", read_only="true"),
                              "`ops1` and `try1`": dict(host="try1")}.items():
            self.project(**trial)
            for options in [], ["--env=live"], ["--env=trial"]:
                self.assert_conflict(reason, *options)

    def test_the_identity_of_a_machine(self):
        for is_same, addresses, settings in (
                (False, ("10.0.0.1", "10.0.1.1"), ("", "")),
                (False, ("10.0.0.1", "10.0.0.1"), ('jump_host = "a"', 'jump_host = "b"')),
                (True, ("10.0.0.1", "10.0.0.1"), ('jump_host = "a"', 'jump_host = "me@a"')),
                (True, ("203.0.113.1", "203.0.113.1"), ('jump_host = "a"', 'jump_host = "b"')),
                (True, ("10.0.0.1", "10.0.1.1"), ('host = "box"', 'host = "box", port = 22')),
                (False, ("10.0.0.1", "10.0.1.1"), ('host = "box"', 'host = "box", port = 2222'))):
            with self.subTest(addresses=addresses, settings=settings):
                live, trial = (dict(address=address, group=f"ssh {{ {ssh} }}")
                               for address, ssh in zip(addresses, settings))
                self.project(live, name="web", **trial)
                self.assert_conflict("`web`") if is_same else self.assert_clean()

    def test_a_virtual_address(self):
        def declare(vip, ssh="", machines="", proxy=""):
            self.write("cluster.herd", HEAD + f"""
                machines ops {{ hosts = "ops[1..2]", address = "10.0.0.\\(host.number)", {machines} }}
                proxy edge {{
                  on = ops, vip = "10.0.0.100", route "example.com" {{ servers = ["10.0.9.1:80"] }}, {proxy}
                }}
                environment live {{}}
                environment trial {{
                  change ops {{ hosts = "try[1..2]", address = "10.0.0.\\(10 + host.number)", {ssh} }}
                  change edge {{ vip = "{vip}" }}
                }}""")

        self.lock()
        for vip, reason in ("10.0.0.100", "both use it as the `vip`"), ("10.0.0.2", "it is a host in one"):
            declare(vip)
            for options in [], ["--env=live"], ["--env=trial"]:
                self.assert_conflict(reason, *options)
        allow = 'allow HERD4208 because "the networks are separate"'
        for exception in dict(ssh='ssh { jump_host = "b" }'), dict(machines=allow), dict(proxy=allow):
            declare("10.0.0.100", **exception)
            self.assert_clean()
        declare("10.0.0.101")
        self.assert_clean()

    def test_an_agent(self):
        self.lock()
        self.write("cluster.herd", (ROOT / "tests/golden/nomad/clients/cluster.herd").read_text() +
                   'environment live {}\nenvironment trial { change ops { address = "10.0.2.\\(host.number)" } }\n')
        self.assert_conflict("both provision it as an agent")

    def test_a_suppression_is_not_reported_as_unused(self):
        allow = 'allow HERD4208 because "the networks are separate"'
        self.project(dict(group=allow), name="web", group=allow)
        self.assert_clean()
        self.assert_clean("build", "--env=live")

    def test_errors_of_an_unselected_environment_are_not_reported(self):
        self.project(address="invalid")
        self.assert_clean("check", "--env=live")

    def test_the_page(self):
        source, bad, fixed = re.findall(r"```herd\n(.*?)```",
                                        (ROOT / "docs/diagnostics/HERD4208.md").read_text(), re.DOTALL)
        self.lock()
        self.write("cluster.herd", source + bad)
        self.assert_one(self.herdc("check"), "HERD4208")
        self.write("cluster.herd", source + fixed)
        self.assert_clean()

    def test_the_examples(self):
        for name in "apps", "environments":
            self.assert_clean("check", "--ignore=HERD7001", str(ROOT / "examples" / name))


class Commands(Remote):
    def verdicts(self, environments):
        """Returns the codes of the errors that each command reports for staging."""
        self.source(more=environments)
        results = [self.herdc(*words, "--env=staging", **self.variables)
                   for words in (["check"], ["build"], ["build", "--check"], ["deploy", "--yes"])]
        self.assertEqual(len({result.code == 0 for result in results}), 1, "\n".join(map(str, results)))
        return {code for result in results for code in re.findall(r"error\[(\w+)", result.err) or [None]}

    def test_a_conflict_blocks_all(self):
        self.assertEqual(self.verdicts("environment production {}\nenvironment staging {}\n"), {"HERD4208"})
        self.assertFalse((self.state / "calls").exists())

    def test_the_errors_of_other_environments_block_none(self):
        staging = """environment staging {
          change ops { hosts = "stage[1..2]", address = "10.0.2.\\(host.number)" }
          remove edge
        }
        """
        for others in ('environment production { change site { memory = "much" } }',
                       "environment production { change site { memory = missing } }",
                       "environment production { change missing { cpus = 1 } }",
                       "environment production {}\nenvironment trial {}"):
            with self.subTest(others):
                self.assertEqual(self.verdicts(staging + others + "\n"), {None})
                self.assert_code(self.herdc("check"), 1)


main()
