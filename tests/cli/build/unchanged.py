"""A build is skipped exactly if none of the inputs of the previous build has changed."""
import json
import shutil
import tempfile
from pathlib import Path

from herdc import HERDC, Case, main

CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com:5000" }
use "more"
param greeting : string = "hello"
let teams = yaml("teams.yml")
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
image web { base = debian, steps = [{ copy = "site", to = "/srv" }, { copy = "motd", to = "/etc/motd" }] }
image own { dockerfile = "own/Dockerfile" }
service site {
  image = web, on = ops, memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"]
  env { TEAM = teams.first, GREETING = greeting }
}
"""
SOURCES = {
    "cluster.herd": CLUSTER,
    "more/machines.herd": 'machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)" }\n',
    "teams.yml": "first: blue\n",
    "motd": "hello\n",
    "site/index.html": "<p>hello</p>\n",
    "own/Dockerfile": "FROM debian\nCOPY notes /srv/\n",
    "own/notes": "one\n",
}
SCRIPT = "generated/demo/core/site.sh"


class Unchanged(Case):
    def setUp(self):
        super().setUp()
        holder = tempfile.TemporaryDirectory()
        self.addCleanup(holder.cleanup)
        self.cache = Path(holder.name)
        for name, text in SOURCES.items():
            self.write(name, text)
        self.lock()
        self.compiled()
        self.recognised()

    def build(self, *words, program=HERDC):
        return self.herdc("build", *words, shell=f'shift; exec "{program}" "$@"', XDG_CACHE_HOME=str(self.cache))

    def notes(self):
        """Returns the state of the build cache. A successful compilation rewrites its entry."""
        return {(path.name, path.stat().st_ino, path.stat().st_mtime_ns) for path in self.cache.glob("herdc/*")}

    def compiled(self, *words, **options):
        before = self.notes()
        result = self.build(*words, **options)
        self.assert_code(result, 0)
        self.assertNotEqual(self.notes(), before, f"taken for the last build: {result}")
        return result

    def recognised(self, *words, trees=("demo",)):
        before, files = self.notes(), self.files()
        result = self.build(*words)
        self.assert_code(result, 0)
        self.assertEqual((self.notes(), self.files()), (before, files), f"compiled: {result}")
        lines = "".join(rf"generated/{tree} is up to date \(\d+ files\)\n" for tree in trees)
        self.assertRegex(result.out, f"^{lines}$")
        return result

    def test_each_source(self):
        for name, text in SOURCES.items():
            with self.subTest(name):
                self.write(name, text.replace("hello", "hullo").replace("blue", "pink") + "\n")
                self.compiled()
                self.recognised()

    def test_files_that_come_and_go(self):
        for name in ["site/new.html", "own/.dockerignore", "more/another.herd"]:
            with self.subTest(name):
                self.write(name, "\n")
                self.compiled()
                (self.directory / name).unlink()
                self.compiled()
                self.recognised()

    def test_a_mode(self):
        (self.directory / "site/index.html").chmod(0o755)
        self.compiled()

    def test_the_lock(self):
        path = self.directory / "herd.lock"
        document = json.loads(path.read_text())
        document["bases"]["docker.io/library/debian:bookworm-20260824-slim"] = "sha256:" + "a" * 64
        path.write_text(json.dumps(document))
        self.assertIn("changed", self.compiled().out)

    def test_words(self):
        for words in [["--param", "greeting=hi"], ["--today", "2027-01-01"], ["--max", "edges=1000"], ["--locked"],
                      ["-o", "elsewhere"]]:
            with self.subTest(words):
                self.compiled(*words)

    def test_what_other_words_wrote_is_not_current(self):
        self.compiled("--param", "greeting=hi")
        self.assertIn(f"changed  {SCRIPT}", self.compiled().out)

    def test_another_herdc(self):
        copy = self.cache / "herdc-copy"
        shutil.copy2(HERDC, copy)
        self.compiled(program=copy)

    def test_generated_files(self):
        script = self.directory / SCRIPT
        right = script.read_text()
        script.write_text(right + "# by hand\n")
        self.assert_one(self.build(), "HERD7022")
        script.write_text(right)
        self.recognised()
        script.chmod(0o700)
        self.compiled()
        self.assertEqual(script.stat().st_mode & 0o777, 0o755)
        script.unlink()
        self.assertIn(f"new      {SCRIPT}", self.compiled().out)

    def test_left_by_a_killed_build(self):
        left = self.directory / "generated/demo/.herdc-AAAAAA"
        left.mkdir(0o700)
        self.compiled()
        self.assertFalse(left.exists())

    def test_warnings_are_said_each_time(self):
        self.write("cluster.herd", CLUSTER.replace("  env {", "  allow HERD4110 because \"a try\"\n  env {"))
        first = self.compiled()
        self.assertIn("warning[", first.err)
        self.assertEqual(self.recognised().err, first.err)
        self.assertIn("\x1b[", self.compiled("--color=always").err)
        self.write("cluster.herd", CLUSTER)
        self.assertEqual(self.compiled().err, "")

    def test_environments(self):
        shutil.rmtree(self.directory / "generated")
        staging = ('environment staging {\n  change ops { hosts = "test1", address = "10.1.0.1" }\n'
                   '  change site { tmpfs = { "/t" = { size = 2GiB } } }\n}\n')
        self.write("cluster.herd", CLUSTER + "environment default {}\n" + staging)
        first = self.compiled()
        self.assertIn("only in environment `staging`", first.err)
        again = self.recognised(trees=("demo", "demo-staging"))
        self.assertEqual(again.err, first.err)
        (self.directory / "generated/demo-staging/core/site.sh").unlink()
        self.assertIn("new      generated/demo-staging/core/site.sh", self.compiled().out)

    def test_a_directory_that_is_no_longer_generated(self):
        shutil.copytree(self.directory / "generated/demo", self.directory / "generated/demo-old")
        self.assertIn("demo-old is no longer generated", self.compiled().err)
        self.assertIn("demo-old is no longer generated", self.recognised().err)
        shutil.rmtree(self.directory / "generated/demo-old")
        self.assertEqual(self.compiled().err, "")

    def test_restored_line_endings_are_reported_once(self):
        script = self.directory / SCRIPT
        script.write_bytes(script.read_bytes().replace(b"\n", b"\r\n"))
        self.assertIn("HERD7029", self.build().err)
        self.assertEqual(self.build().err, "")

    def test_suppressions_are_counted_on_request(self):
        allowed = '  allow HERD4110 because "a try" until "2030-01-01"\n  network = "host"\n  env {'
        self.write("cluster.herd", CLUSTER.replace("  env {", allowed))
        self.assertEqual(self.compiled().err, "")
        self.recognised()
        for _ in range(2):
            self.assertEqual(self.build("--verbose").err, "1 warning suppressed\n")
        self.assertIn("[HERD", self.build("--today", "2031-01-01").err)

    def test_timings_are_of_all_phases(self):
        self.assertRegex(self.build("--timings").err, r"ms  emit\s+[0-9.]+ ms  write\n$")

    def test_a_torn_note(self):
        for note in (self.cache / "herdc").iterdir():
            text = note.read_bytes()
            for size in [0, 1, 70, len(text) // 2, len(text) - 1]:
                note.write_bytes(text[:size])
                self.compiled()

    def test_without_a_home(self):
        result = self.herdc("build", shell='shift; exec env -u HOME -u XDG_CACHE_HOME "$HERDC" "$@"')
        self.assert_code(result, 0)


if __name__ == "__main__":
    main()
