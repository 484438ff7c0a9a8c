"""Which files of a directory reach a build context, and whether herdc and images/build.sh agree on its digest.

tests/integration/images/contexts.sh compares the selection with Docker's.
"""
import base64
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from herdc import Case, main

IMAGE = 'image app { dockerfile = "app/Dockerfile" }\n'
STEPS = 'image app { base = debian, steps = [{ copy = "site", to = "/srv" }] }\n'
USER = 'service api { image = app, on = "ops1", memory = 64MiB, cpus = 0.1 }\n'
SCHEDULED = """\
service scheduler { image = debian, on = "ops1", provides = "marathon", memory = 1GiB, cpus = 1, ports { http = 8080 } }
app shop { image = app, memory = 64MiB, cpus = 0.1, allow HERD6223 because "no agent is needed" }
"""
COPIES_IGNORED = 'allow HERD6046 because "a test"\n'
CONTEXT = "generated/demo/images/app"
# Keeps a copy of the last build context. Images are looked up by ID only, and every ID exists.
DOCKER = """#!/bin/bash
case "$1 $2" in
  version*) [[ $3 == *Arch* ]] && echo amd64 || echo "$VERSION" ;;
  buildx*) exit "$BUILDX" ;;
  'image inspect') [[ ${!#} == *sha256:* ]] && printf 'id %s\\n' "${@:5}" ;;
  build*)
    printf '%s\\n' "$DOCKER_BUILDKIT" "$@" >"${0%/*}/arguments"
    rm -rf "${0%/*}/context" && cp -a "${!#}" "${0%/*}/context"
    while [[ $1 != --iidfile ]]; do shift; done
    printf 'sha256:%012d%052d' "$$" 0 >"$2" ;;
esac
"""
OUTDATED_IMAGES = "bash generated/demo/ansible/roles/herd/files/outdated_images.sh generated/demo app"
# Prints why the playbook refuses a run with the tag $TAG, before it contacts a host.
REFUSALS = """python3 -B - <<'END'
import os, sys
sys.path.insert(0, "generated/demo/ansible/roles/herd/module_utils")
from herd import cluster, refusals, run
settings = run.Settings("generated/demo", ["ops1"], tags=[os.environ["TAG"]])
print(*refusals.find_invalid_inputs(run.Run(cluster.Cluster(settings.tree), settings)))
END"""
CANARY = base64.b64encode(b"this is not a real key").decode()


def armored(label):
    return f"-----BEGIN {label}-----\n{CANARY}\n-----END {label}-----\n"


KEY = armored("PRIVATE KEY")


