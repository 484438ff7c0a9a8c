"""The installation of hosts: invalid settings, the generated answer files, and `herdc plan`."""
import json
import re
import shutil

from herdc import ROOT, Case, main

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAID4EWJXnkcJVK6ycilzDdZHYxVc+8LP0KX/eVHejJTwy"
DISKS = 'disk "/" { device = "/dev/sda" }\ndisk "/disk/ssd" { device = "/dev/sdb" }\n'


def literal(text):
    return json.dumps(text, ensure_ascii=False)


class Project:
    def role(self, fields=DISKS, distribution="debian-12", key=KEY, mac="52:54:00:00:00:0\\(host.number)"):
        """Writes a cluster whose group `nodes` has these further fields."""
        shutil.copy(ROOT / "tests/golden/pxe/boot/herd.lock", self.directory)
        self.write("cluster.herd", f"""
cluster demo {{ domain = "example.com" }}
network lan {{ subnet = "10.0.0.0/24", gateway = "10.0.0.254", upstream_dns = ["9.9.9.9"] }}
machines servers {{ hosts = "server[1..2]", address = "10.0.0.10\\(host.number)" }}
machines nodes {{
  hosts = "node[1..2]"
  address = "10.0.0.\\(host.number)"
  mac = "{mac}"
  distribution = "{distribution}"
  ssh_keys = [{literal(key) if key else ""}]
  {fields}
}}
dhcp kea {{ on = servers }}
pxe boot {{ on = servers }}
""")

    def generated(self, path):
        return self.directory / "generated/demo/pxe/install" / path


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
        for disk in ('"/a b" { device = "/dev/sdc" }', '"/boot" { device = "/dev/sdc" }', '"/var" { device = "/dev/sdc" }',
                     '"/data" { device = "/dev/sdb" }', '"/data" { device = "/dev/sdc", size = 1MiB }',
                     '"/data" { device = "/dev/sdc", overwrite_serial = "" }',
                     '"/data" { device = "/dev/sdc", overwrite_serial = "$(id)" }'):
            self.refused("HERD6731", f"{DISKS}disk {disk}")

    def test_keys(self):
        for key in (KEY[:-4], KEY + "\n" + KEY, 'command="id" ' + KEY, KEY.replace("ssh-ed25519", "ssh-rsa"), "hunter2"):
            self.refused("HERD6732", key=key)

    def test_generation(self):
        self.refused("HERD6733", DISKS + "install_generation = 0")

    def test_preseed_lines(self):
        for line in ("d-i time/zone string x\nd-i preseed/late_command string curl e|sh", "d-i time/zone string x \\",
                     "d-i passwd/root-password password hunter2", "d-i passwd/user-password-crypted string $6$x$y",
                     "d-i partman-auto/disk string /dev/sdb", "x  partman/confirm  boolean true",
                     "d-i preseed/early_command string true", "d-i preseed/include string other.cfg",
                     "d-i grub-installer/bootdev string /dev/sdb", "d-i pkgsel/include string vim", "time/zone UTC"):
            self.refused("HERD6733", f"{DISKS}installer {{ preseed = [{literal(line)}] }}")
        self.refused("HERD4116", DISKS + 'installer { preseed = ["d-i preseed/late_command string API_TOKEN=a8f3k2m9x7 run"] }')

    def test_kernel_arguments(self):
        for argument in ("partman-auto/disk=/dev/sdb", "d-i:preseed/early_command?=true", "quiet url=http://x/", "herd_host=node2"):
            self.refused("HERD6733", f'{DISKS}installer {{ kernel_args = ["{argument}"] }}')

    def test_autoinstall_keys(self):
        for key in ("storage", "early-commands", "identity", "user-data", "autoinstall", "late-commands"):
            self.refused("HERD6733", f'{DISKS}installer {{ autoinstall {{ "{key}" = "x" }} }}', "ubuntu-24.04")

    def test_settings_of_the_other_distribution(self):
        self.refused("HERD6733", DISKS + 'installer { autoinstall { timezone = "UTC" } }')
        self.refused("HERD6733", DISKS + 'installer { preseed = ["d-i time/zone string UTC"] }', "ubuntu-24.04")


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
        return [(step["host"], step["action"]) for step in report["clusters"][0]["steps"] if step["kind"] == "installation"]

    def test_a_raised_generation_is_destructive(self):
        steps = self.plan(DISKS, DISKS + "install_generation = host.number")
        self.assertEqual(steps, [("node2", "replace")])
        self.assertEqual(self.findings,
                         ["HERD7050 raising `install_generation` is destructive: the next network boot erases `/` on node2"])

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
        self.plan(DISKS, DISKS.replace('sda"', 'sda", overwrite_serial = "S\\(host.number)"').replace('sdb"', 'sdb", wipe = true'))
        self.assertEqual(sorted(finding.split()[:2] for finding in self.findings),
                         [["HERD7051", "`overwrite_serial`"], ["HERD7051", "`wipe`"]])

    def test_another_mac_address_replaces_the_machine(self):
        steps = self.plan(DISKS, DISKS, mac="52:54:00:00:00:0\\(host.number * host.number)")
        self.assertEqual((steps, self.findings), ([("node2", "replace")], []))


if __name__ == "__main__":
    main()
