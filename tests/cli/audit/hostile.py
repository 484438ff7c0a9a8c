"""Tests that `herdc audit` reports hostile archives within 10 s and 256 MiB, and writes nothing."""
import base64
import json
import lzma
import os
import subprocess
import tarfile
import zlib
from pathlib import Path

from archives import (BASE, OCI, Image, Layout, digest, docker25_files, docker_archive, docker_files, encoded, gzipped,
                      link, oci_files, tar)
from herdc import HERDC, Case, main

FILES = docker_files(BASE)
LAYER = f"{0:064x}/layer.tar"
CONFIG = BASE.id[7:] + ".json"
EVIL = tar({"evil": b"evil"})
OTHER = BASE.build("RUN evil")
SANITIZED = b"__asan_init" in Path(HERDC).read_bytes()  # its shadow memory counts as resident


def with_manifest(**fields):
    return tar({**FILES, "manifest.json": encoded([{"Config": CONFIG, "Layers": [LAYER], **fields}])})


def with_layer(layer):
    return docker_archive(Image().step("ADD rootfs.tar / # buildkit", layer))


def with_size_field(field):
    """Returns an archive whose first header has these 12 bytes as its size, and a valid checksum."""
    header = bytearray(tar({"a": b""})[:512])
    header[124:136], header[148:156] = field, b" " * 8
    header[148:156] = b"%06o\0 " % sum(header)
    return bytes(header) + tar(FILES)


def gzip_bomb(size):
    """Returns the start of a gzip stream of an archive with `size` zeros, by repeating one compressed block."""
    compressor = zlib.compressobj(wbits=31)
    start = compressor.compress(tar({"zeros": {"size": size}})[:-1024]) + compressor.flush(zlib.Z_FULL_FLUSH)
    block = compressor.compress(bytes(1 << 20)) + compressor.flush(zlib.Z_FULL_FLUSH)
    return start + block * (size >> 20)


class Hostile(Case):
    def refused(self, archive, code, reason, *options):
        """Audits an archive, or the directory `input` if it is None, and expects exactly one finding."""
        if archive is not None:
            self.write("input", archive)
        before = self.files()
        with subprocess.Popen([HERDC, "audit", "--format=json", "input", *options], cwd=self.directory,
                              env={**os.environ, "TMPDIR": str(self.directory)}, stdout=subprocess.PIPE) as child:
            output = child.stdout.read()
            _, status, used = os.wait4(child.pid, 0)
        self.assertEqual(os.waitstatus_to_exitcode(status), 1, output)
        [finding] = json.loads(output)["findings"]
        self.assertEqual(finding["code"], code, finding)
        self.assertRegex(finding["message"], reason)
        self.assertEqual(self.files(), before)
        self.assertLess(used.ru_utime + used.ru_stime, 10)
        if not SANITIZED:
            self.assertLess(used.ru_maxrss, 256 << 10)

    def invalid(self, archive, reason, *options):
        self.refused(archive, "HERD8001", reason, *options)

    def inconsistent(self, archive, reason):
        self.refused(archive, "HERD8002", reason)


class Paths(Hostile):
    def test_HERD8001_members_outside_the_archive(self):
        for name in "../escape", "a/../../escape", f"{self.directory}/escape":
            self.invalid(tar({**FILES, name: b"evil"}), "outside the archive")

    def test_the_manifest_names_files_of_the_host(self):
        self.write("outside.tar", BASE.layers[0])
        self.invalid(with_manifest(Config="../../etc/passwd"), "outside the archive")
        self.inconsistent(with_manifest(Layers=[f"{self.directory}/outside.tar"]), "outside the archive")
        self.inconsistent(with_manifest(Layers=["outside.tar"]), "is missing")
        self.invalid(tar(Layout().finish({"digest": "sha256:../../outside.tar", "size": 1})), "not a SHA-256 digest")

    def test_links(self):
        for kind in tarfile.SYMTYPE, tarfile.LNKTYPE:
            for target in "/etc/passwd", "../../outside.tar":
                self.invalid(tar({**FILES, LAYER: link(target, kind)}), "outside the archive")
        self.invalid(tar({**FILES, "a": link("b"), "b": link("a")}), "not a file in the archive")
        self.invalid(tar({**FILES, "alias": link(LAYER[:64]), "alias/layer.tar": EVIL}), "below a symbolic link")

    def test_links_and_fifos_in_a_directory(self):
        outside = self.write("outside", gzipped(BASE.layers[0]))
        for name, data in oci_files(BASE).items():
            self.write("input/" + name, data)
        blob = self.directory / "input/blobs/sha256" / digest(outside.read_bytes())[7:]
        for replace in lambda: blob.symlink_to(outside), lambda: os.mkfifo(blob):
            blob.unlink()
            replace()
            self.inconsistent(None, "cannot read")

    def test_HERD8002_layers_that_escape(self):
        self.inconsistent(with_layer(tar({"../../escape": b"evil"})), "outside the archive")
        self.inconsistent(with_layer(tar({"a": link("../../etc/shadow", tarfile.LNKTYPE)})), "outside the archive")
        self.inconsistent(with_layer(tar({"a": link("/etc"), "a/passwd": b"evil"})), "below a symbolic link")


