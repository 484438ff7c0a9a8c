"""Tests `herdc fmt` on formatted files, mangled files, and files that it must not change."""
import os
import random
import re
import subprocess

import mangle
from herdc import ROOT, Case, main

UGLY = 'volume   data {host_path="/srv/data"}\n'
NICE = 'volume data { host_path = "/srv/data" }\n'


def repository_files():
    listed = subprocess.run(["git", "ls-files", "*.herd"], cwd=ROOT, capture_output=True, text=True).stdout.split()
    paths = [ROOT / path for path in listed] or sorted(ROOT.glob("[!b]*/**/*.herd"))
    return [path for path in paths if not path.is_relative_to(ROOT / "tests/upgrade/corpus")]  # of earlier versions


class Form(Case):
    def test_pairs(self):
        cases = sorted((ROOT / "tests/cli/fmt/cases").iterdir())
        self.assertTrue(cases)
        for case in cases:
            with self.subTest(case.name):
                self.write("case.herd", (case / "before.herd").read_bytes())
                self.assert_code(self.herdc("fmt", "case.herd"), 0)
                formatted = (self.directory / "case.herd").read_text()
                if os.environ.get("HERDC_UPDATE") == "1":
                    (case / "after.herd").write_text(formatted)
                self.assertEqual(formatted, (case / "after.herd").read_text())
                self.assert_code(self.herdc("fmt", "--check", "case.herd"), 0)

    def test_bytes(self):
        """Covers other line endings, a byte order mark, a missing final newline and an empty file."""
        for before, after in ((UGLY.replace("\n", "\r\n").encode(), NICE), (b"\xef\xbb\xbf" + UGLY.encode(), NICE),
                              (UGLY.strip().encode(), NICE), (b"let a = 1\rlet b = 2\r", "let a = 1\nlet b = 2\n"),
                              (b"", ""), (b"\n\n  \n", ""), (b"# only\n\n", "# only\n"),
                              (b'let a = """\r\n  x\r\n  """\r\n', 'let a = """\n  x\n  """\n')):
            with self.subTest(before):
                self.write("a.herd", before)
                self.assert_code(self.herdc("fmt", "a.herd"), 0)
                self.assertEqual((self.directory / "a.herd").read_bytes().decode(), after)


class Repository(Case):
    """All user-facing sources are formatted. The exceptions are the inputs in `tests/cli/fmt/cases`, the annotated
    inputs in `tests/diagnostics`, and vendored packages."""

    def test_files(self):
        files = [str(path) for path in repository_files()
                 if not {"fmt", "diagnostics", "vendor"} & set(path.relative_to(ROOT).parts)]
        self.assertGreater(len(files), 60)
        result = self.herdc("fmt", "--check", *files)
        self.assertEqual((result.code, result.out), (0, ""), "`herdc fmt` with these files formats them")

    def test_pages(self):
        """Checks the ```herd blocks of all pages, except those that show a syntax error."""
        for page in [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]:
            blocks = re.findall(r"^```herd([^\n]*)\n(.*?)^```", page.read_text(), re.DOTALL | re.MULTILINE)
            for number, (_, text) in enumerate(blocks):
                self.write(f"{page.parent.name}-{page.stem}-{number}.herd", text)
        result = self.herdc("fmt", "--check")
        self.assertEqual(result.out, "", "name and number of each block that is not formatted")
        self.assertNotIn("defect", result.err)


def goes_on_in_its_column(text):
    """Returns whether a trailing comment continues on the next line, which only its indentation shows."""
    lines = text.splitlines()
    return any(below.strip().startswith("#") and above.rfind(" # ") + 1 == below.find("#") > 0
               and not above.strip().startswith("#") for above, below in zip(lines, lines[1:]))


class Spoilt(Case):
    """Covers all files in the repository that parse. The command compares syntax trees and comments before it
    writes; these tests compare them again independently."""

    def setUp(self):
        super().setUp()
        for number, path in enumerate(repository_files()):
            self.write(f"good/{number}.herd", path.read_bytes())
        broken = set(re.findall(r"^good/(\d+)\.herd:\d+:\d+: error", self.herdc("fmt", "good").err, re.MULTILINE))
        for number in broken:
            (self.directory / f"good/{number}.herd").unlink()
        self.good = {path.name: path.read_text() for path in (self.directory / "good").iterdir()}
        self.assertGreater(len(self.good), 250)

    def spoil(self, how):
        """Mangles and formats each file, checks the common invariants, and returns the results."""
        spoilt = {name: how(text, random.Random(name)) for name, text in self.good.items()}
        for name, text in spoilt.items():
            self.write(f"bad/{name}", text)
        result = self.herdc("fmt", "bad")
        self.assert_code(result, 0)
        self.assertEqual(result.err, "")
        again = self.herdc("fmt", "--check", "bad")
        self.assertEqual((again.code, again.out), (0, ""), "the second run changes nothing")
        return {name: (text, (self.directory / "bad" / name).read_text()) for name, text in spoilt.items()}

    def test_blanks_come_back(self):
        for name, (_, after) in self.spoil(mangle.spoil_blanks).items():
            if not goes_on_in_its_column(self.good[name]):
                self.assertEqual(after, self.good[name])

    def test_lines(self):
        for name in sorted(self.spoil(mangle.spoil_lines))[:20]:
            trees = [self.herdc("check", "--print=ast", f"{where}/{name}").out for where in ("good", "bad")]
            self.assertEqual(*trees)

    def test_comments_stay(self):
        for before, after in self.spoil(mangle.spoil_comments).values():
            self.assertEqual(*(re.findall(r"# inserted \d+$", text, re.MULTILINE) for text in (before, after)))


