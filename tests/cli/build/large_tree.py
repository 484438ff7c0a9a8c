"""Writing a generated directory that is large enough to be compared and written by several threads."""
import shutil
import subprocess

from herdc import HERDC, Case, main

APPS = 'app job for n in 1..1050 {{ cmd = "sleep \\(if n == 1 then {} else 0)", cpus = 1, memory = 64MiB }}\n'


class LargeTree(Case):
    def setUp(self):
        super().setUp()
        self.cluster(more=APPS.format(1))
        self.assert_code(self.herdc("build"), 0)
        self.output = self.directory / "generated"
        self.file = self.output / "demo/marathon/job-7.json"
        self.edits = 1

    def edit_and_build(self):
        self.edits += 1
        source = self.directory / "cluster.herd"
        source.write_text(source.read_text().replace(APPS.format(self.edits - 1), APPS.format(self.edits)))
        result = self.herdc("build")
        self.assertEqual([path.name for path in self.output.iterdir()], ["demo"])
        self.assertEqual(self.file.lstat().st_nlink, 1)
        return result

    def assert_built(self, foreign=None):
        result = self.edit_and_build()
        self.assert_code(result, 0)
        self.assertIn(f"sleep {self.edits}", self.file.with_name("job-1.json").read_text())
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o644)
        checked = self.herdc("build", "--check")
        self.assert_code(checked, 1 if foreign else 0)
        if foreign:
            self.assertEqual(checked.out.splitlines()[:-1], [f"foreign  generated/demo/{foreign}"])
        return result

    def test_files_stay(self):
        notes = self.file.with_name("notes.txt")
        notes.write_text("mine")
        before = self.file.stat()
        self.assert_built(foreign="marathon/notes.txt")
        self.assertEqual((self.file.stat().st_ino, self.file.stat().st_mtime_ns), (before.st_ino, before.st_mtime_ns))
        self.assertEqual(notes.read_text(), "mine")

    def test_a_tree_that_is_not_as_its_manifest_says(self):
        for spoil in self.file.unlink, lambda: self.file.chmod(0o600), lambda: shutil.rmtree(self.file.parent):
            spoil()
            self.assert_built()

    def test_an_edited_file_stops_it(self):
        mine = self.file.read_text().replace("sleep 0", "sleep 9")
        self.file.write_text(mine)
        self.assertIn("was edited manually", self.edit_and_build().err)
        self.assertEqual(self.file.read_text(), mine)
        self.assertIn("sleep 1", self.file.with_name("job-1.json").read_text())

    def build_from_scratch(self, *before):
        """Builds from scratch, optionally under a wrapper such as strace."""
        shutil.rmtree(self.output, ignore_errors=True)
        # LeakSanitizer cannot be traced.
        return subprocess.run([*before, HERDC, "build"], cwd=self.directory, capture_output=True, text=True,
                              env={"PATH": "/usr/bin", "ASAN_OPTIONS": "detect_leaks=0"})

    def test_a_failure_of_either_writer_leaves_nothing(self):
        naming = [["-einject=openat2:error=ENOSPC", "-P", f"job-{n}.json"] for n in (200, 220, 999)]
        for fault in *naming, ["-einject=close:error=ENOSPC:when=200"]:
            result = self.build_from_scratch("strace", "-fo/dev/null", "-etrace=openat2,close", *fault)
            self.assertEqual(result.returncode, 2, result.stderr)
            self.assertIn("No space left on device", result.stderr)
            self.assertFalse(self.output.exists())

    def test_a_system_without_openat2_builds_the_same_and_follows_no_link(self):
        without = ["strace", "-fo/dev/null", "-etrace=openat2", "-einject=openat2:error=ENOSYS"]
        self.assertEqual(self.build_from_scratch(*without).returncode, 0)
        self.assert_code(self.herdc("build", "--check"), 0)
        (self.directory / "real").mkdir()
        (self.directory / "real/text").write_text("true")
        (self.directory / "link").symlink_to("real")
        (self.directory / "real/link").symlink_to("text")
        for path, status in ("real/text", 0), ("link/text", 1), ("real/link", 1):
            self.cluster(more=f'app job {{ cmd = template("{path}"), cpus = 1, memory = 64MiB }}\n')
            result = self.build_from_scratch(*without)
            self.assertEqual(result.returncode, status, result.stderr)
            self.assertEqual(result.stderr, self.build_from_scratch().stderr)

    def test_few_descriptors_are_enough(self):
        self.assertEqual(self.build_from_scratch("prlimit", "--nofile=20").returncode, 0)
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_unmanaged_directory(self):
        self.write("generated/demo/.git/HEAD", "mine")
        self.assert_built(foreign=".git/")

    def test_nothing_to_do_touches_nothing(self):
        before = self.output.stat().st_ctime_ns, self.file.stat().st_ctime_ns
        self.assertIn("is up to date", self.herdc("build", "--timings").out)  # which always compiles
        self.assertEqual((self.output.stat().st_ctime_ns, self.file.stat().st_ctime_ns), before)


if __name__ == "__main__":
    main()
