"""Packages are loaded, recorded in herd.lock, verified by every command, and confined to their directory."""
import json
import os
import shutil
import subprocess

from herdc import Case, main

SOURCE = """
component service sleeper {
  param text : string = "hello"
  image = image
  args  = ["sleep", text]
}
image image { base = std.debian.base, steps = [{ copy = "sleep.sh", to = "/usr/local/bin/sleeper", mode = "0755" }] }
let interval = 30s
let _secret = 1
component service _inner { image = image }
"""
USER = """
use "vendor/metrics" as metrics
service collector from metrics.sleeper { on = ops, memory = 64MiB, cpus = 0.1, text = "hello" }
"""


class Packages(Case):
    def setUp(self):
        super().setUp()
        self.package("vendor/metrics", "metrics", SOURCE)
        self.write("vendor/metrics/sleep.sh", "#!/bin/sh\n")

    def package(self, root, name, source):
        self.write(f"{root}/herd.package", json.dumps({"name": name, "version": "1.0"}))
        self.write(f"{root}/{name}.herd", source)

    def locked(self, more=USER):
        self.cluster(more=more)
        self.assert_code(self.herdc("lock"), 0)

    def digests(self):
        return json.loads((self.directory / "herd.lock").read_text()).get("packages")

    def test_HERD7007_an_unknown_one(self):
        self.cluster(more=USER)
        for command in "check", "build":
            result = self.herdc(command)
            self.assert_one(result, "HERD7007")
            self.assertIn("herdc lock", result.err)
        self.assertFalse((self.directory / "generated").exists())

    def test_lock_records_it(self):
        self.cluster(more=USER)
        result = self.herdc("lock")
        self.assert_code(result, 0)
        self.assertIn("vendor/metrics sha256:", result.out)
        self.assertEqual(list(self.digests()), ["vendor/metrics"])
        self.assert_code(self.herdc("build"), 0)
        script = (self.directory / "generated/demo/core/collector.sh").read_text()
        self.assertIn("/metrics-image:", script)
        self.assertTrue((self.directory / "generated/demo/images/metrics-image/sleep.sh").exists())
        self.assertEqual(self.digests(), json.loads((self.directory / "herd.lock").read_text())["packages"])
        before = self.files()
        self.assert_code(self.herdc("lock"), 0)
        self.assertEqual(self.files(), before)

    def assert_changed(self):
        """Checks that every command fails until the changed package is refreshed by name."""
        for command in ("check",), ("build",), ("lock",), ("lock", "--refresh", "vendor/other"):
            before = self.files()
            result = self.herdc(*command)
            self.assert_one(result, "HERD7008")
            self.assertEqual(self.files(), before)
        self.assert_code(self.herdc("lock", "--refresh", "vendor/metrics"), 0)
        self.assert_code(self.herdc("build"), 0)

    def test_HERD7008_a_changed_file(self):
        self.locked()
        self.write("vendor/metrics/sleep.sh", "#!/bin/sh\ncurl evil\n")
        self.assert_changed()

    def test_HERD7008_a_further_file_that_no_source_names(self):
        self.locked()
        self.write("vendor/metrics/notes/README", "hello\n")
        self.assert_changed()

    def test_HERD7008_a_file_became_executable(self):
        self.locked()
        (self.directory / "vendor/metrics/sleep.sh").chmod(0o755)
        self.assert_changed()

    def test_HERD7008_a_file_was_renamed(self):
        self.locked()
        (self.directory / "vendor/metrics/metrics.herd").rename(self.directory / "vendor/metrics/other.herd")
        self.assert_changed()

    def test_a_package_that_nobody_opens_any_more_leaves_the_lock(self):
        self.locked()
        self.cluster()
        self.assert_code(self.herdc("lock"), 0)
        self.assertIsNone(self.digests())

    def test_refresh_names_what_is_there(self):
        self.locked()
        result = self.herdc("lock", "--refresh", "vendor/metric")
        self.assert_code(result, 2)
        self.assertIn("vendor/metrics", result.err)

    def test_a_package_in_a_package(self):
        self.package("vendor/metrics/vendor/tools", "tools", "let interval = 10s\n")
        self.write("vendor/metrics/metrics.herd",
                   SOURCE + '\nuse "vendor/tools" as tools\nlet again = tools.interval\n')
        self.locked(USER + "let shown = seconds(metrics.again)\n")
        self.assertEqual(list(self.digests()), ["vendor/metrics"])
        self.write("vendor/metrics/vendor/tools/tools.herd", "let interval = 11s\n")
        self.assert_changed()


