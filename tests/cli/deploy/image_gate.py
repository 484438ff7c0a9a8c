"""Tests that neither a deployment nor `herdc audit` trusts the builds in herd.lock.

light/image-gate uses real hosts.
"""
import json
import re
import shutil
import subprocess

from archives import BASE, Layout, docker_archive, tar
from fake_hosts import Remote
from herdc import main

IMAGE = 'image web { base = debian, labels { version = "1" } }\n'
REGISTRY = ', registry = "registry.example.com"'
MARATHON = """\
service scheduler { image = debian, on = "ops1", provides = "marathon", memory = 64MiB, cpus = 0.1
  ports { http = 8080 } }
app shop { image = web, cpus = 0.1, memory = 64MiB, args = ["serve"] }
"""


class Recorded(Remote):
    tree = "demo"

    def declare(self, image="web", more="", **options):
        self.source(image, IMAGE + more, **options)
        self.run_command("build")
        self.images = self.directory / "generated" / self.tree / "images"
        self.honest = BASE.build((self.images / "web/Dockerfile").read_text())
        self.pet = self.honest.commit({"etc/app.conf": b"edited"})

    def record(self, image, **members):
        """Does what any commit can: puts an image into herd.lock, and its archive into images/bundle."""
        reference = re.search(r"'web (\S+)'", (self.images / "build.d/web.conf").read_text())[1]
        build = {"id": image.id, "reference": reference, **members}
        self.write("herd.lock", json.dumps({**self.locked(), "images": {self.tree: {"web": build}}}))
        self.run_command("build")
        self.bundle = self.write(self.images / f"bundle/web-{image.id[7:19]}.tar", docker_archive(image, reference))

    def push(self, *images):
        """Returns the digest of an index of `images` in the fake registry."""
        layout = Layout()
        manifests = [layout.manifest(image) for image in images]
        digests = [descriptor["digest"] for descriptor in (layout.index(*manifests), *manifests)]
        self.write(self.state / "registry.json", json.dumps({
            f"registry.example.com/web@{digest}": {"manifest": layout.files["blobs/sha256/" + digest[7:]].decode()}
            for digest in digests}))
        return digests[0]


