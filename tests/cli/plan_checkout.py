"""Tests `herdc plan` against a revision that uses git checkout filters or submodules."""
import subprocess

from herdc import main
from plan import CLUSTER, Plan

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
        self.assertEqual(result.err, "")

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

    def test_what_git_keeps_elsewhere(self):
        """The filter stores different content in git, as Git LFS does."""
        self.filtered("filter=case", "ONE\nTWO\n", clean="tr A-Z a-z", smudge="tr a-z A-Z")
        self.assert_nothing()
        self.write("etc/web.conf", "ONE\nTHREE\n")
        self.assertEqual({line.split("  (")[0] for line in self.lines()}, {"- TWO", "+ THREE"})

    def test_a_filter_that_fails(self):
        """A filter can fail, for example without a network. Unedited files do not need the filter."""
        self.filtered("filter=case", "ONE\n", clean="tr A-Z a-z", smudge="tr a-z A-Z", required="true")
        self.git("config", "filter.case.smudge", "false")
        self.assert_nothing()
        self.write("etc/web.conf", "TWO\n")
        self.assertIn("note: the git filter for etc/web.conf failed in HEAD", self.herdc("plan").err)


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
