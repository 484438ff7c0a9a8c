"""Tests which layers of a pushed build an audit reads, and that the remembered ones cannot change its verdict.

light/known-layers uses a real engine and registry.
"""
import functools
import json
import re
import shutil
import zlib

import archives
from archives import Image, Layout, digest, oci_files, tar
from fake_hosts import Remote
from herdc import main

IMAGE = 'image web { base = debian, steps = [{ run = "make" }] }\n'
REGISTRY = ', registry = "registry.example.com"'
LOGIN = ', login "registry.example.com" { username = "ci", password = token }'
LARGE = tar({"large": bytes(50_000_000)})
# Answers from the files in STATE/engine.
DOCKER = """#!/bin/sh
echo "$*" >>"$STATE/docker.log"
exec cat "$STATE/engine/$1"
"""
# Serves the OCI layout STATE/registry, and appends the digests of the blobs that it copies to STATE/downloads.
SKOPEO = """#!/usr/bin/python3 -S
import os, pathlib, sys
state, words = pathlib.Path(os.environ["STATE"]), sys.argv[1:]
if "login" in words: sys.exit()
if "inspect" in words: sys.exit(print((state / ("config" if "--config" in words else "manifest")).read_text(), end=""))
if words[-1] != "oci:.": sys.exit("not supported")
for file in (state / "registry").rglob("*"):
    if file.is_file() and not (copy := file.relative_to(state / "registry")).exists():
        copy.write_bytes(file.read_bytes())
        print("sha256:" + file.name, file=open(state / "downloads", "a"))
"""


def base(layer):
    return Image().step("ADD rootfs.tar / # buildkit", layer, comment="buildkit.dockerfile.v0")


@functools.cache
def compressed(layer):
    return zlib.compress(layer, wbits=31)


def export(image):
    return tar(oci_files(image, compress=compressed))


archives.digest = functools.cache(digest)  # each image would hash the large layer again
LARGE_BASE = base(LARGE)
HISTORY = {"root/.bash_history": b"vi /etc/app.conf\n"}