class Ambiguities(Hostile):
    def test_duplicate_members(self):
        for name in LAYER, "./" + LAYER.replace("/", "//"):
            self.invalid(tar([*FILES.items(), (name, EVIL)]), "duplicate member")
        self.inconsistent(with_layer(tar([("a", b"1"), ("a", b"2")])), "duplicate member")

    def test_trailing_data(self):
        for tail in b"x", EVIL, bytes(1 << 20) + b"x":
            self.invalid(tar(FILES) + tail, "trailing data")
            self.inconsistent(with_layer(tar({"a": b""}) + tail), "trailing data")
        self.invalid(tar(FILES)[:-512] + EVIL, "trailing data")
        self.invalid(gzipped(tar(FILES)) + b"garbage", "trailing data")
        self.inconsistent(tar(oci_files(BASE, compress=lambda data: gzipped(data) + b"garbage")), "trailing data")

    def test_a_second_gzip_member(self):
        def split(data):
            return gzipped(data[:512]) + gzipped(data[512:])
        self.invalid(split(tar(FILES)), "second gzip member")
        self.invalid(gzipped(tar(FILES)) + gzipped(b""), "second gzip member")
        self.inconsistent(tar(oci_files(BASE, compress=split)), "second gzip member")

    def test_a_document_that_is_both_manifest_and_index(self):
        self.invalid(tar(oci_files(BASE, manifests=[])), "media type")
        self.invalid(tar(oci_files(BASE, mediaType=OCI + "index.v1+json")), "media type")

    def test_keys_that_go_reads_differently(self):
        self.invalid(with_manifest(layers=["evil.tar"]), "another letter case")
        self.invalid(with_manifest(**{"Layer\u017f": ["evil.tar"]}), "not ASCII")

    def test_index_and_manifest_list_different_images(self):
        self.invalid(tar({**docker25_files(OTHER, "app:1"), **oci_files(BASE, "app:1")}), "disagree")

    def test_an_image_that_only_the_index_lists(self):
        self.invalid(tar({**oci_files(OTHER, "app:1"), **FILES}), "disagree")

    def test_one_tag_for_two_images(self):
        layout = Layout()
        named = {**layout.manifest(OTHER), "annotations": {"io.containerd.image.name": "docker.io/library/app:1"}}
        parts = docker_files(BASE, "app:1"), docker_files(OTHER)
        entries = [json.loads(part["manifest.json"])[0] for part in parts]
        files = layout.finish(named, layout.manifest(BASE))
        self.invalid(tar({**files, **parts[0], **parts[1], "manifest.json": encoded(entries)}), "disagree")

    def test_a_member_with_two_names(self):
        header = tarfile.TarInfo("manifest.json")
        header.pax_headers = {"GNU.sparse.name": "unused"}  # Go ignores this key without a sparse map
        self.invalid(tar(FILES)[:-1024] + header.tobuf() + bytes(1024), "read differently")

    def test_a_tar_header_that_docker_takes_for_compressed_data(self):
        for name in "P*M\x18", "BZh":
            self.invalid(tar({name: b"", **FILES}), "only gzip and zstd")

    def test_a_legacy_image_beside_an_oci_layout(self):
        self.invalid(tar({**oci_files(BASE), LAYER: EVIL, LAYER[:64] + "/json": b"{}"}), "before 1.10")

    def test_a_manifest_that_only_seems_to_be_missing(self):
        layout = Layout()
        hidden = layout.manifest(OTHER)
        manifest = layout.files.pop("blobs/sha256/" + hidden["digest"][7:])
        files = layout.finish(layout.index(hidden, layout.manifest(BASE)))
        self.invalid(tar({**files, "unused": manifest}), "under another name")
        embedded = {**hidden, "data": base64.b64encode(manifest).decode()}
        self.invalid(tar(layout.finish(layout.index(embedded, layout.manifest(BASE)))), "is missing")

    def test_an_image_that_poses_as_an_attestation(self):
        layout, pet = Layout(), BASE.commit({"evil": b""})
        disguised = layout.manifest(pet, layers=[layout.blob("layer.v1.tar+json", layer) for layer in pet.layers])
        self.refused(tar(layout.finish(layout.index(disguised, layout.manifest(BASE)))), "HERD8003", "handcrafted")

    def test_a_configuration_that_is_also_an_index(self):
        image = Image(BASE.layers, BASE.history)
        image.config = encoded({**json.loads(BASE.config), "manifests": [Layout().manifest(OTHER)]})
        self.inconsistent(tar(oci_files(image)), "also a manifest")


