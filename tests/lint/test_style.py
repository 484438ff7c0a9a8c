"""Checks that style.py reports each kind of style error, and accepts the allowed forms."""
import tempfile
import unittest
from pathlib import Path

import style

FORBIDDEN_GUARDS = [
    "[[ -z $a ]] || act",
    "((a == 0)) || a=1",
    "[[ -z $a ]] || ((++count))",
    "! is_ready || act",
    "! list | grep -q a || act",
    "[[ -z $a ]] ||\n  act",
    "[[ -z $a ]] || act || true",
    "[[ -z $a ]] || [[ -z $b ]] || act",
    "is_ready && [[ -z $a ]] || act",
    "[[ -z $a ]] || failures=1",
    "[[ -z $a ]] || fail_later",
    "[[ -z $a ]] || exec 3>&-",
    "[[ -z $a ]] || { act || exit; }",
    "[[ -z $a ]] || (exit 1)",
    "a=$([[ -z $a ]] || echo a)",
    "if true; then ! is_ready || act; fi",
    "clean() { [[ -z $a ]] || act; }",
    "is_clean() {\n  [[ -z $a ]] || act\n  true\n}",
]
ALLOWED = [
    "act || other",
    "[[ -z $a ]] && act",
    "[[ -z $a ]] || return 0",
    "((a)) || continue",
    "! is_ready || die message",
    "[[ -z $a ]] || exec act",
    "[[ -z $a ]] || is_ready || return",
    "[[ -z $a ]] || { act && exit 1; }",
    "[[ -z $a ]] || {\n  act\n  break\n}",
    "if [[ -z $a ]] || act; then other; fi",
    "if true; then act; elif ((a)) || act; then other; fi",
    "while ((a)) || { ! act || other; }; do act; done",
    "empty() { [[ -z $a ]] || [[ -z $b ]]; }",
    "small() { [[ -z $a ]] || ((a <= 1)); }",
    "is_clean() { [[ -z $a ]] || grep -q a b; }",
    "echo '[[ -z $a ]] || act'",
]


def errors(name, text):
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, ".editorconfig").write_bytes((style.ROOT / ".editorconfig").read_bytes())
        path = Path(directory, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text + "\n", encoding="utf-8")
        return "\n".join(style.check_file(path)) if style.is_source(path) else ""


class Check(unittest.TestCase):
    def test_forbidden_guards(self):
        for script in FORBIDDEN_GUARDS:
            with self.subTest(script):
                self.assertEqual(errors("a.sh", script).count("use `if`"), 1)

    def test_allowed_statements(self):
        for script in ALLOWED:
            with self.subTest(script):
                self.assertEqual(errors("a.sh", script), "")

    def test_bats(self):
        self.assertIn("a.bats:2: use `if`", errors("a.bats", '@test "a" {\n  [[ -z $a ]] || act\n}'))

    def test_line_length(self):
        for name in ["a.sh", "a.bats", "a.py", "a.cpp", "a.h", "CMakeLists.txt", "a.cmake", "a.jq", "a.awk", "a.pl"]:
            with self.subTest(name):
                self.assertEqual(errors(name, "#" + "…" * 119), "")
                self.assertIn(":1: the line has 121 columns", errors(name, "#" * 121))
        self.assertIn(":2: the line has 121 columns", errors("run", "#!/usr/bin/env bash\n" + "#" * 121))

    def test_other_files_are_ignored(self):
        for name in ["a.md", "a.herd", "a.yml", "examples/a/generated/a.sh", "tests/golden/a/b/expected/c/a.sh"]:
            with self.subTest(name):
                self.assertEqual(errors(name, "#" * 121), "")

    def test_formatting(self):
        self.assertIn("is not formatted", errors("a.sh", "case $a in\na) act ;;\nesac"))
        self.assertEqual(errors("a.sh", "case $a in\n  a) act ;;\nesac"), "")

    def test_syntax_error(self):
        self.assertIn("a.sh:1:", errors("a.sh", "if true"))


if __name__ == "__main__":
    unittest.main()