class Layers(Remote):
    def setUp(self):
        super().setUp()
        self.write(self.state / "bin/docker", DOCKER)
        self.write(self.state / "bin/skopeo", SKOPEO)
        self.variables["XDG_CACHE_HOME"] = str(self.state / "cache")
        self.source("web", IMAGE, REGISTRY)
        self.run_command("build")
        self.generated = self.directory / "generated/demo/images"
        self.steps = Image().build((self.generated / "web/Dockerfile").read_text()).history

    def image(self, files, parent=LARGE_BASE):
        """Returns a build of the Dockerfile whose RUN step writes `files`."""
        return Image([*parent.layers, tar(files)], parent.history + self.steps)

    def push(self, image):
        """Puts an image into the registry, and returns its digest there."""
        layout = Layout()
        manifest = layout.manifest(image, compress=compressed)
        shutil.rmtree(self.state / "registry", ignore_errors=True)
        for path, contents in layout.finish(manifest).items():
            self.write(self.state / "registry" / path, contents)
        self.write(self.state / "manifest", layout.files["blobs/sha256/" + manifest["digest"][7:]])
        self.write(self.state / "config", image.config)
        return manifest["digest"]

    def build(self, image):
        """Does what `images/build.sh --push` would, and returns the entry for herd.lock."""
        self.write(self.state / "engine/image", json.dumps({"Layers": image.diff_ids}))
        self.write(self.state / "engine/save", export(image))
        reference = re.search(r"'web (\S+)'", (self.generated / "build.d/web.conf").read_text())[1]
        entry = {"id": image.id, "reference": reference, "digest": self.push(image)}
        self.write(self.generated / "built.json", json.dumps({"images": {"web": entry}, "version": 1}))
        return entry

    def record(self, code=0):
        """Audits and records the last build, and returns the messages."""
        self.write("herd.lock", json.dumps({**self.locked(), "images": {}}))
        self.write(self.state / "downloads", "")
        return self.run_command("lock", "--built", code=code).err

    def remember(self, image):
        self.build(image)
        self.record()
        self.assertEqual(len(self.docker("save")), 1)

    def assert_downloaded(self, image, expected):
        """Checks that nothing was exported, and for each layer whether it was downloaded."""
        downloads = (self.state / "downloads").read_text().split()
        self.assertEqual([digest(compressed(layer)) in downloads for layer in image.layers], expected)
        self.assertEqual(self.docker("save"), [])

    def summary_of(self, diff_id):
        return self.state / "cache/herdc/layers" / diff_id[7:]

    def test_only_unknown_layers_are_read(self):
        self.remember(self.image({"app": b"1"}))
        second = self.image({"app": b"2"})
        self.build(second)
        self.record()
        self.assert_downloaded(second, [False, True])
        self.assertEqual(self.locked()["images"]["demo"]["web"]["id"], second.id)

    def test_an_export_is_preferred_unless_most_of_a_large_image_is_known(self):
        small = base(tar({"small": b"1"}))
        for image in self.image({"app": b"1"}, small), self.image({"app": b"2"}, small), self.image({"app": b"1"}):
            self.remember(image)
        noise = b"".join(bytes.fromhex(digest(b"%d" % n)[7:]) for n in range(len(compressed(LARGE)) // 16))
        self.remember(self.image({"app": noise}))

    def test_a_deployment_reads_the_new_layers_of_a_build_from_elsewhere(self):
        self.source("web", IMAGE + 'secret token { command = ["sh", "-c", "echo >>$STATE/asked; echo x"] }\n',
                    REGISTRY + LOGIN)
        self.run_command("build")
        self.remember(self.image({"app": b"1"}))
        for files, code in (HISTORY, 1), ({"app": b"2"}, 0):
            image = self.image(files)
            self.write("herd.lock", json.dumps({**self.locked(), "images": {"demo": {"web": self.build(image)}}}))
            shutil.rmtree(self.state / "engine")
            asked = self.write(self.state / "asked", "")
            self.assertEqual("HERD8004" in self.deploy(code=code).err, code != 0)
            self.assert_downloaded(image, [False, True])
            self.assertEqual(asked.read_text(), "\n")
            if code != 0:
                self.assertEqual(self.calls("deliver", "pull", "load", "update"), [])

    def test_no_edit_of_the_cache_hides_evidence(self):
        pet = self.image(HISTORY)
        self.build(pet)
        evidence = self.record(code=1)
        self.assertIn("/root/.bash_history", evidence)
        self.assertEqual(self.record(code=1), evidence)
        self.assert_downloaded(pet, [False, False])

        summary = self.summary_of(pet.diff_ids[1])
        text = summary.read_text()
        of_another_layer = self.summary_of(pet.diff_ids[0]).read_text()
        for edited in json.dumps({**json.loads(text), "session_files": []}), of_another_layer, text[:20], "":
            summary.write_text(edited)
            self.assertEqual(self.record(code=1), evidence)
            self.assert_downloaded(pet, [False, True])

        shutil.rmtree(self.state / "local/herdc/audits")  # as with the cache of another user or revision
        self.assertEqual(self.record(code=1), evidence)
        self.assertEqual(len(self.docker("save")), 1)

    def test_a_layer_that_does_not_have_its_digest_is_not_remembered(self):
        pet = self.image(HISTORY)
        self.build(pet)
        pet.layers[1] = tar({"app": b"1"})
        self.write(self.state / "engine/save", export(pet))
        self.assertIn("HERD8002", self.record(code=1))
        self.assertFalse(self.summary_of(pet.diff_ids[1]).exists())

    def test_only_the_newest_summaries_are_kept(self):
        oldest, *_, newest = [self.write(self.summary_of(f"sha256:{number:064x}"), "") for number in range(1100)]
        image = self.image({"app": b"1"}, base(tar({"small": b"1"})))
        self.remember(image)
        self.assertEqual(len(list(newest.parent.iterdir())), 1000 + len(image.layers))
        self.assertEqual([oldest.exists(), newest.exists()], [False, True])

    def test_a_wrong_answer_of_the_engine_or_the_registry_leads_to_an_export(self):
        honest, pet = self.image({"app": b"1"}), self.image(HISTORY)
        self.remember(honest)
        faults = {"other layers": lambda: self.write(self.state / "engine/image",
                                                     json.dumps({"Layers": honest.diff_ids})),
                  "another image": lambda: self.push(honest),
                  "no answer": (self.state / "manifest").unlink}
        for name, fault in faults.items():
            with self.subTest(name):
                self.build(pet)
                fault()
                self.assertIn("HERD8004", self.record(code=1))
                self.assertEqual(len(self.docker("save")), 1)

    def test_the_command_audit_reads_every_layer(self):
        self.remember(self.image({"app": b"1"}))
        self.run_command("audit")
        self.assertEqual(len(self.docker("save")), 1)


if __name__ == "__main__":
    main()
