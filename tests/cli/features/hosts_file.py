"""Tests hosts.conf, the one list of the cluster's addresses, and that the scripts of services do not repeat it."""
import subprocess

from herdc import ROOT, Case, main

HEAD = 'cluster demo { domain = "example.com" }\n'
EXAMPLE = ROOT / "examples/factual"

# Prints the hosts as the runtime sees them, after Bash has expanded the ranges.
LIST_HOSTS = """
set -euo pipefail
source "$1/runtime/import.sh"
import common/cluster_hosts
load_cluster_hosts
for name in "${cluster_hosts[@]}"; do
  echo "${host_group[$name]} $name ${host_address[$name]}"
done
"""


class Hosts(Case):
    def build(self, source):
        """Compiles a cluster, and returns its generated directory."""
        self.write("cluster.herd", source)
        if not (self.directory / "herd.lock").exists():
            self.lock_stack()
        self.assert_code(self.herdc("build"), 0)
        tree, = (path for path in (self.directory / "generated").iterdir() if path.is_dir())
        return tree

    def hosts(self, tree):
        done = subprocess.run(["bash", "-c", LIST_HOSTS, "bash", tree], capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return [tuple(line.split()) for line in done.stdout.splitlines()]

    def lines(self, tree):
        return [line for line in (tree / "hosts.conf").read_text().splitlines() if line.startswith("hosts_of ")]


class Ranges(Hosts):
    def assert_ranges(self, names, addresses, *expected):
        """Declares each host by itself. Checks the ranges, and that they expand to the same hosts again."""
        hosts = list(zip(names, addresses, strict=True))
        entries = ", ".join(f'"{name}" = {{ address = "{address}" }}' for name, address in hosts)
        tree = self.build(HEAD + f"machines ops {{ hosts = {{ {entries} }} }}\n")
        self.assertEqual(self.hosts(tree), [("ops", *host) for host in hosts])
        self.assertEqual(self.lines(tree), [f"hosts_of ops {line}" for line in expected])

    def assert_numbered(self, pattern, numbers, *expected):
        self.assert_ranges([pattern.format(n) for n in numbers], [f"10.0.0.{n}" for n in numbers], *expected)

    def test_padding(self):
        self.assert_numbered("n{:03}", range(8, 102), "n{008..101} at 10.0.0.{8..101}")

    def test_no_padding(self):
        self.assert_numbered("n{}", range(8, 102), "n{8..101} at 10.0.0.{8..101}")

    def test_numbers_that_outgrow_their_padding(self):
        self.assert_numbered("n{:02}", range(8, 103), "n{08..99} at 10.0.0.{8..99}",
                             "n{100..102} at 10.0.0.{100..102}")

    def test_a_gap(self):
        self.assert_numbered("n{}", [1, 2, 3, 5, 6, 7, 9, 10], "n{1..3} at 10.0.0.{1..3}", "n{5..7} at 10.0.0.{5..7}",
                             "n9 at 10.0.0.9", "n10 at 10.0.0.10")

    def test_qualified_names(self):
        self.assert_numbered("r2n{}.dc1.example.org", [1, 2, 3], "r2n{1..3}.dc1.example.org at 10.0.0.{1..3}")

    def test_addresses_that_cross_a_subnet(self):
        self.assert_ranges([f"n{n}" for n in range(1, 7)],
                           ["10.0.0.253", "10.0.0.254", "10.0.0.255", "10.0.1.0", "10.0.1.1", "10.0.1.2"],
                           "n{1..3} at 10.0.0.{253..255}", "n{4..6} at 10.0.1.{0..2}")

    def test_addresses_that_count_down(self):
        self.assert_ranges(["n1", "n2", "n3"], ["10.0.0.3", "10.0.0.2", "10.0.0.1"],
                           "n1 at 10.0.0.3", "n2 at 10.0.0.2", "n3 at 10.0.0.1")

    def test_a_host_named_like_the_separator(self):
        self.assert_ranges(["at"], ["10.0.0.1"], "at at 10.0.0.1")


class Agents(Hosts):
    SOURCE = HEAD + """
machines ops { hosts = "ops1", address = "10.0.0.1" }
service zookeeper from std.zookeeper.server { on = ops, memory = 1GiB, cpus = 1 }
service master from std.mesos.master { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper }
allow HERD4142 because "a test"
service marathon from std.marathon.server { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper, masters = master }
slaves cows { hosts = "cow[1..3]", address = "10.0.1.\\(host.number)", cpus = 8, memory = 8GiB, masters = master }
app web { cmd = "sleep 1d", cpus = 1, memory = 64MiB, ports { http = {} }, health { protocol = "TCP" } }
"""

    def scripts(self, tree):
        return {path.name: path.read_text() for path in tree.glob("core/*.sh")}

    def test_agents_without_addresses(self):
        source = self.SOURCE.replace('address = "10.0.1.\\(host.number)"', 'allow HERD4175 because "a test"')
        source = source.replace("TCP", "MESOS_TCP")
        tree = self.build(source.replace('"cow[1..3]"', '["cow[1..3]", "bull"]'))
        self.assertEqual(self.hosts(tree), [("ops", "ops1", "10.0.0.1"),
                                            *(("cows", name) for name in ("cow1", "cow2", "cow3", "bull"))])
        self.assertEqual(self.lines(tree)[1:], ["hosts_of cows cow{1..3} at", "hosts_of cows bull at"])

    def test_a_new_agent_does_not_change_a_marathon_that_resolves_agents(self):
        before = self.scripts(self.build(self.SOURCE))
        self.assertIn("  host_name_groups=(\n    cows\n  )\n", before["marathon.sh"])
        tree = self.build(self.SOURCE.replace("cow[1..3]", "cow[1..4]"))
        self.assertEqual(self.scripts(tree), before)
        self.assertIn(("cows", "cow4", "10.0.1.4"), self.hosts(tree))

    def test_the_scripts_of_the_example_are_short_and_ignore_a_new_agent(self):
        source = (EXAMPLE / "cluster.herd").read_text()
        self.write("herd.lock", (EXAMPLE / "herd.lock").read_text())
        before = self.scripts(self.build(source))
        self.assertLessEqual(before["zookeeper.sh"].count("\n"), 90)
        tree = self.build(source.replace("..00200]", "..00201]"))
        self.assertEqual(self.scripts(tree), before)
        self.assertEqual(self.hosts(tree)[3:], [("cattle", f"cow{n:05}", f"10.0.1.{n}") for n in range(1, 202)])


if __name__ == "__main__":
    main()
