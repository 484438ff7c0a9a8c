"""Tests the formats that `herdc audit` reads, the levels that it reports and its exit status.

tests/integration/images/audit.sh tests the same with real engines and their archives.
"""
import json
import re
import shutil
import subprocess
import tarfile
import unittest

from archives import (BASE, Image, Layout, docker25_files, docker_archive, docker_files, encoded, gzipped, link,
                      oci_files, tar)
from herdc import Case, main

HONEST = BASE.build("RUN make")
PET = HONEST.commit({"etc/app.conf": b"edited", "root/.bash_history": b"vi /etc/app.conf\n", "usr/.wh.old": b""})


class Audit(Case):
    def audit(self, archive, *options, code=0):
        """Audits the bytes of an archive, and returns the JSON report."""
        self.write("image.tar", archive)
        return self.report("image.tar", *options, code=code)

    def report(self, *words, code=0):
        result = self.herdc("audit", "--format=json", *words)
        self.assert_code(result, code)
        return json.loads(result.out)

    def assert_outcome(self, report, level, *codes):
        self.assertEqual([image["level"] for image in report["images"]], [level], report)
        self.assertEqual([finding["code"] for finding in report["findings"]], list(codes), report)
        return report["images"][0]


class Formats(Audit):
    def assert_read(self, archive, image=HONEST):
        found = self.assert_outcome(self.audit(archive), "consistent")
        self.assertEqual((found["id"], found["verdict"]), (image.id, "dockerfile"))
        return found

    def test_docker_save(self):
        for files in docker_files(HONEST, "app:1"), docker25_files(HONEST, "app:1"):
            self.assertEqual(self.assert_read(tar(files))["names"], ["app:1"])
            self.assert_read(gzipped(tar(files)))
            self.assert_read(tar(files, tarfile.GNU_FORMAT))

    def test_oci_archive_and_directory(self):
        files = oci_files(HONEST, "app")
        self.assert_read(tar({"./" + name: data for name, data in files.items()}))
        for name, data in files.items():
            self.write("layout/" + name, data)
        self.assertEqual(self.assert_outcome(self.report("layout"), "consistent")["names"], ["app"])

    @unittest.skipUnless(shutil.which("zstd"), "needs zstd")
    def test_zstd(self):
        def zstd(data):
            return subprocess.run(["zstd"], input=data, capture_output=True, check=True).stdout
        self.assert_read(zstd(tar(oci_files(HONEST, compress=zstd))))
        self.assert_outcome(self.audit(tar(oci_files(HONEST, compress=lambda data: zstd(data) + b"more")), code=1),
                            "none", "HERD8002")

    def test_standard_input_in_small_pieces(self):
        self.write("image.tar", gzipped(tar(oci_files(HONEST))))
        result = self.herdc("audit", "-", shell='dd if=image.tar bs=1 status=none | "$@"')
        self.assert_code(result, 0)
        self.assertIn("1 image: 1 consistent", result.out)

    def test_a_repeated_layer_is_a_link(self):
        image = HONEST.build("RUN make")
        files = docker_files(image)
        files[f"{2:064x}/layer.tar"] = link(f"../{1:064x}/layer.tar")
        self.assert_read(tar(files), image)

    def test_an_index_with_one_pulled_platform_and_an_attestation(self):
        layout = Layout()
        statement = layout.blob("application/vnd.in-toto+json", b'{"_type":"https://in-toto.io/Statement/v0.1"}')
        attestation = layout.manifest(BASE, layers=[statement])
        other_platform = Layout().manifest(PET)
        self.assert_read(tar(layout.finish(layout.index(layout.manifest(HONEST), other_platform, attestation))))

    def test_unusual_but_valid_layers(self):
        directory = {"type": tarfile.DIRTYPE}
        for layer in [tar({}), tar({"a": b"no end marker"})[:-1024], tar({"[": b"", "{": b""}),
                      tar({"/absolute": b"", "caf\u00e9": b"", "not-utf8-\udcff": b"", "long/" * 60: directory}),
                      tar([("usr", directory), ("usr/a", b""), ("usr", directory), ("bin", link("../../usr"))])]:
            image = BASE.step("RUN /bin/sh -c make # buildkit", layer, comment="buildkit.dockerfile.v0")
            self.assert_read(docker_archive(image), image)

    def test_an_unreadable_path_does_not_stop_the_others(self):
        self.write("image.tar", docker_archive(HONEST))
        self.assert_outcome(self.report("missing.tar", "image.tar", code=2), "consistent")

    def test_usage(self):
        for words in [], ["--running"], ["--require=ok", "image.tar"], ["--docker", "--running", "app"]:
            self.assert_code(self.herdc("audit", *words), 2)
        self.assertIn("`docker` is required", self.herdc("audit", "--docker", PATH="/nonexistent").err)


