"""Tests the boot scripts of a `pxe` block."""
import json
import subprocess

from herdc import ROOT, Case, main

SOURCE = (ROOT / "tests/integration/provisioning/netboot/source.herd").read_text()


class Pxe(Case):
    def setUp(self):
        super().setUp()
        self.write("cluster.herd", SOURCE)
        self.lock()

    def edit(self, old, new):
        text = (self.directory / "cluster.herd").read_text()
        self.assertIn(old, text)
        self.write("cluster.herd", text.replace(old, new))

    def generated(self, path):
        return (self.directory / "generated/netboot" / path).read_text()

    def test_missing_pin_blocks_only_the_host_image(self):
        self.write("cluster.herd", SOURCE.replace("std.host.image", "host-with-tool") + """
image host-with-tool {
  base  = std.host.image
  steps = [{ package = { repository = "https://apt.example.com", suite = "trixie", name = "tool" } }]
  allow HERD7001 because "offline"
}""")
        self.assert_code(self.herdc("build"), 0)
        self.assertEqual(json.loads(self.generated("ansible/cluster.json"))["unpinned"], {})
        self.assertEqual([path.stem for path in self.directory.glob("generated/*/ansible/cluster.d/*")
                          if "unpinned" in path.read_text()],
                         ["boot-host-with-tool"])

    def test_service_script_does_not_grow_with_the_hosts(self):
        lines = []
        for hosts in "node[11..12]", "node[11..40]":
            self.write("cluster.herd", SOURCE.replace("node[11..12]", hosts))
            self.assert_code(self.herdc("build"), 0)
            lines.append(
                [line for line in self.generated("core/boot.sh").splitlines() if line.startswith("config_files=")])
        self.assertEqual(lines[0], lines[1])
        self.assertIn("pxe/mac/", lines[0][0])
        self.assertIn("node40", self.generated("pxe/mac/01-52-54-00-ab-00-40.ipxe"))

    def test_hostile_kernel_arguments(self):
        cases = {r"x\nshell": 6701, "a || shell": 6701, "&&": 6701, ";": 6701, "#a": 6701, "a=${ip}": 6701,
                 "a\\\\": 6701, r"a=\"b": 6701, "a  b": 6701, "é": 6701, "": 6701, "x " * 2000: 6701,
                 "x " * 1999 + "x": 6702, "x " * 30 + "x": 6702}
        for argument, code in cases.items():
            with self.subTest(argument[:20]):
                self.write("cluster.herd", SOURCE.replace("console=ttyS0,115200n8", argument))
                self.assert_one(self.herdc("check"), f"HERD{code}")

    def test_plan_shows_a_replaced_machine_as_a_reload(self):
        for words in ["init", "-q"], ["add", "cluster.herd", "herd.lock"], ["commit", "-qm", "first"]:
            subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words],
                           cwd=self.directory, check=True)
        self.edit("52:54:00:AB", "52:54:00:CD")
        plan = self.herdc("plan", "--verbose").out
        self.assertRegex(plan, r"reload +service boot")
        self.assertIn("pxe/mac/01-52-54-00-ab-00-11.ipxe", plan)
        self.assertIn("pxe/mac/01-52-54-00-cd-00-11.ipxe", plan)


if __name__ == "__main__":
    main()
