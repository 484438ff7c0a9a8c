"""Tests that `herdc check --staged` passes without comparing only if there is nothing to compare with."""
import subprocess

from herdc import Case, main

DATABASE = """\
volume data { host_path = "/srv/data" }
service db { image = debian, on = "ops1", memory = 64MiB, cpus = 0.1, mounts { "/data" = data } }
"""


class Baseline(Case):
    def setUp(self):
        super().setUp()
        self.top = self.directory
        self.use_new_repository("origin")
        self.cluster(more=DATABASE)

    def git(self, *words):
        options = ["user.name=t", "user.email=t@example.com", "protocol.file.allow=always"]
        return subprocess.run(["git", *(word for option in options for word in ("-c", option)), *words],
                              cwd=self.directory, check=True, capture_output=True, text=True).stdout.strip()

    def use_new_repository(self, name):
        self.directory = self.top / name
        self.directory.mkdir()
        self.git("init", "--initial-branch=main")
        self.git("config", "uploadpack.allowFilter", "true")

    def use_clone(self, *options):
        self.git("clone", *options, (self.top / "origin").as_uri(), str(self.top / "clone"))
        self.directory = self.top / "clone"

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--message=edit")

    def stage_build(self):
        self.assert_code(self.herdc("build"), 0)
        self.git("add", "--all")

    def stage_move(self):
        """Commits the source, and stages another path for its volume."""
        self.commit()
        self.cluster(more=DATABASE.replace("/srv/data", "/srv/new"))
        self.stage_build()

    def commit_move(self):
        self.stage_move()
        self.commit()

    def assert_check(self, revision, code, text):
        result = self.herdc("check", "--staged", f"--from={revision}")
        self.assert_code(result, code)
        self.assertIn(text, result.err)

    def object_file(self, name):
        digest = self.git("rev-parse", name)
        return self.directory / ".git/objects" / digest[:2] / digest[2:]

    def assert_fetching_helps(self, clone_option, command):
        self.use_clone(clone_option)
        self.assert_check("HEAD~1", 2, f"`git {command}`".replace("HEAD~1", "'HEAD~1'"))
        self.git(*command.split())
        self.assert_check("HEAD~1", 1, "HERD7036")

    def test_a_clone_without_blobs(self):
        self.commit_move()
        self.assert_fetching_helps("--filter=blob:none", "diff HEAD~1")

    def test_a_clone_without_trees(self):
        self.commit_move()
        self.assert_fetching_helps("--filter=tree:0", "diff HEAD~1")

    def test_a_shallow_clone(self):
        self.commit_move()
        self.assert_fetching_helps("--depth=1", "fetch --unshallow")

    def test_a_partial_clone_cannot_see_a_rename(self):
        (self.directory / "cluster.herd").rename(self.directory / "old.herd")
        self.commit()
        (self.directory / "old.herd").unlink()
        self.cluster(more=DATABASE.replace("/srv/data", "/srv/new"))
        self.stage_build()
        self.commit()
        self.assert_fetching_helps("--filter=blob:none", "diff HEAD~1")

    def test_a_corrupt_source(self):
        self.stage_move()
        file = self.object_file("HEAD:cluster.herd")
        file.unlink()
        file.write_text("no object")
        self.assert_check("HEAD", 2, "cannot read cluster.herd from git")

    def test_a_removed_environment_need_not_be_readable(self):
        kept = DATABASE + "environment prod {}\n"
        self.write("old.yml", "1")
        self.cluster(more=kept + 'environment old { change db { env { LEVEL = yaml("old.yml") } } }\n')
        self.commit()
        self.object_file("HEAD:old.yml").unlink()
        (self.directory / "old.yml").unlink()
        self.cluster(more=kept.replace("/srv/data", "/srv/new"))
        self.stage_build()
        self.assert_check("HEAD", 1, "HERD7036")

    def test_a_missing_commit_is_no_first_commit(self):
        self.stage_move()
        self.object_file("HEAD").unlink()
        self.assert_check("HEAD", 2, "bad object HEAD")

    def test_a_damaged_branch_is_no_first_commit(self):
        self.stage_move()
        self.write(".git/refs/heads/main", "")
        self.assert_check("HEAD", 2, "cannot compare the change with `HEAD`")

    def test_an_unknown_revision(self):
        self.stage_move()
        for revision in "mian", "1" * 40:
            self.assert_check(revision, 2, "git cannot find that commit")

    def test_a_submodule_lacks_its_earlier_commit(self):
        self.use_new_repository("parts")
        self.write("db.herd", DATABASE)
        self.commit()
        self.directory = self.top / "origin"
        self.git("submodule", "add", (self.top / "parts").as_uri(), "parts")
        self.cluster(more='use "parts/db.herd"\n')
        self.commit()
        self.directory = self.top / "parts"
        self.write("db.herd", DATABASE.replace("/srv/data", "/srv/new"))
        self.commit()
        self.directory = self.top / "origin"
        self.git("submodule", "update", "--remote")
        self.stage_build()
        self.commit()
        self.use_clone("--recurse-submodules", "--shallow-submodules")
        self.assert_check("HEAD~1", 2, "run `git -C parts fetch`, with `--unshallow`")
        self.git("-C", "parts", "fetch", "--unshallow")
        self.assert_check("HEAD~1", 1, "HERD7036")

    def test_a_first_commit_passes(self):
        self.stage_build()
        self.assert_check("HEAD", 0, "note: there is no commit")
        self.commit()
        self.use_clone("--depth=1")
        for revision in "HEAD~1", "HEAD^", "0" * 40:
            self.assert_check(revision, 0, "note: there is no commit")
        self.git("checkout", "--orphan", "other")
        self.assert_check("HEAD", 0, "note: there is no commit")

    def test_the_first_commit_of_a_project_passes(self):
        self.write("notes.txt", "first\n")
        self.git("add", "notes.txt")
        self.git("commit", "--message=notes")
        self.stage_build()
        self.assert_check("HEAD", 0, "everything is new")

    def test_a_broken_commit_can_be_repaired(self):
        for broken in "service {", 'use "missing.herd"':
            self.cluster(more=DATABASE + broken)
            self.stage_move()
            self.assert_check("HEAD", 0, "note: cluster.herd does not compile in HEAD")


if __name__ == "__main__":
    main()
