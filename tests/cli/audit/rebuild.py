"""Tests the comparison of `herdc audit --rebuild`, with a fake Docker client that "builds" a prepared archive.

tests/integration/images/pets.sh and tests/integration/images/rebuild.sh use a real engine.
"""
import json
import os
import tarfile

from archives import BASE, Image, Layout, docker_archive, encoded, link, tar
from herdc import Case, main

CLUSTER = """\
cluster demo { domain = "example.com" }
base tiny { repository = "docker.io/library/tiny", tag = "1" }
image tool { base = tiny, steps = [{ run = "make tool" }], volatile_files = ["/state", "/etc/os-release"] }
image web { dockerfile = "web/Dockerfile", volatile_files = ["/stamp"] }
"""
DOCKERFILE = "FROM tool\nRUN make web\nCOPY site /state/site\n"

DOCKER = """\
#!/bin/bash
echo "${DOCKER_HOST-local} $*" >>calls
case $1 in
  version) [[ $* == *Arch* ]] && echo amd64 || echo 20.10.24 ;;
  context) echo "$DOCKER_HOST" ;;
  build) [[ ! -e broken ]] || { echo 'make: *** No rule'; exit 1; }
    while [[ $1 != --iidfile ]]; do shift; done
    printf 'sha256:%064d' 1 >"$2" ;;
  image) if [[ $* == *RepoTags* ]]; then cat id; else printf 'id sha256:%064d\\n' 1; fi ;;
  save) if [[ $2 == --output ]]; then cp rebuilt.tar "$3"; else cat image.tar; fi ;;
esac
"""

DIRECTORY = {"type": tarfile.DIRTYPE, "mode": 0o755}
PROGRAM = {"mode": 0o755}
STEPS = ["RUN make tool", "RUN make web", "COPY site /state/site"]


def hard_link(target, **attributes):
    return {**link(target, tarfile.LNKTYPE), **attributes}


def pax(key, value):
    return {"pax_headers": {key: value}}


def device(minor):
    return {"type": tarfile.CHRTYPE, "devmajor": 1, "devminor": minor}


def header(name, kind=tarfile.REGTYPE, size=0, size_field=None):
    """Returns a ustar header block. `size_field` replaces the 12 bytes that encode the size."""
    member = tarfile.TarInfo(name)
    member.type, member.size = kind, size
    block = bytearray(member.tobuf(tarfile.USTAR_FORMAT))
    block[124:136] = size_field or block[124:136]
    block[148:156] = b" " * 8
    block[148:156] = b"%06o\0 " % sum(block)
    return bytes(block)


def image(tool=(), web=(), site=(), **settings):
    """Returns an image of `web` whose three layers have these members, or these bytes."""
    tool, web, site = (members if isinstance(members, bytes) else tar(members) for members in (tool, web, site))
    built = (BASE.step("ARG SOURCE_DATE_EPOCH=315619200").step("RUN /bin/sh -c make tool # buildkit", tool)
             .step("RUN /bin/sh -c make web # buildkit", web).step("COPY site /state/site # buildkit", site))
    return Image(built.layers, built.history, settings)


class Rebuild(Case):
    def setUp(self):
        super().setUp()
        pin = Layout().manifest(BASE)["digest"]
        self.write("cluster.herd", CLUSTER)
        self.write("web/Dockerfile", DOCKERFILE)
        self.write("web/site", "")
        self.write("herd.lock", encoded({"version": 2, "bases": {"docker.io/library/tiny:1": pin}, "verdicts": {
            f"docker.io/library/tiny@{pin}": {
                "linux/amd64": {"verdict": "dockerfile", "id": BASE.id, "layers": BASE.diff_ids, "settings": {}}}}}))
        self.write("bin/docker", DOCKER).chmod(0o755)

    def audit(self, audited, rebuilt, *words, **environment):
        self.write("image.tar", docker_archive(audited))
        self.write("rebuilt.tar", docker_archive(rebuilt))
        self.write("id", audited.id)
        return self.herdc("audit", "--rebuild", *(words or ["image.tar"]),
                          PATH=f"{self.directory}/bin:{os.environ['PATH']}", **environment)

    def compare(self, audited, rebuilt):
        """Returns the level, and the files of the report by their path."""
        result = self.audit(audited, rebuilt, "image.tar", "--format=json")
        [found] = json.loads(result.out)["images"]
        self.assert_code(result, 0 if found["level"] == "reproduced" else 1)
        return found["level"], {file["path"]: {**file, "step": step["instruction"]}
                                for step in found["rebuild"]["steps"] for file in step["files"]}

    def assert_differences(self, audited, rebuilt, expected, field="difference"):
        level, files = self.compare(audited, rebuilt)
        self.assertEqual((level, {path: file[field] for path, file in files.items()}), ("matches", expected))

    def calls(self):
        return (self.directory / "calls").read_text().splitlines()


