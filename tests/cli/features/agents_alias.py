"""The keyword `agents`, which is an alias of `slaves`."""
from herdc import Case, main

POOL = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
volume data { host_path = "/srv/data" }
volume log { host_path = "/srv/log" }
service zk from std.zookeeper.server { on = ops, memory = 1GiB, cpus = 1, mounts { "/data" = data, "/data-log" = log } }
service master from std.mesos.master { on = ops, memory = 1GiB, cpus = 1, zookeeper = zk }
allow HERD4142 because "a test"
component KIND pool { masters = master }
KIND cows from pool { hosts = "cow[1..2]", address = cidr_host("10.0.1.0/24", host.number) }
component group watcher { param watched : KIND }
group watch from watcher { watched = cows }
environment large { change every KIND { cpus = 8 } }
policy sized { require all([for _name, each in every(KIND): each.cpus == 8]) }
"""


class AgentsAlias(Case):
    def project(self, text, directory="."):
        self.lock_stack()
        self.write(f"{directory}/herd.lock", (self.directory / "herd.lock").read_text())
        return self.write(f"{directory}/cluster.herd", text)

    def test_a_param_may_be_named_agents(self):
        self.project(POOL.replace("KIND", "slaves").split("environment large")[0] + """
component group counter {
  param agents : map(int) = {}
  require agents.total == 2
}
group count from counter { agents { total = 2 } }
""")
        self.assert_code(self.herdc("check"), 0)

    def test_agents_is_an_alias_of_slaves(self):
        self.project(POOL.replace("KIND", "slaves"), "earlier")
        self.project(POOL.replace("KIND", "agents"))
        self.assert_code(self.herdc("plan", "--from", "./earlier", "--env", "large", "--exit-code"), 0)


if __name__ == "__main__":
    main()
