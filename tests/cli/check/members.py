"""Reading any member of any kind of block gives a value or an ordinary error, and never an internal one."""
import json
import re

from herdc import Case, main, reference

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.net", encryption = false }
network lan { subnet = "10.0.0.0/16", dynamic { first = "10.0.9.1", last = "10.0.9.9" } }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)", ssh { user = "admin" } }
service masters {
  image = debian, on = ops, cpus = 1, memory = 1GiB, provides = "mesos-master"
  output zk = "zk://ops1:2181/mesos"
}
service marathon { image = debian, on = ops, cpus = 1, memory = 1GiB, provides = "marathon", ports { http = 8080 } }
slaves cattle { hosts = "cow1", address = "10.0.1.1", masters = masters }
kubernetes kube { context = "test", namespace = "shop", nodes = ["10.0.2.1"]
  node_ports { first = 30000, last = 30100 } }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
image own { base = debian, steps = [{ run = "true" }] }
secret token { from_env = "TOKEN" }
volume data { host_path = "/srv/data" }
service web {
  image = own, on = ops, cpus = 1, memory = 1GiB, mounts { "/data" = data }, health { port = "http" }
  ports { http = 8000, hidden = { listen = 8001, publish = false }, range = "9000-9010/udp" }
  config { content { "/etc/motd" = host.name } }, replication = "stateless"
}
component app server {
  image = debian, cpus = 0.1, memory = 32MiB, health { port = "http" }, config { content { "/etc/motd" = "hello" } }
  ports { http = { listen = 80 }, assigned = {}, fixed = { listen = 81, host_port = 31081 } }
}
app task from server { on = marathon, ports { http { service = 10000 } } }
app pod from server { on = kube }
job once { image = debian, on = "ops1" }
job nightly { image = debian, on = kube, schedule = "0 3 * * *" }
proxy edge { on = ops, service_ports {}, route "example.com" { to = web.ports.http } }
dns bind { on = ops, record "git" { a = ["10.0.0.9"] } }
dhcp kea { on = ops }
pxe boot { on = ops }
group team { output size = 1 }
policy rules { require true }
"""
# The keys that the declarations above have in their maps of records.
KEYS = {"web.ports": ["http", "hidden", "range"], "task.ports": ["http", "assigned", "fixed"],
        "pod.ports": ["http", "assigned", "fixed"], "web.mounts": ["/data"], "edge.route": ["example.com"],
        "bind.record": ["git"]}
HOST_MEMBERS = ["name", "address", "public_address", "rack", "number", "mac", "ordinal"]
COMPUTED = {"port": ["endpoint", "endpoints"]}


def members_of(path, fields, records):
    """Yields an expression for each field below `path`, at any depth."""
    for name, field in fields.items():
        member = f"{path}.{name}"
        yield member
        record = re.fullmatch(r"map\(\w+, (\w+)\)|(\w+)", field["type"])
        record = record and (record[1] or record[2])
        if record not in records:
            continue
        entries = [f'{member}["{key}"]' for key in KEYS.get(member, [])] if "(" in field["type"] else [member]
        for entry in entries:
            yield from members_of(entry, records[record]["fields"], records)
            yield from (f"{entry}.{computed}" for computed in COMPUTED.get(record, []))


class Members(Case):
    def findings(self, reads):
        """Compiles the cluster with each read on a line of its own. Returns the errors, each with its read or None."""
        variables = "".join(f"  READ{number} = count([{read}])\n" for number, read in enumerate(reads))
        self.write("cluster.herd", f"job sweep {{ image = debian, on = kube, env {{\n{variables}}} }}\n{CLUSTER}")
        result = self.herdc("check", "--format=json", "--max", "errors=10000")
        self.assertIn(result.code, (0, 1), str(result))
        errors = [finding for finding in json.loads(result.out)["findings"] if finding["severity"] == "error"]
        by_line = dict(enumerate(reads, start=2))
        return [(error["code"], by_line.get(error["location"]["begin"]["line"])) for error in errors]

    def test_every_member_of_every_kind(self):
        self.lock()
        schema = reference()
        declared = re.findall(r"^(\w+) (\w+) (?:from \w+ )?\{", CLUSTER, re.MULTILINE)
        self.assertEqual({kind for kind, _ in declared}, set(schema["kinds"]) - {"test"})  # nothing can name a test
        reads = [f"{group}.hosts[0].{member}" for group in ("ops", "cattle", "web") for member in HOST_MEMBERS]
        for kind, name in declared:
            reads += [f"{name}.name", f"{name}.hosts"]
            reads += members_of(name, schema["kinds"][kind]["fields"], schema["records"])

        # An ordinary error hides the internal one, so the reads that have one are dropped.
        while findings := self.findings(reads):
            for code, read in findings:
                self.assertTrue(code != "HERD0002" and read, f"{code} for {read}")
            rejected = {read for _, read in findings}
            reads = [read for read in reads if read not in rejected]
        self.assertIn('pod.ports["assigned"].endpoints', reads)
        self.assertIn('task.ports["http"].endpoints', reads)
        self.assertGreater(len(reads), 700)


if __name__ == "__main__":
    main()