class Deployments(Recorded):
    def assert_gated(self, message, *words):
        self.assertIn(message, self.run_command(*(words or ["deploy"]), "--yes", code=1).err)
        self.assertEqual(self.calls("deliver", "pull", "load", "update", "launch"), [])

    def forget_audits(self):
        shutil.rmtree(self.state / "local/herdc/audits")

    def test_a_pet_is_refused_also_in_a_dry_run(self):
        self.declare()
        self.record(self.pet)
        self.assert_gated("HERD8003", "deploy", "--locked")
        self.assert_gated("image web is refused for site", "deploy", "--dry-run")

    def test_jobs_gates_and_parents(self):
        uses = {"task": 'job task { image = web, on = "ops1", memory = 64MiB, cpus = 0.1 }',
                "gated": 'service gated { image = debian, on = ops, memory = 64MiB, cpus = 0.1\n'
                         '  upgrade { image = web, gate = ["true"] } }'}
        for name, declaration in uses.items():
            self.declare("debian", declaration)
            self.record(self.pet)
            self.assert_gated(f"image web is refused for {name}")
        self.declare("child", "image child { base = web }")
        self.assertIn("image web is refused for the build of child", self.deploy(code=2).err)

    def test_build_images_audits_a_recorded_parent_first(self):
        self.declare("child", "image child { base = web }")
        self.record(self.pet)
        self.assertIn("HERD8003", self.run_command("build", "--images", code=1).err)
        self.assertEqual(self.docker(), [])

    def test_only_a_new_image_without_a_verdict_is_fetched(self):
        self.declare()
        self.record(self.honest)
        self.assertIn("Audit image web", self.deploy("--limit", "ops1").out)
        self.bundle.unlink()
        self.deploy()
        self.forget_audits()
        self.assertIn("No changes", self.deploy().out)
        self.assertEqual(self.docker() + self.calls("find_images", "save_image"), [])
        self.replace("ops[1..2]", "ops[1..3]")
        self.assert_gated("it cannot be audited")

    def test_a_verdict_is_for_one_dockerfile_and_cannot_be_committed(self):
        self.declare()
        self.record(self.honest)
        self.deploy("--dry-run")
        [verdict] = (self.state / "local/herdc/audits").iterdir()
        verdict.chmod(0o644)
        self.assertIn("Audit image web", self.deploy("--dry-run").out)
        verdict.chmod(0o400)
        self.replace("labels {", 'steps = [{ run = "make" }], labels {')
        self.run_command("build")
        self.record(self.honest)
        self.assert_gated("HERD8004")

    def test_a_rollback_to_a_commit_with_a_pet(self):
        self.declare()
        self.record(self.pet)
        for words in ["init"], ["add", "."], ["-c", "user.name=a", "-c", "user.email=a@b", "commit", "-m", "pet"]:
            subprocess.run(["git", *words], cwd=self.directory, check=True, capture_output=True)
        self.assert_gated("HERD8003", "rollback", "--to", "HEAD")

    def test_an_audit_does_not_replace_a_signature(self):
        self.declare(registry=REGISTRY)
        self.record(self.honest, digest=self.push(self.honest))
        self.deploy("--limit", "ops1")
        self.write("herd.signers", "")
        self.assert_gated("no key in herd.signers has signed")
        self.declare("child", "image child { base = web }", registry=REGISTRY)
        self.assertIn("web is built again, because its build is not signed", self.deploy("--dry-run").err)

    def test_an_app_and_its_digest(self):
        self.declare("debian", MARATHON, registry=REGISTRY)
        self.record(self.pet, digest=self.push(self.pet))
        self.assert_gated("image web is refused for shop")
        self.record(self.honest, digest=self.push(self.honest, self.pet))
        self.assert_gated("names another image")
        self.record(self.honest)
        self.assert_gated("mutable tag")
        self.record(self.honest, digest=self.push(self.honest))
        self.deploy("--dry-run")

    def test_only_a_change_of_its_image_is_new_to_an_app(self):
        self.declare("debian", MARATHON, registry=REGISTRY)
        self.record(self.pet, digest=self.push(self.pet))
        app = {"kind": "app", "resource": "shop", "scheduler": "scheduler", "id": "/shop", "action": "update"}
        for change, keeps_images, code in ("the image stays", True, 0), ("runs: a -> b", False, 1):
            self.answer("probe", {**app, "changes": [change], "keeps_images": keeps_images},
                        {"kind": "launcher", "resource": "scheduler"})
            self.deploy("--dry-run", code=code)


class Audits(Recorded):
    def assert_found(self, message):
        report = json.loads(self.run_command("audit", "--format=json", code=1).out)
        [finding] = report["findings"]
        self.assertIn(message, finding["message"])

    def test_all_environments(self):
        self.tree = "demo-staging"
        self.declare(more='environment production {}\nenvironment staging {}\nallow HERD4208 because "a test"\n')
        self.record(self.honest)
        self.assertIn("1 image: 1 recorded", self.run_command("audit").out)
        self.record(self.pet)
        self.assert_found("handcrafted")
        self.bundle.unlink()
        self.assert_found("is not available")

    def test_a_bundle_has_nothing_but_its_build(self):
        self.declare()
        self.record(self.honest)
        layout = Layout()
        both = tar(layout.finish(layout.manifest(self.honest), layout.manifest(self.pet)))
        for archive, message in [(both, "only one image"), (docker_archive(self.pet), "another image"),
                                 (docker_archive(self.honest, "postgres:16"), "also set the tag")]:
            self.write(self.bundle, archive)
            self.assert_found(message)

    def test_the_digest_belongs_to_the_id(self):
        self.declare(registry=REGISTRY)
        self.record(self.honest, digest=self.push(self.honest))
        self.run_command("audit")
        self.record(self.honest, digest=self.push(self.pet))
        self.assert_found("names another image")


if __name__ == "__main__":
    main()
