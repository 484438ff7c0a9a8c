#!/usr/bin/python3
"""Measures a full build of 10,000 apps for Nomad and for Kubernetes.

Usage: HERDC=PATH tests/bench/engines.py. Prints the median times and the peak memory. Fails if a build takes more than
400 MB of memory.
"""
import pathlib
import shutil
import sys
import tempfile

from measure import HERDC, HERE, median, run

APPS, RUNS = 10_000, 5
SCHEDULERS = {
    "Nomad": """\
allow HERD7001 because "Nomad is not downloaded"
machines ops { hosts = "ops[1..3]", address = "10.0.0.\\(host.number)" }
volume data { host_path = "/srv/nomad" }
service nomad from std.nomad.server { on = ops, memory = 1GiB, cpus = 1, mounts { "/data" = data } }
slaves workers { hosts = "worker[1..200]", address = cidr_host("10.1.0.0/16", host.number),
  cpus = 64, memory = 256GiB, masters = nomad, attributes { disk = "ssd" } }
""",
    "Kubernetes": 'kubernetes k8s { context = "bench", namespace = "bench" }\n',
}
APP = """\
app app{number} {{
  image     = std.debian.base
  cmd       = "exec serve --port $PORT0"
  user      = "1000:1000"
  instances = 2
  cpus      = 0.1
  memory    = 128MiB
  ports {{ http = {{}} }}
  env {{ SHARD = {number} }}
  health {{ path = "/health" }}
  placement {{ attributes {{ disk = "ssd" }} }}
}}
"""


def measure(directory, scheduler):
    """Returns the time and memory of a build."""
    directory.mkdir()
    shutil.copy(HERE / "herd.lock", directory)
    (directory / "cluster.herd").write_text('cluster bench { domain = "example.com" }\n' + scheduler
                                            + "".join(APP.format(number=number) for number in range(APPS)))
    build, mebibytes, _, _ = run([HERDC, "build", str(directory)])
    return build, mebibytes * 2**20 / 10**6


def main():
    missed = False
    with tempfile.TemporaryDirectory(prefix="herdc-bench-") as work:
        for engine, scheduler in SCHEDULERS.items():
            rounds = [measure(pathlib.Path(work, f"{engine}-{number}"), scheduler) for number in range(RUNS)]
            build, megabytes = (median(values) for values in zip(*rounds))
            print(f"{engine}: build {build:.2f} s in {megabytes:.0f} MB")
            missed |= megabytes >= 400
    if missed:
        sys.exit("FAIL: a build needs too much memory")


main()