class Contexts(Case):
    def setUp(self):
        super().setUp()
        self.cluster(more=IMAGE)
        self.write("app/Dockerfile", "FROM debian\nCOPY . /app\n")

        holder = tempfile.TemporaryDirectory()
        self.addCleanup(holder.cleanup)
        self.fake = Path(holder.name)
        for name, text in ("docker", DOCKER), ("buildah", "#!/bin/sh\nexit 127\n"):
            (self.fake / name).write_text(text)
            (self.fake / name).chmod(0o755)

    def script(self, *words, version="20.10.24", buildx="0"):
        return self.herdc(*words, shell='shift; generated/demo/images/build.sh "$@"',
                          PATH=f"{self.fake}:{os.environ['PATH']}", VERSION=version, BUILDX=buildx)

    def record(self):
        """Builds, and records the result as `herdc lock --built` does for a real image."""
        self.assert_code(self.herdc("build"), 0)
        self.assert_code(self.script(), 0)
        lock = json.loads((self.directory / "herd.lock").read_text())
        lock["images"] = {
            "demo": json.loads((self.directory / "generated/demo/images/built.json").read_text())["images"]}
        self.write("herd.lock", json.dumps(lock))
        self.assert_code(self.herdc("build"), 0)

    def is_out_of_date(self):
        """Returns the common answer of `herdc plan` and images/build.sh."""
        plan, script = self.herdc("plan", "--from", "./"), self.script("--dry-run")
        self.assert_code(plan, 0)
        self.assert_code(script, 0)
        self.assertEqual("HERD7047" in plan.err, "out of date" in script.out, f"{plan}\n{script}")
        self.assertEqual("HERD7047" in plan.err, "outdated app" in self.herdc(shell=OUTDATED_IMAGES).out)
        return "HERD7047" in plan.err

    def refusals(self, tag="all"):
        result = self.herdc(shell=REFUSALS, TAG=tag)
        self.assert_code(result, 0)
        return result.out.strip()

    def context(self):
        """Returns the files and links that the builder receives."""
        self.record()
        self.assertFalse(self.is_out_of_date())
        root = self.fake / "context"
        return sorted(str(path.relative_to(root)) for path in root.rglob("*") if path.is_symlink() or path.is_file())

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *words],
                              cwd=self.directory, check=True, capture_output=True, text=True).stdout

    def commit(self):
        self.assert_code(self.herdc("build"), 0)
        self.git("init", "--quiet")
        self.git("add", "-A")
        self.git("commit", "--quiet", "-m", "Initial")

    def test_every_kind_of_edit_changes_the_digest_but_no_generated_file(self):
        code, link = self.write("app/main.js", "one"), self.directory / "app/link"
        link.symlink_to("main.js")
        for edit in (lambda: code.write_text("two"), lambda: code.chmod(0o755), lambda: self.write("app/new", ""),
                     lambda: code.rename(code.with_name("other.js")), lambda: (link.unlink(), link.symlink_to("new"))):
            self.record()
            self.assertFalse(self.is_out_of_date())
            edit()
            self.assertTrue(self.is_out_of_date())
            self.assert_code(self.herdc("build", "--check"), 0)
        self.assertEqual(os.listdir(self.directory / CONTEXT), ["Dockerfile"])

    def test_the_playbook_refuses_a_selected_service_with_old_code(self):
        users = ('image child { base = app, steps = [{ run = "true" }] }\n'
                 'service api { image = child, on = "ops1", memory = 64MiB, cpus = 0.1 }\n')
        self.cluster(more=IMAGE + users)
        self.record()
        self.assertEqual(self.refusals(), "")
        for name in "app/main.js", "app/Dockerfile.dockerignore":
            added = self.write(name, "new")
            self.assertIn("api would run old code", self.refusals())
            self.assertEqual(self.refusals("herd-web"), "")
            added.unlink()

        self.write("app/main.js", "new")
        (self.directory / "app").rename(self.directory / "elsewhere")
        self.assertEqual(self.refusals(), "")
        (self.directory / "elsewhere").rename(self.directory / "app")
        self.cluster(more=IMAGE + users.replace("] }", '], allow HERD7047 because "it is released monthly" }'))
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(self.refusals(), "")

    def test_the_playbook_refuses_an_app_with_old_code(self):
        self.cluster(more=IMAGE + SCHEDULED)
        self.record()
        self.assertNotIn("old code", self.refusals())
        self.write("app/main.js", "new")
        self.assertIn("scheduler would run old code, because the files of image app", self.refusals())
        self.assertEqual(self.refusals("herd-web"), "")

    def test_files_that_git_ignores_are_old_code_only_if_the_build_had_others(self):
        self.cluster(more=IMAGE + USER)
        self.write(".gitignore", "__pycache__/\n*.out\n")
        self.write("app/lib/main.py", "one")
        self.record()
        self.commit()
        for name in "app/lib/__pycache__/main.pyc", "app/a [1].out":
            self.write(name, "one")
        self.assertEqual(self.refusals(), "")
        self.write("app/new/__pycache__/module.pyc", "")
        added = self.write("app/new/module.py", "")
        self.assertIn("api would run old code", self.refusals())
        added.unlink()

        self.record()
        self.assertEqual(self.refusals(), "")
        self.write("app/a [1].out", "two")
        self.assertIn("api would run old code", self.refusals())

    def test_a_partial_checkout_has_no_old_code(self):
        self.cluster(more=IMAGE + USER)
        self.write("app/lib/main.py", "one")
        vendored = self.write("app/vendor/module.py", "one")
        for words in ("init",), ("add", "."), ("commit", "--message=first"):
            self.git("-C", "app/vendor", *words)
        self.record()
        self.commit()
        self.git("sparse-checkout", "set", "--no-cone", "/*", "!/app/lib/")
        self.assertFalse((self.directory / "app/lib").exists())
        self.assertEqual(self.refusals(), "")
        self.git("sparse-checkout", "disable")

        vendored.write_text("two")
        self.assertIn("api would run old code", self.refusals())
        shutil.rmtree(vendored.parent)
        vendored.parent.mkdir()  # as after a clone without the submodules
        self.assertEqual(self.refusals(), "")

    def test_the_checks_warn_about_an_outdated_build_unless_builds_are_signed(self):
        def assert_warnings(count):
            self.git("add", "-A")
            for words in ("build", "--check"), ("check", "--staged"):
                result = self.herdc(*words)
                self.assert_code(result, 0)
                self.assertEqual((result.out + result.err).count("warning[HERD7047]"), count, str(result))

        self.record()
        self.git("init", "--quiet")
        assert_warnings(0)
        self.write("app/main.js", "new")
        assert_warnings(1)  # there is no commit to compare with
        self.commit()
        assert_warnings(1)
        self.cluster(more=IMAGE.replace(" }", ', allow HERD7047 because "it is released monthly" }'))
        self.assert_code(self.herdc("build"), 0)  # the playbook reads that line too
        assert_warnings(0)
        self.cluster(more=IMAGE)
        self.assert_code(self.herdc("build"), 0)
        self.write("herd.signers", "")
        assert_warnings(0)

    def test_the_umask_changes_nothing(self):
        files = {self.write("app/lib/run", "x"): 0o700, self.write("app/lib/data", "x"): 0o666,
                 self.directory / "app/lib": 0o700}
        for path, mode in files.items():
            path.chmod(mode)
        self.record()
        self.assertEqual([(self.fake / "context/lib" / name).stat().st_mode & 0o7777 for name in ("run", "data", ".")],
                         [0o755, 0o644, 0o755])
        for path, mode in files.items():
            path.chmod(0o775 if mode & 0o100 else 0o600)
        self.assertFalse(self.is_out_of_date())

    def test_any_file_name(self):
        names = ["[id].js", "@types/a b", "-rf", "-", "new\nline", "back\\slash", "é/$(id)", "'*'", " x ",
                 "README", "readme", os.fsdecode(b"\xff")]
        for name in names:
            self.write("app/" + name, "x")
        (self.directory / "app/@types/link").symlink_to("../é")
        os.mkfifo(self.directory / "app/pipe")
        self.assertEqual(self.context(), sorted(["Dockerfile", "@types/link", *names]))

    def test_a_link_that_leaves_the_context(self):
        link = self.directory / "app/link"
        for target in "/etc/shadow", "../cluster.herd", "a/../../app":
            link.symlink_to(target)
            self.assert_one(self.herdc("check"), "HERD6061")
            link.unlink()

    def test_the_project_as_context(self):
        self.cluster(more=IMAGE.replace(" }", ', context = "." }'))
        self.write(".dockerignore", "!.git\n!generated\n!herd.lock\n")
        self.write("app/generated/code", "x")
        self.commit()
        self.assert_code(self.herdc("build", "--output", "elsewhere"), 0)
        self.assertEqual(self.context(), [".dockerignore", "app/Dockerfile", "app/generated/code", "cluster.herd"])

    def test_a_derived_image_and_its_app_follow_the_context(self):
        self.cluster(more=IMAGE + "image child { base = app }\n"
                     'app shop { image = child, memory = 64MiB, cpus = 0.1, args = ["serve"] }\n')
        definition = self.directory / "generated/demo/marathon/shop.json"
        self.record()
        before = definition.read_text()
        self.write("app/new", "x")
        self.assertIn("image `child` is out of date", self.herdc("plan", "--from", "./").err)
        self.assertIn("child: out of date", self.script("--dry-run").out)
        self.record()
        self.assertFalse(self.is_out_of_date())
        self.assertNotEqual(definition.read_text(), before)

    def test_options_reach_the_builder_and_change_the_tag(self):
        self.write("app/Dockerfile", "FROM debian AS web\nARG A\n")
        tags = set()
        for field, flag in [("", "--network=host"), ('target = "web"', "--target=web"),
                            ("hermetic = true", "--network=none"),
                            ('build_args { A = "$(id) \'" }', "--build-arg=A=$(id) '"),
                            ("build_args { A = 1 }", "--build-arg=A=1"),
                            ('platform = "linux/amd64"', "--platform=linux/amd64")]:
            self.cluster(more=IMAGE.replace(" }", f"\n{field} }}"))
            self.assert_code(self.herdc("build"), 0)
            self.assert_code(self.script("--network", "host"), 0)
            words = (self.fake / "arguments").read_text().splitlines()
            self.assertIn(flag, words)
            self.assertEqual(sum(word.startswith("--network") for word in words), 1)
            tags.add(words[words.index("--tag") + 1])
        self.assertEqual(len(tags), 6)

    def test_the_builder_is_checked_first(self):
        for text, version, buildx, problem in [
            ("COPY . /", "28.2.2", "1", None), ("COPY --link . /", "28.2.2", "0", None),
            ("COPY --link . /", "28.2.2", "1", "docker-buildx plugin is not installed"),
            ("COPY --link a /", "20.10.24+dfsg1", "1", "COPY --link requires docker 23.0 or later"),
        ]:
            with self.subTest((text, version, buildx)):
                self.write("app/Dockerfile", f"FROM debian\n{text}\n# {buildx}\n")
                self.assert_code(self.herdc("build"), 0)
                result = self.script(version=version, buildx=buildx)
                self.assert_code(result, 2 if problem else 0)
                self.assertIn(problem or "", result.err)
                self.assertEqual(": build (" in result.out, not problem)

    def test_an_edited_ignore_file_needs_a_compilation(self):
        self.record()
        self.write("app/.dockerignore", ".env\n")
        self.assert_code(self.script(), 2)

    def test_ignored_files_change_nothing(self):
        self.write("app/.dockerignore", "tls.key\n**/.DS_Store\nnode_modules\npipe\nlink\n")
        self.commit()
        for name in "tls.key", ".DS_Store", "lib/.DS_Store", "node_modules/@types/a b.js":
            self.write("app/" + name, KEY)
        os.mkfifo(self.directory / "app/pipe")
        (self.directory / "app/link").symlink_to("/etc/shadow")
        self.assert_code(self.herdc("build", "--check"), 0)
        self.assertTrue(self.herdc("plan").out.startswith("no changes"))

    def test_ignored_files_are_never_opened(self):
        if not shutil.which("strace"):
            self.skipTest("strace is not installed")
        self.write("app/.dockerignore", "hidden*\n!src/keep\n")
        self.write("app/hidden.key", KEY)
        self.write("app/hidden/file", "x")
        self.commit()
        for command in "check", "build", "build", "plan":  # The second build uses the cache.
            self.herdc(command, shell='strace -f -e trace=open,openat,openat2 -o trace "$@"',
                       ASAN_OPTIONS="detect_leaks=0")
            trace = (self.directory / "trace").read_text()
            self.assertIn('.dockerignore"', trace)
            self.assertNotRegex(trace, r'("|app/)hidden')

    def test_patterns(self):
        for name in "a.md", "README.md", "docs/b.md", "docs/deep/c.txt", "src/main.go":
            self.write("app/" + name, "x")
        for patterns, expected in [
            ("*.md\n!README.md", ["README.md", "docs/b.md", "docs/deep/c.txt", "src/main.go"]),
            ("**/*.md\r\n/src/\r\n", ["docs/deep/c.txt"]),
            ("*\n!docs/deep", ["docs/deep/c.txt"]),
            ("*\n!**/*.go", ["src/main.go"]),
            ("**/*.md\n!docs\n[\\]r-t]rc", ["docs/deep/c.txt"]),
            ("?.md\n[^a-z]*E.md\n!**/c.txt\ndocs", ["src/main.go"]),
        ]:
            with self.subTest(patterns):
                self.write("app/.dockerignore", patterns)
                self.assertEqual([name for name in self.context() if "ocker" not in name], expected)

    def test_a_wildcard_matches_a_character(self):
        self.write("app/.dockerignore", "?\n[^a]??\n(a|b)+{$}\n")
        for name in "é", "éé", "a€€", "€€€", "(a|b)+{$}":
            self.write("app/" + name, "x")
        self.assertEqual(self.context(), [".dockerignore", "Dockerfile", "a€€", "éé"])

    def test_the_ignore_file_of_a_dockerfile_takes_precedence(self):
        self.write("app/.dockerignore", "a\n")
        self.write("app/Dockerfile.dockerignore", "b\n.dockerignore\n")
        self.write("app/a", "x")
        self.write("app/b", "x")
        self.assertEqual(self.context(), ["Dockerfile", "Dockerfile.dockerignore", "a"])

    def enter_subdirectory(self, more):
        """Makes the test's directory a repository, and continues with a project in deploy/prod."""
        self.git("init", "--quiet")
        self.directory /= "deploy/prod"
        self.cluster(more=more)

    def test_files_elsewhere_in_the_repository(self):
        self.write("modules/tools.herd", 'image tools { base = debian, steps = [{ copy = "../app/a", to = "/a" }] }\n')
        self.write("app/a", "one")
        self.enter_subdirectory('use "../../modules"\nimage app { dockerfile = "../../app/Dockerfile" }\n')
        self.assertEqual(self.context(), ["Dockerfile", "a"])
        self.git("add", ":/")
        self.git("commit", "--message", "first")
        self.assert_code(self.herdc("plan", "--exit-code"), 0)
        self.write("../../app/a", "two")
        self.assertTrue(self.is_out_of_date())
        self.assertIn("image tools", self.herdc("plan").out)
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual([path.read_text() for path in self.directory.glob("generated/demo/images/tools/**/a")],
                         ["two"])

    def test_a_context_around_the_project_lacks_its_outputs(self):
        self.enter_subdirectory('image app { dockerfile = "../../app/Dockerfile", context = ".." }\n')
        self.assertEqual(self.context(), ["prod/cluster.herd"])

    def test_only_committed_files_of_the_repository_are_read(self):
        self.write(".gitignore", "/deploy/local.json\n")
        self.write("deploy/local.json", "1")
        self.write("deploy/common.json", "1")
        (self.directory / "link").symlink_to("/etc")
        self.enter_subdirectory("")
        for path, reason in [("../local.json", "git ignores it"), ("../../.git/config", "`.git`"),
                             ("../../link/passwd", "symbolic link"),
                             ("../../../a.json", "outside the project and its git repository")]:
            self.cluster(more=f'require json("{path}") == 1\n')
            self.assertIn(reason, self.herdc("check").err)
        self.cluster(more='require json("../common.json") == 1\n')
        self.assert_code(self.herdc("check"), 0)
        shutil.rmtree(self.directory / "../../.git")
        self.assertIn("outside the project", self.herdc("check").err)

    def test_an_unusable_ignore_file_is_an_error(self):
        for text in "ok\n[a\n", "ok\n!\n", "ok\nbin\\Debug\n", "ok\n" + "tls.key".encode("utf-16-le").decode():
            self.write("app/.dockerignore", text)
            result = self.herdc("build")
            self.assert_one(result, "HERD3029")
            self.assertIn("line 2", result.err)
        (self.directory / "app/.dockerignore").unlink()
        (self.directory / "app/.dockerignore").symlink_to("../cluster.herd")
        self.assert_one(self.herdc("build"), "HERD3029")

    def test_the_ignore_file_may_be_a_link_within_the_context(self):
        self.write("app/ignored.txt", "a\n")
        self.write("app/a", "x")
        (self.directory / "app/.dockerignore").unlink(missing_ok=True)
        (self.directory / "app/.dockerignore").symlink_to("ignored.txt")
        self.assertNotIn("a", self.context())

    def test_git_metadata_is_not_copied_into_the_generated_directory(self):
        self.cluster(more=STEPS + COPIES_IGNORED)
        self.write("site/.gitignore", "*.conf\n")
        self.write("site/.gitattributes", "* eol=crlf\n")
        self.write("site/logs/.gitignore", "*\n!.gitignore\n")
        for name in "a.conf", ".gitmodules", ".git/config", "lib/.git", "lib/b", ".github/ci.yml":
            self.write("site/" + name, "x")
        expected = ["Dockerfile", "site/.github/ci.yml", "site/a.conf", "site/lib/b", "site/logs/.gitkeep"]
        self.assertEqual(self.context(), expected)
        self.git("init", "--quiet")
        self.git("add", "generated")
        self.assertEqual(self.git("ls-files", CONTEXT).split(), [f"{CONTEXT}/{name}" for name in expected])

    def test_files_that_git_ignores_are_reported(self):
        self.write(".gitignore", "dist/\n*.log\n/top\ncache/\n")
        self.write("app/.gitignore", "/secrets.json\r\n!keep.log\n!dist/a.js\ndocs/**/*.tmp\n")
        self.git("init", "--quiet")
        for name in ("secrets.json", "lib/secrets.json", "a.log", "lib/b.log", "keep.log", "dist/a.js", "lib/dist/b.js",
                     "top", "cache", "docs/a.tmp", "docs/x/y/a.tmp", "a.tmp"):
            with self.subTest(name):
                path = self.write("app/" + name, "x")
                ignored = self.git("ls-files", "--others", "--ignored", "--exclude-per-directory=.gitignore", "app")
                result = self.herdc("check")
                path.unlink()
                self.assertEqual("HERD6046" in result.err, bool(ignored), result)

    def test_secrets_that_git_ignores_are_errors(self):
        for name, text in [
            ("tls.key", KEY), ("ssh/deploy", armored("OPENSSH PRIVATE KEY")),
            ("both.pem", armored("CERTIFICATE") + armored("RSA PRIVATE KEY").replace("\n", "\r\n")),
            ("signing.asc", armored("PGP PRIVATE KEY BLOCK")),
            ("account.json", '{"private_key": "%s"}' % KEY.replace("\n", "\\n")),
            ("key.der", b"\x30\x2e\x02\x01\x00" + bytes(43)),
            (".env", CANARY), ("config/.env.production", CANARY), ("db.env", CANARY), (".env-staging", CANARY),
        ]:
            with self.subTest(name):
                path = self.write("app/" + name, text)
                self.write(".gitignore", path.name)
                result = self.herdc("build")
                path.unlink()
                self.assert_one(result, "HERD6045")
                self.assertNotIn(CANARY, result.out + result.err)
                self.assertFalse((self.directory / "generated").exists())

    def test_other_secrets_are_warnings_if_they_are_copied(self):
        self.write("app/config/.env", CANARY)
        for source, expected in (".", 1), ("con*", 1), ("config/.env", 1), ("src", 0), ("--from=debian /", 0):
            self.write("app/Dockerfile", f"FROM debian\nCOPY {source} /app/\n")
            result = self.herdc("check")
            self.assert_code(result, 0)
            self.assertEqual(result.err.count("[HERD6063]"), expected, source)

    def test_a_build_argument_is_not_a_secret(self):
        self.cluster(more=IMAGE.replace(" }", ', build_args { NPM_TOKEN = "hunter2" } }'))
        self.assert_one(self.herdc("check"), "HERD6044")

    def test_similar_files_are_not_secrets(self):
        self.write("app/.env.example", "PASSWORD=\n")
        self.write("app/apt.key", armored("PGP PUBLIC KEY BLOCK"))
        self.write("app/ca.pem", armored("CERTIFICATE"))
        self.write("app/pem.py", 'HEADER = "-----BEGIN PRIVATE KEY-----\\n"\n')
        self.write("app/.env/bin/activate", "")
        self.assertEqual(len(self.context()), 6)

    def test_a_suppressed_secret_is_copied_but_not_printed(self):
        self.commit()
        self.cluster(
            more=STEPS.replace('"site"', '"app"').replace("] }", '], allow HERD6045 because "test fixtures" }'))
        self.write("app/tls.key", KEY)
        self.write("app/.env", f"A={CANARY}\n")
        self.assertEqual(self.context(), ["Dockerfile", "app/.env", "app/Dockerfile", "app/tls.key"])
        self.assertNotIn(CANARY, str(self.herdc("plan")))
        self.commit()
        self.write("app/tls.key", KEY.replace(CANARY, CANARY + "A"))
        self.write("app/.env", f"B={CANARY}\n")
        for words in [], ["--format=json"]:
            result = self.herdc("plan", *words)
            self.assertIn("tls.key", result.out)
            self.assertNotIn(CANARY, str(result))

    def test_copy_steps_follow_the_same_rules(self):
        self.cluster(more=STEPS + COPIES_IGNORED)
        self.write("site/index.html", "x")
        self.write("site/.gitignore", "*\n")
        self.write("site/tls.key", KEY)
        self.assert_one(self.herdc("build"), "HERD6045")
        self.write("site/.dockerignore", "tls.key\n.dockerignore\n")
        self.assertEqual(self.context(), ["Dockerfile", "site/index.html"])
        self.cluster(more=STEPS.replace('"site"', '"site/tls.key"'))
        self.assert_one(self.herdc("build"), "HERD6045")

    def test_a_key_is_not_a_configuration_file(self):
        self.write("tls.key", KEY)
        self.cluster(on='ops\n  config { files = ["tls.key"], to = "/etc/web" }')
        self.assert_one(self.herdc("build"), "HERD6045")


main()
