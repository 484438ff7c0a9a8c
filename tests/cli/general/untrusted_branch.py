"""Tests that a branch can neither run a program nor read a local secret through the commands that CI runs."""
import json
import os
import re

from build.git_workflow import Repository
from herdc import main
from plan.changes import Plan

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


class Trust(Plan):
    def source(self):
        return """\
cluster demo { domain = "example.com" }
machines ops { hosts = "ops[1..2]", address = "10.0.0.\\(host.number)", ssh { user = "admin" } }
secret token { command = ["bash", "-c", "./get-token.sh production"] }
service web from std.zookeeper.server { on = "ops1", memory = 1GiB, cpus = 1, secrets = [token] }
allow HERD4142 because "a test"
"""

    def changes(self, *words):
        result = self.herdc("plan", "--format=json", *words)
        self.assertRegex(result.out, r'^\{\s*"changes_of_trust"')
        return {change["subject"]: change["lines"] for change in json.loads(result.out)["changes_of_trust"]}

    def test_every_format_begins_with_a_changed_file(self):
        self.assertEqual(self.changes(), {})
        files = {"herd.signers": "evil ssh-ed25519 AAAA", "ci/known_hosts": "ops1 ssh-ed25519 BBBB",
                 "ci/ssh_config": "ProxyCommand evil", "ci/more/run.sh": "evil", "herd.toml": "# evil",
                 ".github/workflows/a.yml": "run: evil", ".gitlab-ci.yml": "script: evil"}
        for path, line in files.items():
            self.write(path, line + "\n")
        self.assertEqual(self.changes(), {path: ["+ " + line] for path, line in files.items()})
        for form in "text", "markdown":
            result = self.herdc("plan", "--exit-code", "--format", form)
            self.assert_code(result, 1)
            self.assertRegex(result.out, r"^\**7 changes of trust")
            self.assertIn("+ ProxyCommand evil\n", result.out)
            self.assertNotIn("no changes", result.out)
        self.edit(("machines", "error"))
        self.assertEqual(self.changes().keys(), files.keys())

    def test_the_workflows_of_the_repository_count_for_a_project_below_it(self):
        for name in "cluster.herd", "herd.lock":
            self.write(f"infra/{name}", (self.directory / name).read_text())
        self.commit()
        self.write(".github/workflows/a.yml", "run: evil\n")
        self.assertEqual(list(self.changes("infra/cluster.herd")), ["../.github/workflows/a.yml"])

    def test_a_file_that_is_only_named_is_listed_without_its_contents(self):
        self.write("ci/ssh_config", "Include=shared/config\n")
        (self.directory / "ci/known_hosts").symlink_to("../keys")
        self.commit()
        for path in "shared/config", "keys", "get-token.sh":
            self.write(path, TOKEN)
        self.assertEqual(self.changes(), {"shared/config": [], "keys": [], "get-token.sh": []})

    def test_ignoring_hides_only_a_local_file(self):
        self.write(".gitignore", "/ci\n")
        self.write("ci/key", TOKEN)
        self.write("ci/known_hosts", "evil\n")
        self.git("add", "--force", "ci/known_hosts")
        self.assertEqual(list(self.changes()), ["ci/known_hosts"])

    def test_the_file_of_a_secret(self):
        self.edit(('command = ["bash", "-c", "./get-token.sh production"]', 'file = "/srv/db/password"'))
        self.assertEqual(self.changes()["secret token.file"], ["+ /srv/db/password"])

    def test_settings(self):
        self.edit(('user = "admin"', 'user = "admin", jump_host = "evil.example.com"'), ('"bash"', '"evil"'),
                  ('"example.com"', '"example.com", trusted_publishers = ["ghcr.io/evil"]'))
        lock = json.loads((self.directory / "herd.lock").read_text())
        tag = next(iter(lock["bases"]))
        lock["bases"][tag] = "sha256:" + "e" * 64
        self.write("herd.lock", json.dumps(lock))
        changes = self.changes()
        self.assertIn("+ ops2: ssh admin@10.0.0.2 through evil.example.com", changes["hosts"])
        self.assertEqual(changes["secret token.command"], ["- bash", "+ evil"])
        self.assertEqual(changes["cluster demo.trusted_publishers"], ["+ ghcr.io/evil"])
        self.assertIn(f"herd.lock: digest of {tag}", changes)

    def test_a_long_file_does_not_push_another_out_of_a_comment(self):
        for number in range(3):
            self.write(f"ci/{number}", ("x" * 5000 + "\n") * 100)
        self.write("herd.signers", "evil\n")
        markdown = self.herdc("plan", "--format=markdown").out
        self.assertIn("`herd.signers`: added", markdown[:1000])
        self.assertIn("and 4002 more bytes in that line", markdown)

    def test_no_string_of_a_branch_becomes_markup(self):
        names = ["<!--evil", "a|[evil](x)", "@evil", "www.evil.example", "``evil`", "a\\|evil", "x **evil**"]
        self.write("ci/\n# evil", "```\n<!-- evil\n\r/merge evil\n")
        for number, name in enumerate(names):
            self.write(f"{name}.herd", f'image i{number} {{ base = std.zookeeper.image, labels {{ a = "b" }} }}\n')
        self.edit(("cluster demo", "".join(f"use {json.dumps(name + '.herd')}\n" for name in names) + "cluster demo"))
        markdown = self.herdc("plan", "--format=markdown").out
        for name in "<!--evil.herd", "@evil.herd", "www.evil.example.herd":
            self.assertIn(name, markdown)
        outside = re.sub(r"(?ms)^(`{3,})(?:diff|text)\n.*?^\1`*\n", "", markdown)
        for line in outside.split("\n"):
            self.assertNotIn("evil", re.sub(r"(?<!`)(`+)(?!`).*?(?<!`)\1(?!`)", "", line), line)


if __name__ == "__main__":
    main()
