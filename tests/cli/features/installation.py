"""The installation of hosts: invalid settings, the generated settings, and `herdc plan`."""
import json
import re
import shutil

from herdc import ROOT, Case, main

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAID4EWJXnkcJVK6ycilzDdZHYxVc+8LP0KX/eVHejJTwy"
DISKS = 'disk "/" { device = "/dev/disk/by-id/sda" }\ndisk "/disk/ssd" { device = "/dev/disk/by-id/sdb" }\n'


def literal(text):
    return json.dumps(text, ensure_ascii=False)


class Project:
    def role(self, fields=DISKS, key=KEY, cluster="demo", os="os = std.host.image",
             mac="52:54:00:00:00:0\\(host.number)"):
        """Writes a cluster whose group `nodes` has these further fields."""
        shutil.copy(ROOT / "tests/golden/pxe/boot/herd.lock", self.directory)
        self.write("cluster.herd", f"""
cluster {cluster} {{ domain = "example.com" }}
network lan {{ subnet = "10.0.0.0/24", gateway = "10.0.0.254", upstream_dns = ["9.9.9.9"] }}
machines servers {{ hosts = "server[1..2]", address = "10.0.0.10\\(host.number)" }}
machines nodes {{
  hosts = "node[1..2]"
  address = "10.0.0.\\(host.number)"
  mac = "{mac}"
  {os}
  ssh_keys = [{literal(key) if key else ""}]
  {fields}
}}
dhcp kea {{ on = servers }}
pxe boot {{ on = servers }}
""")

    def generated(self, path, cluster="demo"):
        return self.directory / "generated" / cluster / "pxe/install" / path


class Invalid(Project, Case):
    def refused(self, code, *arguments, **options):
        with self.subTest(arguments=arguments, options=options):
            self.role(*arguments, **options)
            self.assert_one(self.herdc("check"), code)

    def test_missing_parts(self):
        self.refused("HERD6730", "")
        self.refused("HERD6730", key=None)

    def test_disks(self):
        for device in ("/dev/sda; reboot", "/dev/sda1", "/dev/nvme0n1p1", "/dev/disk/by-id/ata-X-part1", "/etc/passwd"):
            self.refused("HERD6731", f'disk "/" {{ device = "{device}" }}')
        for disk in ('"/a b" { device = "/dev/sdc" }', '"/boot" { device = "/dev/sdc" }',
                     '"/var" { device = "/dev/sdc" }', '"/data" { device = "/dev/disk/by-id/sdb" }',
                     '"/data" { device = "/dev/sdc", size = 1MiB }',
                     '"/data" { device = "/dev/sdc", overwrite_serial = "" }',
                     '"/data" { device = "/dev/sdc", overwrite_serial = "$(id)" }',
                     '"/data" { device { serial = "a b" } }', '"/data" { device {} }',
                     '"/data" { device { path = "/dev/sdc", serial = "S" } }',
                     '"/data" { device { min_size = 2GiB, max_size = 1GiB } }',
                     '"/data" { device = "/dev/sdc", mirror = "/dev/sdc" }',
                     '"/data" { device = "/dev/disk/by-id/sdb", mirror = "/dev/sdc", size = 1GiB }'):
            self.refused("HERD6731", f"{DISKS}disk {disk}")

    def test_keys(self):
        for key in (KEY[:-4], KEY + "\n" + KEY, 'command="id" ' + KEY,
                    KEY.replace("ssh-ed25519", "ssh-rsa"), "hunter2"):
            self.refused("HERD6732", key=key)

    def test_generation(self):
        self.refused("HERD6733", DISKS + "install_generation = 0")

    def test_kernel_arguments(self):
        for argument in ("boot=local", "quiet root=/dev/sdb", "herd_host=node2"):
            self.refused("HERD6701", f'{DISKS}kernel_args = ["{argument}"]')


class Generated(Project, Case):
    def test_a_comment_of_a_key_is_read_back_by_the_shell(self):
        key = KEY + " it's $(id) `id` \\n \"x\""
        self.role(key=key)
        self.assert_code(self.herdc("build"), 0)
        read = f"""sh -c 'ssh_key() {{ printf %s "$1"; }}; . {self.generated("nodes/settings.sh")}'"""
        self.assertEqual(self.herdc(shell=read).out, key)


class Plan(Project, Case):
    def plan(self, before, after, **options):
        self.role(before)
        (self.directory / "old").mkdir()
        for name in ("cluster.herd", "herd.lock"):
            shutil.copy(self.directory / name, self.directory / "old")
        self.role(after, **options)
        result = self.herdc("plan", "--from", "old", "--format", "json")
        self.assert_code(result, 0)
        report = json.loads(result.out)
        self.findings = [f"{finding['code']} {finding['message']}" for finding in report["findings"]]
        return [(step["host"], step["action"])
                for step in report["clusters"][0]["steps"] if step["kind"] == "installation"]

    def test_a_raised_generation_is_destructive(self):
        steps = self.plan(DISKS, DISKS + "install_generation = host.number")
        self.assertEqual(steps, [("node2", "replace")])
        self.assertEqual(self.findings,
                         ["HERD7050 raising `install_generation` is destructive: "
                          "the next network boot erases `/` on node2"])

    def test_wiped_disks_are_named(self):
        wiped = DISKS.replace('sdb"', 'sdb", wipe = true')
        self.plan(wiped, wiped + "install_generation = 2")
        self.assertRegex(*self.findings, "erases `/` and `/disk/ssd` on node1 and node2")

    def test_erased_volumes_are_named(self):
        self.plan(DISKS, DISKS + "install_generation = 2")
        self.write("cluster.herd", (self.directory / "cluster.herd").read_text() + """
volume kept { host_path = "/disk/ssd/db" }
volume lost { host_path = "/srv/db" }
service db { image = std.debian.image, on = nodes, memory = 64MiB, cpus = 1, mounts { "/a" = kept, "/b" = lost } }
""")
        self.assertEqual(re.findall("this erases volume `(.*)`", self.herdc("plan", "--from", "old").err), ["lost"])

    def test_a_lower_generation_changes_nothing(self):
        steps = self.plan(DISKS + "install_generation = 10", DISKS + "install_generation = 9")
        self.assertEqual((steps, self.findings), ([("node1", "keep"), ("node2", "keep")], []))

    def test_permission_to_erase_is_destructive(self):
        self.plan(DISKS,
                  DISKS.replace('sda"', 'sda", overwrite_serial = "S\\(host.number)"')
                  .replace('sdb"', 'sdb", wipe = true'))
        self.assertEqual(sorted(finding.split()[:2] for finding in self.findings),
                         [["HERD7051", "`overwrite_serial`"], ["HERD7051", "`wipe`"]])

    def test_a_rename_makes_a_remaining_serial_number_destructive(self):
        disks = DISKS.replace('sda"', 'sda", overwrite_serial = "S"')
        self.plan(disks, disks, cluster="renamed")
        self.assertIn("HERD7051", [finding.split()[0] for finding in self.findings])

    def test_another_image_needs_a_reinstallation(self):
        self.plan(DISKS, DISKS)
        source = (self.directory / "cluster.herd").read_text().replace("std.host.image", "system")
        self.write("cluster.herd", source + "image system { base = std.host.image }")
        self.assertIn("herdc reinstall", self.herdc("plan", "--from", "old").out)

    def test_another_mac_address_replaces_the_machine(self):
        steps = self.plan(DISKS, DISKS, mac="52:54:00:00:00:0\\(host.number * host.number)")
        self.assertEqual((steps, self.findings), ([("node2", "replace")], []))


if __name__ == "__main__":
    main()
