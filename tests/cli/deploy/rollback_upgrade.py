"""Tests a rollback to a deployment of an earlier herdc, whose library has other images. The hosts are fakes."""
import json
import shutil
import subprocess

from fake_hosts import History
from herdc import main

IMAGES = """\
image web { dockerfile = "web/Dockerfile" }
service tool { image = std.debian.image, on = edge, memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"] }
"""
BASE = "docker.io/library/debian:bookworm-20260824-slim"
DEBIAN_12 = ', debian_tag = "bookworm-20260824-slim"'


def with_other_references(lock_text, images):
    lock = json.loads(lock_text)
    for name in images:
        build = lock["images"]["demo"][name]
        build["reference"] = build["reference"][:-8] + "0" * 8
    return json.dumps(lock)


class Upgrade(History):
    def setUp(self):
        super().setUp()
        self.write("web/Dockerfile", "FROM std.debian.base\nUSER 1000\n")
        self.source("web", IMAGES, DEBIAN_12)

    def deploy_page(self, text):
        """Deploys a version of the project's own image, and returns the ID of that."""
        self.write("web/page", text)
        self.deploy()
        return self.image("web")

    def image(self, name):
        return self.locked()["images"]["demo"][name]["id"]

    def edit_copy(self, path, edit):
        """Edits a file in this machine's copy of the last deployment."""
        copy = max(self.state.glob("local/herdc/deployments/*/*.jsonl"))
        entry, snapshot = map(json.loads, copy.read_text().splitlines())
        [file] = [file for file in snapshot["files"] if file["path"] == path]
        file["text"] = edit(file["text"])
        copy.write_text(f"{json.dumps(entry)}\n{json.dumps(snapshot)}\n")

    def upgrade(self, *images):
        """Makes the last deployment one of a herdc that has other Dockerfiles for `images`."""
        self.edit_copy("herd.lock", lambda text: with_other_references(text, images))
        self.write("herd.lock", with_other_references(json.dumps(self.locked()), images))
        (self.directory / "generated/demo/images/built.json").unlink()
        shutil.rmtree(self.state / "local/herdc/audits")

    def built(self):
        return [line.split("--tag ")[1].split(":")[0].split("/")[-1] for line in self.docker("build")]

    def assert_runs(self, web, library):
        self.assertIn(web, self.script())
        self.assertIn(library, (self.state / "hosts/10.0.1.1/probed/tool").read_text())

    def test_the_own_image_is_the_earlier_one_and_that_of_the_library_the_present_one(self):
        first, library = self.deploy_page("one"), self.image("debian")
        self.upgrade("debian")
        self.deploy_page("two")
        self.assertNotEqual(self.image("debian"), library)
        before = self.files()
        self.rollback()
        self.assert_runs(first, self.image("debian"))
        self.assertEqual(self.built(), [])
        self.assertEqual(self.files(), before)

    def test_a_commit_on_another_machine(self):
        self.git("init")
        first = self.deploy_page("one")
        self.upgrade("debian")
        commit = self.commit("One")
        self.deploy_page("two")
        self.elsewhere("rollback", "--yes", "--to", commit)
        self.assert_runs(first, self.image("debian"))
        self.assertEqual(self.built(), [])

    def test_signed_builds(self):
        key = self.state / "key"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
        self.write("herd.signers", "ci " + key.with_suffix(".pub").read_text())
        self.write("web/page", "one")
        self.deploy("--signing-key", str(key))
        script = self.script()
        self.edit_copy("herd.lock", lambda text: with_other_references(text, ["debian"]))
        self.write("web/page", "two")
        self.deploy("--signing-key", str(key))
        self.assertNotEqual(self.script(), script)
        self.rollback()
        self.assertEqual(self.script(), script)
        self.assertEqual(self.built(), [])

    def test_an_image_of_the_library_without_a_present_build_is_built(self):
        first = self.deploy_page("one")
        self.upgrade("debian")
        self.source("web", IMAGES.replace("std.debian.image", "web"), DEBIAN_12)
        self.deploy_page("two")
        self.write("web/.dockerignore", "*.log\n")
        lock = self.locked()
        self.assertIn("would build image debian", self.rollback("--dry-run").out)
        self.assertEqual(self.built(), [])
        self.rollback()
        self.assertEqual(self.built(), ["debian"])
        built = json.loads((self.directory / "generated/demo/images/built.json").read_text())
        self.assert_runs(first, built["images"]["debian"]["id"])
        self.assertEqual(self.locked(), lock)

    def test_an_own_image_on_one_of_the_library_is_restored_with_its_earlier_parent(self):
        self.write("web/Dockerfile", "FROM std.debian.image\nUSER 1000\n")
        first = self.deploy_page("one")
        self.upgrade("debian", "web")
        for page in "two", "three":  # the second rollback repeats the first one
            self.deploy_page(page)
            self.rollback()
            self.assert_runs(first, self.image("debian"))
            self.assertEqual(self.built(), [])
            self.assertEqual(self.docker("save"), [], "the audit would need the earlier library")

    def test_the_lock_of_a_commit_cannot_vouch_for_such_an_image(self):
        self.git("init")
        self.write("web/Dockerfile", "FROM std.debian.image\nUSER 1000\n")
        self.deploy_page("one")
        self.upgrade("debian", "web")
        commit = self.commit("One")
        self.deploy_page("two")
        self.commit("Two")
        refusal = self.elsewhere("rollback", "--yes", "--to", commit, code=2).err
        self.assertIn("no up-to-date build of web; undo the later commits with `git revert`", refusal)
        self.assert_no_change()

    def test_the_version_of_a_database_is_still_checked(self):
        database = IMAGES + """\
secret password { command = ["echo", "hunter2"] }
volume rows { host_path = "/srv/rows" }
service db from std.postgres.server {
  on = "ops1", memory = 512MiB, cpus = 1, password = password, mounts { "/data" = rows }
  allow HERD4211 because "a test"
}
"""
        self.source("web", database, DEBIAN_12)
        self.deploy_page("one")
        self.upgrade("postgres-plain")
        lock = self.locked()
        lock["bases"]["docker.io/library/debian:trixie-slim"] = lock["bases"][BASE]
        self.write("herd.lock", json.dumps(lock))
        self.source("web", database, ', debian_tag = "trixie-slim"')
        self.write("web/page", "two")
        self.deploy("--skip-check", "db=HERD7053")
        self.assertIn("PG_DEBIAN_RELEASE", self.rollback(code=1).err)
        self.assert_no_change()

    def test_a_removed_spelling(self):
        self.deploy_page("one")
        self.edit_copy("cluster.herd", lambda text: text.replace("on = ops,", "on = ops, rolling_update = true,"))
        self.deploy_page("two")
        refusal = self.rollback(code=2).err
        for text in "rolling_update", "`git revert`", '"Upgrading" of the changelog':
            self.assertIn(text, refusal)
        self.assert_no_change()


main()
