"""Tests `herdc check --staged`: as the hook of the real pre-commit, without a network, and as a plain git hook."""
import json
import os
import re
import shutil
import subprocess
import time
import unittest
from pathlib import Path

from herdc import HERDC, ROOT, Case, main
from features.installation import DISKS, Project

API = "service api { image = debian, on = ops, memory = 64MiB, cpus = 0.1, env { ID = host.ordinal } }\n"
DATABASE = """\
volume data { host_path = "/srv/data" }
service db { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, mounts { "/data" = data } }
"""
CONFIGURED = """\
service site { image = debian, on = ops, memory = 64MiB, cpus = 0.1, config { files = ["etc/a.conf"], to = "/etc/a" } }
"""
ENVIRONMENTS = "param subnet : int\nenvironment production { subnet = 0 }\nenvironment staging { subnet = 1 }\n"
SCRIPT = "generated/demo/core/web.sh"


@unittest.skipUnless(shutil.which("pre-commit") and shutil.which("git"), "pre-commit is not installed")
class Repository(Case):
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
        self.git("init", "--initial-branch=main")
        self.cluster()

    def run_in(self, directory, *words, fine=True):
        done = subprocess.run(words, cwd=directory, env=self.environment, capture_output=True, text=True, timeout=120)
        if fine:
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def git(self, *words):
        return self.run_in(self.directory, "git", *words)

    def install(self, hook="herdc-check"):
        self.write(".pre-commit-config.yaml", f"repos:\n- repo: {self.directory.parent}/hooks\n  rev: {self.revision}\n"
                                              f"  hooks:\n  - id: {hook}\n")
        self.run_in(self.directory, "pre-commit", "install", "-t", "pre-commit", "-t", "pre-merge-commit")

    def edit(self, old, new, name="cluster.herd"):
        text = (self.directory / name).read_text()
        self.assertIn(old, text)
        self.write(name, text.replace(old, new))

    def use_environments(self):
        self.edit('address = "10.0.0.', 'address = "10.0.\\(subnet).')
        self.edit("base debian", ENVIRONMENTS + "base debian")

    def build(self, *words):
        self.assert_code(self.herdc("build", *words), 0)

    def stage_build(self, *words):
        self.build(*words)
        self.git("add", "--all")

    def try_git(self, *words):
        """Returns the exit status, and the output without line breaks."""
        done = self.run_in(self.directory, "git", *words, fine=False)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def assert_refused(self, message, *options):
        status, output = self.try_git("commit", "--allow-empty", "--message=x", *options)
        self.assertNotEqual(status, 0, output)
        self.assertIn(message, output)
        return output

    def assert_passes(self, *options):
        status, output = self.try_git("commit", "--allow-empty", "--message=x", *options)
        self.assertEqual(status, 0, output)
        return output

    def commit_build(self, *words):
        self.stage_build(*words)
        return self.assert_passes()


