"""Which files of a directory reach a build context. tests/integration/contexts.sh compares this with Docker."""
import base64
import os
import shutil
import subprocess

from herdc import Case, main

IMAGE = 'image app { dockerfile = "app/Dockerfile" }\n'
STEPS = 'image app { base = debian, steps = [{ copy = "site", to = "/srv" }] }\n'
CONTEXT = "generated/demo/images/app"
CANARY = base64.b64encode(b"this is not a real key").decode()


def armored(label):
    return f"-----BEGIN {label}-----\n{CANARY}\n-----END {label}-----\n"


KEY = armored("PRIVATE KEY")


class Contexts(Case):
    def setUp(self):
        super().setUp()
        self.cluster(more=IMAGE)
        self.write("app/Dockerfile", "FROM debian\nCOPY . /app\n")

    def context(self):
        self.assert_code(self.herdc("build"), 0)
        root = self.directory / CONTEXT
        return sorted(str(path.relative_to(root)) for path in root.rglob("*") if path.is_file())

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *words],
                              cwd=self.directory, check=True, capture_output=True, text=True).stdout

    def commit(self):
        self.assert_code(self.herdc("build"), 0)
        self.git("init", "--quiet")
        self.git("add", "-A")
        self.git("commit", "--quiet", "-m", "Initial")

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
            self.herdc(command, shell='strace -f -e trace=open,openat,openat2 -o trace "$@"', ASAN_OPTIONS="detect_leaks=0")
            trace = (self.directory / "trace").read_text()
            self.assertIn("app/.dockerignore", trace)
            self.assertNotIn("app/hidden", trace)

    def test_patterns(self):
        for name in "a.md", "README.md", "docs/b.md", "docs/deep/c.txt", "src/main.go":
            self.write("app/" + name, "x")
        for patterns, expected in [
            ("*.md\n!README.md", ["README.md", "docs/b.md", "docs/deep/c.txt", "src/main.go"]),
            ("**/*.md\r\n/src/\r\n", ["docs/deep/c.txt"]),
            ("*\n!docs/deep", ["docs/deep/c.txt"]),
            ("*\n!**/*.go", ["src/main.go"]),
        ]:
            with self.subTest(patterns):
                self.write("app/.dockerignore", patterns)
                self.assertEqual(self.context(), sorted([".dockerignore", "Dockerfile", *expected]))

    def test_the_ignore_file_of_a_dockerfile_takes_precedence(self):
        self.write("app/.dockerignore", "a\n")
        self.write("app/Dockerfile.dockerignore", "b\n.dockerignore\n")
        self.write("app/a", "x")
        self.write("app/b", "x")
        self.assertEqual(self.context(), ["Dockerfile", "Dockerfile.dockerignore", "a"])

    def test_an_unusable_ignore_file_is_an_error(self):
        for text in "ok\n[a\n", "ok\n!\n", "ok\nbin\\Debug\n", "ok\n" + "tls.key".encode("utf-16-le").decode():
            self.write("app/.dockerignore", text)
            result = self.herdc("build")
            self.assert_one(result, "HERD3029")
            self.assertIn("line 2", result.err)
        (self.directory / "app/.dockerignore").unlink()
        (self.directory / "app/.dockerignore").symlink_to("Dockerfile")
        self.assert_one(self.herdc("build"), "HERD3029")

    def test_git_metadata_is_left_out(self):
        self.write("app/.gitignore", "*.conf\n")
        self.write("app/.gitattributes", "* eol=crlf\n")
        self.write("app/logs/.gitignore", "*\n!.gitignore\n")
        for name in "a.conf", ".gitmodules", ".git/config", "lib/.git", "lib/b", ".github/ci.yml":
            self.write("app/" + name, "x")
        expected = [".github/ci.yml", "Dockerfile", "a.conf", "lib/b", "logs/.gitkeep"]
        self.assertEqual(self.context(), expected)
        self.git("init", "--quiet")
        self.git("add", "generated")
        self.assertEqual(self.git("ls-files", CONTEXT).split(), [f"{CONTEXT}/{name}" for name in expected])
        self.write("app/.gitignore", "*.log\n")  # so that `a.conf` causes no warning
        self.write("app/Dockerfile", "FROM debian\nCOPY .gitignore /app/\n")
        self.assert_one(self.herdc("build"), "HERD6010")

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

    def test_secrets_are_errors(self):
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
                result = self.herdc("build")
                path.unlink()
                self.assert_one(result, "HERD6045")
                self.assertNotIn(CANARY, result.out + result.err)
                self.assertFalse((self.directory / "generated").exists())

    def test_similar_files_are_not_secrets(self):
        self.write("app/.env.example", "PASSWORD=\n")
        self.write("app/apt.key", armored("PGP PUBLIC KEY BLOCK"))
        self.write("app/ca.pem", armored("CERTIFICATE"))
        self.write("app/pem.py", 'HEADER = "-----BEGIN PRIVATE KEY-----\\n"\n')
        self.write("app/.env/bin/activate", "")
        self.assertEqual(len(self.context()), 6)

    def test_a_suppressed_secret_is_copied_but_not_printed(self):
        self.commit()
        self.cluster(more=IMAGE.replace(" }", ', allow HERD6045 because "test fixtures" }'))
        self.write("app/tls.key", KEY)
        self.write("app/.env", f"A={CANARY}\n")
        self.assertEqual(self.context(), [".env", "Dockerfile", "tls.key"])
        self.assertNotIn(CANARY, str(self.herdc("plan")))
        self.commit()
        self.write("app/tls.key", KEY.replace(CANARY, CANARY + "A"))
        self.write("app/.env", f"B={CANARY}\n")
        for words in [], ["--format=json"]:
            result = self.herdc("plan", *words)
            self.assertIn("tls.key", result.out)
            self.assertNotIn(CANARY, str(result))

    def test_copy_steps_follow_the_same_rules(self):
        self.cluster(more=STEPS)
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
