"""Tests `herdc lock --release` with a fake skopeo. scenarios/deploy-ci-ansible uses a real registry."""
import subprocess

from herdc import main
from lock.pins import COMMITTED, Pins, service

API = "ghcr.io/acme/api"
TRUSTED = 'trusted_publishers = ["ghcr.io/acme"]'
ENVIRONMENTS = f"""\
param api_image : string
environment staging {{ api_image = "{API}:1", change ops {{ hosts = "test1", address = "10.0.1.1" }} }}
environment production {{ api_image = "{API}:1" }}
"""


class Release(Pins):
    def setUp(self):
        super().setUp()
        self.first, self.second = self.push(f"{API}:1"), self.push(f"{API}:2")

    def start(self, text=service("api", f'"{API}:1"')):
        self.project(text, TRUSTED)
        self.run_lock()
        return self.source()

    def source(self):
        return (self.directory / "cluster.herd").read_bytes().decode()

    def assert_refused(self, message, *words, code=2):
        before = self.files()
        self.assertIn(message, self.run_lock("--release", *words, code=code).err)
        self.assertEqual(self.files(), before)

    def test_a_tag_or_a_digest_changes_one_string_and_the_output(self):
        before = self.start()
        for version, written in ((":2", f":2@{self.second}"), (f"@{self.first}", f"@{self.first}"),
                                 (f":next@{self.second}", f":next@{self.second}")):
            self.run_lock("--release", API + version)
            self.assertEqual(self.source(), before.replace(f"{API}:1", API + written))
            pinned = API + written[written.index("@"):]
            self.assertEqual((list(self.locked()["verdicts"]), self.locked().get("bases", {})), ([pinned], {}))
            self.assertIn(pinned, self.generated("core/api.sh"))
            self.assert_code(self.herdc("build", "--check"), 0)

    def test_each_way_to_write_the_image(self):
        for text in (f'let app = "{API}:1"\n' + service("api", "app") + service("worker", "app"),
                     service("api", f'"{API}:1"') + service("worker", f'"{API}:1"') + f"# was {API}:1\n",
                     'let owner = "ghcr.io/acme"\n' + service("api", r'"\(owner)/api:1"'),
                     service("api", f'"{API}:1"').replace("\n", "\r\n")):
            with self.subTest(text):
                before = self.start(text)
                self.run_lock("--release", f"{API}:2")
                self.assertEqual(self.source(), before.replace('api:1"', f'api:2@{self.second}"'))

    def test_a_dockerfile(self):
        self.write("web/Dockerfile", f"# The app\r\nFROM {API}:1 AS app\r\n")
        self.start('image web { dockerfile = "web/Dockerfile" }')
        self.run_lock("--release", f"{API}:2")
        self.assertEqual((self.directory / "web/Dockerfile").read_bytes().decode(),
                         f"# The app\r\nFROM {API}:2@{self.second} AS app\r\n")

    def test_a_base_gets_the_tag_and_the_lock_gets_the_digest(self):
        before = self.start(f'base app {{ repository = "{API}", tag = "1" }}\n' + service("api", "app"))
        self.assert_refused("needs a tag", f"{API}@{self.second}")
        self.run_lock("--release", f"{API}:2")
        self.assertEqual(self.source(), before.replace('tag = "1"', 'tag = "2"'))
        self.assertEqual(self.locked()["bases"], {f"{API}:2": self.second})

    def test_a_refused_release_changes_nothing(self):
        self.start()
        self.push(f"{API}:manual", COMMITTED)
        self.assert_refused("HERD6070", f"{API}:manual", code=1)
        self.assert_refused("manifest unknown", f"{API}:3")
        self.assert_refused("was not released", f"{API}@sha256:{'0' * 64}")
        self.assert_refused("has no version", API)
        self.assert_refused("invalid image", f'{API}:2" }}')
        self.assert_refused("uses no image of `ghcr.io/acme/apy`", "ghcr.io/acme/apy:2")
        self.assert_refused("no environment `test`", f"{API}:2", "--env=test")
        self.start('let version = "1"\n' + service("api", rf'"{API}:\(version)"'))
        self.assert_refused("is computed", f"{API}:2")

    def test_one_environment(self):
        before = self.start(ENVIRONMENTS + service("api", "api_image"))
        self.run_lock("--release", f"{API}:2", "--env=staging")
        self.assertEqual(self.source(), before.replace(f"{API}:1", f"{API}:2@{self.second}", 1))
        self.assert_refused("select an environment", f"{API}:2")
        self.run_lock("--release", f"{API}:2", "--env=production")
        self.assertEqual(list(self.locked()["verdicts"]), [f"{API}@{self.second}"])

        self.start(ENVIRONMENTS + service("api", f'"{API}:1"'))
        self.assert_refused("environment production takes its version from the same", f"{API}:2", "--env=staging")

    def test_the_releases_of_two_apps_merge_if_the_build_follows_the_merge(self):
        def git(*words):
            subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words],
                           cwd=self.directory, check=True, capture_output=True)

        self.write("herd.toml", "[check]\nbuild-after-merge = true\n")
        first, second = self.push(f"{API}2:1"), self.push(f"{API}2:2")
        self.start(service("api", f'"{API}:1@{self.first}"') + service("other", f'"{API}2:1@{first}"'))
        git("init", "--initial-branch=main")
        git("add", ".")
        git("commit", "--message=base")
        for branch, image in ("one", API), ("two", f"{API}2"):
            git("switch", "--create", branch, "main")
            self.run_lock("--release", f"{image}:2")
            git("commit", "--all", "--message=release")
        git("merge", "--no-edit", "one")
        self.assertFalse((self.directory / "generated").exists())
        self.assertCountEqual(self.locked()["verdicts"], [f"{API}@{self.second}", f"{API}2@{second}"])


if __name__ == "__main__":
    main()