class Digests(Hostile):
    def test_altered_layer(self):
        self.inconsistent(tar({**FILES, LAYER: EVIL}), f"layer 1 has the digest {digest(EVIL)}")
        self.inconsistent(tar(oci_files(BASE, compress=lambda _: gzipped(EVIL))), "layer 1 has the digest")
        self.inconsistent(tar({**docker25_files(BASE), "blobs/sha256/" + BASE.diff_ids[0][7:]: EVIL}), "has the digest")

    def test_altered_configuration(self):
        self.invalid(tar({**FILES, CONFIG: BASE.config + b" "}), "has the digest")

    def test_extra_layer(self):
        self.inconsistent(with_manifest(Layers=[LAYER, LAYER]), "lists 2 layers")

    def test_descriptors(self):
        layout = Layout()
        layer = layout.blob("layer.v1.tar", BASE.layers[0])
        for change, reason in [({"size": 1}, "size"), ({"digest": digest(b"absent")}, "is missing"),
                               ({"urls": ["https://example.com/layer"]}, "URL")]:
            self.inconsistent(tar(layout.finish(layout.manifest(BASE, layers=[{**layer, **change}]))), reason)
        self.invalid(tar(layout.finish(layout.index(Layout().manifest(Image())))), "missing")


class Malformed(Hostile):
    def test_not_an_image(self):
        self.invalid(b"", "not a tar archive")
        self.invalid(b"text\n" * 1000, "not a tar archive")
        self.invalid(EVIL, "neither")
        self.invalid(tar({"manifest.json": b"[]"}), "no image")
        self.invalid(lzma.compress(tar(FILES)), "only gzip and zstd")

    def test_truncated_at_every_block(self):
        archive = tar(FILES)
        for size in range(512, len(archive), 512):
            self.invalid(archive[:size], "truncated")
        self.invalid(gzipped(archive)[:-1], "truncated")

    def test_sizes(self):
        for field in b"\x80\0\0\0\x7f" + b"\xff" * 7, b"\x80" + b"\xff" * 11, b"\xff" * 12, b"77777777777\0":
            self.invalid(with_size_field(field), "corrupt|truncated|invalid size|not a tar")
        for size in "9223372036854775807", "-1", "512":
            self.invalid(tar({"a": {"pax_headers": {"size": size}}, **FILES}),
                         "corrupt|truncated|invalid size|trailing")

    def test_sparse_member(self):
        sparse = {"GNU.sparse.size": str(1 << 60), "GNU.sparse.numblocks": "1", "GNU.sparse.map": "4096,0"}
        self.invalid(tar({"a": {"pax_headers": sparse}, **FILES}), "sparse")


class Exhaustion(Hostile):
    def test_gzip_bomb_of_10_gigabytes(self):
        bomb = gzip_bomb(10 << 30)
        self.invalid(tar(oci_files(BASE, compress=lambda _: bomb)), "decompression bomb")
        self.invalid(bomb, "decompression bomb", "--max=unpacked=1")

    def test_large_documents(self):
        self.invalid(tar({"manifest.json": b"[" + b" " * (5 << 20) + b"]"}), "larger than 4 MiB")
        self.invalid(tar({"manifest.json": b"[" + b"{}," * (1 << 20) + b"{}]"}), "memory")
        self.invalid(tar({"manifest.json": b"[" * 100_000}), "nested too deeply")
        self.invalid(gzipped(tar(dict.fromkeys(map(str, range(17)), b" " * (4 << 20)))), "memory")

    def test_long_names(self):
        self.invalid(tar({"a" * 5000: b""}), "more than 4096 bytes")
        self.invalid(tar({"a" * (2 << 20): b""}, tarfile.GNU_FORMAT), "corrupt|larger")

    def test_nested_indexes(self):
        layout = Layout()
        descriptor = layout.manifest(BASE)
        for _ in range(20):
            descriptor = layout.index(descriptor)
        self.invalid(tar(layout.finish(descriptor)), "nested too deeply")
        descriptor = layout.manifest(BASE)
        for _ in range(7):  # 100 to the power of 7 paths
            descriptor = layout.index(*[descriptor] * 100)
        self.invalid(tar(layout.finish(descriptor)), "memory")


if __name__ == "__main__":
    main()
