"""Tests the pins, verdicts and provenance of third-party images. A fake skopeo serves them from a file;
tests/integration/images/pins.sh uses a real registry."""
import hashlib
import json
import subprocess

from herdc import Case, main

SKOPEO = """#!/usr/bin/python3 -S
import json, sys
arch = next((word.split("=")[1] for word in sys.argv if word.startswith("--override-arch=")), None)
found = json.load(open("registry.json")).get(sys.argv[-1].removeprefix("docker://"))
if found is None or (arch and arch not in found["configs"]):
    sys.exit('level=fatal msg="%s"' % ("no image found in image index" if found else "manifest unknown"))
sys.stdout.write(found["configs"][arch] if "--config" in sys.argv else found["manifest"])
"""
BUILT = [{"created_by": "COPY root / # buildkit", "comment": "buildkit.dockerfile.v0"}]
COMMITTED = BUILT + [{"created_by": "/bin/bash"}]
KO = [{"created_by": "ko build ko://example.com/tool"}]
POSTGRES, TOOL = "docker.io/library/postgres:16", "ghcr.io/acme/tool:1"
SOURCE = 'source = "https://example.com/tool/Dockerfile"'
OFFLINE = 'allow HERD7001 because "offline"'


def digest_of(text):
    return "sha256:" + hashlib.sha256(text.encode()).hexdigest()


def service(name, image, more=""):
    return (f"service {name} {{ image = {image}, on = ops, memory = 64MiB, cpus = 0.1, replication = \"single\"\n"
            f"  {more}\n}}\n")


class Pins(Case):
    def setUp(self):
        super().setUp()
        self.registry = {}
        self.write("registry.json", "{}")
        self.write("bin/skopeo", SKOPEO).chmod(0o755)

    def push(self, reference, history=BUILT, edition="", **other_architectures):
        """Publishes an image and returns its digest."""
        configs = {arch: json.dumps({"os": "linux", "architecture": arch, "history": steps, "rootfs": {
            "type": "layers", "diff_ids": [digest_of(str(step)) for step in steps]}})
            for arch, steps in {"amd64": history, **other_architectures}.items()}
        manifest = json.dumps([reference, edition, configs])
        pinned = reference.rpartition(":")[0] + "@" + digest_of(manifest)
        self.registry[reference] = self.registry[pinned] = {"manifest": manifest, "configs": configs}
        self.write("registry.json", json.dumps(self.registry))
        return digest_of(manifest)

    def project(self, text, settings='registry = "registry.example.com"'):
        self.write("cluster.herd", f'cluster demo {{ domain = "example.com", {settings} }}\n'
                                   f'machines ops {{ hosts = "ops1", address = "10.0.0.1" }}\n{text}\n')

    def dockerfile(self, text, fields="", more=""):
        self.write("web/Dockerfile", text)
        self.project(f'image web {{ dockerfile = "web/Dockerfile"\n  {fields}\n}}\n{more}')

    def run_lock(self, *words, code=0):
        result = self.herdc("lock", *words, PATH=f"{self.directory}/bin:/usr/bin:/bin")
        self.assert_code(result, code)
        return result

    def locked(self):
        return json.loads((self.directory / "herd.lock").read_text())

    def assert_builds(self):
        result = self.herdc("build")
        self.assert_code(result, 0)
        self.assertNotIn("[HERD", result.err)

    def generated(self, name):
        return (self.directory / "generated/demo" / name).read_text()

    def test_only_a_refusal_advises_a_login(self):
        self.dockerfile(f"FROM {TOOL}\n")
        self.assertNotIn("`login`", self.run_lock(code=2).err)
        self.write("bin/skopeo", "#!/bin/sh\ncat refusal >&2\nexit 1\n").chmod(0o755)
        self.write("refusal", 'level=fatal msg="denied: no access\\nunauthorized: authentication required\\n"\n')
        self.assertIn("denied: no access unauthorized: authentication required; if the image is private, give the "
                      "cluster a `login`", self.run_lock(code=2).err)