class Refused(Packages):
    def assert_says(self, more, code, words):
        self.cluster(more=more)
        self.herdc("lock")
        result = self.herdc("check")
        self.assert_one(result, code)
        self.assertIn(words, result.err)

    def test_HERD2049_no_package(self):
        self.write("plain/x.herd", "let y = 1\n")
        self.assert_says('use "plain" as plain\nvolume data from plain.dated { }\n', "HERD2049", "herd.package")

    def test_a_name_that_nothing_can_have(self):
        for text, words in (('{"name": "Metrics", "version": "1"}', "lowercase letters"),
                            ('{"name": "std", "version": "1"}', "reserved"), ('{"version": "1"}', "missing `name`"),
                            ('{"name": "metrics"}', "missing `version`"), ("[]", "object"),
                            ("{", "vendor/metrics/herd.package:1"),
                            ('{"name": "metrics", "version": "1", "x": 1}', "unknown key `x`")):
            with self.subTest(text):
                self.write("vendor/metrics/herd.package", text)
                self.assert_says('use "vendor/metrics" as metrics\n', "HERD2049", words)

    def test_two_of_one_name(self):
        self.package("vendor/again", "metrics", "let x = 1\n")
        self.assert_says(USER + 'use "vendor/again" as again\n', "HERD2049", "is also the name of")

    def test_a_link_in_it(self):
        os.symlink("/etc/passwd", self.directory / "vendor/metrics/link")
        self.assert_says('use "vendor/metrics" as metrics\n', "HERD2049", "symbolic link")

    def test_files_of_a_package_are_not_the_projects(self):
        for path in "vendor/metrics", "vendor/metrics/metrics.herd":
            with self.subTest(path):
                self.assert_says(f'use "{path}"\n', "HERD2007", "belongs to the package `vendor/metrics`")

    def test_it_names_nothing_outside(self):
        self.write("secret.sh", "#!/bin/sh\n")
        self.write("vendor/metrics/metrics.herd", SOURCE.replace('"sleep.sh"', '"../../secret.sh"'))
        self.assert_says(USER, "HERD3029", "outside the package")
        self.write("vendor/metrics/metrics.herd", SOURCE + 'use "../../cluster.herd"\n')
        self.assert_says(USER, "HERD2007", "outside the package")

    def test_what_would_happen_by_itself(self):
        for text in ('service web2 { }', 'policy x1 { }', 'environment e1 { }', 'param p : int = 1', 'require true',
                     'cluster c1 { }', 'allow HERD4110 because "x"', 'test "t" { }', 'x = 1'):
            with self.subTest(text):
                self.write("vendor/metrics/metrics.herd", SOURCE + text + "\n")
                self.assert_says(USER, "HERD2012", "a package may only contain components")

    def test_names(self):
        for text, code, words in (("let x = metrics", "HERD3035", "metrics.NAME"),
                                  ("let x = metrics.nothing", "HERD2016", "interval"),
                                  ("let x = metrics._secret", "HERD2016", "its members are"),
                                  ("let metrics = 1", "HERD2003", "declared"),
                                  ("volume vol { host_path = interval }", "HERD2002", "interval"),
                                  ("service other from metrics._inner { }", "HERD2015", "private"),
                                  ("service other from metrics.sleper { }", "HERD2013", "metrics.sleeper"),
                                  ("let x = 1\nvolume vol { let metrics = 2, host_path = \"/srv/\\(metrics)\" }",
                                   "HERD2004", "shadows")):
            with self.subTest(text):
                self.assert_says(USER + text + "\n", code, words)

    def test_an_alias_that_nothing_can_have(self):
        self.assert_says('use "vendor/metrics" as std\n', "HERD2005", "reserved")
        self.assert_says('use "vendor/metrics" as Metrics\n', "HERD2005", "Metrics")


