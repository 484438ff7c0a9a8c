"""Tests the CI checks: `herdc verify` compares the generated directory with its manifest, and `herdc build --check`
compares it with the sources."""
import hashlib
import json
import re
import shutil
import subprocess

from herdc import Case, main


class Tree(Case):
    def setUp(self):
        super().setUp()
        self.cluster()
        self.assert_code(self.herdc("build", "--quiet"), 0)
        self.tree = self.directory / "generated/demo"

    def lines(self, result):
        return result.out.splitlines()


class Verify(Tree):
    def assert_finds(self, *lines):
        result = self.herdc("verify")
        self.assert_code(result, 1)
        self.assertEqual(self.lines(result)[:len(lines)], list(lines))
        self.assertEqual(self.lines(result)[len(lines)],
                         f"generated/demo: {len(lines)} difference{'s' * (len(lines) > 1)} from the manifest")

    def test_all_is_well(self):
        """Verification needs no sources, works after a move, and accepts the directory or its parent."""
        (self.directory / "cluster.herd").unlink()
        self.tree.parent.rename(self.directory / "elsewhere")
        for name in "elsewhere", "elsewhere/demo":
            result = self.herdc("verify", name)
            self.assert_code(result, 0)
            self.assertRegex(result.out, r"^elsewhere/demo: \d+ files match the manifest\n$")
        self.assertEqual(self.herdc("verify", "-q", "elsewhere").out, "")

    def test_a_byte_of_each_file(self):
        files = [path for path in sorted(self.tree.rglob("*")) if path.is_file()]
        for number, path in enumerate(files):
            right = path.read_bytes()
            at = number * 7919 % len(right) if path.name != "herd.manifest.json" else right.index(b'"0644"') + 2
            path.write_bytes(right[:at] + bytes([right[at] ^ 1]) + right[at + 1:])
            result = self.herdc("verify")
            self.assert_code(result, 1)
            if path.name != "herd.manifest.json":
                self.assertIn(f"changed  generated/demo/{path.relative_to(self.tree)}  (", result.out)
            path.write_bytes(right)
        self.assert_code(self.herdc("verify"), 0)

    def test_mode_missing_and_foreign(self):
        (self.tree / "core/web.sh").chmod(0o644)
        (self.tree / "ansible/site.yml").unlink()
        self.write("generated/demo/notes/today.txt", "x")
        self.write("generated/demo/core/other.sh", "x")
        (self.tree / "empty").mkdir()
        self.assert_finds("missing  generated/demo/ansible/site.yml  (cluster demo)",
                          "foreign  generated/demo/core/other.sh",
                          "mode     generated/demo/core/web.sh  (service web; it is not executable)",
                          "foreign  generated/demo/notes/")

    def test_link(self):
        (self.tree / "core/web.sh").rename(self.directory / "web.sh")
        (self.tree / "core/web.sh").symlink_to(self.directory / "web.sh")
        self.assert_finds("changed  generated/demo/core/web.sh  (service web; it is a symbolic link)")

    def test_a_checkout_under_any_umask(self):
        for path in self.tree.rglob("*"):
            path.chmod(path.stat().st_mode & 0o700 | (0o066 if path.is_file() else 0))
        self.assert_code(self.herdc("verify"), 0)
        self.assert_code(self.herdc("build", "--check"), 0)

    def test_what_scripts_write(self):
        self.write("generated/demo/images/built.json", "{}")
        self.write("generated/demo/images/bundle/a.tar", "x")
        self.write("generated/demo/images/bundle/a.tar.sha256", "x")
        self.write("generated/demo/images/bundle/.gitignore", "*")
        self.assert_code(self.herdc("build", "--check"), 0)
        self.assert_code(self.herdc("verify"), 0)

    def test_several_trees_and_what_is_beside_them(self):
        shutil.copytree(self.tree, self.directory / "generated/second")
        (self.directory / "generated/second/herd.manifest.json").unlink()
        self.write("generated/README", "x")
        result = self.herdc("verify")
        self.assert_code(result, 1)
        self.assertIn("foreign  generated/README\n", result.out)
        self.assertIn("foreign  generated/second/  (it has no herd.manifest.json)\n", result.out)

    def test_could_not_look(self):
        self.write("empty/x", "")
        for name, said in (("nowhere", "No such file"), ("empty", "no herd.manifest.json found"),
                           ("cluster.herd", "Not a directory")):
            result = self.herdc("verify", name)
            self.assert_code(result, 2)
            self.assertIn(said, result.err)


class BuildCheck(Tree):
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
        self.assert_code(self.herdc("verify", "clone/generated"), 0)


main()
