"""Tests `herdc plan` in checkouts with filters, Git LFS, submodules and linked working trees."""
import hashlib
import os
import shutil
import subprocess

from herdc import HERDC, main
from plan.changes import CLUSTER, Plan

WEB = """\
service web {
  image  = std.debian.base
  on     = ops
  memory = 64MiB
  cpus   = 0.1
  config { files = ["WHERE/web.conf"], to = "/etc/web" }
}
"""


class Checkout(Plan):
    where = "etc"

    def source(self):
        return CLUSTER + WEB.replace("WHERE", self.where)

    def assert_nothing(self):
        result = self.herdc("plan")
        self.assertTrue(result.out.startswith("no changes"), str(result))
        self.assertRegex(result.err, r"\A(note: 1 warning is not new.*\n)?\Z")

    def lines(self):
        """Returns the changed lines that the plan shows."""
        return {line for step in self.steps() for change in step["changes"] for line in change.get("lines", [])}


class Filters(Checkout):
    beside = ("etc/web.conf",)

    def filtered(self, attribute, text, **filters):
        """Creates a clean checkout of the file with the given attribute."""
        for name, command in filters.items():
            self.git("config", f"filter.case.{name}", command)
        self.write(".gitattributes", f"*.conf {attribute}\n")
        self.write("etc/web.conf", text)
        self.commit()
        (self.directory / "etc/web.conf").unlink()
        self.git("checkout", "etc/web.conf")

    def test_ends_of_lines(self):
        self.filtered("text eol=crlf", "one\ntwo\n")
        self.assertEqual((self.directory / "etc/web.conf").read_bytes(), b"one\r\ntwo\r\n")
        self.assert_nothing()
        self.write("etc/web.conf", "one\r\nthree\r\n")
        self.assertEqual(len(self.lines()), 2, self.lines())

    def test_an_unchanged_file_starts_no_process(self):
        self.filtered("-text", "one\n")
        calls = self.directory / ".git/calls"
        self.write(".git/bin/git", f'#!/bin/sh\necho "$*" >>{calls}\nexec {shutil.which("git")} "$@"\n').chmod(0o755)
        self.assert_code(self.herdc("plan", PATH=f"{self.directory}/.git/bin:{os.environ['PATH']}"), 0)
        self.assertIn("ls-tree", calls.read_text())
        self.assertNotIn("hash-object", calls.read_text())

    def test_a_filter_is_not_needed_for_an_unchanged_file(self):
        """The filter stores different content in git, as git-crypt does."""
        self.filtered("filter=case", "ONE\n", clean="tr A-Z a-z", smudge="tr a-z A-Z", required="true")
        os.utime(self.directory / "etc/web.conf", (1, 1))  # git distrusts a time that is as new as the index
        self.git("status")
        self.assert_nothing()
        self.write("etc/web.conf", "TWO\n")
        self.assertIn("note: herdc runs no git filter, so etc/web.conf of HEAD", self.herdc("plan").err)

    def test_an_edit_that_git_is_told_to_ignore(self):
        self.filtered("filter=case", "one\n")
        self.git("update-index", "--assume-unchanged", "etc/web.conf")
        self.write("etc/web.conf", "two\n")
        self.assertEqual(len(self.lines()), 2, self.lines())

    def test_git_lfs(self):
        digest = hashlib.sha256(b"one\n").hexdigest()
        self.filtered("filter=lfs", f"version https://git-lfs.github.com/spec/v1\noid sha256:{digest}\nsize 4\n")
        self.write("etc/web.conf", "one\n")
        self.assert_code(self.herdc("build", "--quiet"), 0)  # a real commit has the output for the contents
        self.git("commit", "--quiet", "--message=x", "generated")
        self.assert_nothing()
        self.write("etc/web.conf", "two\n")
        self.assertIn("has not been fetched from Git LFS", self.herdc("plan").err)
        self.write(f".git/lfs/objects/{digest[:2]}/{digest[2:4]}/{digest}", "one\n")
        self.assertEqual({line.split("  (")[0] for line in self.lines()}, {"- one", "+ two"})


class Layouts(Checkout):
    beside = ("etc/web.conf",)

    def test_a_hook_in_a_linked_working_tree(self):
        """Git sets GIT_DIR and GIT_INDEX_FILE for the hook."""
        self.git("worktree", "add", "linked")
        self.write(".git/hooks/pre-commit", f"#!/bin/sh\n'{HERDC}' plan --exit-code infra >../plan 2>&1\n").chmod(0o755)
        self.directory /= "linked"
        (self.directory / "infra").mkdir()
        self.git("mv", "cluster.herd", "herd.lock", "etc", "infra")
        self.git("commit", "--no-verify", "--message=moved")
        self.write("README", "")
        self.git("add", "README")
        self.git("commit", "--all", "--message=unrelated")
        self.assertRegex((self.directory / "../plan").read_text(), "^no changes")

    def test_a_repository_that_only_variables_name(self):
        (self.directory / ".git").rename(self.directory / "away")
        result = self.herdc("plan", GIT_DIR=f"{self.directory}/away", GIT_WORK_TREE=str(self.directory))
        self.assertRegex(result.out, "^no changes")

    def test_sha256_and_revisions_that_need_settings_or_logs(self):
        shutil.rmtree(self.directory / ".git")
        self.git("init", "--object-format=sha256")
        self.commit()
        self.git("checkout", "--track", "-b", "topic")
        self.git("gc")
        for revision in "@{upstream}", "@{-1}", "topic@{0}":
            self.assertRegex(self.herdc("plan", "--from", revision).out, "^no changes")

    def test_safe_directory(self):
        foreign = {"GIT_TEST_ASSUME_DIFFERENT_OWNER": "1", "HOME": str(self.directory), "GIT_CONFIG_NOSYSTEM": "1"}
        self.assertIn("dubious ownership", self.herdc("plan", **foreign).err)
        self.write(".gitconfig", "[safe]\ndirectory = *\n")
        self.assertRegex(self.herdc("plan", **foreign).out, "^no changes")


class Submodule(Checkout):
    where = "shared"
    beside = ("shared/web.conf",)

    def commit(self):
        """Makes a commit in which `shared` is a separate repository."""
        def git(*words):
            subprocess.run(
                ["git", "-C", self.directory / "shared", "-c", "user.name=t", "-c", "user.email=t@example.com",
                 *words], check=True, capture_output=True)
        git("init", "--quiet")
        git("add", "--all")
        git("commit", "--quiet", "--message=x")
        super().commit()

    def test_nothing_was_changed(self):
        self.assert_nothing()

    def test_a_file_in_it(self):
        self.write("shared/web.conf", "two\n")
        self.assertIn("+ two", {line.split("  (")[0] for line in self.lines()})

    def test_what_git_has_not_fetched(self):
        """The submodule is replaced by a clone that lacks the old revision."""
        (self.directory / "shared/.git").rename(self.directory / "away")
        subprocess.run(["git", "init", "--quiet", self.directory / "shared"], check=True)
        result = self.herdc("plan")
        self.assertIn("submodule shared was not compared: its commit in HEAD has not been fetched",
                      result.err)


if __name__ == "__main__":
    main()
