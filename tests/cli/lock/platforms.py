"""Tests Debian releases, architectures and registry logins.

scenarios/deploy-registry uses real engines and a registry.
"""
import base64
import json
import re
import subprocess

from herdc import ROOT, main
from lock.pins import BUILT, Pins, service
from plan.changes import Plan

TAG = "trixie-slim"  # herdc ships no pin for it, so the fake registry supplies one
DEBIAN = f"docker.io/library/debian:{TAG}"
BOOKWORM = 'debian_tag = "bookworm-20260824-slim"'
ARM = 'machines arm { hosts = "arm[1..2]", address = "10.0.1.\\(host.number)", architecture = "arm64" }\n'
IMAGE = 'image web { base = std.debian.base, steps = [{ run = "true" }], replication = "stateless" }\n'
LOGIN = 'registry = "ghcr.io/acme", login "ghcr.io" { username = "ci", password = token }'
TOKEN = 'secret token { from_env = "TOKEN" }\n'
APP = "app api { image = web, instances = 1, memory = 64MiB, cpus = 0.1 }\n"


def on(hosts, image="web"):
    return service("site", image).replace("on = ops", f"on = {hosts}").replace('"single"', '"stateless"')


class Releases(Plan):
    def source(self):
        return """cluster demo { domain = "example.com" }
machines ops { hosts = "ops1", address = "10.0.0.1" }
secret password { from_env = "PASSWORD" }
volume rows { host_path = "/srv/rows" }
service db from std.postgres.server {
  on = "ops1", memory = 512MiB, cpus = 1, password = password
  mounts { "/data" = rows }
  ports { sql = { listen = 5432, publish = false } }
}
allow HERD4101 because "one host"
"""

    def test_another_release_under_a_database_is_refused(self):
        self.lock()
        self.edit(('domain = "example.com"', f'domain = "example.com", {BOOKWORM}'))
        result = self.herdc("plan")
        self.assert_code(result, 1)
        self.assertIn("error[HERD7053]: changing `PG_DEBIAN_RELEASE`", result.out + result.err)


class OwnTag(Pins):
    def project(self, text, settings='registry = "registry.example.com"'):
        super().project(text, f'debian_tag = "{TAG}", {settings}')