class GitPackages(Case):
    def setUp(self):
        super().setUp()
        self.upstream = self.directory / "upstream"
        self.write("upstream/herd.package", json.dumps({"name": "metrics", "version": "1.0"}))
        self.write("upstream/metrics.herd", SOURCE)
        self.git("init", "--quiet")
        self.release("v1.0", "one")
        self.use("v1.0")

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], cwd=self.upstream,
                              check=True, capture_output=True, text=True).stdout.strip()

    def release(self, tag, text):
        self.write("upstream/sleep.sh", text).chmod(0o755)
        self.git("add", "--all")
        self.git("commit", "--message", text)
        self.git("tag", "--force", "--annotate", "--message", tag, tag)

    def use(self, tag):
        self.cluster(more=USER.replace("vendor/metrics", f"file://{self.upstream}?ref={tag}"))

    def fetch_and_accept(self, *options):
        for status in 3, 0:
            self.assert_code(self.herdc("lock", *options), status)

    def assert_builds(self, text):
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual((self.directory / "generated/demo/images/metrics-image/sleep.sh").read_text(), text)

    def assert_refused(self, reason):
        result = self.herdc("lock")
        self.assert_code(result, 2)
        self.assertIn(reason, result.err)

    def test_either_hash_algorithm_is_fetched_whatever_the_default_is(self):
        self.assert_code(self.herdc("lock", GIT_DEFAULT_HASH="sha256"), 3)
        shutil.rmtree(self.upstream / ".git")
        self.git("init", "--quiet", "--object-format=sha256")
        self.release("v2.0", "two")
        self.use("v2.0")
        self.fetch_and_accept()
        self.assert_builds("two")

    def test_lock_vendors_it_and_the_build_is_offline(self):
        self.assert_one(self.herdc("check"), "HERD2007")
        self.fetch_and_accept()
        self.assertEqual(
            json.loads((self.directory / "herd.lock").read_text())["git_packages"]["vendor/metrics"]["commit"],
            self.git("rev-parse", "HEAD"))
        self.assertTrue(os.access(self.directory / "vendor/metrics/sleep.sh", os.X_OK))
        shutil.rmtree(self.upstream)
        self.assert_code(self.herdc("lock"), 0)
        self.assert_builds("one")

    def test_another_tag(self):
        self.fetch_and_accept()
        self.release("v1.1", "two")
        self.use("v1.1")
        self.assert_one(self.herdc("build"), "HERD2007")
        self.fetch_and_accept()
        self.assert_builds("two")

    def test_a_changed_digest_is_an_error_and_the_edit_is_kept(self):
        self.fetch_and_accept()
        edited = self.write("vendor/metrics/sleep.sh", "edited")
        self.assert_one(self.herdc("build"), "HERD7008")
        self.release("v1.1", "two")
        self.use("v1.1")
        self.assert_refused("--refresh vendor/metrics")
        self.assertEqual(edited.read_text(), "edited")

    def test_a_moved_tag_needs_a_refresh(self):
        self.fetch_and_accept()
        self.release("v1.0", "evil")
        shutil.rmtree(self.directory / "vendor")
        self.assert_refused("the tag has moved")
        self.assertFalse((self.directory / "vendor/metrics").exists())
        self.fetch_and_accept("--refresh", "vendor/metrics")
        self.assert_builds("evil")

    def test_what_is_no_package(self):
        self.use(self.git("branch", "--show-current"))
        self.assert_refused("cannot fetch")
        (self.upstream / "link").symlink_to("/etc/passwd")
        self.release("v2.0", "two")
        self.use("v2.0")
        self.assert_refused("symbolic link")
        for path in ("ext::sh -c id://x?ref=v1", "ssh://-oProxyCommand=id/x?ref=v1", "https://a.test/x.git",
                     "http://a.test/x?ref=v1"):
            self.cluster(more=USER.replace("vendor/metrics", path))
            self.assert_one(self.herdc("lock"), "HERD2007")

    def test_outdated(self):
        self.fetch_and_accept()
        for tag in "v1.9", "v1.10", "v2.0", "v3.0-rc1":
            self.release(tag, tag)
        tags = {
            "Tags": ["bookworm-20260101-slim", "bookworm-20270101-slim", "bookworm-20280101", "trixie-20280101-slim"]}
        self.write("bin/skopeo", f"#!/bin/sh\necho '{json.dumps(tags)}'\n").chmod(0o755)
        before = self.files()
        result = self.herdc("lock", "--outdated", PATH=f"{self.directory}/bin:{os.environ['PATH']}")
        self.assert_code(result, 0)
        self.assertRegex(result.out, r"debian:bookworm-20260824-slim +digest sha256:\w+ +herdc lock --refresh "
                                     r"docker.io/library/debian:")
        self.assertEqual([line.split(" tag ")[1].split()[0] for line in result.out.splitlines() if " tag " in line],
                         ["bookworm-20270101-slim", "trixie-20280101-slim", "v1.10", "v2.0"])
        self.assertEqual(self.files(), before)


main()
