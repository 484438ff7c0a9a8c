"""Tests `herdc build --check`, which verifies the generated directory against the sources."""
import hashlib
import json
import re
import shutil
import subprocess

from herdc import Case, main


class BuildCheck(Case):
    def setUp(self):
        super().setUp()
        self.cluster()
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.tree = self.directory / "generated/demo"

    def lines(self, result):
        return result.out.splitlines()

    def assert_stale(self, *lines):
        before = self.files()
        result = self.herdc("build", "--check")
        self.assert_code(result, 1)
        for line in lines:
            self.assertIn(line, self.lines(result))
        self.assertEqual(self.files(), before, "it wrote something")

    def test_current(self):
        result = self.herdc("build", "--check")
        self.assert_code(result, 0)
        self.assertRegex(result.out, r"^generated/demo is up to date \(\d+ files\)\n$")
        self.assertEqual(self.herdc("build", "--check", "--quiet").out, "")

    def test_another_source(self):
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", text.replace("service web", "service shop"))
        self.assert_stale("new      generated/demo/core/shop.sh", "removed  generated/demo/core/web.sh",
                          "changed  generated/demo/herd.manifest.json")

    def test_numbers_that_are_not_written_down(self):
        text = (self.directory / "cluster.herd").read_text()
        self.write("cluster.herd", text.replace("ops[1..3]", "ops[1..4]"))
        self.assert_stale("changed  herd.lock: it is missing host ordinals for `web`")

    def test_nothing_generated_yet(self):
        shutil.rmtree(self.directory / "generated")
        self.assert_stale("new      generated/demo/core/web.sh")
        self.assertFalse((self.directory / "generated").exists())

    def test_edited_by_hand(self):
        self.write("generated/demo/core/web.sh", "x")
        self.assert_one(self.herdc("build", "--check"), "HERD7022")

    def test_a_byte_of_each_file(self):
        files = [path for path in sorted(self.tree.rglob("*")) if path.is_file()]
        for number, path in enumerate(files):
            right = path.read_bytes()
            at = number * 7919 % len(right)
            path.write_bytes(right[:at] + bytes([right[at] ^ 1]) + right[at + 1:])
            result = self.herdc("build", "--check")
            self.assert_code(result, 1)
            self.assertIn(path.name, str(result))
            path.write_bytes(right)

    def test_a_script_that_is_not_executable(self):
        (self.tree / "core/web.sh").chmod(0o644)
        result = self.herdc("build", "--check")
        self.assert_code(result, 1)
        self.assertIn("core/web.sh", str(result))

    def test_a_link_in_place_of_a_file(self):
        (self.tree / "core/web.sh").rename(self.directory / "web.sh")
        (self.tree / "core/web.sh").symlink_to(self.directory / "web.sh")
        self.assert_code(self.herdc("build", "--check"), 1)

    def test_a_checkout_under_any_umask(self):
        for path in self.tree.rglob("*"):
            path.chmod(path.stat().st_mode & 0o700 | (0o066 if path.is_file() else 0))
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_the_files_that_an_image_build_writes(self):
        for name in "built.json", "bundle/a.tar", "bundle/a.tar.sha256", ".gitignore":
            self.write(f"generated/demo/images/{name}", "{}")
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_foreign_files(self):
        files = [".env", "core/.hidden", "images/bundle/x.py"]
        directories = ["ansible/vars_plugins/", ".herdc-abcdef/", "images/bundle/a.tar/"]
        links = ["core/link", "images/built.json"]
        for name in files + [name + "x.py" for name in directories]:
            self.write(f"generated/demo/{name}", "x")
        for name in links:
            (self.tree / name).symlink_to("nowhere")
        for _ in "fills the cache", "uses the cache":
            self.assert_code(self.herdc("build"), 0)
            self.assert_stale(*(f"foreign  generated/demo/{name}" for name in files + directories + links))

    def test_a_foreign_file_that_the_manifest_lists(self):
        self.write("generated/demo/ansible/vars_plugins/x.py", "x")
        manifest = json.loads((self.tree / "herd.manifest.json").read_text())
        files = manifest["files"]["cluster demo"]
        files["ansible/vars_plugins/x.py"] = dict(files["ansible/site.yml"], sha256=hashlib.sha256(b"x").hexdigest())
        self.write("generated/demo/herd.manifest.json", json.dumps(manifest))
        self.assert_stale("removed  generated/demo/ansible/vars_plugins/x.py")

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                       cwd=self.directory, check=True, capture_output=True)

    def test_HERD7027_scripts_that_git_adds_without_their_mode(self):
        self.git("init", "-q")
        self.git("config", "core.fileMode", "false")
        self.assert_code(self.herdc("build", "--check"), 0)
        self.git("add", "--all")
        result = self.herdc("build", "--check")
        self.assert_one(result, "HERD7027")
        self.git(*re.search("run `git (.*?)`", result.err)[1].split())
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_a_clone(self):
        """Verifies a fresh clone, as in CI."""
        self.git("init", "-q")
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message=x")
        self.git("clone", "--quiet", ".", "clone")
        self.assert_code(self.herdc("build", "--check", "clone/cluster.herd"), 0)


main()