class Dockerfiles(Pins):
    def test_every_reference_is_pinned_under_its_normalized_name(self):
        names = ["docker/dockerfile:1", "library/golang:1.22", "library/python:3.12", "library/busybox:1",
                 "library/alpine:3"]
        digests = {f"docker.io/{name}": self.push(f"docker.io/{name}") for name in names}
        text = ("# syntax=docker/dockerfile:1\nARG PYTHON=3.11\nFROM index.docker.io/golang:1.22 AS build\n"
                "FROM python:${PYTHON}\nCOPY --from=build /a /a\nCOPY --from=library/busybox:1 /b /b\n"
                "RUN --mount=from=docker.io/alpine:3,target=/c true\n")
        self.dockerfile(text, 'build_args { PYTHON = "3.12" }')
        self.run_lock()
        self.assertEqual(self.locked()["bases"], digests)
        self.assert_builds()
        for name, digest in digests.items():
            self.assertIn(f"{name.replace('library/', '')}@{digest}", self.generated("images/web/Dockerfile"))
        self.assertEqual((self.directory / "web/Dockerfile").read_text(), text)

    def test_an_untagged_reference_is_pinned_with_a_warning(self):
        self.push("docker.io/library/web:latest")
        self.dockerfile("FROM web\n")  # An image cannot be built on itself, so this is not its own name.
        self.assertIn("warning[HERD6073]", self.run_lock().err)
        self.assertEqual(list(self.locked()["bases"]), ["docker.io/library/web:latest"])

    def test_a_base_supplies_the_source_of_a_tag_and_of_a_digest(self):
        digest = self.push(TOOL)
        for reference in TOOL, f"ghcr.io/acme/tool@{digest}":
            self.dockerfile(f"FROM {reference}\n")
            self.assert_one(self.run_lock(code=1), "HERD6071")
            self.dockerfile(f"FROM {reference}\n",
                            more=f'base tool {{ repository = "ghcr.io/acme/tool", tag = "1", {SOURCE} }}')
            self.run_lock()
            self.assert_builds()

    def test_the_verdict_is_for_the_target_platform(self):
        self.push(POSTGRES, arm64=COMMITTED)
        self.dockerfile("FROM postgres:16\n")
        self.run_lock()
        self.dockerfile("FROM postgres:16\n", 'platform = "linux/arm64"')
        self.assert_one(self.run_lock(code=1), "HERD6070")

    def test_only_a_skipped_stage_may_lack_the_platform(self):
        self.push(POSTGRES)
        self.push("docker.io/library/debian:12", arm64=BUILT)
        self.dockerfile("FROM postgres:16 AS other\nFROM debian:12\nCOPY --from=other /a /a\n",
                        'platform = "linux/arm64"')
        self.assertIn("HERD6074", self.run_lock(code=1).err)
        self.dockerfile("FROM postgres:16 AS other\nFROM debian:12\n", 'platform = "linux/arm64"')
        self.run_lock()


