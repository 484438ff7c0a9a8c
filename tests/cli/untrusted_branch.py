"""Tests that a branch can neither run a program nor read a local secret through the commands that CI runs."""
import os

from git_workflow import Repository
from herdc import main

TOKEN = "ci-token-1234"


class EmbeddedRepository(Repository):
    def test_its_configuration_is_not_used(self):
        self.git("init", "--quiet")
        top, self.directory = self.directory, self.directory / "infra"
        self.directory.mkdir()
        self.cluster()
        self.lock()
        self.build()
        self.git("init", "--quiet")
        self.commit()
        self.git("config", "core.worktree", ".")
        self.git("config", "core.fsmonitor", f"touch {top}/executed #")
        self.git("config", "filter.x.clean", f"touch {top}/executed; cat")
        self.write(".gitattributes", "* filter=x\n")
        for name in os.listdir(self.directory / ".git"):
            (self.directory / ".git" / name).rename(self.directory / name)
        (self.directory / ".git").rmdir()
        result = self.herdc("plan")
        self.assertFalse((top / "executed").exists())
        self.assertIn("the project has no git commit", result.err)


class LocalFiles(Repository):
    def test_no_reader_accepts_them(self):
        self.write(".gitignore", "secrets/\n")
        for path in ".git/config", ".GIT/config", "secrets/api":
            self.write(path, f'{{"{TOKEN}": "{TOKEN}"}}\n')
            for reader in ('require false : template("%s")', 'require false : keys(yaml("%s"))[0]',
                           'require false : keys(json("%s"))[0]', 'require count(csv("%s")) < 0 : "x"', 'use "%s"',
                           'image own { dockerfile = "%s" }'):
                with self.subTest(path=path, reader=reader):
                    self.cluster(more=reader % path + "\n")
                    result = self.herdc("build")
                    self.assert_code(result, 1)
                    self.assertNotIn(TOKEN, result.out + result.err)
                    self.assertRegex(result.err, r"git ignores it|is in `\.git`")

    def test_git_cannot_be_copied(self):
        self.write(".git/config", TOKEN)
        for path in ".git", ".git/config":
            self.cluster(more='image own { base = debian, steps = [{ copy = "%s", to = "/srv/x" }] }\n' % path)
            self.assertIn("is in `.git`", self.herdc("build").err)

    def test_the_digest_of_a_package_covers_what_a_clone_has(self):
        self.write(".gitignore", "vendor/\n")  # a package that is fetched instead of committed
        self.write("vendor/aa/herd.package", '{"name": "aa", "version": "1"}')
        self.write("vendor/aa/main.herd", "let value = 1\n")
        self.write("vendor/aa/.gitignore", "*.swp\n")
        self.cluster(more='use "vendor/aa" as aa\n')
        self.assert_code(self.herdc("lock"), 0)
        self.write("vendor/aa/.git", "gitdir: ../../.git/modules/aa\n")
        self.write("vendor/aa/main.swp", "x")
        self.build("--locked")
        self.write("vendor/aa/main.herd", "let value = 2\n")
        self.assert_code(self.herdc("build", "--locked"), 1)


if __name__ == "__main__":
    main()
