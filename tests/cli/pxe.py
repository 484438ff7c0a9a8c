"""Tests the boot scripts of a `pxe` block, and how `herdc lock` pins installers, with an HTTPS server on loopback."""
import json
import subprocess

from debs import Repository, entry
from herdc import ROOT, main

SOURCE = (ROOT / "tests/integration/netboot/source.herd").read_text()
INDEX = "repository/debian/dists/bookworm/main/binary-amd64/Packages"
PACKAGE = "debian-installer-12-netboot-amd64"


class Pxe(Repository):
    def setUp(self):
        super().setUp()
        # Sends the requests for the official sites to the test's server.
        self.write(".curlrc", f'insecure\nnoproxy = *\nconnect-to = "::127.0.0.1:{self.url.rsplit(":", 1)[1]}"\n')
        self.write(INDEX, entry("20230607+deb12u9", "a", PACKAGE, "all") + entry("9", "b", PACKAGE + "-other", "all"))
        self.write("cluster.herd", SOURCE)
        self.lock()

    def edit(self, old, new):
        text = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, text)
        self.write("cluster.herd", text.replace(old, new))

    def pin(self, *words, code=0):
        return self.run_lock(*words, code=code, CURL_HOME=str(self.directory))

    def pins(self):
        return json.loads((self.directory / "herd.lock").read_text()).get("installers", {})

    def generated(self, path):
        return (self.directory / "generated/netboot" / path).read_text()

    def test_debian_pin_moves_only_on_request(self):
        self.assert_one(self.herdc("check"), "HERD7001")
        self.assertIn("pinned debian-12 20230607+deb12u9", self.pin().out)
        self.assertEqual(self.pins(), {"debian-12/netboot.deb": {
            "version": "20230607+deb12u9", "url": f"https://deb.debian.org/debian/pool/{PACKAGE}_a.deb", "digest": "sha256:" + "a" * 64}})
        self.write(INDEX, entry("20230607+deb12u10", "c", PACKAGE, "all"))
        self.assertNotIn("debian-12", self.pin().out)
        self.assertIn("updated debian-12 20230607+deb12u10", self.pin("--refresh", "debian-12").out)
        self.assert_code(self.herdc("build"), 0)
        self.assertIn("/downloads/" + "c" * 64, self.generated("pxe/installers/debian-12.ipxe"))

    def test_only_an_https_mirror_provides_the_checksum(self):
        self.edit("installer {", 'installer { mirror = "http://mirror.example.com/debian",')
        self.pin()
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual([line.split()[4] for line in self.generated("pxe/installers/sources.txt").splitlines()[2:]],
                         [f"{site}/debian/pool/{PACKAGE}_a.deb" for site in ("http://mirror.example.com", "https://deb.debian.org")])
        self.edit("http://mirror", "https://mirror")
        self.pin("--refresh", "debian-12")
        self.assertIn("https://mirror.example.com/", self.pins()["debian-12/netboot.deb"]["url"])

    def test_ubuntu_replaces_the_unused_pin(self):
        self.pin()
        self.edit("debian-12", "ubuntu-24.04")
        self.write("repository/24.04/SHA256SUMS", f"{'d' * 64} *ubuntu-24.04.11-desktop-amd64.iso\n")
        self.assertIn("lists no server image", self.pin(code=2).err)
        self.write("repository/24.04/SHA256SUMS", "".join(
            f"{digit * 64} *ubuntu-{version}-live-server-amd64.iso\n" for digit, version in (("e", "24.04.10"), ("f", "24.04.9"))))
        self.pin()
        self.assertEqual(self.pins(), {"ubuntu-24.04/live-server.iso": {
            "version": "24.04.10", "url": "https://releases.ubuntu.com/24.04/ubuntu-24.04.10-live-server-amd64.iso",
            "digest": "sha256:" + "e" * 64}})

    def test_missing_pin_blocks_only_the_boot_server(self):
        self.edit("pxe boot {", 'dns bind { on = servers }\npxe boot { allow HERD7001 because "offline",')
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(list(json.loads(self.generated("ansible/cluster.json"))["unpinned"]), ["boot"])
        self.assertNotIn("kernel", self.generated("pxe/installers/debian-12.ipxe"))

    def test_service_script_does_not_grow_with_the_hosts(self):
        self.pin()
        lines = []
        for hosts in "node[11..12]", "node[11..40]":
            self.write("cluster.herd", SOURCE.replace("node[11..12]", hosts))
            self.assert_code(self.herdc("build"), 0)
            lines.append([line for line in self.generated("core/boot.sh").splitlines() if line.startswith("config_files=")])
        self.assertEqual(lines[0], lines[1])
        self.assertIn("pxe/mac/", lines[0][0])
        self.assertIn("node40", self.generated("pxe/mac/01-52-54-00-ab-00-40.ipxe"))

    def test_hostile_kernel_arguments(self):
        self.pin()
        cases = {r"x\nshell": 6701, "a || shell": 6701, "&&": 6701, ";": 6701, "#a": 6701, "a=${ip}": 6701, "a\\\\": 6701,
                 r"a=\"b": 6701, "a  b": 6701, "é": 6701, "": 6701, "x " * 2000: 6701, "x " * 1999 + "x": 6702, "x " * 30 + "x": 6702}
        for argument, code in cases.items():
            with self.subTest(argument[:20]):
                self.write("cluster.herd", SOURCE.replace("console=ttyS0,115200n8", argument))
                self.assert_one(self.herdc("check"), f"HERD{code}")

    def test_plan_shows_a_replaced_machine_as_a_reload(self):
        self.pin()
        for words in ["init", "-q"], ["add", "cluster.herd", "herd.lock"], ["commit", "-qm", "first"]:
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words], cwd=self.directory, check=True)
        self.edit("52:54:00:AB", "52:54:00:CD")
        plan = self.herdc("plan").out
        self.assertRegex(plan, r"reload +service boot")
        self.assertIn("pxe/mac/01-52-54-00-ab-00-11.ipxe", plan)
        self.assertIn("pxe/mac/01-52-54-00-cd-00-11.ipxe", plan)


if __name__ == "__main__":
    main()