class WithoutProject(Audit):
    def test_HERD8003_names_the_layer_and_its_files(self):
        image = self.assert_outcome(self.audit(docker_archive(PET, "app:1"), code=1), "consistent", "HERD8003")
        self.assertEqual(image["verdict"], "handcrafted")
        self.assertEqual(image["evidence"], {
            "layer": 3, "diff_id": PET.diff_ids[2], "created_by": "/bin/bash", "file_count": 3,
            "files": ["/root/.bash_history", "/etc/app.conf", "/usr/old (deleted)"]})
        result = self.herdc("audit", "image.tar")
        self.assertIn("level:    consistent", result.out)
        self.assertIn("layer 3 of 3", result.err)
        self.assertIn("/root/.bash_history, /etc/app.conf", result.err)

    def test_HERD8006_require_sets_the_exit_status(self):
        self.assert_outcome(self.audit(docker_archive(HONEST), "--require=matches", code=1), "consistent", "HERD8006")
        self.assertFalse(self.audit(docker_archive(PET), "--require=consistent")["findings"][0]["fails"])

    def test_HERD8008_session_files(self):
        image = BASE.step("COPY home /root # buildkit", tar({"root/.viminfo": b"x"}), comment="buildkit.dockerfile.v0")
        self.assert_outcome(self.audit(docker_archive(image)), "consistent", "HERD8008")

    def test_text_from_the_image_is_escaped(self):
        self.write("image.tar", docker_archive(HONEST.commit({"\x1b[2J": b""}), "\x1b[2J"))
        result = self.herdc("audit", "image.tar")
        self.assert_code(result, 1)
        self.assertNotIn("\x1b", result.out + result.err)

    def test_sarif(self):
        self.write("image.tar", docker_archive(PET))
        document = json.loads(self.herdc("audit", "--format=sarif", "image.tar").out)
        [run] = document["runs"]
        self.assertEqual([result["ruleId"] for result in run["results"]], ["HERD8003"])
        self.assertEqual(run["results"][0]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], "image.tar")
        self.assertIn("/root/.bash_history", run["results"][0]["message"]["text"])
        self.assertEqual(run["properties"]["images"][0]["level"], "consistent")


CLUSTER = """\
cluster demo { domain = "example.com", registry = "registry.example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
base tiny { repository = "docker.io/library/tiny", tag = "1" }
image tool { base = tiny, steps = [{ run = "make tool" }] }
image web { base = tool, steps = [{ run = "make web" }] }
service site { image = web, on = ops, replication = "single", memory = 64MiB, cpus = 0.1, args = ["sleep", "infinity"] }
"""


