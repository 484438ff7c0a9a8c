"""Output and diagnostics do not depend on how many other apps a project has."""
import json
import shutil

from herdc import ROOT, Case, main

HEAD = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
let common = "\\(cluster.domain):8125"

component app sized {
  param size : int = 1
  let heap   = size * 64MiB
  cmd        = "serve --heap \\(mib(heap))"
  cpus       = 0.25 * size
  memory     = heap + 64MiB
  env { STATSD = common, SELF = self.name }
  output heap_mib = mib(heap)
  require self.memory < 10GiB : "it fits nowhere"
}
app first from sized { ports { http = 8080 } }
"""
# These apps read each other, earlier declarations, and machines that are declared later.
TAIL = """\
app store from sized { size = 3, ports { sql = 5432, admin = 5433 }, labels { near = first.name } }
app front from sized {
  after = [first, store]
  env { HEAP = store.heap_mib, ZK = zookeeper.connect, LEVEL = last.env["LEVEL"], PORTS = count(store.ports) }
}
app each for n, size in { a = 1, b = 2 } from sized { size = size, env { NEXT = front.env.HEAP, N = n } }
app last { cmd = each["b"].cmd, cpus = first.cpus, memory = 64MiB, env { LEVEL = "info" } }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)", cpus = 16, memory = 64GiB }
volume data { host_path = "/srv/data" }
volume log { host_path = "/srv/log" }
service zookeeper from std.zookeeper.server {
  on = ops, memory = 2GiB, cpus = 1
  mounts { "/data" = data, "/data-log" = log }
}
"""
OURS = ["first", "store", "front", "each-a", "each-b", "last"]
MISTAKES = {
    "a port out of range": ("http = 8080", "http = 80800"),
    "a misspelt field": ("cpus = first.cpus", "cpuz = first.cpus"),
    "a missing field": ("memory = 64MiB, env", "env"),
    "a wrong type": ("memory = 64MiB, env", 'memory = "much", env'),
    "a circle": ('LEVEL = "info"', 'LEVEL = front.env["LEVEL"]'),
    "a broken requirement": ("size = 3", "size = 300"),
    "a file that is not there": ('LEVEL = "info"', 'LEVEL = yaml("levels.yml").last'),
    "a host that is there already": (
        "volume log", 'machines more { hosts = "ops3", address = "10.0.0.9" }\nvolume log'),
}


def blocks(count, there=True):
    """Returns one app per line, so that later line numbers stay the same when the apps are commented out."""
    return "".join(f'{"" if there else "# "}app filler-{n} {{ cmd = "sleep {n}", cpus = 1, memory = 64MiB }}\n'
                   for n in range(count))


class ManyApps(Case):
    def compiled(self, text, *words):
        """Returns herdc's output and the files that it generates for the apps under test."""
        self.write("cluster.herd", text)
        self.lock()
        shutil.rmtree(self.directory / "generated", ignore_errors=True)
        result = self.herdc("build", *words)
        tree = self.directory / "generated/demo"
        return result, {path.name: path.read_bytes() for path in tree.rglob("*")
                        if path.is_file() and path.stem in [*OURS, "zookeeper"]}

    def assert_same(self, few, many, *words):
        (expected, files), (result, made) = self.compiled(few, *words), self.compiled(many, *words)
        self.assertEqual((result.code, result.err), (expected.code, expected.err))
        self.assertEqual(made, files)
        return result, made

    def test_blocks(self):
        result, made = self.assert_same(HEAD + blocks(3000, there=False) + TAIL, HEAD + blocks(3000) + TAIL)
        self.assert_code(result, 0)
        self.assertTrue({f"{name}.json" for name in OURS} <= made.keys(), made.keys())

    def test_a_comprehension(self):
        filler = 'app filler for n in 1..{} {{ cmd = "sleep \\(n)", cpus = 1, memory = 64MiB }}\n'
        self.assert_same(HEAD + filler.format(1) + TAIL, HEAD + filler.format(3000) + TAIL)

    def test_the_other_way_round(self):
        names = [f"filler-{n}.json" for n in range(0, 3000, 500)]
        trees = []
        for lines in blocks(3000).splitlines(True), reversed(blocks(3000).splitlines(True)):
            self.assert_code(self.compiled(HEAD + "".join(lines) + TAIL)[0], 0)
            trees.append({path.name: path.read_bytes() for path in self.directory.glob("generated/demo/marathon/*")})
        self.assertTrue(set(names) <= trees[0].keys())
        self.assertEqual(*trees)

    def test_mistakes(self):
        for name, (right, wrong) in MISTAKES.items():
            with self.subTest(name):
                head, tail = HEAD.replace(right, wrong), TAIL.replace(right, wrong)
                self.assertNotEqual(head + tail, HEAD + TAIL)
                result, _ = self.assert_same(head + blocks(3000, there=False) + tail, head + blocks(3000) + tail)
                self.assert_code(result, 1)

    def test_limits(self):
        """The step limit is exact and is reported once."""
        text = HEAD + blocks(3000) + TAIL
        enough = self.lowest(text)
        for limit in enough - 1, enough, enough + 1, 2 * enough - 1, 2 * enough, 3 * enough:
            result = self.compiled(text, f"--max=steps={limit}")[0]
            self.assert_code(result, int(limit < enough))
            self.assertEqual(result.err.count("[HERD3024]"), int(limit < enough))

    def lowest(self, text):
        self.write("cluster.herd", text)
        self.lock()
        low, high = 0, 1_000_000
        while high - low > 1:
            middle = (low + high) // 2
            low, high = (low, middle) if self.herdc("check", f"--max=steps={middle}").code == 0 else (middle, high)
        return high

    def rows_of_data(self, count, **teams):
        """Copies examples/apps and adds `count` rows, plus one row for each given name and team."""
        shutil.copytree(ROOT / "examples/apps", self.directory, dirs_exist_ok=True)
        shutil.rmtree(self.directory / "generated", ignore_errors=True)
        teams |= {f"more-{n}": f"t{n % 7}" for n in range(count)}
        rows = "".join(f"{name}: {{ shape: web, team: {team}, repository: https://example.com/{name} }}\n"
                       for name, team in teams.items())
        self.write("apps.yml", rows + (ROOT / "examples/apps/apps.yml").read_text())

    def test_rows_of_data(self):
        trees = []
        for more in 0, 3000:
            self.rows_of_data(more)
            self.assert_code(self.herdc("build", "--env", "staging", "--quiet"), 0)
            trees.append({path.name: json.loads(path.read_text())
                          for path in self.directory.glob("generated/*/marathon/*.json") if "more-" not in path.name})
        self.assertGreater(len(trees[0]), 50)
        self.assertEqual(*trees)

    def test_a_text_that_one_row_has(self):
        """The warning appears only if no row of the data file has the string."""
        for more, said in ({}, 1), ({"aaa": "retial"}, 0), ({"zzz": "retial"}, 0):
            with self.subTest(str(more)):
                self.rows_of_data(3000, **more)
                cluster = (self.directory / "cluster.herd").read_text()
                self.write("cluster.herd", cluster.replace('get(a, "critical", false)', 'a.team == "retial"', 1))
                result = self.herdc("check", "--env", "staging")
                self.assertEqual(result.err.count("[HERD3040]"), said, result)

    def assert_fine(self, text, *words):
        self.write("cluster.herd", text)
        self.lock()
        self.assert_code(self.herdc("check", *words), 0)

    def test_thousands_beside_each_other(self):
        """A quadratic algorithm would exceed the limits."""
        routes = "".join(f'  route "r{n}.example.com" {{ servers = ["10.9.0.1:80"] }}\n' for n in range(3000))
        self.assert_fine(HEAD + TAIL + f"proxy edge {{\n  on = ops\n{routes}}}\n")
        changes = "".join(f"  change many[{n}] {{ memory = 32MiB }}\n" for n in range(1, 4001))
        many = 'app many for n in 1..4000 { cmd = "sleep \\(n)", cpus = 1, memory = 64MiB }\n'
        self.assert_fine(HEAD + many + TAIL + f"environment production {{\n{changes}}}\n", "--env", "production")


if __name__ == "__main__":
    main()