class Direct(Pins):
    def test_every_image_field_takes_a_reference(self):
        digests = [self.push(f"docker.io/library/{name}:1")
                   for name in ("run", "gate", "task", "parent", "edge", "vip")]
        self.project(
            service("db", '"run:1"', 'ports { http = 8000 }\n  upgrade { image = "gate:1", gate = ["true"] }')
            + 'app task { image = "task:1", cpus = 1, memory = 64MiB }\nimage child { base = "parent:1" }\n'
            'proxy edge { on = ops, image = "edge:1"\n  vip { address = "10.0.0.9", image = "vip:1" }\n'
            '  allow HERD4110 because "a test"\n'
            '  route "db.example.com" { to = db.ports.http }\n}')
        self.run_lock()
        self.assert_code(self.herdc("build"), 0)
        files = ["core/db.sh", "core/db.sh", "marathon/task.json", "images/child/Dockerfile", "core/edge.sh",
                 "core/edge-address.sh"]
        for digest, name in zip(digests, files):
            self.assertIn(f"@{digest}", self.generated(name))
        for command in (["graph"], ["graph", "--format=svg"], ["blame", "generated/demo/core/db.sh"],
                        ["check", "--print=model"]):
            self.assert_code(self.herdc(*command), 0)

    def test_a_handcrafted_image_is_refused_even_by_digest_and_from_a_trusted_publisher(self):
        digest = self.push(POSTGRES, COMMITTED)
        for reference in "postgres:16", f"postgres@{digest}", f"postgres:16@{digest}":
            self.project(service("db", f'"{reference}"'))
            for result in self.run_lock(code=1), self.herdc("check"), self.herdc("build"):
                self.assert_one(result, "HERD6070")
                self.assertIn("layer 2 was created by `/bin/bash`", result.err)

    def test_publishers_match_whole_path_components(self):
        self.push(TOOL, KO)
        for publisher, code in ("ghcr.io/acme", 0), ("ghcr.io/acme/tool", 0), ("ghcr.io/ac", 1):
            self.project(service("db", f'"{TOOL}"'), f'trusted_publishers = ["{publisher}"]')
            self.run_lock(code=code)

    def test_a_whole_public_registry_needs_a_suppression(self):
        self.push(TOOL, KO)
        trusted = 'trusted_publishers = ["ghcr.io"]'
        self.project(service("db", f'"{TOOL}"'), trusted + ', allow HERD4025 because "it is a sandbox"')
        self.run_lock()
        self.assert_builds()
        self.project(service("db", f'"{TOOL}"'), trusted)
        self.assert_one(self.herdc("check"), "HERD4025")

    def test_the_cluster_registry_is_not_trusted_by_default(self):
        for registry, reference in ("ghcr.io/acme", TOOL), ("docker.io/docker", "docker.io/docker/dockerfile:1"):
            self.push(reference)
            self.project(service("db", f'"{reference}"'), f'registry = "{registry}"')
            self.assert_one(self.run_lock(code=1), "HERD6071")

    def test_another_builder_needs_a_suppression_despite_a_source(self):
        self.push(TOOL, KO)
        base = f'base tool {{ repository = "ghcr.io/acme/tool", tag = "1", {SOURCE}\n  %s\n}}\n' + service("db", "tool")
        self.project(base % "")
        self.assert_one(self.run_lock(code=1), "HERD6072")
        self.project(base % 'allow HERD6072 because "built by ko"')
        self.assert_builds()

    def test_a_deleted_verdict_is_a_missing_pin(self):
        self.push(TOOL, COMMITTED)
        self.project(f'base tool {{ repository = "ghcr.io/acme/tool", tag = "1", {SOURCE}\n'
                     '  allow HERD6072 because "no history"\n  allow HERD4147 because "a test"\n}\n'
                     + service("db", "tool"))
        self.run_lock(code=1)
        self.write("herd.lock", json.dumps({**self.locked(), "verdicts": {}}))
        self.assert_one(self.herdc("build"), "HERD7001")


