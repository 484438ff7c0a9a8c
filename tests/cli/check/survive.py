"""Compares `herdc check --survive N` with a brute-force simulation of every failure in random clusters."""
import itertools
import json
import os
import random
import time

from herdc import Case, main

CLUSTERS = int(os.environ.get("HERDC_CLUSTERS", "400"))
IN_ONE_FILE = 100


class Cluster:
    """A random cluster with racks, machines, services and dependencies, both local and in an `other` cluster."""

    def __init__(self, number, chance, other=None):
        self.name = f"c{number}"
        self.machines = {f"{self.name}m{i}": chance.choice(["", "a", "b", "c"]) for i in range(chance.randint(1, 7))}
        self.services = {}
        for i in range(chance.randint(1, 6)):
            on = chance.sample(sorted(self.machines), chance.randint(1, len(self.machines)))
            reads = [(other, chance.randint(1, len(self.services[other][0])))  # and how many of its hosts
                     for other in chance.sample(sorted(self.services), chance.randint(0, min(2, len(self.services))))]
            self.services[f"s{i}"] = (on, chance.random() < 0.5, reads)
        self.abroad = {name: f"{other.name}.{chance.choice(sorted(other.services))}" for name in self.services
                       if other and chance.random() < 0.3}
        self.read_by = []
        if other:
            other.read_by.append(self)

    def text(self, address):
        hosts = ", ".join(f'"{name}" = {{{f" rack = {json.dumps(rack)} " if rack else ""}}}'
                          for name, rack in self.machines.items())
        lines = [f"cluster {self.name} {{", f'  domain = "{self.name}.example.com"', "  machines all {",
                 f"    hosts = {{ {hosts} }}", f'    address = "10.0.{address}.\\(host.number + 1)"', "  }"]
        for name, (on, decides, reads) in self.services.items():
            env = [
                f'READS_{other.upper()}_ = join([{", ".join(f"{other}.hosts[{i}]" for i in range(few))}], ",")'
                for other, few in reads]
            if name in self.abroad:
                env.append(f'ABROAD = join({self.abroad[name]}.hosts, ",")')
            lines.append(f"  service {name} {{ image = debian, on = {json.dumps(on)}, memory = 64MiB, cpus = 0.1, "
                         f"{'ensemble {}, ' * decides}env {{ {', '.join(env)} }} }}")
        return "\n".join(lines + ["}", ""])

    def taken(self, machines):
        """Returns the services that are lost with these machines, those that lose quorum, and their dependents."""
        lost, no_majority = set(), set()
        for name, (on, decides, _) in self.services.items():
            left = len(set(on) - machines)
            if left == 0:
                lost.add(f"{self.name}.{name}")
            elif decides and left <= len(on) / 2:
                no_majority.add(f"{self.name}.{name}")
        gone, grown = lost | no_majority, True
        while grown:
            more = {name for cluster in self.and_readers() for name in cluster.cut_off(gone, machines)} - gone
            gone, grown = gone | more, bool(more)
        return lost, no_majority, gone - lost - no_majority

    def and_readers(self):
        return [self] + [cluster for reader in self.read_by for cluster in reader.and_readers()]

    def cut_off(self, gone, machines):
        for name, (_, _, reads) in self.services.items():
            if self.abroad.get(name) in gone or any(
                    f"{self.name}.{other}" in gone or set(self.services[other][0][:few]) <= machines
                    for other, few in reads):
                yield f"{self.name}.{name}"

    def losses(self, most):
        """Yields each combination of machines and racks, with all machines that it takes down."""
        racks = sorted({rack for rack in self.machines.values() if rack})
        units = [("machine", name) for name in self.machines] + [("rack", name) for name in racks]
        for size in range(1, most + 1):
            for chosen in itertools.combinations(units, size):
                yield frozenset(chosen), {name for name, rack in self.machines.items()
                                          if ("machine", name) in chosen or ("rack", rack) in chosen}