class Command(Case):
    def test_quiet_when_nothing_changes(self):
        path = self.write("a.herd", NICE)
        before = self.files()
        result = self.herdc("fmt")
        self.assertEqual((result.code, result.out, result.err), (0, "", ""))
        self.assertEqual(self.files(), before)
        path.write_text(UGLY)
        self.assertEqual(self.herdc("fmt").out, "a.herd\n")

    def test_check_and_diff_write_nothing(self):
        self.write("nice.herd", NICE)
        self.write("ugly.herd", UGLY)
        before = self.files()
        check, diff = self.herdc("fmt", "--check"), self.herdc("fmt", "--diff")
        self.assertEqual((check.code, check.out), (1, "ugly.herd\n"))
        self.assert_code(diff, 1)
        self.assertEqual(diff.out, f"--- ugly.herd\n+++ ugly.herd\n@@ -1,1 +1,1 @@\n-{UGLY}+{NICE}")
        self.assertEqual(self.files(), before)
        self.assert_code(self.herdc("fmt", "--check", "nice.herd"), 0)

    def test_diff_can_be_applied(self):
        for number, path in enumerate(repository_files()):
            self.write(f"{number}.herd", mangle.spoil_lines(path.read_text(), random.Random(number))
                       if b"\r" not in path.read_bytes() and "examples" in path.parts else NICE)
        self.write("no-end.herd", UGLY.strip())
        self.write("change.diff", self.herdc("fmt", "--diff").out)
        applied = subprocess.run(["git", "apply", "-p0", "change.diff"], cwd=self.directory, capture_output=True)
        self.assertEqual((applied.returncode, applied.stderr), (0, b""))
        self.assert_code(self.herdc("fmt", "--check"), 0)

    def test_standard_input(self):
        result = self.herdc("fmt", "-", shell=f"printf '%s' '{UGLY}' | \"$@\"")
        self.assertEqual((result.code, result.out), (0, NICE))
        result = self.herdc("fmt", "--check", "-", shell=f"printf '%s' '{UGLY}' | \"$@\"")
        self.assertEqual((result.code, result.out), (1, "-\n"))
        result = self.herdc("fmt", "-", shell="echo 'volume {' | \"$@\"")
        self.assertEqual((result.code, result.out), (1, "volume {\n"), "a filter gives back what it cannot read")
        self.assertIn("standard input:1:", result.err)

    def test_mistakes_are_reported_and_left_alone(self):
        broken = b"volume   data {host_path=\r\n}\t\n"
        self.write("broken.herd", broken)
        self.write("ugly.herd", UGLY)
        result = self.herdc("fmt")
        self.assert_code(result, 1)
        self.assertIn("broken.herd:1:", result.err)
        self.assertEqual((self.directory / "broken.herd").read_bytes(), broken)
        self.assertEqual((self.directory / "ugly.herd").read_text(), NICE)

    def test_which_files(self):
        for name in ("a.herd", "sub/b.herd", "generated/c.herd", ".hidden/d.herd", "vendor/metrics/e.herd", "f.txt"):
            self.write(name, UGLY)
        self.write("vendor/metrics/herd.package", '{"name": "metrics", "version": "1.2"}')
        (self.directory / "link.herd").symlink_to("a.herd")
        (self.directory / "linked").symlink_to("sub")
        self.assertEqual(self.herdc("fmt", "--check").out, "a.herd\nsub/b.herd\n")
        self.assertEqual(self.herdc("fmt", "--check", "sub", "./f.txt", "generated/").out,
                         "sub/b.herd\n./f.txt\ngenerated/c.herd\n")

    def test_what_cannot_be_read_or_written(self):
        self.write("a.herd", UGLY)
        result = self.herdc("fmt", "missing.herd", "a.herd")
        self.assert_code(result, 2)
        self.assertIn("missing.herd", result.err)
        self.assertEqual((self.directory / "a.herd").read_text(), NICE, "the others are formatted")

    def test_mode_is_kept(self):
        path = self.write("a.herd", UGLY)
        path.chmod(0o640)
        self.assert_code(self.herdc("fmt"), 0)
        self.assertEqual((path.read_text(), path.stat().st_mode & 0o777), (NICE, 0o640))
        self.assertEqual([entry.name for entry in self.directory.iterdir()], ["a.herd"])


main()
