"""Tests how image IDs from images/build.sh are recorded in herd.lock, and how long they stay valid."""
import json
import os
import re

from archives import BASE, docker_archive
from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
image tool { base = debian, labels { purpose = "PURPOSE" } }
image web { base = tool, labels { port = "80" } }
service site {
  image  = web
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  args   = ["sleep", "infinity"]
}
"""
TREE = "generated/demo/"
SCHEDULERS = """\
component service scheduler { image = tool, on = "ops1", memory = 1GiB, cpus = 1, replication = "single" }
service marathon from scheduler { provides = "marathon", ports { http = 8080 } }
service nomad from scheduler { provides = "nomad", ports { http = 4646 } }
kubernetes kube { context = "demo", namespace = "demo" }

component app task { image = web, memory = 64MiB, cpus = 0.1 }
app chronos from task { on = marathon, provides = "chronos", ports { http = 4400 } }
allow HERD4158 because "a test"
app api from task { on = nomad }
app shop from task { on = kube }
job report { on = chronos, image = web, memory = 64MiB, cpus = 0.1, schedule = "manual", entrypoint = ["true"] }
"""


def digest(letter):
    return "sha256:" + letter * 64


class Builds(Case):
    def setUp(self):
        super().setUp()
        self.ids = {}
        self.source()
        self.lock()
        self.fine("build")

    def source(self, purpose="test"):
        self.write("cluster.herd", CLUSTER.replace("PURPOSE", purpose))

    def fine(self, *words):
        result = self.herdc(*words)
        self.assert_code(result, 0)
        return result

    def text(self, name):
        return (self.directory / name).read_text()

    def locked(self):
        return json.loads(self.text("herd.lock"))

    def references(self):
        """Returns the image references from the generated images/build.d."""
        return dict(re.search(r"images\+=\('(\S+) (\S+)'\)", path.read_text()).groups()
                    for path in sorted((self.directory / TREE / "images/build.d").iterdir()))

    def built(self, tool="a", web="b", pushed="d"):
        """Fakes the output of `images/build.sh --bundle`. tests/integration/images/images.sh tests the real script.

        Each letter stands for one build, whose ID is stored in `self.ids`.
        """
        ids, image = {}, BASE
        for name, letter in ("tool", tool), ("web", web):
            image = image.build(self.text(f"{TREE}images/{name}/Dockerfile"), letter.encode())
            ids[name] = self.ids[letter] = image.id
            self.write(f"{TREE}images/bundle/{name}-{image.id[7:19]}.tar", docker_archive(image))
        rows = {name: {"id": ids[name], "reference": reference, **({"digest": digest(pushed)} if pushed else {})}
                for name, reference in self.references().items()}
        self.write(TREE + "images/built.json", json.dumps({"images": rows, "version": 1}, indent=2) + "\n")


class Taken(Builds):
    def test_artifacts_name_id_and_digest(self):
        before = self.text(TREE + "core/site.sh")
        self.assertNotIn("recorded_id", before.split("service_main")[0])
        self.built()
        self.fine("lock", "--built")
        self.fine("build")
        script = self.text(TREE + "core/site.sh")
        self.assertIn(f"recorded_id={self.ids['b']}\nrecorded_digest={digest('d')}\n", script)
        self.assertEqual([line for line in script.splitlines() if not line.startswith("recorded_")],
                         before.splitlines())
        self.assertIn(f"[tool]={self.ids['a']},{digest('d')},", self.text(TREE + "images/build.d/tool.conf"))

    def test_a_second_time_changes_nothing(self):
        self.built()
        self.fine("lock", "--built")
        before = self.files()
        self.assertIn("(unchanged)", self.fine("lock", "--built").out)
        self.assertEqual(self.files(), before)

    def test_pushed_later(self):
        self.built(pushed="")
        self.fine("lock", "--built")
        self.assertNotIn("digest", self.locked()["images"]["demo"]["web"])
        self.built()
        self.fine("lock", "--built")
        self.assertEqual(self.locked()["images"]["demo"]["web"]["digest"], digest("d"))
        self.built(pushed="")  # built but not pushed
        self.fine("lock", "--built")
        self.assertEqual(self.locked()["images"]["demo"]["web"]["digest"], digest("d"))

    def test_a_build_keeps_the_file_and_the_bundles(self):
        self.built()
        before = self.files()
        self.source("another")
        result = self.fine("build")
        for name in "images/built.json", f"images/bundle/web-{self.ids['b'][7:19]}.tar":
            self.assertEqual(self.files()[TREE + name][0], before[TREE + name][0])
        self.assertNotIn("built.json", self.text(TREE + "herd.manifest.json"))


class References(Builds):
    def record(self, **fields):
        """Writes an entry for each image to herd.lock, as a commit can."""
        rows = {name: {"reference": reference, "id": digest("a"), **fields}
                for name, reference in self.references().items()}
        self.write("herd.lock", json.dumps({**self.locked(), "images": {"demo": rows}}))

    def generated(self, pattern):
        return "".join(path.read_text() for path in self.directory.glob("generated/*/" + pattern) if path.is_file())

    def test_without_a_registry_nothing_can_be_pulled(self):
        self.write("cluster.herd", re.sub(r', registry = "\S+"', "", CLUSTER))
        self.fine("build")
        self.assertIn("FROM demo.invalid/tool:", self.generated("images/web/Dockerfile"))
        self.assertIn(" demo.invalid/web:", self.generated("core/site.sh"))
        self.assertIn("demo.invalid/web:", self.fine("up", "--print").out)
        self.record(digest=digest("d"))
        self.assert_one(self.herdc("build", "--locked"), "HERD7005")
        self.fine("build")
        self.assertNotIn(digest("d"), self.generated("**/*") + self.text("herd.lock"))

    def test_each_scheduler_gets_the_digest(self):
        self.write("cluster.herd", self.text("cluster.herd") + SCHEDULERS)
        self.record(digest=digest("d"))
        self.fine("build")
        for engine in "marathon", "chronos", "nomad", "kubernetes":
            definitions = self.generated(engine + "/**/*")
            self.assertIn("registry.example.com:5000/web@" + digest("d"), definitions)
            self.assertNotRegex(definitions, "/web:|missing_digests")

    def test_a_launcher_knows_which_builds_lack_their_digest(self):
        self.write("cluster.herd", CLUSTER + "app shop { image = web, memory = 64MiB, cpus = 0.1 }\n")
        table = "missing_digests=(\n  [shop]=web\n)"
        signers = self.write("herd.signers", "")
        self.fine("build")
        self.assertIn(table, self.generated("marathon/launch.sh"))
        signers.unlink()
        self.fine("build")
        self.assertNotIn(table, self.generated("marathon/launch.sh"))
        self.record()
        self.fine("build")
        self.assertIn(table, self.generated("marathon/launch.sh"))

    def test_plan_reports_each_change_of_a_build(self):
        for fields in {"id": digest("a")}, {"digest": digest("d")}, {"digest": digest("e")}, {"id": digest("b")}:
            for name in "cluster.herd", "herd.lock":
                self.write("before/" + name, self.text(name))
            self.record(**fields)
            result = self.herdc("plan", "--from", "./before", "--exit-code")
            self.assert_code(result, 1)
            self.assertRegex(result.out, "images? tool")  # no service runs it
            self.assertIn(next(iter(fields.values()))[:15], result.out)


class Stale(Builds):
    """Starts from the state after the IDs were recorded."""

    def setUp(self):
        super().setUp()
        self.built()
        self.fine("lock", "--built")
        self.fine("build")

    def assert_no_id(self):
        self.assertNotIn("images", self.locked())
        for path in (self.directory / TREE).rglob("*.sh"):
            for letter in "ab":
                self.assertNotIn(self.ids[letter], path.read_text())

    def test_a_change_takes_the_ids_of_all_that_is_built_on_it(self):
        self.source("another")
        self.fine("build")
        self.assert_no_id()

    def test_HERD7005_locked_does_not_forget(self):
        self.source("another")
        result = self.herdc("build", "--locked")
        self.assert_one(result, "HERD7005")
        self.assertIn("outdated image IDs for `tool` and `web`", result.err)

    def test_refresh_builds_the_same_source_again(self):
        before = self.references()
        self.assertIn("tool and the images derived from it must be rebuilt", self.fine("lock", "--refresh", "tool").out)
        self.fine("build")
        self.assert_no_id()
        after = self.references()
        self.assertNotEqual(after["tool"], before["tool"])
        self.assertNotEqual(after["web"], before["web"])
        self.assertIn("\nrebuild+=(tool)\n", self.text(TREE + "images/build.d/tool.conf"))
        self.built(tool="e", web="f")
        self.fine("lock", "--built")
        self.fine("build")
        self.assertIn(self.ids["f"], self.text(TREE + "core/site.sh"))

    def test_refresh_of_what_is_built_on_it_leaves_the_lower_one(self):
        self.fine("lock", "--refresh", "web")
        self.fine("build")
        self.assertEqual(list(self.locked()["images"]["demo"]), ["tool"])

    def test_a_misspelt_image_is_no_refresh(self):
        before = self.files()
        result = self.herdc("lock", "--refresh", "tol")
        self.assert_code(result, 2)
        self.assertIn("tool", result.err)
        self.assertEqual(self.files(), before)


class Refused(Builds):
    def assert_refused(self, code, count=1):
        before = self.files()
        result = self.herdc("lock", "--built")
        self.assert_code(result, 1)
        self.assertEqual(result.err.count(f"[{code}]"), count, str(result))
        self.assertEqual(self.files(), before)
        return result

    def test_HERD7009_two_builds_of_one_source(self):
        self.built()
        self.fine("lock", "--built")
        self.built(web="c")
        result = self.assert_refused("HERD7009")
        self.assertIn(self.ids["b"][:19], result.err)
        self.assertIn(self.ids["c"][:19], result.err)

    def test_HERD7011_changed_since(self):
        self.built()
        self.source("another")
        self.assert_refused("HERD7011", 2)

    def test_HERD7010_not_what_the_script_writes(self):
        for text in ["", "[]", "<<<<<<< HEAD", '{"version": 1}', '{"version": 2, "images": {}}',
                     '{"version": 1, "images": {"web": {"id": "sha256:12", "reference": "web:1"}}}',
                     '{"version": 1, "images": {"web": {"id": "%s"}}}' % digest("a")]:
            self.write(TREE + "images/built.json", text)
            self.assert_refused("HERD7010")

    def test_nothing_was_built(self):
        result = self.herdc("lock", "--built")
        self.assert_code(result, 2)
        self.assertIn("run `herdc build --images`", result.err)

    def test_HERD7002_rows_by_hand(self):
        document = self.locked()
        for rows in [{"images": []}, {"images": {"demo": {"web": {"id": "x", "reference": "y"}}}},
                     {"rebuilds": {"web": 0}}, {"rebuilds": {"web": "1"}}]:
            self.write("herd.lock", json.dumps({**document, **rows}))
            self.assert_one(self.herdc("build"), "HERD7002")


if __name__ == "__main__":
    main()
