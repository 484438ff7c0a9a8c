"""Tests the decision about disks, with the generated install.sh and real partition tables and file systems.

The script runs in BusyBox, as in the installer. Only udevadm is a fake. Arrays need a kernel of their own:
see deploy-rack.
"""
import hashlib
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[2] / folder) for folder in ("cli/helpers", "cli")]
from herdc import Case, main  # noqa: E402
from features.installation import Project  # noqa: E402

MIB = 1 << 20
TOOLS = Path(os.environ["WORK"], "tools")

# Not every kernel reads partition tables, so `settle` creates the device nodes.
UDEVADM = """#!/bin/sh
case $1 in
  settle) for disk in $HERD_DISKS; do PARTX --update "$disk" 2>/dev/null; done ;;
  info) echo "ID_SERIAL=Vendor_SN-${3##*/}"; echo "ID_SERIAL_SHORT=SN-${3##*/}" ;;
esac
exit 0
"""


def run(*words, **options):
    return subprocess.run(list(map(str, words)), check=True, capture_output=True, text=True, **options).stdout


def setUpModule():
    """Fills TOOLS with the programs that the installer has."""
    TOOLS.mkdir()
    (TOOLS / "udevadm").write_text(UDEVADM.replace("PARTX", shutil.which("partx")))
    (TOOLS / "udevadm").chmod(0o755)
    for name in ("sfdisk", "blkid", "blockdev", "mkfs.ext4", "mkfs.fat"):
        (TOOLS / name).symlink_to(shutil.which(name))
    for name in run("busybox", "--list").split():
        if not (TOOLS / name).exists():
            (TOOLS / name).symlink_to(shutil.which("busybox"))


class Disk:
    """A sparse image on a loop device, which is released when the test closes it or is killed."""

    def __init__(self, case, name, size):
        self.image = case.directory / name
        run("truncate", "--size", size, self.image)
        self.path = run("losetup", "--find", "--show", "--partscan", self.image).strip()
        self.serial = "SN-" + Path(self.path).name
        case.addCleanup(os.close, os.open(self.path, os.O_RDONLY))
        run("losetup", "--detach", self.path)  # takes effect at the last close

    def write(self, offset, content):
        with open(self.path, "r+b") as device:
            device.seek(offset, os.SEEK_SET if offset >= 0 else os.SEEK_END)
            device.write(content)
            os.fsync(device.fileno())

    def checksum(self):
        """Hashes the position and content of everything that was ever written."""
        digest, end = hashlib.sha256(), 0
        run("blockdev", "--flushbufs", *Path("/dev").glob(Path(self.path).name + "p*"), self.path)
        with open(self.image, "rb", buffering=0) as image:
            while True:
                try:
                    start = image.seek(end, os.SEEK_DATA)
                except OSError:
                    return digest.hexdigest()
                end = image.seek(start, os.SEEK_HOLE)
                for offset in range(start, end, 4096):
                    block = os.pread(image.fileno(), 4096, offset)
                    digest.update(b"%d%s" % (offset, block) if block.strip(b"\0") else b"")

    def markers(self):
        """Returns the partition names, with DATA for the ID of a mount point, and without the owner and the machine."""
        names = re.findall(r'name="herd:[0-9a-f]{8}:(.*)"', run("sfdisk", "--dump", self.path))
        return [re.sub(r":[0-9a-f]{8}", ":DATA", re.sub("@[0-9a-f]{6}", "", name)) for name in names]

    def rename(self, number, old, new):
        name = run("sfdisk", "--part-label", self.path, number).strip()
        run("sfdisk", "--no-tell-kernel", "--part-label", self.path, number, re.sub(old, new, name))

    def put_file(self, number):
        run("debugfs", "-w", "-R", "mkdir precious", f"{self.path}p{number}")

    def has_file(self, number):
        return "precious" in run("debugfs", "-R", "ls", f"{self.path}p{number}")