class Files(Rebuild):
    def test_only_the_resulting_files_count(self):
        audited = image({"a": {"mtime": 1}, "b": b"old", "d": DIRECTORY, "d/x": b"", "e": DIRECTORY, "e/x": b""},
                        {".wh.b": b"", "d": DIRECTORY, "d/new": b"", "d/.wh..wh..opq": b"", "e": b"file"},
                        {"one": b"same", "two": hard_link("one"), "café" * 40: b""})
        rebuilt = image({"a": {"mtime": 2}}, {"d": DIRECTORY, "d/new": b"", "e": b"file"},
                        {"two": b"same", "one": hard_link("two"), "café" * 40: b""})
        self.assertEqual(self.compare(audited, rebuilt), ("reproduced", {}))

    def test_each_kind_of_difference(self):
        rows = [(b"edited", b"honest", "other contents"),
                ({"mode": 0o4755}, PROGRAM, "mode 4755 instead of 755"),
                ({"uid": 7, "gid": 8}, {}, "owner 7:8 instead of 0:0"),
                (pax("SCHILY.xattr.security.capability", "\x01"), {}, "other extended attributes"),
                (link("a"), link("b"), "a symbolic link to a instead of a symbolic link to b"),
                (device(1), device(3), "a character device 1:1 instead of a character device 1:3"),
                (DIRECTORY, b"", "a directory instead of a regular file")]
        audited, rebuilt, expected = ({f"/{number}": row[column] for number, row in enumerate(rows)}
                                      for column in range(3))
        self.assert_differences(image(web=audited), image(web=rebuilt), expected)

    def test_the_step_that_wrote_or_deleted_a_file(self):
        audited = image({"parent": b"edited"}, {"etc": DIRECTORY, "etc/.wh.os-release": b"", "extra": b""})
        rebuilt = image({"parent": b""}, {"etc": DIRECTORY}, {"missing": b""})
        self.assert_differences(audited, rebuilt, {"/parent": STEPS[0], "/etc/os-release": STEPS[1], "/extra": STEPS[1],
                                                   "/missing": STEPS[2]}, "step")

    def test_a_layer_that_engines_can_apply_differently_hides_nothing(self):
        lower = {"usr": DIRECTORY, "usr/sh": b"", "bin": link("usr")}
        for layer, path, reason in [
                ({"bin/sh": b"evil"}, "/bin/sh", "lacks its directory"),
                ({"usr": DIRECTORY, "usr/sh": b"", "x": hard_link("usr/sh", mode=0o4755)}, "/x", "hard link"),
                ({"x": hard_link("usr/sh")}, "/x", "hard link"),
                ({".wh..wh..opq": b""}, "/.wh..wh..opq", "invalid whiteout"),
                ({"x": b"", ".wh.x": b""}, "/x", "writes and deletes"),
                ({"usr": {**DIRECTORY, **pax("SCHILY.xattr.trusted.overlay.opaque", "y")}}, "/usr", "overlayfs"),
                ({"evil": pax("GNU.sparse.name", "x")}, "/x", "unusual extension"),
                ({"x": pax("SCHILY.acl.access", "user::rw-,group::r--,other::r--")}, "/x", "unusual extension")]:
            with self.subTest(path=path, reason=reason):
                level, files = self.compare(image(lower, layer, {".wh.x": b"", "bin": link("usr")}), image(lower))
                self.assertEqual(level, "matches")
                self.assertRegex(files[path]["difference"], "^ambiguous, because .*" + reason)

    def test_headers_that_docker_reads_differently(self):
        """In each layer, libarchive finds only files that the next layer replaces, and Go finds `evil`."""
        records = b"10 path=a\n" + b"502 uname=".ljust(501, b"u") + b"\n"
        long_name = header("1024 uname=zz", tarfile.GNUTYPE_LONGNAME, 5) + b"evil".ljust(512, b"\0")
        for layer in [header("x", tarfile.XHDTYPE, 512) + records + long_name + header("f"),
                      header("a", size_field=b"\x000000001000\0") + header("b", size=512) + header("evil")]:
            honest = {"a": b"", "b": b""}
            level, files = self.compare(image(layer + bytes(1024), honest), image({}, honest))
            self.assertEqual(level, "matches")
            self.assertIn("unusual extension", files["/a"]["difference"])

    def test_HERD8010_names_the_files_the_steps_and_the_settings(self):
        result = self.audit(image(web={"a": b"1", "\x1b[2J": b""}, User="0", Env=["A=1"]),
                            image(web={"a": b"2"}, User="10"))
        self.assert_one(result, "HERD8010")
        self.assertIn("""\
  step:     RUN make web
  differs:  /\\u{1b}[2J: only in the image
  differs:  /a: other contents
  setting:  Env: ["A=1"] instead of unset
  setting:  User: "0" instead of "10"
""", result.out)
        self.assertIn("2 files and 2 settings", result.err)
        self.assertIn("web/Dockerfile:2", result.err)
        self.assertNotIn("\x1b", result.out + result.err)

    def test_settings_that_only_some_builders_write(self):
        audited = image(Image="sha256:1", Hostname="a", Tty=False, Cmd=None)
        self.assert_code(self.audit(audited, image(ArgsEscaped=True)), 0)

    def test_a_setting_cannot_be_erased_in_another_letter_case(self):
        self.assert_one(self.audit(image(Env=["A=1"], env=None), image(Env=["A=1"])), "HERD8002")

    def test_newer_packages_explain_a_difference_but_do_not_excuse_it(self):
        def installed(version, other):
            return image({"var": DIRECTORY, "var/lib": DIRECTORY, "var/lib/dpkg": DIRECTORY,
                          "var/lib/dpkg/status": b"Package: ssl\nVersion: %s\n\nPackage: sh\nVersion: 1\n" % version,
                          "var/lib/dpkg/info": DIRECTORY, "var/lib/dpkg/info/sh.list": b"/usr/sh\n",
                          "var/lib/dpkg/info/ssl:amd64.list": b"/.\n/libssl\n",
                          "usr": DIRECTORY, "usr/libssl": version, "usr/sh": other})
        self.assert_differences(installed(b"3.0", b"edited"), installed(b"3.1", b""), {
            "/usr/libssl": "package ssl changed from 3.0 to 3.1", "/usr/sh": None,
            "/var/lib/dpkg/status": "the list of packages changed"}, "explanation")
        self.assertIn("herdc deploy --rebuild", self.audit(installed(b"3.0", b""), installed(b"3.1", b"")).err)


