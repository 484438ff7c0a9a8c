"""Tests that a repository, such as an unpacked archive, can make git neither run a program nor contact a server."""
import hashlib
import os
import shutil
import socket
import subprocess
import sys
import threading

from fake_hosts import Remote
from build.git_workflow import GIT_ENVIRONMENT
from herdc import ROOT, main

sys.path.append(str(ROOT / "tests/lsp"))
from client import Client  # noqa: E402

WEB = """\
# Serves ![a picture](http://example.com/seen.png).
service web {
  image = debian, on = ops, memory = 64MiB, cpus = 0.1
  config { files = ["a.conf", "b.lfs", "c.info", "module/d.conf"], to = "/etc/web" }
}
job report { image = debian, on = "ops1", schedule = "manual", args = ["true"] }
"""
FILES = "a.conf", "b.lfs", "c.info", "module/d.conf"
PROGRAM_SETTINGS = (
    "core.alternateRefsCommand", "core.askPass", "core.editor", "core.fsmonitor", "core.gitProxy", "core.pager",
    "core.sshCommand", "credential.helper", "diff.external", "diff.trap.command", "diff.trap.textconv",
    "filter.trap.clean", "filter.trap.smudge", "filter.long.process", "gpg.program", "pager.config", "pager.rev-parse",
    "remote.local.uploadPack", "uploadpack.packObjectsHook")
HOOKS = "post-index-change", "reference-transaction", "post-checkout", "pre-auto-gc"


def config_section(name, value):
    section, *subsection, key = name.split(".")
    header = f'{section} "{".".join(subsection)}"' if subsection else section
    return f"[{header}]\n{key} = {value}\n"


