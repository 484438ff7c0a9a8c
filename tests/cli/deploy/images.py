"""Tests how `herdc deploy` builds, records and sends images, with a fake Docker."""
import os
import re
import shutil
import time
import unittest

from fake_hosts import COMMIT, IMAGES, Remote
from herdc import main

QUERY = re.compile(r"^buildx version|{{\S")  # the others have a template, which may span lines


class Images(Remote):
    def version(self, version, more="", **options):
        self.source("web", IMAGES.replace("VERSION", version) + more, **options)

    def ids(self):
        return {name: build["id"] for name, build in self.locked()["images"]["demo"].items()}

    def built(self):
        return sorted(line.split("--tag ")[1].split(":")[0].split("/")[-1] for line in self.docker("build"))

    def forget(self, image):
        """Removes an image and its tags from the fake engine."""
        identifier = self.ids()[image]
        for path in list((self.state / "images").iterdir()):
            if path.read_text() == identifier:
                path.unlink()

    def test_builds_and_records(self):
        self.version("1")
        self.assert_refused("no up-to-date build of", "deploy", "--yes", "--locked")
        self.assertIn(COMMIT + "  generated/demo/\n  herd.lock\n", self.deploy("--build-network", "host").out)
        self.assertEqual(self.built(), ["other", "tool", "web"])
        self.assertIn("--network=host", self.docker("build")[0])
        self.assertEqual(self.docker("push") + self.docker("pull"), [])
        self.assertIn(f"recorded_id={self.ids()['web']}", self.script())
        self.run_command("build", "--check")
        self.deploy("--locked")
        self.assertEqual(self.docker(), [])

    def test_pushes_only_new_images(self):
        self.version("1", registry=', registry = "registry.example.com"')
        self.deploy()
        self.version("2", registry=', registry = "registry.example.com"')
        self.deploy()
        self.assertTrue(any("/web:" in line for line in self.docker("push")))
        self.assertFalse(any("/other:" in line for line in self.docker("push")))

    def test_unrelated_image_may_be_missing(self):
        self.version("1")
        self.deploy()
        before = self.ids()
        self.forget("other")
        self.version("2")
        self.deploy()
        self.assertEqual(self.built(), ["web"])
        self.assertEqual(self.ids(), {**before, "web": self.ids()["web"]})
        self.assertNotEqual(self.ids()["web"], before["web"])

    def test_missing_parent_is_rebuilt_only_on_request(self):
        self.version("1")
        self.deploy()
        self.forget("tool")
        self.version("2")
        self.assertIn("the build of tool that herd.lock records is not available", self.deploy(code=2).err)
        self.deploy("--rebuild", "tool")
        self.assertEqual(self.built(), ["tool", "web"])

    def test_changed_context(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.write("web/page", "one")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.deploy()
        first = self.ids()["web"]
        self.write("web/page", "two")
        before = self.files()
        self.assertIn("would build image web", self.run_command("deploy", "--dry-run").out)
        self.assertIn("recorded_id=sha256:" + "0" * 64, self.script())  # a tag would match the running image
        self.assertEqual((self.files(), self.docker()), (before, []))
        self.assertIn("would first build 1 image: web", self.run_command("status").err)
        self.deploy()
        self.assertNotEqual(self.ids()["web"], first)

    def hashed_bytes(self, name, command=("deploy", "--yes")):
        """Runs a command, and returns the bytes that herdc and sha256sum have read of the files with this name."""
        trace = self.state / "trace"
        shell = f'strace -f -y -Y -s 0 -e trace=read,pread64 -e status=successful -o "{trace}" "$@"'
        self.run_command(*command, shell=shell, ASAN_OPTIONS="detect_leaks=0", XDG_CACHE_HOME=f"{self.state}/cache")
        reads = re.findall(rf"<(?:herdc|sha256sum)> \w+\(\d+<[^>]*/{name}>.* = (\d+)$", trace.read_text(), re.MULTILINE)
        return sum(map(int, reads))

    @unittest.skipUnless(shutil.which("strace"), "strace is not installed")
    def test_a_context_is_hashed_once(self):
        size = 4 << 20  # the search for secrets also reads a small part
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.write("web/large", "a" * size)
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.assertEqual(self.hashed_bytes("large") // size, 2)  # the new file, and the builder's copy

        time.sleep(max(0, (self.directory / "web/large").stat().st_ctime + 2.1 - time.time()))
        self.deploy(XDG_CACHE_HOME=f"{self.state}/cache")  # a newer file is not remembered
        self.assertEqual(self.hashed_bytes("large", ["status"]) // size, 0)
        self.write("web/page", "new")
        self.assertEqual(self.hashed_bytes("large") // size, 1)
        self.assertEqual(self.built(), ["web"])

        large = self.directory / "web/large"
        before = large.stat()
        large.write_text("b" * size)
        os.utime(large, ns=(before.st_atime_ns, before.st_mtime_ns))
        self.deploy(XDG_CACHE_HOME=f"{self.state}/cache")
        self.assertEqual(self.built(), ["web"])

    def test_a_context_that_changes_during_the_build_is_not_recorded(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        page = self.write("web/page", "one")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.assertIn("No host was changed", self.deploy(code=2, EDIT_IN_BUILD=str(page)).out)
        self.assertEqual(self.built(), ["web"])
        self.assertFalse(self.locked().get("images"))

    def test_one_export_serves_the_audit_and_the_hosts(self):
        self.write("web/Dockerfile", "FROM debian:bookworm-20260824-slim\nUSER 1000\n")
        self.source("web", 'image web { dockerfile = "web/Dockerfile" }\n')
        self.run_command("build")
        entry = (self.directory / "generated/demo/images/build.d/web.conf").read_text()
        reference = re.search(r"'web (\S+)'", entry)[1]
        self.answer("probe", {"kind": "service", "resource": "site", "action": "add", "needs_image": True,
                              "missing_images": [reference]})
        self.deploy("--wait=1", code=1)  # the host keeps reporting the service as missing
        self.assertEqual(len(self.docker("save")), 1)
        calls = self.calls("count_layers", "load", "pull")
        self.assertEqual([call["operation"] for call in calls], ["count_layers", "load", "pull"])

    def test_renamed_cluster_keeps_its_images(self):
        self.version("1")
        self.deploy()
        self.replace("cluster demo", "cluster shop")
        self.deploy()
        self.assertEqual(self.built(), ["web"])  # its Dockerfile names its parent, whose reference has changed

    def test_failed_build(self):
        self.version("1")
        result = self.deploy(code=2, BROKEN_BUILD="1")
        self.assertIn("No host was changed", result.out)
        self.assertIn(COMMIT, result.out)
        self.assert_no_change()

    def assert_only_prepared(self):
        """Checks that Docker was only queried, and that no copy of a context is left."""
        self.assertEqual([line for line in self.docker() if not QUERY.search(line)], [])
        self.assertEqual(list((self.state / "tmp").iterdir()), [])

    def test_hosts_are_checked_before_the_build(self):
        self.version("1")
        self.answer("identify", status=255)
        before = self.files()
        self.deploy(code=1)
        self.assertEqual((self.files(), self.docker()), (before, []))

        self.run_command("build")
        result = self.deploy(code=1)
        self.assert_only_prepared()
        self.assertNotRegex(result.out + result.err, "Build|not built")

    def test_a_build_is_prepared_while_the_hosts_are_checked(self):
        self.version("1")
        self.run_command("build")
        self.answer("identify", shell="""
            timeout 20 sh -c 'until grep -q ^info "$STATE/docker.log"; do sleep 0.02; done' &&
            ! grep -q ^build "$STATE/docker.log"
            """)
        self.assertRegex(self.deploy().out, r"^Connect to 3 hosts\n(  .*\n)*Build 3 images")

    def test_host_receives_only_its_own_images(self):
        self.version("1")
        self.deploy()
        builds = self.locked()["images"]["demo"].values()
        self.answer("probe", *({"kind": "service", "resource": name, "action": "add", "needs_image": True}
                               for name in ("site", "idle")))
        self.answer("pull",
                    *({"kind": "image", "resource": build[key]} for build in builds for key in ("reference", "id")))
        self.deploy("--wait=1", code=1)  # the host keeps reporting the service as missing
        self.assertEqual(self.docker("save"), [f"save {self.ids()['web']}"])

    def test_a_rejected_login_stops_before_the_build(self):
        self.version("1", more='secret token { command = ["echo", "x"] }\n',
                     registry=', registry = "ghcr.io/acme", login "ghcr.io" { username = "ci", password = token }')
        (self.state / "bin/skopeo").write_text(
            "#!/bin/sh\necho 'invalid status code from registry 403 (Forbidden)' >&2; exit 1\n")
        result = self.herdc("deploy", "--yes", **self.variables)
        self.assertIn("the registry ghcr.io rejects the user ci", result.err)
        self.assertFalse((self.state / "docker.log").exists())

        self.run_command("build")  # with nothing to generate, the build is prepared meanwhile
        self.assertIn("rejects the user ci", self.herdc("deploy", "--yes", **self.variables).err)
        self.assert_only_prepared()

    def test_warnings_are_printed_once(self):
        self.version("1", more="let unused = 1\n")
        self.assertEqual(self.deploy().err.count("`unused`"), 1)


if __name__ == "__main__":
    main()