class PreCommit(Repository, Project):
    def setUp(self):
        super().setUp()
        self.install()

    def test_commit_all_lacks_the_new_files(self):
        self.assertIn("note: there is no commit `HEAD`", self.commit_build())
        self.cluster(more=API)
        self.build()
        self.assertIn("core/api.sh", self.assert_refused("4 missing", "--all"))
        self.commit_build()

    def test_a_removed_service_gets_a_note(self):
        self.cluster(more=API)
        self.commit_build()
        self.cluster()
        self.assertIn("note: this commit removes service api from demo", self.commit_build())

    def test_an_unstaged_service_does_not_block_another_file(self):
        self.commit_build()
        self.cluster(more=API)
        self.build()
        self.write("notes.txt", "x\n")
        self.git("add", "notes.txt")
        self.assertIn("Passed", self.assert_passes())

    def test_a_deletion_is_checked(self):
        self.commit_build()
        self.git("rm", SCRIPT)
        self.assert_refused("1 missing: core/web.sh")

    def test_a_subdirectory_with_environments_needs_no_arguments(self):
        self.use_environments()
        (self.directory / "infra").mkdir()
        for name in "cluster.herd", "herd.lock":
            (self.directory / name).rename(self.directory / "infra" / name)
        self.commit_build("infra/cluster.herd")
        self.edit("64MiB", "65MiB", "infra/cluster.herd")
        self.stage_build("infra", "--env=production")
        self.assertNotIn("demo-production", self.assert_refused("`infra/generated/demo-staging` in this commit"))
        self.assert_code(self.herdc("check", "--staged", "--env=production", "infra"), 0)
        self.edit("memory", "memroy", "infra/cluster.herd")
        self.assertEqual(self.assert_refused("[HERD3001]", "--all").count("[HERD"), 1)

    def test_a_clean_merge_can_be_outdated(self):
        self.cluster(more=API.replace(" env { ID = host.ordinal }", ' env { TO = "none" }'))
        self.commit_build()
        self.git("switch", "--create", "service")
        self.edit('"none"', "cluster.domain")
        self.commit_build()
        self.git("switch", "main")
        self.edit('domain = "example.com"', 'domain = "example.org"')
        self.commit_build()
        status, output = self.try_git("merge", "--no-edit", "service")
        self.assertNotEqual(status, 0, output)
        self.assertIn("[HERD7028]", output)
        self.commit_build()

    def test_the_warning_about_an_erasure_is_shown(self):
        self.role()
        self.commit_build()
        self.role(DISKS.replace('sdb"', 'sdb", wipe = true') + "install_generation = 2")
        output = self.commit_build()
        self.assertIn("warning[HERD7050]", output)
        self.assertIn("warning[HERD7051]", output)

    def test_a_database_cannot_leave_its_data(self):
        self.cluster(more=DATABASE)
        self.commit_build()
        self.edit('"ops1"', '"ops2"')
        self.stage_build()
        self.assert_refused("error[HERD7036]")

        self.assert_passes("--no-verify")  # as a merge button would
        in_ci = self.herdc("check", "--staged", "--from=HEAD~", "--format=github")
        self.assert_code(in_ci, 1)
        self.assertRegex(in_ci.out, "::error file=cluster.herd.*HERD7036")

    def test_the_hints_for_the_database_of_the_starter_can_be_followed(self):
        source = "shop/cluster.herd"
        self.assert_code(self.herdc("init", "shop", "--hosts=10.1.0.1,10.1.0.2"), 0)
        self.build()
        self.commit_build("shop")
        for action in "move", "leave":
            self.edit('on       = "server1"', 'on       = "server2"', source)
            self.stage_build("shop")
            output = self.assert_refused("[HERD7036]").replace('"move"', f'"{action}"')
            self.assertEqual(output.count("[HERD"), 1, output)
            in_volume = re.search("`(previous [^`]*)` to volume `db-data`", output)[1]
            self.edit("volume db-data {", f"volume db-data {{ {in_volume},", source)
            if action == "leave":  # only a move takes the local backups along
                self.stage_build("shop")
                in_service = re.search("`(change backups [^`]*)` to `db`", self.assert_refused("no backups"))[1]
                self.edit('on       = "server2"', f'on       = "server2"\n  {in_service}', source)
            self.commit_build("shop")
            self.git("reset", "--hard", "HEAD~")

    def test_fmt(self):
        self.install("herdc-fmt")
        self.edit("memory = 64MiB", "memory    =   65MiB")
        self.git("add", "--all")
        self.assert_refused("herdc fmt")
        self.assert_passes("--all")

    def test_init_writes_local_hooks_and_overwrites_none(self):
        configuration = self.directory / ".pre-commit-config.yaml"
        before = configuration.read_text()
        self.assertIn("entry: herdc check --staged", self.herdc("init", "first", "--hosts=10.1.0.1").out)
        self.assertEqual(configuration.read_text(), before)
        shutil.rmtree(self.directory / "first")
        configuration.unlink()
        self.assert_code(self.herdc("init", "shop", "--hosts=10.1.0.1"), 0)
        self.git("add", "shop", configuration)
        self.assert_refused("`shop/generated/shop` in this commit")
        self.build("shop")
        self.git("add", "shop")
        self.assertNotIn("[HERD", self.assert_passes())


