#!/usr/bin/python3
"""Measures a full build with DNS, DHCP and PXE for up to 10,000 hosts from a CSV inventory.

Usage: HERDC=PATH tests/bench/hosts.py. Prints the median times. Fails if the time per host grows by more than half.
"""
import pathlib
import shutil
import sys
import tempfile

from measure import HERDC, HERE, median, run

SIZES, RUNS = (2_500, 5_000, 10_000), 5
CLUSTER = """\
cluster bench { domain = "example.com" }
allow HERD7001 because "no image is built"
network lan { subnet = "10.0.0.0/16", gateway = "10.0.0.1", dynamic { first = "10.0.200.1", last = "10.0.200.250" } }
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number + 1)" }
machines workers {
  hosts        = csv("hosts.csv")
  os = std.host.image
  ssh_keys     = ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAdt+Ih/6outD0RJkCX7+sZWXG6l2LYkPrSk2oK++8h6"]
  disk "/" { device = "/dev/disk/by-path/ata-1" }
  disk "/disk/ssd" { device = "/dev/disk/by-path/ata-2" }
}
dns bind { on = ops }
dhcp kea { on = ops }
pxe boot { on = ops }
"""


def measure(directory, hosts):
    """Returns the time of a build. Nothing is deleted, which would slow down ext4."""
    directory.mkdir()
    shutil.copy(HERE / "herd.lock", directory)
    (directory / "cluster.herd").write_text(CLUSTER)
    (directory / "hosts.csv").write_text("name,address,mac,rack,firmware\n" + "".join(
        f"worker{n},10.0.{n // 250 + 1}.{n % 250 + 1},52:54:00:00:{n // 256:02x}:{n % 256:02x},r{n // 40},uefi\n"
        for n in range(hosts)))
    return run([HERDC, "build", str(directory)])[0]


def main():
    per_host = []
    with tempfile.TemporaryDirectory(prefix="herdc-bench-") as work:
        for hosts in SIZES:
            build = median([measure(pathlib.Path(work, f"{hosts}-{number}"), hosts) for number in range(RUNS)])
            per_host.append(build / hosts)
            print(f"{hosts} hosts: build {build:.2f} s")
    if per_host[-1] > 1.5 * per_host[0]:
        sys.exit("FAIL: the build does not grow linearly")


main()