class Architectures(OwnTag):
    def test_each_architecture_is_pinned_and_has_its_own_build(self):
        self.push(DEBIAN, arm64=BUILT)
        self.project(ARM + IMAGE + on('["ops1", "arm1"]'))
        self.assertIn("linux/amd64: dockerfile, linux/arm64: dockerfile", self.run_lock().out)
        self.assert_builds()
        self.assertIn("architectures=(amd64 arm64)", self.generated("images/build.d/web.conf"))
        reference = re.search(r"^    (\S*web:[0-9a-f]{32})$", self.generated("core/site.sh"), re.MULTILINE)[1]
        builds = {key: {"reference": reference, "id": "sha256:" + digit * 64}
                  for key, digit in (("web", "a"), ("web@arm64", "b"))}
        self.write("herd.lock", json.dumps({**self.locked(), "images": {"demo": builds}}))
        self.assert_builds()
        self.assertEqual(self.locked()["images"]["demo"], builds)
        self.write("generated/demo/core/show.sh",
                   self.generated("core/site.sh").replace('service_main "$@"', 'echo "$recorded_id"'))
        for machine, key in ("x86_64", "web"), ("aarch64", "web@arm64"):
            shown = subprocess.check_output(["env", "HOSTTYPE=" + machine, "bash", "generated/demo/core/show.sh"],
                                            cwd=self.directory)
            self.assertEqual(shown.decode().strip(), builds[key]["id"])

    def test_an_image_that_lacks_the_architecture_is_an_error(self):
        self.push(DEBIAN)
        for image in f'"{DEBIAN}"', "web":
            self.project(ARM + (IMAGE if image == "web" else "") + on("arm", image))
            self.assertIn("HERD6074", self.run_lock(code=1).err)
            self.assert_one(self.herdc("build"), "HERD6074")

    def test_an_image_without_an_index_is_not_taken_for_arm64(self):
        self.push(DEBIAN)
        for entry in self.registry.values():
            entry["configs"]["arm64"] = entry["configs"]["amd64"]
        self.write("registry.json", json.dumps(self.registry))
        self.project(ARM + on("arm", f'"{DEBIAN}"'))
        self.assertIn("it exists only for amd64", self.run_lock(code=1).err)

    def test_a_dockerfile_cannot_fix_another_platform(self):
        self.push(DEBIAN, arm64=BUILT)
        self.dockerfile(f"FROM --platform=$BUILDPLATFORM {DEBIAN}\n", more=ARM + on("arm"))
        self.run_lock()
        self.assert_builds()
        self.dockerfile(f"FROM --platform=linux/amd64 {DEBIAN}\n", more=ARM + on("arm"))
        self.run_lock(code=1)
        self.assert_one(self.herdc("build"), "HERD6074")

    def test_pins_that_depend_on_the_architecture_need_separate_images(self):
        self.push("docker.io/library/tool:amd64")
        self.push("docker.io/library/tool:arm64", arm64=BUILT)
        self.dockerfile("FROM tool:$TARGETARCH\n", more=ARM + on('["ops1", "arm1"]'))
        self.run_lock(code=1)
        self.assert_one(self.herdc("build"), "HERD6074")

    def test_a_scheduler_pulls_the_build_for_its_nodes(self):
        self.push(DEBIAN, arm64=BUILT)
        self.project(IMAGE + APP + 'kubernetes k8s { context = "c", namespace = "shop", architecture = "arm64" }')
        self.run_lock()
        self.assert_builds()
        self.assertRegex(self.generated("kubernetes/k8s/apps/api.yaml"), r"/web:[0-9a-f]{32}-arm64")


class Logins(OwnTag):
    def test_lock_passes_the_password_in_a_file(self):
        self.push("ghcr.io/acme/tool:1")
        self.push(DEBIAN)
        self.write("bin/skopeo", (self.directory / "bin/skopeo").read_text().replace("arch =", """
files = [open(word[11:]).read() for word in sys.argv if word.startswith("--authfile=")]
print(json.dumps([sys.argv, files]), file=open("calls", "a"))
arch =""", 1))
        self.project(TOKEN + IMAGE + service("tool", '"ghcr.io/acme/tool:1"'),
                     LOGIN + ', trusted_publishers = ["ghcr.io/acme"]')
        self.assert_code(self.herdc("lock", PATH=f"{self.directory}/bin:/usr/bin:/bin", TOKEN="hunter2"), 0)
        for words, files in map(json.loads, (self.directory / "calls").read_text().splitlines()):
            self.assertNotIn("hunter2", " ".join(words))
            auths = [base64.b64decode(json.loads(text)["auths"]["ghcr.io"]["auth"]) for text in files]
            self.assertEqual(auths, [b"ci:hunter2"] if "ghcr.io" in words[-1] else [])
        self.assertIn("continuing without the `login` for ghcr.io", self.run_lock("--update").err)

    def test_agents_get_a_login_only_if_their_apps_need_it(self):
        source = (ROOT / "examples/nomad/cluster.herd").read_text().replace('domain = "example.com"', LOGIN) + TOKEN
        self.write("server.pl", "1")
        for text, is_needed in (source, False), (source + (IMAGE + APP).replace("web", "own"), True):
            self.write("cluster.herd", text)
            self.lock()
            self.assert_code(self.herdc("build"), 0)
            client, = self.directory.glob("generated/shop/slaves/*/client.json")
            self.assertEqual("docker/config.json" in client.read_text(), is_needed)
            self.assertEqual("ghcr.io ci token" in client.with_name("provision.sh").read_text(), is_needed)


if __name__ == "__main__":
    main()
