"""Names from earlier versions of the language: errors, fixes, `herdc plan`, and the alias `agents`."""
import re

from herdc import Case, main

SOURCE = """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
component service worker {
  param queues : list(<text|string>) = ["a"]
  image = std.debian.base, on = ops, memory = 64MiB, cpus = 0.1, args = queues
  health { command = ["true"], <grace|start_period> = 1min }
  <roll|rolling_update> { gate = ["true"] }
}
service one from worker {
  ports { http = { listen = 80, <machine|host_port> = 8080 }, admin { listen = 81, <machine|host_port> = 8081 } }
}
service two from worker {
  remove <roll|rolling_update>
  remove health.<grace|start_period>
  env { PEER = one.ports.http.<machine|host_port>, WAIT = seconds(one.health.<grace|start_period>) }
}
service three from worker { <roll|rolling_update> = { gate = one.<roll|rolling_update>.gate } }
"""
OLD, NEW = (re.sub(r"<(\w+)\|(\w+)>", group, SOURCE) for group in (r"\1", r"\2"))
COMMAND = 'service four from worker { command = ["--flag"] }\n'
POOL = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
volume data { host_path = "/srv/data" }
volume log { host_path = "/srv/log" }
service zk from std.zookeeper.server { on = ops, memory = 1GiB, cpus = 1, mounts { "/data" = data, "/data-log" = log } }
service master from std.mesos.master { on = ops, memory = 1GiB, cpus = 1, zookeeper = zk }
component KIND pool { masters = master }
KIND cows from pool { hosts = "cow[1..2]", address = cidr_host("10.0.1.0/24", host.number) }
component group watcher { param watched : KIND }
group watch from watcher { watched = cows }
environment large { change every KIND { cpus = 8 } }
policy sized { require all([for _name, each in every(KIND): each.cpus == 8]) }
"""


class OldSpellings(Case):
    def project(self, text, directory="."):
        self.lock_stack()
        self.write(f"{directory}/herd.lock", (self.directory / "herd.lock").read_text())
        return self.write(f"{directory}/cluster.herd", text)

    def test_fix_renames_definitions_reads_and_removals(self):
        path = self.project(OLD)
        result = self.herdc("check")
        self.assert_code(result, 1)
        self.assertEqual(set(re.findall(r"error\[(HERD\d+)", result.err)), {"HERD3041"})
        self.assert_code(self.herdc("check", "--fix"), 0)
        self.assertEqual(path.read_text(), NEW)

    def test_command_offers_entrypoint_and_args_and_applies_neither(self):
        path = self.project(NEW + COMMAND)
        result = self.herdc("check", "--fix")
        self.assert_code(result, 1)
        self.assertEqual(path.read_text(), NEW + COMMAND)
        for field in "entrypoint", "args":
            self.assertIn("+" + COMMAND.replace("command", field), result.err)

    def test_params_and_outputs_may_have_the_old_names(self):
        self.project(NEW + """
component service text from worker {
  param command : string
  param roll    : map(int) = {}
  param agents  : map(int) = {}
  env { COMMAND = command, SIDES = roll.sides, AGENTS = agents.total }
  output grace = 3
}
service four from text { command = "x", roll { sides = 6 }, agents { total = 2 } }
component group reader {
  param of : text
  require of.grace == 3
}
group reads from reader { of = four }
""")
        self.assert_code(self.herdc("check"), 0)

    def test_plan_compiles_an_earlier_revision_with_old_spellings(self):
        earlier = self.project(OLD + COMMAND, "earlier")
        self.project(NEW + COMMAND.replace("command", "entrypoint"))
        result = self.herdc("plan", "--from", "./earlier", "--exit-code")
        self.assert_code(result, 0)
        self.assertIn("uses old spellings", result.err)
        self.assertEqual(earlier.read_text(), OLD + COMMAND)
        self.project(NEW + COMMAND.replace("command", "args"))
        self.assert_code(self.herdc("plan", "--from", "./earlier", "--exit-code"), 1)

    def test_agents_is_an_alias_of_slaves(self):
        self.project(POOL.replace("KIND", "slaves"), "earlier")
        self.project(POOL.replace("KIND", "agents"))
        self.assert_code(self.herdc("plan", "--from", "./earlier", "--env", "large", "--exit-code"), 0)


if __name__ == "__main__":
    main()