class Disks(Project, Case):
    def setUp(self):
        super().setUp()
        self.system, self.data = Disk(self, "system", "3G"), Disk(self, "data", "400M")

    def source(self, generation=1, system="", data="", mount="/disk/ssd", on=("sda", "sdb"), **more):
        """Compiles a role. `system` and `data` are further fields of its two disks."""
        devices = [name if "=" in name else f'path = "/dev/{name}"' for name in on]
        self.role(f'''install_generation = {generation}
                      disk "/" {{ device {{ {devices[0]} }}, {system} }}
                      disk "{mount}" {{ device {{ {devices[1]} }}, {data} }}''', **more)
        self.assert_code(self.herdc("build"), 0)
        cluster = more.get("cluster", "demo")
        shutil.copy(self.generated("install.sh", cluster), self.directory)
        settings = self.generated("nodes/settings.sh", cluster).read_text()
        self.write("settings.sh", settings.replace("/dev/sda", self.system.path).replace("/dev/sdb", self.data.path))

    def script(self, *words, host="node1", **variables):
        variables = {"PATH": str(TOOLS), "herd_host": host,
                     "HERD_DISKS": f"{self.system.path} {self.data.path}", **variables}
        return subprocess.run(["sh", self.directory / "install.sh", *words], env=variables,
                              capture_output=True, text=True)

    def partition(self):
        result = self.script("partition")
        self.assertEqual(result.returncode, 0, result.stderr)

    def install(self, data_partition=None, **source):
        """Leaves the disks as a complete installation does, with a file on the system and one on the data partition."""
        self.source(**source)
        self.partition()
        self.system.rename(3, ":new", "")
        self.system.put_file(3)
        self.system.put_file(data_partition) if data_partition else self.data.put_file(1)

    def assert_untouched(self, reason, **options):
        before = self.system.checksum(), self.data.checksum()
        result = self.script("partition", **options)
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertRegex(result.stderr, "no disk was changed: .*" + reason)
        self.assertEqual((self.system.checksum(), self.data.checksum()), before)

    def assert_boots(self):
        self.assertEqual(self.script("decide").stdout, f"boot {self.system.path}p3\n")

    def test_blank_disks_are_installed(self):
        self.source()
        self.partition()
        self.assertEqual(self.system.markers(), ["1:system", "1:system", "1:root:new"])
        self.assertEqual(self.data.markers(), ["1:DATA"])
        types = run("blkid", "-p", "-s", "TYPE", "-o", "value", f"{self.system.path}p2", f"{self.system.path}p3",
                    f"{self.data.path}p1")
        self.assertEqual(types.split(), ["vfat", "ext4", "ext4"])

    def test_an_unknown_host_a_missing_disk_and_a_small_disk_are_refused(self):
        self.source()
        self.assert_untouched("not a host of nodes", host="stranger")
        self.source(on=("sda", "disk/by-id/absent"))
        self.assert_untouched("does not exist")
        self.source(data="size = 1GiB")
        self.assert_untouched("is smaller")

    def test_other_content_is_refused_on_either_disk(self):
        self.source()
        contents = {
            "file system": lambda disk: run("mkfs.ext4", "-q", disk.path),
            "MBR": lambda disk: run("sfdisk", disk.path, input="label: dos\n,\n"),
            "GPT": lambda disk: run("sfdisk", disk.path, input='label: gpt\nname="not herd:0:root"\n'),
            "no signature": lambda disk: disk.write(5 * MIB, b"x"),
            "metadata at the end, as of RAID": lambda disk: disk.write(-1, b"x"),
        }
        for name, fill in contents.items():
            for disk in (self.system, self.data):
                with self.subTest(name, disk=disk.image.name):
                    fill(disk)
                    self.assert_untouched(f"{disk.path} has content .*{disk.serial}")
                    run("blkdiscard", "--force", disk.path)

    def test_only_its_own_serial_number_releases_a_disk(self):
        run("mkfs.ext4", "-q", self.data.path)
        self.source(system=f'overwrite_serial = "{self.data.serial}"',
                    data='overwrite_serial = "SN", wipe = true', generation=9)
        self.assert_untouched("has content")
        self.source(data=f'overwrite_serial = "{self.data.serial}"')
        self.partition()
        self.assertEqual(self.data.markers(), ["1:DATA"])

    def test_the_same_or_an_older_source_never_reinstalls(self):
        self.install(generation=10)
        self.assert_boots()
        self.source(generation=9, system=f'overwrite_serial = "{self.system.serial}", wipe = true', data="wipe = true")
        self.assert_boots()
        self.source(generation=10, on=("sdb", "disk/by-id/absent"))
        self.assert_boots()

    def test_a_higher_generation_erases_the_system_and_keeps_the_data(self):
        self.install(generation=9)
        self.source(generation=10, data=f'overwrite_serial = "{self.data.serial}"')
        self.partition()
        self.assertFalse(self.system.has_file(3))
        self.assertEqual(self.system.markers()[2], "10:root:new")
        self.assertEqual(self.data.markers(), ["10:DATA"])
        self.assertTrue(self.data.has_file(1))

    def test_the_system_of_another_machine_is_neither_started_nor_erased(self):
        self.install()
        self.assert_untouched("for another MAC address", host="node2")
        self.source(generation=2)
        self.assert_untouched("for another MAC address", host="node2")
        self.source(system=f'overwrite_serial = "{self.system.serial}"')
        self.assertEqual(self.script("partition", host="node2").returncode, 0)
        self.assertEqual((self.system.has_file(3), self.data.has_file(1)), (False, True))

    def test_a_blank_disk_does_not_replace_the_data_disk(self):
        self.install()
        old, self.data = self.data, Disk(self, "spare", "400M")
        self.source(generation=2)
        self.assert_untouched(f"the data of /disk/ssd is on {old.path}",
                              HERD_DISKS=f"{self.system.path} {self.data.path} {old.path}")

    def test_wipe_needs_a_higher_generation(self):
        self.install(data="wipe = true")
        run("blkdiscard", "--force", self.system.path)  # the system disk was replaced
        self.partition()
        self.assertTrue(self.data.has_file(1))
        self.source(generation=2, data="wipe = true")
        self.partition()
        self.assertFalse(self.data.has_file(1))

    def test_data_on_the_system_disk_is_kept(self):
        shared = {"system": "size = 2GiB", "on": ("sda", "sda")}
        self.install(data_partition=4, **shared)
        self.source(generation=2)
        self.assert_untouched("has data for other mount points")
        self.source(generation=2, **shared)
        self.partition()
        self.assertEqual(self.system.markers(), ["2:system", "2:system", "2:root:new", "2:DATA"])
        self.assertEqual((self.system.has_file(3), self.system.has_file(4)), (False, True))

    def test_exchanged_names_and_renamed_mount_points_erase_no_data(self):
        self.install()
        self.source(generation=2, on=("sdb", "sda"), data="wipe = true")
        self.assert_untouched("has data for other mount points")
        serial = f'overwrite_serial = "{self.data.serial}"'
        self.source(generation=2, mount="/data", data=serial)
        self.assert_untouched("has data for other mount points")
        self.source(generation=2, mount="/data", data=serial + ", wipe = true")
        self.partition()
        self.assertFalse(self.data.has_file(1))

    def test_a_partition_that_the_user_added_is_data(self):
        self.install(system="size = 2GiB")
        run("sfdisk", "--append", self.system.path, input=",\n")
        self.source(generation=2)
        self.assert_untouched("has data for other mount points")

    def test_an_interrupted_installation_is_repeated(self):
        self.source(generation=2)
        self.partition()
        self.system.put_file(3)
        self.data.rename(1, "$", ":new")  # as if mkfs had not finished
        self.data.write(MIB, bytes(4096))
        self.source(generation=1)
        self.assert_untouched("interrupted installation of generation 2")
        self.source(generation=2)
        self.partition()
        self.assertFalse(self.system.has_file(3))
        self.assertEqual(run("blkid", "-p", "-s", "TYPE", "-o", "value", self.data.path + "p1"), "ext4\n")

    def test_the_disks_of_another_cluster_are_unknown_content(self):
        self.install(cluster="other")
        for generation in 1, 2:
            self.source(generation=generation, data="wipe = true")
            self.assert_untouched("has content that this cluster did not install")

    def test_a_marker_without_an_owner_is_unknown_content(self):
        run("sfdisk", self.system.path, input='label: gpt\nname="herd:1:root@525400000001"\n')
        self.source(generation=2)
        self.assert_untouched("has content")

    def test_disks_are_selected_by_serial_number_and_size(self):
        self.source(on=("min_size = 1MiB", "max_size = 1GiB"))
        self.assert_untouched(f"exactly 1 of these disks .*\n.*{self.system.serial}")
        self.source(on=('serial = "absent"', "sdb"))
        self.assert_untouched("must have the serial number absent")
        self.source(on=("min_size = 1GiB", f'serial = "{self.system.serial}"'))
        self.assert_untouched("is declared under two names")
        self.source(on=("min_size = 1GiB", f'serial = "{self.data.serial}"'))
        self.partition()
        self.assertEqual((len(self.system.markers()), self.data.markers()), (3, ["1:DATA"]))

    def test_a_plain_disk_does_not_become_half_of_a_mirror(self):
        self.install()
        spare = Disk(self, "spare", "400M")
        self.source(generation=2, data=f'mirror {{ serial = "{spare.serial}" }}')
        self.assert_untouched("another RAID level", HERD_DISKS=f"{self.system.path} {self.data.path} {spare.path}")

    def test_a_reinstallation_keeps_the_data_despite_wipe_and_a_rename(self):
        self.install(generation=3, cluster="other")
        owner = run("sfdisk", "--part-label", self.system.path, 3).split(":")[1]
        self.write("previous", f"host sha256:0 {owner} 3\n")
        self.source(generation=4, data="wipe = true")
        self.partition()
        self.assertEqual((self.system.has_file(3), self.data.has_file(1)), (False, True))
        self.assertNotIn(owner, run("sfdisk", "--dump", self.data.path))


if __name__ == "__main__":
    main()
