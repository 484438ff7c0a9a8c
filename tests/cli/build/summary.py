"""Tests the list of kinds that a first build prints, and that `--check` verifies the runtime as that list says."""
import hashlib
import re
import shutil

from herdc import ROOT, Case, main

FIVE = ["Dockerfiles", "docker run scripts", "mesos-slave config files", "Marathon JSON", "HAProxy configs"]
SERVICE = "service %s { image = debian, on = ops, memory = 64MiB, cpus = 0.1 }\n"
ENVIRONMENTS = """\
cluster demo {}
param subnet : int
environment staging { subnet = 1 }
environment production { subnet = 2 }
machines ops { hosts = "ops\\(subnet)", address = "10.0.\\(subnet).1" }
"""


class Summary(Case):
    def build(self, *words):
        """Runs a build, and returns the number of files by kind."""
        result = self.herdc("build", *words)
        self.assert_code(result, 0)
        return {kind: int(count) for kind, count in re.findall(r"(?m)^  (\S.*?) +(\d+)  ", result.out)}

    def count(self, pattern):
        return sum(path.is_file() for path in self.directory.glob(f"generated/*/{pattern}"))

    def test_the_five_artifacts_come_first_and_the_runtime_last(self):
        kinds = self.build("-o", str(self.directory / "generated"), "--locked", str(ROOT / "examples/factual"))
        self.assertEqual(list(kinds)[:5], FIVE)
        self.assertEqual(list(kinds)[-1], "runtime library")
        self.assertEqual(kinds["Dockerfiles"], self.count("images/*/Dockerfile"))
        self.assertEqual(kinds["mesos-slave config files"], self.count("slaves/*/etc/mesos*/*"))
        self.assertEqual(sum(kinds.values()), self.count("**/*"))

    def test_only_the_scripts_of_containers_are_run_scripts(self):
        self.cluster(more=SERVICE % "warm-up")
        kinds = self.build()
        scripts = [path.read_text() for path in self.directory.glob("generated/demo/core/*.sh")]
        self.assertEqual(kinds["docker run scripts"], sum("docker run --detach" in text for text in scripts))
        self.assertLess(kinds["docker run scripts"], len(scripts))

    def test_all_environments_share_one_table(self):
        self.write("cluster.herd", ENVIRONMENTS)
        kinds = self.build()
        self.assertEqual(self.count("herd.manifest.json"), 2)
        self.assertEqual(sum(kinds.values()), self.count("**/*"))

    def test_a_later_build_has_no_table(self):
        self.cluster()
        self.assertIn("runtime library", self.build())
        self.cluster(more=SERVICE % "another")
        self.assertEqual(self.build(), {})

    def test_check_finds_any_change_of_the_runtime(self):
        self.cluster(more=SERVICE % "site")
        self.build()
        tree = self.directory / "generated/demo"
        original = shutil.copytree(tree, self.directory / "original")
        manifest = tree / "herd.manifest.json"

        def edit(path):
            path.write_text(path.read_text() + "# more\n")

        def edit_with_digest(path):
            before = hashlib.sha256(path.read_bytes()).hexdigest()
            edit(path)
            manifest.write_text(manifest.read_text().replace(before, hashlib.sha256(path.read_bytes()).hexdigest()))

        def add_beside(path):
            shutil.copy(path, path.with_stem("more"))

        def delete(path):
            path.unlink()

        for name in "runtime/service.sh", "ansible/roles/herd/library/herd_host.py":
            for change in edit, edit_with_digest, add_beside, delete:
                with self.subTest(name=name, change=change.__name__):
                    self.assert_code(self.herdc("build", "--check"), 0)
                    change(tree / name)
                    result = self.herdc("build", "--check")
                    shutil.rmtree(tree)
                    shutil.copytree(original, tree)
                    self.assert_code(result, 1)
                    self.assertIn(name.rpartition("/")[0], result.out + result.err)


if __name__ == "__main__":
    main()
