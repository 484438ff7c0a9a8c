"""Tests .pre-commit-hooks.yaml with the real pre-commit, using a pinned commit, no network and a temporary home.
Each hook must reject a bad commit and accept a good one."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from herdc import HERDC, ROOT, Case, main


@unittest.skipUnless(shutil.which("pre-commit") and shutil.which("git"), "pre-commit is not installed")
class Hooks(Case):
    def setUp(self):
        super().setUp()
        top = self.directory
        (top / "home").mkdir()
        (top / "bin").mkdir()
        (top / "bin/herdc").symlink_to(Path(HERDC).resolve())
        self.environment = {"PATH": f"{top}/bin:{os.environ['PATH']}", "HOME": f"{top}/home", "LC_ALL": "C.UTF-8",
                            "XDG_CACHE_HOME": f"{top}/home/.cache", "PRE_COMMIT_HOME": f"{top}/home/hooks",
                            "GIT_CONFIG_NOSYSTEM": "1"}
        self.run_in(top, "git", "config", "--global", "user.name", "t")
        self.run_in(top, "git", "config", "--global", "user.email", "t@example.com")
        self.run_in(top, "git", "config", "--global", "protocol.file.allow", "always")
        hooks = top / "hooks"
        hooks.mkdir()
        shutil.copy(ROOT / ".pre-commit-hooks.yaml", hooks)
        self.run_in(hooks, "git", "init", "-q")
        self.run_in(hooks, "git", "add", "--all")
        self.run_in(hooks, "git", "commit", "-qm", "hooks")
        self.revision = self.run_in(hooks, "git", "rev-parse", "HEAD").stdout.strip()
        self.directory = top / "project"
        self.directory.mkdir()
        self.cluster()

    def run_in(self, directory, *words, fine=True):
        done = subprocess.run(words, cwd=directory, env=self.environment, capture_output=True, text=True, timeout=120)
        if fine:
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def install(self, hook):
        self.write(".pre-commit-config.yaml", f"repos:\n- repo: {self.directory.parent}/hooks\n  rev: {self.revision}\n"
                                              f"  hooks:\n  - id: {hook}\n")
        self.run_in(self.directory, "git", "init", "-q")
        self.run_in(self.directory, "pre-commit", "install")

    def commit(self):
        self.run_in(self.directory, "git", "add", "--all")
        return self.run_in(self.directory, "git", "commit", "-m", "x", fine=False)

    def edit(self, old, new):
        text = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, text)
        self.write("cluster.herd", text.replace(old, new))

    def assert_stops(self, said):
        done = self.commit()
        self.assertNotEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn(said, done.stdout + done.stderr)

    def assert_passes(self):
        done = self.commit()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("Passed", done.stdout + done.stderr)

    def test_check(self):
        self.install("herdc-check")
        self.assert_passes()
        self.edit("memory", "memroy")
        self.assert_stops("HERD3001")

    def test_build_check(self):
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.install("herdc-build-check")
        self.assert_passes()
        self.edit("64MiB", "65MiB")
        self.assert_stops("changed  generated/demo/core/web.sh")
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.assert_passes()

    def test_fmt(self):
        self.assert_code(self.herdc("fmt", "cluster.herd"), 0)
        self.install("herdc-fmt")
        self.assert_passes()
        self.edit("memory = 64MiB", "memory    =   65MiB")
        self.assert_stops("herdc fmt")
        self.assert_passes()


main()