class Survive(Case):
    def listed(self, result):
        for loss in result["losses"]:
            chosen = frozenset([("machine", m) for m in loss["machines"]] + [("rack", r) for r in loss["racks"]])
            taken = tuple(set(loss[kind]) for kind in ("lost", "no_majority", "cut_off"))
            yield chosen, taken

    def compare(self, cluster, result, most):
        listed = dict(self.listed(result))
        nothing = (set(), set(), set())
        for chosen, machines in cluster.losses(most):
            taken = cluster.taken(machines)
            if chosen in listed:
                self.assertEqual(listed[chosen], taken, f"{sorted(chosen)} of\n{cluster.text(0)}")
            else:
                # An unlisted failure must have the same effect as one of its subsets.
                within = [listed[part] for part in listed if part < chosen] + [nothing]
                self.assertIn(taken, within, f"{sorted(chosen)} is missing for\n{cluster.text(0)}")
        self.assertNotIn(nothing, listed.values())

    def test_brute_force(self):
        chance = random.Random(7)
        began = time.monotonic()
        self.lock()
        for first in range(0, CLUSTERS, IN_ONE_FILE):
            clusters = []
            for i in range(min(IN_ONE_FILE, CLUSTERS - first)):
                clusters.append(Cluster(first + i, chance, clusters[-1] if i % 4 else None))
            most = 1 + first // IN_ONE_FILE % 3
            self.write("cluster.herd", 'base debian { repository = "docker.io/library/debian", '
                       'tag = "bookworm-20260824-slim" }\n' + "".join(c.text(i) for i, c in enumerate(clusters)))
            result = self.herdc("check", "--survive", str(most), "--format", "json")
            self.assert_code(result, 0)
            results = {part["name"]: part for part in json.loads(result.out)["clusters"]}
            self.assertEqual(len(results), len(clusters))
            for cluster in clusters:
                self.compare(cluster, results[cluster.name], most)
        print(f"{CLUSTERS} clusters as brute force says, in {time.monotonic() - began:.0f} s")

    def test_three_hundred_machines(self):
        self.cluster(more="""
machines node { hosts = "node[1..300]", address = "10.1.\\(div(host.number, 100)).\\(mod(host.number, 100) + 1)" }
service store for n in 1..100 { name = "store\\(n)", image = debian, \
on = ["node\\(n)", "node\\(n + 100)", "node\\(n + 200)"],
                                memory = 1GiB, cpus = 1, ensemble {} }
""")
        began = time.monotonic()
        result = self.herdc("check", "--survive", "2", "--format", "json")
        self.assertLess(time.monotonic() - began, 5)
        self.assert_code(result, 0)
        losses = json.loads(result.out)["clusters"][0]["losses"]
        self.assertEqual(len(losses), 300)

    def test_the_table(self):
        self.cluster(more='service one { image = debian, on = "ops2", memory = 64MiB, cpus = 0.1, '
                          'env { ZK = join(web.hosts, ",") } }\n')
        result = self.herdc("check", "--survive", "3")
        self.assert_code(result, 0)
        self.assertEqual(result.out, """\
FAILURE                       EFFECT         AFFECTED
ops2                          stops          one
ops1, ops2 and ops3           stops          one, web
Larger combinations with no additional effect are omitted.
""")

    def test_an_own_address(self):
        """A service's own address is not a dependency, and a single host can be used as a value."""
        self.cluster(more="""
machines bare { hosts = "bare[1..2]", address = "10.0.3.\\(host.number)" }
service cache { image = debian, on = bare, memory = 64MiB, cpus = 0.1, ports { redis = 6379 } }
service site  { image = debian, on = bare, memory = 64MiB, cpus = 0.1, \
args = ["--db", web.hosts[0], "--advertise", "\\(host.name):80"],
                env { CACHE = join(cache.ports.redis.endpoints, ",") } }
""")
        losses = json.loads(self.herdc("check", "--survive", "1", "--format", "json").out)["clusters"][0]["losses"]
        self.assertIn((["ops1"], ["site"]), [(loss["machines"], loss["cut_off"]) for loss in losses])

    def test_an_app_stops_with_its_nomad_clients(self):
        self.cluster(more="""
allow HERD7001 because "Nomad is not downloaded"
volume raft { host_path = "/srv/nomad" }
service nomad from std.nomad.server { on = ops, memory = 1GiB, cpus = 0.1, mounts { "/data" = raft } }
slaves workers { hosts = "worker[1..3]", masters = nomad, attributes { ssd = host.number == 2 }
                 address = "10.0.9.\\(host.number)" }
kubernetes k8s { context = "test", namespace = "test" }
app shop { on = nomad, image = debian, memory = 64MiB, cpus = 0.1, placement { attributes { ssd = true } } }
app blog { on = [nomad, k8s], image = debian, memory = 64MiB, cpus = 0.1, placement { attributes { ssd = true } } }
""")
        result = self.herdc("check", "--survive", "1")
        self.assert_code(result, 0)
        self.assertRegex(result.out, r"worker2 +stops +shop\n")

    def test_not_a_number(self):
        for word in ("0", "-1", "x", "99"):
            result = self.herdc("check", "--survive", word)
            self.assert_code(result, 2)


if __name__ == "__main__":
    main()
