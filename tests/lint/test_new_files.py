"""Checks which files new_files.py selects, in a repository without commits, and that it needs every linter."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import new_files


class Selection(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name)
        self.git("init", "--quiet")
        self.write("tools/old.cpp")
        self.list_as_older("tools/old.cpp")
        self.git("add", ".")

    def git(self, *arguments):
        subprocess.run(["git", *arguments], cwd=self.root, check=True)

    def write(self, name, text=""):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def list_as_older(self, *names):
        self.write(new_files.OLDER_FILES, "\n".join(["# A comment", *names]) + "\n")

    def select(self, *paths):
        return new_files.find_new_files(self.root, new_files.read_older_files(self.root, 1), list(paths))

    def test_an_edited_older_file_is_not_new(self):
        self.write("tools/old.cpp", "int edited;\n")
        self.assertEqual(self.select(), {})

    def test_a_new_file_of_each_kind_is_selected_before_and_after_git_add(self):
        expected = {
            "compiler/old.cpp": "source",
            "tools/old.h": "header",
            "tests/unit/base_new_test.cpp": "source",
            "tests/golden/runner.cpp": "source",
            "runtime/with space é.sh": "shell",
            "tests/runtime/new.bats": "shell",
            "tests/runtime/new.bash": "shell",
            "tests/cli/new.py": "python",
        }
        for name in expected:
            self.write(name)
        self.assertEqual(self.select(), expected)
        self.git("add", ".")
        self.assertEqual(self.select(), expected)

    def test_the_first_line_decides_about_other_names(self):
        self.write("hook", "#!/bin/sh\n")
        self.write("deploy.sh.in", "#!/usr/bin/env bash\n")
        self.write("tool", "#!/usr/bin/env python3\n")
        self.write("filter", "#!/usr/bin/perl\n")
        self.write("README.md", "# Title\n#!/bin/sh\n")
        self.assertEqual(self.select(), {"hook": "shell", "deploy.sh.in": "shell", "tool": "python"})

    def test_generated_files_and_test_data_are_not_source(self):
        self.write(".gitignore", "/build/\n")
        for folder in ["build", "examples/web/generated", "tests/golden/dns/zones/expected", "tests/fuzz/corpus",
                       "tests/upgrade/corpus"]:
            self.write(f"{folder}/demo/run.sh")
        self.assertEqual(self.select(), {})

    def test_a_deleted_file_is_not_selected(self):
        self.write("new.py")
        self.git("add", ".")
        (self.root / "new.py").unlink()
        self.assertEqual(self.select(), {})

    def test_paths_narrow_the_selection(self):
        for name in ["a.py", "b.py", "tools/c.py"]:
            self.write(name)
        self.assertEqual(list(self.select("a.py", "tools", "tools/old.cpp")), ["a.py", "tools/c.py"])

    def test_a_moved_file_keeps_its_entry(self):
        self.git("mv", "tools/old.cpp", "moved.cpp")
        with self.assertRaisesRegex(SystemExit, "tools/old.cpp is not a source file"):
            self.select()
        self.list_as_older("moved.cpp")
        self.assertEqual(self.select(), {})

    def test_the_list_cannot_grow(self):
        self.write("new.py")
        self.list_as_older("tools/old.cpp", "new.py")
        with self.assertRaisesRegex(SystemExit, "has grown"):
            self.select()

    def test_a_deleted_entry_leaves_no_room_for_another(self):
        self.list_as_older()
        with self.assertRaisesRegex(SystemExit, "lower OLDER_COUNT .* to 0"):
            self.select()

    def test_a_header_is_parsed_alone_unless_a_new_source_always_includes_it(self):
        self.write("a.cpp", '#include "a.h"\n// #include "b.h"\n#ifdef __APPLE__\n#include "c.h"\n#endif\n')
        self.assertEqual(new_files.tidy_units(self.root, ["a.cpp"], ["a.h", "b.h", "c.h"]), ["a.cpp", "b.h", "c.h"])


class Linters(unittest.TestCase):
    def test_only_python_outside_tests_needs_types(self):
        commands = new_files.lint_commands({"runtime/a.py": "python", "tests/b.py": "python"})
        checked = {command[0]: [word for word in command if word.endswith(".py")] for command in commands}
        self.assertEqual(checked, {"mypy": ["runtime/a.py"], "flake8": ["runtime/a.py", "tests/b.py"]})

    def test_a_missing_linter_is_a_failure(self):
        with tempfile.TemporaryDirectory() as empty:
            result = subprocess.run([sys.executable, "-B", new_files.__file__], env={"PATH": empty},
                                    capture_output=True, text=True)
        self.assertEqual(result.returncode, 1)
        self.assertIn("not installed: clang-tidy-22, shellcheck, flake8, mypy", result.stderr)


if __name__ == "__main__":
    unittest.main()