class Updates(Pins):
    def setUp(self):
        super().setUp()
        self.first = self.push(POSTGRES)
        self.project(service("db", '"postgres:16"'))

    def test_a_pin_without_a_verdict_is_completed_but_not_moved(self):
        self.write("herd.lock", json.dumps({"version": 2, "bases": {POSTGRES: self.first}}))
        result = self.herdc("build")
        self.assert_code(result, 0)
        self.assertEqual(result.err.count("warning[HERD4147]"), result.err.count("[HERD"), str(result))
        offline = self.herdc("lock", PATH="/nonexistent")
        self.assert_code(offline, 0)
        self.assertIn(f"not queried: {POSTGRES}", offline.err)
        self.push(POSTGRES, edition="2")
        self.run_lock()
        verdicts = self.locked()["verdicts"][f"docker.io/library/postgres@{self.first}"]
        self.assertEqual(verdicts["linux/amd64"]["verdict"], "dockerfile")

    def test_update_and_refresh_show_what_moved(self):
        self.run_lock()
        before = self.first
        for words in ["--update"], ["--refresh", "postgres:16"]:
            after = self.push(POSTGRES, edition=words)
            self.assertEqual(self.run_lock().out, "herd.lock is up to date\n")
            self.assertIn(f"updated {POSTGRES} {before} -> {after}", self.run_lock(*words).out)
            self.assertEqual(list(self.locked()["verdicts"]), [f"docker.io/library/postgres@{after}"])
            before = after
        self.assertIn(f"unchanged {POSTGRES}", self.run_lock("--update").out)

    def test_one_failure_does_not_block_the_other_pins(self):
        self.project(service("db", '"postgres:16"') + service("other", '"absent:1"'))
        self.assertIn("cannot resolve `docker.io/library/absent:1`", self.run_lock(code=2).err)
        self.assertEqual(self.locked()["bases"], {POSTGRES: self.first})

    def test_pins_are_pruned_only_if_no_environment_or_entry_file_uses_them(self):
        both = [POSTGRES, "docker.io/library/postgres:17"]
        self.push(both[1])
        self.project(service("db", '"postgres:16"')
                     + 'environment live {}\nenvironment next { change db { image = "postgres:17" } }')
        self.run_lock()
        self.run_lock("--env", "live")
        self.project(service("db", '"postgres:16"'))
        other = self.write("eu.herd", (self.directory / "cluster.herd").read_text().replace(":16", ":17"))
        self.run_lock()
        self.assertEqual(list(self.locked()["bases"]), both)
        other.unlink()
        self.assertIn(f"removed {both[1]}", self.run_lock().out)
        self.assertEqual((list(self.locked()["bases"]), len(self.locked()["verdicts"])), ([POSTGRES], 1))

    def test_each_cluster_has_its_own_pins_and_publishers(self):
        self.push(TOOL)
        cluster = ('cluster %s {\n  domain = "example.com"\n  %s\n'
                   '  machines ops { hosts = "%s1", address = "10.0.%d.1" }\n%s}\n')
        east = cluster % ("east", 'trusted_publishers = ["ghcr.io/acme"]', "east", 1, service("db", f'"{TOOL}"'))
        self.write("cluster.herd", east + cluster % ("west", "", "west", 2, service("db", '"postgres:16"')))
        self.run_lock()
        self.assertEqual(list(self.locked()["bases"]), [POSTGRES, TOOL])
        self.assert_builds()
        self.write("cluster.herd", east + cluster % ("west", "", "west", 2, service("db", f'"{TOOL}"')))
        self.assert_one(self.herdc("check"), "HERD6071")

    def test_git_merges_updates_of_neighbouring_pins(self):
        redis = "docker.io/library/redis:7"
        self.push(redis)
        self.project(service("db", '"postgres:16"') + service("cache", '"redis:7"'))
        self.run_lock()
        lock = self.directory / "herd.lock"
        original = self.write("original", lock.read_text())
        moved = {name: self.push(name, edition="2") for name in (POSTGRES, redis)}
        self.run_lock("--refresh", POSTGRES)
        self.write("theirs", lock.read_text())
        lock.write_text(original.read_text())
        self.run_lock("--refresh", redis)
        subprocess.run(["git", "merge-file", "herd.lock", "original", "theirs"], cwd=self.directory, check=True)
        self.assertEqual(self.locked()["bases"], moved)
        self.assertEqual(self.run_lock().out, "herd.lock is up to date\n")


class Missing(Pins):
    def script(self, name, *words):
        return subprocess.run([self.directory / "generated/demo" / name, *words], capture_output=True, text=True,
                              env={"PATH": "/usr/bin:/bin", "HERD_HOST": "ops1"})

    def test_scripts_refuse_whatever_depends_on_a_missing_pin(self):
        self.dockerfile("FROM postgres:16\n", OFFLINE, "image child { base = web }\n" + service("db", "child")
                        + "app task { image = child, cpus = 1, memory = 64MiB }\n"
                        'app later { cmd = "sleep 1", after = [task], cpus = 1, memory = 64MiB }')
        self.assert_code(self.herdc("build"), 0)
        for command in (["core/db.sh"], ["core/db.sh", "--dry-run"], ["marathon/launch.sh", "task"],
                        ["marathon/launch.sh", "later"]):
            done = self.script(*command)
            self.assertEqual(done.returncode, 1, done)
            self.assertIn(f"does not pin image {POSTGRES}; run `herdc lock`", done.stderr)
        self.assertRegex(json.loads(self.generated("marathon/task.json"))["container"]["docker"]["image"],
                         r"^[^@]+/\w+:\w+@sha256:run-herdc-lock$")

    def test_the_suppression_is_harmless_once_the_pin_exists(self):
        self.project(service("db", '"postgres:16"', OFFLINE))
        self.assert_builds()
        digest = self.push(POSTGRES)
        self.run_lock()
        self.assert_builds()
        self.assertIn(digest, self.generated("core/db.sh"))
        self.assertNotIn("missing_pins", self.generated("core/db.sh"))

    def test_a_base_of_the_standard_library_is_suppressed_where_it_is_used(self):
        self.project(service("db", "std.debian.image", OFFLINE))
        self.assert_builds()


if __name__ == "__main__":
    main()
