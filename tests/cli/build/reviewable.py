"""Tests that the files that herdc writes pass the usual commit hooks, and are easy to review."""
import hashlib
import json
import os
import re
import shutil
import subprocess

from herdc import ROOT, Case, main

ILLEGAL_ON_WINDOWS = re.compile(r'(?i)^(con|prn|aux|nul|com\d|lpt\d)(\.|$)|[<>:"\\|?*\x00-\x1f]|[.\s]$')
MAX_COLUMNS = 120


def failed_hooks(path):
    """Returns the hooks that reject a file or a directory. Source: github.com/pre-commit/pre-commit-hooks."""
    failures = {"check-illegal-windows-names": ILLEGAL_ON_WINDOWS.search(path.name)}
    if path.is_dir():
        names = [name.lower() for name in os.listdir(path)]
        failures["check-case-conflict"] = len(set(names)) < len(names)
    else:
        data, is_executable = path.read_bytes(), path.stat().st_mode & 0o100
        failures |= {
            "end-of-file-fixer": data and not re.fullmatch(rb"[^\n]\n", data[-2:]),
            "trailing-whitespace": b" \n" in data or b"\t\n" in data,
            "check-executables-have-shebangs": is_executable and not data.startswith(b"#!"),
            "check-shebang-scripts-are-executable": data.startswith(b"#!") and not is_executable,
        }
    return [hook for hook, has_failed in failures.items() if has_failed]


class Reviewable(Case):
    def assert_hooks_pass(self, directory):
        self.assertEqual([f"{path}: {hook}" for path in directory.rglob("*") for hook in failed_hooks(path)], [])

    def assert_reviewable(self, project):
        self.assert_hooks_pass(project)
        for path in project.glob("generated/*/images/*/Dockerfile"):
            for line in path.read_text().splitlines():
                if all(len(word) <= MAX_COLUMNS for word in line.split()):
                    self.assertLessEqual(len(line), MAX_COLUMNS, f"{path}: {line}")
                self.assertNotRegex(line, r"/[^/:]+@sha256:", f"{path} hides a tag")

    def test_examples(self):
        for source in sorted(ROOT.glob("examples/*/cluster.herd")):
            with self.subTest(example=source.parent.name):
                project = shutil.copytree(source.parent, self.directory / source.parent.name,
                                          ignore=shutil.ignore_patterns("generated", "__pycache__"))
                environments = re.findall(r"^environment (\w+)", source.read_text(), re.M)
                for options in [["--env", name] for name in environments] or [[]]:
                    self.assert_code(self.herdc("build", *options, str(project)), 0)
                self.assert_reviewable(project)

    def test_starter(self):
        for name, hosts in ("one", "a1=10.0.0.1"), ("three", "a1=10.0.0.1,a2=10.0.0.2,a3=10.0.0.3"):
            self.assert_code(self.herdc("init", name, "--hosts", hosts), 0)
            self.assert_code(self.herdc("build", name), 0)
            self.assert_reviewable(self.directory / name)

    def test_standard_library(self):
        """Its files are copied with their modes, including those that no example uses."""
        self.assert_hooks_pass(ROOT / "stdlib")
        for path in ROOT.glob("stdlib/*/image/*"):
            self.assertIn(path.name, ("Dockerfile", "std"), path)

    def test_import_avoids_device_names(self):
        self.write("apps.json", json.dumps({"id": "/aux", "cmd": "sleep 9", "cpus": 0.1, "mem": 64}) + "\n")
        self.assert_ran(self.herdc("import", "marathon", "apps.json", "--output", "new/cluster.herd"))
        self.assertIn("app aux-app ", (self.directory / "new/cluster.herd").read_text())
        self.assert_hooks_pass(self.directory)

    def test_a_device_name_is_refused(self):
        self.cluster(more="service aux { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n")
        result = self.herdc("build")
        self.assert_code(result, 1)
        self.assertIn("device name on Windows", result.err)
        self.assertFalse((self.directory / "generated").exists())

    def test_directories_that_differ_in_case_are_refused(self):
        self.write("site/Docs/a", "")
        self.write("site/docs/b", "")
        self.cluster(more='image site { base = debian, steps = [{ copy = "site", to = "/site" }] }\n')
        self.assertIn("error[HERD7021]", self.herdc("build").err)

    def test_a_flag_file_of_an_earlier_build_is_deleted(self):
        self.cluster()
        self.assert_code(self.herdc("build"), 0)
        name = "slaves/cattle/etc/mesos-agent/?no-strict"
        flag = self.write(f"generated/demo/{name}", "\n")
        path = self.directory / "generated/demo/herd.manifest.json"
        manifest = json.loads(path.read_text())
        manifest["files"]["slaves cattle"] = {name: {"mode": "0644", "sha256": hashlib.sha256(b"\n").hexdigest()}}
        path.write_text(json.dumps(manifest))
        self.assert_code(self.herdc("build"), 0)
        self.assertFalse(flag.exists())

    def test_files_of_the_project_keep_their_bytes_and_are_not_collapsed(self):
        script = "#!/bin/sh \ntrue"
        self.write("std/start.sh", script)
        self.cluster(more='image own { base = std.ruby.image, steps = [{ copy = "std", to = "/own" }] }\n')
        self.assert_code(self.herdc("build"), 0)
        images = self.directory / "generated/demo/images"
        self.assertEqual((images / "own/step-1/std/start.sh").read_text(), script)
        subprocess.run(["git", "init", "--quiet", self.directory], check=True)
        paths = [path.relative_to(images) for path in images.rglob("*") if path.is_file()]
        for attribute in "linguist-generated", "gitlab-generated":
            marks = subprocess.check_output(["git", "check-attr", attribute, *paths], cwd=images, text=True)
            self.assertEqual(re.findall(r"^(\S+): \S+ set$", marks, re.M), ["ruby/std/start.sh"])


if __name__ == "__main__":
    main()