class Traps(Remote):
    """Each trap creates a file in `sprung`."""

    def git(self, *words, at=".", check=True):
        return subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], check=check,
                              cwd=self.directory / at, env=GIT_ENVIRONMENT, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True).stdout.strip()

    def commit(self, at):
        self.git("add", "--all", at=at)
        self.git("commit", "--message=change", at=at)

    def trap(self, name):
        """Returns the path of a program that records its call."""
        path = self.write(f"{self.state}/traps/{name}", f"#!/bin/sh\ntouch {self.sprung}/{name}\nexit 1\n")
        path.chmod(0o755)
        return str(path)

    def listen(self):
        """Returns the URL of a server that records each connection."""
        server = socket.create_server(("127.0.0.1", 0))

        def serve():
            while True:
                with server.accept()[0]:
                    (self.sprung / "server").touch()
        threading.Thread(target=serve, daemon=True).start()
        return f"http://127.0.0.1:{server.getsockname()[1]}/x"

    def set_traps(self, at, config):
        """Fills the configuration file `config`, and the hooks of the repository `at`."""
        settings = {name: self.trap(name) for name in PROGRAM_SETTINGS}
        remotes = {"web": self.url, "ssh": "ssh://example.com/x", "ext": "ext::" + self.trap("ext"), "local": "."}
        for name, url in remotes.items():
            settings |= {f"remote.{name}.url": url, f"remote.{name}.promisor": "true"}
        settings |= {"protocol.ext.allow": "always", "log.showSignature": "true", "status.submoduleSummary": "true",
                     "diff.submodule": "diff", "trace2.eventTarget": f"{self.sprung}/trace2",
                     "remote.web.promisor=true.fetch": "x"}
        self.write(config, "".join(config_section(name, value) for name, value in settings.items()))
        directory = self.git("rev-parse", "--absolute-git-dir", at=at)
        for name in HOOKS:
            self.write(f"{directory}/hooks/{name}", f"#!/bin/sh\n{self.trap(name)}\n").chmod(0o755)

    def setUp(self):
        super().setUp()
        self.sprung = self.state / "sprung"
        self.sprung.mkdir()
        self.url = self.listen()
        self.source(more=WEB)
        self.write(".gitattributes", "*.conf filter=trap diff=trap\n*.herd filter=trap diff=trap\n*.lfs filter=lfs\n")
        self.write(".lfsconfig", f"[lfs]\nurl = {self.url}\n")
        self.write(".gitmodules", f'[submodule "module"]\npath = module\nurl = {self.url}\nignore = none\n')
        self.write("module/.gitattributes", "* filter=trap diff=trap\n")
        self.git("init")
        self.git("init", f"--separate-git-dir={self.directory}/.git/module", at="module")
        for version in "lost\n", "old\n", "committed\n":
            for name in FILES:
                self.write(name, version)
            self.commit("module")
            if version == "committed\n":
                self.run_command("build")
            self.commit(".")
        # A partial clone fetches the objects that it lacks.
        lost = self.git("rev-parse", "HEAD~2:a.conf")
        for directory in ".git", ".git/module":
            (self.directory / directory / "objects" / lost[:2] / lost[2:]).unlink()

        self.write(".git/info/attributes", "*.info filter=long\n")
        self.git("config", "include.path", "included")
        self.git("config", "extensions.worktreeConfig", "true", at="module")
        self.set_traps(".", ".git/included")
        self.set_traps("module", ".git/module/config.worktree")
        # The user's own configuration has programs that a branch can select or supply.
        self.write(f"{self.state}/home/.gitconfig",
                   f'[filter "lfs"]\nprocess = {self.trap("git-lfs")}\n[core]\nfsmonitor = {self.trap("watchman")}\n')
        self.variables |= {"HOME": f"{self.state}/home", "no_proxy": "127.0.0.1"}
        for name in FILES:  # git now has to compare the contents
            os.utime(self.directory / name, (1, 1))

    def indexes(self):
        return [(self.directory / name).read_bytes() for name in (".git/index", ".git/module/index")]

    def assert_harmless(self, *words, code=0):
        before = self.indexes()
        result = self.run_command(*words, code=code)
        self.assertEqual(os.listdir(self.sprung), [], words)
        self.assertEqual(self.indexes(), before)
        self.assertEqual(os.listdir(self.state / "tmp"), [])
        return result

    def test_git_itself_springs_the_traps(self):
        self.git("status", check=False)
        self.git("status", at="module", check=False)
        self.git("cat-file", "blob", "HEAD~2:a.conf", check=False)
        self.assertLessEqual({"core.fsmonitor", "filter.trap.clean", "core.sshCommand", "ext", "server"},
                             set(os.listdir(self.sprung)))

    def test_plan(self):
        self.assertIn("no changes", self.assert_harmless("plan").out)
        self.assertIn("- old", self.assert_harmless("plan", "--from=HEAD~").out)
        self.assertIn("partial clone", self.assert_harmless("plan", "--from=HEAD~2", code=2).err)
        self.assert_harmless("plan", "--from=:a.conf", code=2)  # this revision is looked up in the index
        self.write("new.conf", "new\n")
        self.replace('"a.conf"', '"new.conf"')
        (self.directory / "cluster.herd").rename(self.directory / "renamed.herd")
        self.assert_harmless("plan", "renamed.herd")

    def test_the_hook(self):
        self.assert_harmless("check", "--staged")
        self.assertIn("partial clone", self.assert_harmless("check", "--staged", "--from=HEAD~2", code=2).err)
        (self.directory / "a.conf").unlink()
        self.assert_harmless("check", "--staged")

    def test_other_commands_that_compile(self):
        for words in ["check"], ["build", "--check"], ["blame", "generated/demo/core/web.sh:1"], ["init", "new"]:
            self.assert_harmless(*words)

    def test_deploy_and_rollback(self):
        self.assert_harmless("deploy", "--yes")
        self.assertNotIn("-dirty", self.assert_harmless("history").out)
        self.assert_harmless("rollback", "--dry-run", "--to=HEAD~", code=2)  # a.conf would need its filter
        self.write("module/unused", "new\n")
        self.assert_harmless("run", "report")
        self.assertIn("-dirty", self.assert_harmless("history").out)

    def test_a_file_of_git_lfs_is_compared_without_its_filter(self):
        digest = hashlib.sha256(b"large\n").hexdigest()
        self.write("b.lfs", f"version https://git-lfs.github.com/spec/v1\noid sha256:{digest}\nsize 6\n")
        (self.directory / ".git/included").rename(self.directory / ".git/disarmed")
        self.git("-c", "core.hooksPath=/dev/null", "commit", "--message=pointer", "--", "b.lfs")
        (self.directory / ".git/disarmed").rename(self.directory / ".git/included")
        for text, is_modified in ("large\n", False), ("other\n", True):
            self.write("b.lfs", text)
            self.assert_harmless("run", "report")
            self.assertEqual("-dirty" in self.assert_harmless("history").out, is_modified)

    def test_lock(self):
        """The package is the hostile repository, in which git runs as the server."""
        upstream = self.state / "upstream"
        shutil.copytree(self.directory, upstream)
        self.write(f"{upstream}/.git/refs/tags/v1", self.git("rev-parse", "HEAD~2") + "\n")
        self.source(more=f'use "file://{upstream}?ref=v1" as metrics\n')
        (self.state / "home/.gitconfig").unlink()
        self.assertIn("cannot fetch", self.assert_harmless("lock", code=2).err)

    def test_the_working_tree_cannot_be_moved(self):
        self.write(f"{self.state}/elsewhere/a.conf", "committed\n")
        self.git("config", "core.worktree", f"{self.state}/elsewhere")
        self.write("a.conf", "edited\n")
        self.assertIn("+ edited", self.assert_harmless("plan").out)

    def test_the_language_server(self):
        self.write("a.conf", "edited\n")
        self.source(more=WEB + 'secret token { command = ["%s"] }\n' % self.trap("secret"))
        entry, before = self.directory / "cluster.herd", self.files()
        text = entry.read_text().replace('to = "/etc/web" }', 'to = "/etc/web" }, env { TOKEN = token }')
        client = Client(env={**os.environ, **self.variables}, cwd=self.directory)
        client.check(entry, text)
        answers = {method: client.ask(method, entry, text.index("web {"), newName="other")
                   for method in ("codeLens", "hover", "completion", "implementation", "rename")}
        client.close()
        self.assertEqual(os.listdir(self.sprung), [])
        self.assertEqual(self.files(), before)
        self.assertTrue(answers["codeLens"])
        self.assertIn("Serves `![a` `picture](http://example.com/seen.png).`", answers["hover"]["contents"]["value"])

    def test_the_language_server_reads_nothing_outside(self):
        self.write(f"{self.state}/private", "token-1234\n")
        (self.directory / "link").symlink_to(self.state / "private")
        client = Client(env={**os.environ, **self.variables})
        self.addCleanup(client.close)
        entry = self.directory / "cluster.herd"
        for path in "../private", "link", f"{self.state}/private":
            found = client.check(entry, entry.read_text() + f'require false : template("{path}")\n')
            self.assertTrue(found)
            self.assertNotIn("token-1234", str(found))


if __name__ == "__main__":
    main()