class WithProject(Audit):
    def setUp(self):
        super().setUp()
        pin = Layout().manifest(BASE)["digest"]
        self.write("cluster.herd", CLUSTER)
        self.write("herd.lock", encoded({"version": 2, "bases": {"docker.io/library/tiny:1": pin}, "verdicts": {
            f"docker.io/library/tiny@{pin}": {
                "linux/amd64": {"verdict": "dockerfile", "id": BASE.id, "layers": BASE.diff_ids,
                                  "settings": {}}}}}))
        self.assert_code(self.herdc("build"), 0)
        self.images = self.directory / "generated/demo/images"
        self.tool = self.built("tool", BASE)
        self.web = self.built("web", self.tool)

    def built(self, name, base, **options):
        return base.build((self.images / name / "Dockerfile").read_text(), **options)

    def reference(self, name):
        return re.search(rf"registry.example.com/{name}:\w+", (self.images / f"build.d/{name}.conf").read_text())[0]

    def record(self, web, bundled=None):
        """Fakes `images/build.sh --bundle` and runs `herdc lock --built`."""
        builds = {"tool": self.tool, "web": web}
        for name, image in {**builds, "web": bundled or web}.items():
            self.write(self.images / f"bundle/{name}-{builds[name].id[7:19]}.tar", docker_archive(image))
        rows = {name: {"id": image.id, "reference": self.reference(name)} for name, image in builds.items()}
        self.write(self.images / "built.json", encoded({"version": 1, "images": rows}))
        return self.herdc("lock", "--built", PATH="/nonexistent")

    def test_levels(self):
        archive = docker_archive(self.web, self.reference("web"))
        self.assert_outcome(self.audit(archive, "--require=matches"), "matches")
        self.assert_outcome(self.audit(archive, "--require=recorded", code=1), "matches", "HERD8006")
        self.assert_code(self.record(self.web), 0)
        image = self.assert_outcome(self.audit(archive, "--require=recorded"), "recorded")
        self.assertEqual((image["declaration"], image["base_verified"]), ("web", True))

    def test_a_pinned_image_is_recorded(self):
        for archive in docker_archive(BASE), tar(oci_files(BASE)):
            self.assert_outcome(self.audit(archive), "recorded")

    def test_images_are_recognized_without_their_name(self):
        self.assertEqual(
            self.assert_outcome(self.audit(docker_archive(self.tool, "x:1")), "matches")["declaration"], "tool")
        self.assert_outcome(self.audit(docker_archive(HONEST, "x:1")), "consistent")
        self.assert_outcome(self.audit(docker_archive(HONEST, "registry.example.com/web:older")), "consistent")

    def test_an_unknown_image_is_compared_with_the_closest_dockerfile(self):
        pet = self.web.step("RUN /bin/sh -c edit # buildkit", tar({"etc/app.conf": b""}),
                            comment="buildkit.dockerfile.v0")
        image = self.assert_outcome(self.audit(docker_archive(pet, "x:1")), "consistent")
        self.assertIn("Dockerfile of `web`", image["reason"])
        self.assertIn("it changes /etc/app.conf", self.herdc("audit", "image.tar").out)
        self.assertIn("it changes /etc/app.conf", self.herdc("audit", "--require=matches", "image.tar").err)

    def test_HERD8004_an_extra_layer(self):
        for files in {"etc/app.conf": b"edited"}, {".wh.built": b""}, {}:
            pet = self.web.step("RUN /bin/sh -c edit # buildkit", tar(files), comment="buildkit.dockerfile.v0")
            report = self.audit(docker_archive(pet, self.reference("web")), code=1)
            evidence = self.assert_outcome(report, "consistent", "HERD8004")["evidence"]
            self.assertEqual((evidence["layer"], evidence["file_count"]), (4, len(files)))

    def test_HERD8004_another_base_or_parent(self):
        other = Image().step("ADD rootfs.tar / # buildkit", tar({"other": b""}), comment="buildkit.dockerfile.v0")
        for parent in self.built("tool", other), HONEST:
            archive = docker_archive(self.built("web", parent), self.reference("web"))
            self.assert_outcome(self.audit(archive, code=1), "consistent", "HERD8004")

    def test_HERD8005_forged_history_is_caught_only_by_the_lock(self):
        self.assert_code(self.record(self.web), 0)
        forged = self.built("web", self.tool, contents=b"edited")
        self.assert_outcome(self.audit(docker_archive(forged, self.reference("web")), code=1), "matches", "HERD8005")

    def test_lock_built_refuses_a_pet(self):
        before = (self.directory / "herd.lock").read_text()
        self.assert_one(self.record(self.web.commit({"etc/app.conf": b"edited"})), "HERD8003")
        self.assert_one(self.record(self.tool), "HERD8004")
        self.assertEqual((self.directory / "herd.lock").read_text(), before)

    def test_HERD8009_lock_built_needs_the_image(self):
        result = self.record(self.web, bundled=self.tool)
        self.assert_one(result, "HERD8009")
        for reason in "bundle: it has another image", "cannot run `docker`", "registry: the image was not pushed":
            self.assertIn(reason, result.err)

    def test_lock_built_does_not_audit_a_recorded_build_again(self):
        self.assert_code(self.record(self.web), 0)
        self.assert_code(self.record(self.web, bundled=self.tool), 0)

    def test_a_project_with_errors(self):
        self.write("cluster.herd", "service {")
        self.write("image.tar", docker_archive(HONEST))
        self.assert_code(self.herdc("audit", "image.tar"), 2)


if __name__ == "__main__":
    main()