class PlainHook(Repository):
    """Unlike pre-commit, git does not hide the unstaged changes."""

    def setUp(self):
        super().setUp()
        self.write(".git/hooks/pre-commit", "#!/bin/sh\nexec herdc check --staged\n").chmod(0o755)

    def test_only_the_index_of_the_commit_counts(self):
        self.commit_build()
        self.edit("64MiB", "65MiB")
        self.assert_passes()
        self.assert_refused("core/web.sh", "--all")
        self.stage_build()
        self.assert_refused("core/web.sh", "cluster.herd")
        self.write("cluster.herd", "broken")
        self.git("update-index", "--assume-unchanged", "cluster.herd")
        shutil.rmtree(self.directory / "generated")
        self.assert_passes()

    def test_an_input_must_be_staged(self):
        self.cluster(more=CONFIGURED)
        self.write("etc/a.conf", "")
        self.stage_build()
        self.git("rm", "--cached", "etc/a.conf")
        self.assert_refused("etc/a.conf")
        self.git("add", "--intent-to-add", "etc/a.conf")
        self.assert_refused("etc/a.conf")
        self.assert_passes("--all")

    def assert_input_comes_from_the_working_tree(self, more=""):
        self.cluster(more=CONFIGURED + DATABASE + more)
        self.commit_build()
        os.utime(self.directory / "etc/a.conf", (1, 1))
        self.assert_passes()
        self.edit('"ops1"', '"ops2"')
        self.stage_build()
        self.assert_refused("HERD7036")  # so the baseline has compiled

    def test_an_ignored_input(self):
        self.write("etc/a.conf", "plain\n")
        self.write(".gitignore", "/etc/\n")
        self.assert_input_comes_from_the_working_tree('allow HERD6046 because "a test"\n')

    def test_a_filtered_input(self):
        self.write("etc/a.conf", "plain\n")
        self.write(".gitattributes", "/etc/* filter=cipher\n")
        self.git("config", "filter.cipher.clean", "tr a-z n-za-m")
        self.assert_input_comes_from_the_working_tree()

    def test_an_input_in_a_submodule(self):
        self.write("etc/a.conf", "plain\n")
        self.write("etc/cluster.herd", "not this repository's project")
        for words in ["init"], ["add", "."], ["commit", "--message=x"]:
            self.git("-C", "etc", *words)
        self.assert_input_comes_from_the_working_tree()

    def test_an_ignored_generated_file_is_missing(self):
        self.write(".gitignore", "*.conf\n")
        self.stage_build()
        self.assert_refused("git ignores `generated/demo/")

    def test_an_ignored_lock_file_is_missing(self):
        self.write(".gitignore", "*.lock\n")
        self.stage_build()
        self.assert_refused("git add --force herd.lock")

    def test_a_nested_source_is_a_project_unless_it_is_imported(self):
        self.write("part/cluster.herd", API)
        self.stage_build()
        self.assert_refused("part/cluster.herd")
        self.cluster(more='use "part/cluster.herd"\n')
        self.commit_build()

    def test_generated_directories_without_a_source(self):
        self.commit_build()
        self.edit("cluster demo", "cluster renamed")
        self.assertIn("note: generated/demo is not checked", self.commit_build())
        self.git("rm", "cluster.herd")
        self.assert_refused("without its source")
        self.git("rm", "-r", "generated")
        self.assert_passes()

    def test_edited_and_foreign_files(self):
        self.commit_build()
        self.write("generated/demo/ansible/library/x.py", "")
        self.git("add", "--all")
        self.assert_refused("not in the manifest: ansible/library/x.py")
        self.git("reset")
        self.git("update-index", "--chmod=-x", SCRIPT)
        self.assert_refused("HERD7027")
        self.edit("64m", "65m", SCRIPT)
        self.assert_refused("1 outdated or edited", "--all")

    def test_a_baseline_with_errors_blocks_nothing(self):
        self.edit("memory", "memroy")
        self.git("add", "--all")
        self.assert_passes("--no-verify")
        self.cluster()
        self.assertIn("note: cluster.herd does not compile in HEAD", self.commit_build())

    def test_the_output_of_a_newer_herdc_is_kept(self):
        self.commit_build()
        manifest = "generated/demo/herd.manifest.json"
        own = f'"herdc": "{json.loads((self.directory / manifest).read_text())["herdc"]}"'
        self.edit(own, '"herdc": "99.10.0"', manifest)
        self.assert_refused("upgrade to herdc 99.10.0", "--all")
        self.edit("64MiB", "65MiB")
        before = self.files()
        refused = self.herdc("build")
        self.assert_one(refused, "HERD7025")
        self.assertIn(own, refused.err)
        self.assertEqual(self.files(), before)
        self.edit('"herdc": "99.10.0"', own, manifest)
        self.commit_build()

    def test_an_unchanged_file_of_a_context_is_read_once(self):
        self.cluster(more='image app { dockerfile = "app/Dockerfile" }\n')
        self.write("app/Dockerfile", "FROM debian\nCOPY . /app\n")
        self.write("app/asset", "text" + "x" * 600)
        time.sleep(2.1)  # a newer file is not cached, because its timestamp may be too coarse
        self.commit_build()
        strace = "strace", "--follow-forks", "--detach-on=execve", "--trace=openat,openat2"  # threads, but not git
        trace = self.run_in(self.directory, *strace, "herdc", "check", "--staged").stderr
        self.assertIn("Dockerfile", trace)
        self.assertNotIn("asset", trace)
        self.edit("text", "hsqs", "app/asset")
        self.assert_refused("SquashFS", "--all")

    def test_own_files_in_a_context_are_fixed(self):
        self.cluster(more='image app { dockerfile = "Dockerfile" }\n')
        self.write("Dockerfile", "FROM debian\nCOPY . /app\n")
        for existing in None, "log":
            if existing:
                self.write(".dockerignore", existing)
            self.assertIn("warning[HERD6065]", self.commit_build())
            self.assert_code(self.herdc("check", "--fix"), 0)
            self.assertNotIn("HERD6065", self.commit_build())
        self.assertIn("log\n**/*.herd\n", (self.directory / ".dockerignore").read_text())


if __name__ == "__main__":
    main()
