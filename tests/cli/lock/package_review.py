"""Tests that nothing from a newly fetched package is run or contacted before a second `herdc lock` accepts it."""
import json
import shutil
import subprocess

from fake_hosts import Remote
from build.git_workflow import GIT_ENVIRONMENT
from herdc import main

PACKAGE = """\
secret token { command = ["touch", "STATE/ran"] }
let image = "registry.example.org/acme/tool:VERSION"
let address = "hostVERSION.example.org"
"""
USE = """\
use "file://UPSTREAM?ref=TAG" as tools
machines far { hosts = "far1", address = tools.address }
service tool { image = tools.image, on = far, memory = 64MiB, cpus = 0.1, env { TOKEN = tools.token } }
"""
LOGIN = ', login "registry.example.org" { username = "ci", password = tools.token }'
AWAITS_REVIEW = 3


class Review(Remote):
    def setUp(self):
        super().setUp()
        self.upstream = self.state / "upstream"
        self.write(f"{self.upstream}/herd.package", json.dumps({"name": "tools", "version": "1"}))
        self.git("init")
        for program, output in ("skopeo", ""), ("docker", ""), ("ssh", ""), ("getent", "10.0.2.1 STREAM"):
            script = f"#!/bin/sh\ntouch {self.state}/contacted\necho {output}\n"
            self.write(f"{self.state}/bin/{program}", script).chmod(0o755)
        self.release("v1", "1")
        self.use("v1")

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], check=True,
                              cwd=self.upstream, env=GIT_ENVIRONMENT, capture_output=True, text=True).stdout.strip()

    def release(self, tag, version):
        self.write(f"{self.upstream}/main.herd", PACKAGE.replace("STATE", str(self.state)).replace("VERSION", version))
        self.git("add", "--all", "--force")
        self.git("commit", "--message", version)
        self.git("tag", "--force", tag)

    def use(self, tag):
        self.source(more=USE.replace("UPSTREAM", str(self.upstream)).replace("TAG", tag), registry=LOGIN)

    def effects(self):
        """Returns and deletes the markers of the secret's command and of the fake programs."""
        found = [name for name in ("contacted", "ran") if (self.state / name).exists()]
        for name in found:
            (self.state / name).unlink()
        return found

    def assert_stops(self, *options):
        result = self.herdc("lock", *options, **self.variables)
        self.assertEqual(self.effects(), [])
        self.assert_code(result, AWAITS_REVIEW)
        self.assertIn("vendor/tools", result.err)

    def assert_continues(self, *options):
        self.assertNotEqual(self.herdc("lock", *options, **self.variables).code, AWAITS_REVIEW)
        self.assertEqual(self.effects(), ["contacted", "ran"])

    def accept(self):
        """Records the digest, without the pin that the fake registry cannot supply."""
        source = (self.directory / "cluster.herd").read_text()
        self.replace("image = tools.image", "image = debian")
        self.replace(LOGIN, "")
        self.run_command("lock", code=AWAITS_REVIEW)
        self.run_command("lock")
        self.assertIn("vendor/tools", self.locked()["packages"])
        self.write("cluster.herd", source)
        self.effects()

    def test_a_new_package(self):
        self.assert_stops("--quiet")
        self.assert_continues()

    def test_a_failure_of_another_package_does_not_hide_the_review(self):
        self.replace("as tools\n", f'as tools\nuse "file://{self.state}/missing?ref=v1" as zz\n')
        self.assert_stops()

    def test_no_other_command_accepts_it(self):
        self.assert_stops()
        before = self.locked()
        for words in (["deploy", "--yes"], ["deploy", "--dry-run"], ["deploy", "--yes", "--rebuild=all"], ["up"],
                      ["lock", "--outdated"], ["lock", "--built"], ["build"], ["status"], ["logs", "tool"],
                      ["exec", "tool"], ["rollback", "--dry-run"]):
            with self.subTest(words):
                result = self.herdc(*words, **self.variables)
                self.assertEqual(self.effects(), [])
                self.assertIn(result.code, (1, 2), result)
                self.assertEqual(self.locked(), before)

    def test_another_tag(self):
        self.accept()
        self.release("v2", "2")
        self.use("v2")
        self.assert_stops("--update")
        self.assert_continues("--update")

    def test_a_moved_tag(self):
        self.accept()
        for version in "2", "3":
            self.release("v1", version)
            self.assert_stops("--refresh", "vendor/tools")
        self.assert_continues("--refresh", "vendor/tools")

    def test_a_pinned_commit_with_other_files_than_those_that_were_reviewed(self):
        self.accept()
        self.release("v1", "2")
        lock = self.locked()
        lock["git_packages"]["vendor/tools"]["commit"] = self.git("rev-parse", "HEAD")
        self.write("herd.lock", json.dumps(lock))
        self.assert_stops("--refresh", "vendor/tools")

    def test_an_accepted_version_is_restored_without_a_review(self):
        self.accept()
        shutil.rmtree(self.directory / "vendor")
        self.assert_continues()

    def test_a_package_cannot_hide_a_file_from_the_review(self):
        self.write(f"{self.upstream}/.gitignore", "hidden.sh\n")
        self.write(f"{self.upstream}/hidden.sh", "")
        self.release("v1", "2")
        self.assert_stops()
        self.assertFalse((self.directory / "vendor/tools/hidden.sh").exists())

    def test_other_protocols_are_refused(self):
        """The first is refused by the source's check, and the second by git."""
        self.write(f"{self.state}/bin/git-remote-trap", f"#!/bin/sh\ntouch {self.state}/ran\n").chmod(0o755)
        self.write(f"{self.state}/.gitconfig", '[url "trap://"]\ninsteadOf = https://\n')
        for url in "trap://example.org/x", "https://example.org/x":
            self.source(more=f'use "{url}?ref=v1" as tools\n')
            self.assertIn(self.herdc("lock", HOME=str(self.state), **self.variables).code, (1, 2))
            self.assertEqual(self.effects(), [])


if __name__ == "__main__":
    main()