class Volatile(Rebuild):
    def test_volatile_files_are_listed(self):
        audited = image({"state": DIRECTORY, "state/1": b""}, {"stamp": b"1"})
        result = self.audit(audited, image({"state": DIRECTORY, "state/2": b""}, {"stamp": b"2"}))
        self.assert_code(result, 0)
        for line in ["level:    reproduced", "volatile: /stamp: other contents",
                     "volatile: /state/1: only in the image", "volatile: /state/2: only in the new build"]:
            self.assertIn(line, result.out)

    def test_what_a_declaration_cannot_hide(self):
        dpkg = {"var": DIRECTORY, "var/lib": DIRECTORY, "var/lib/dpkg": DIRECTORY, "var/lib/dpkg/info": DIRECTORY,
                "var/lib/dpkg/info/a.list": b"/state/packaged\n"}
        audited = image(dpkg, {"state": DIRECTORY, "state/program": PROGRAM, "state/link": link("a"), "stamp2": b"",
                               "state/mode": {"mode": 0o666}, "state/packaged": b"1",
                               "etc": DIRECTORY, "etc/os-release": b"edited"},
                        {"state": DIRECTORY, "state/site": b"edited"})
        rebuilt = image(dpkg, {"state": DIRECTORY, "state/mode": b"", "state/packaged": b"2", "etc": DIRECTORY},
                        {"state": DIRECTORY, "state/site": b""})
        paths = ["/state/program", "/state/link", "/stamp2", "/state/mode", "/state/packaged", "/etc/os-release",
                 "/state/site"]
        self.assert_differences(audited, rebuilt, dict.fromkeys(paths, False), "volatile")


class Builds(Rebuild):
    def test_parents_are_rebuilt_under_temporary_names_and_only_once(self):
        result = self.audit(image(), image(), "image.tar", "image.tar", "--require=reproduced", "--build-network=host")
        self.assert_code(result, 0)
        self.assertIn("2 images: 2 reproduced", result.out)
        builds = [call for call in self.calls() if call.startswith("local build ")]
        self.assertEqual(len(builds), 2)
        for call, name in zip(builds, ["tool", "web"]):
            self.assertRegex(call, rf"--tag localhost/herdc-rebuild-\w+/{name}:1 --no-cache --network=host ")
        self.assertFalse((self.directory / "generated").exists())

    def test_an_audited_host_does_not_build(self):
        for host, builder in ("ssh://ops1", "local"), ("unix:///rootless.sock", "unix:///rootless.sock"):
            self.write("calls", "")
            self.assert_code(self.audit(image(), image(), "--docker", "web", DOCKER_HOST=host), 0)
            self.assertEqual({call.split()[0] for call in self.calls() if " build " in call}, {builder})

    def test_HERD8011_shows_the_log(self):
        self.write("broken", "")
        result = self.audit(image(), image())
        self.assert_one(result, "HERD8011")
        self.assertIn("No rule", result.err)

    def test_a_pinned_image_is_not_rebuilt_and_meets_the_requirement(self):
        result = self.audit(BASE, BASE, "image.tar", "--require=reproduced")
        self.assert_code(result, 0)
        self.assertIn("1 image: 1 recorded", result.out)

    def test_usage(self):
        self.assertIn("needs `--rebuild`", self.herdc("audit", "--require=reproduced", "image.tar").err)
        (self.directory / "cluster.herd").unlink()
        self.assertIn("needs a project", self.audit(image(), image()).err)


if __name__ == "__main__":
    main()
