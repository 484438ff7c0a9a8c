#!/usr/bin/python3
"""Compares `herdc audit` of an uncompressed 1 GB archive with `sha256sum` of it. Run by `run.sh --audit`.

Fails if the audit takes more than 1.5 times as long, or more than 128 MiB. Both read from the page cache.
"""
import hashlib
import json
import os
import random
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path
from statistics import median

from measure import HERDC, measure

# The number and size of the files of each layer: a distribution, a dependency tree and one large file.
LAYERS = [(10_000, 30_000), (50_000, 3_500), (1, 500_000_000)]
RUNS = 5


def write_layer(path, count, size):
    """Writes a layer and returns its digest."""
    noise = random.Random(count).randbytes(min(size, 1_000_000))
    with open(path, "w+b") as file:
        for number in range(count):
            header = tarfile.TarInfo(f"usr/lib/package-{number // 100}/file-{number}")
            header.size = size
            file.write(header.tobuf())
            for _ in range(size // len(noise)):
                file.write(noise)
            file.write(bytes(-size % 512))
        file.write(bytes(1024))
        file.seek(0)
        return "sha256:" + hashlib.file_digest(file, "sha256").hexdigest()


def write_archive(directory):
    """Writes an archive in the format of `docker save`, and returns its path."""
    members = directory / "members"
    members.mkdir()
    names = [f"layer-{number}.tar" for number in range(len(LAYERS))]
    diff_ids = [write_layer(members / name, *layer) for name, layer in zip(names, LAYERS)]
    (members / "config.json").write_text(json.dumps(
        {"architecture": "amd64", "os": "linux", "rootfs": {"type": "layers", "diff_ids": diff_ids}}))
    (members / "manifest.json").write_text(json.dumps([{"Config": "config.json", "Layers": names}]))
    with tarfile.open(directory / "image.tar", "w") as archive:
        archive.add(members, ".")
    shutil.rmtree(members)
    return directory / "image.tar"


def main():
    with tempfile.TemporaryDirectory() as work:
        archive = write_archive(Path(work))
        size = os.path.getsize(archive)
        pairs = [(measure(["sha256sum", archive]), measure([HERDC, "audit", archive], cwd=work)) for _ in range(RUNS)]
    baseline, seconds = (median([result.wall for result in results]) for results in zip(*pairs))
    memory = max(audit.memory for _, audit in pairs)
    print(f"archive of {size / 1e9:.2f} GB, median of {RUNS} runs")
    print(f"sha256sum    {baseline:.2f} s")
    print(f"herdc audit  {seconds:.2f} s ({seconds / baseline:.2f} times), at most {memory:.0f} MiB")
    return 0 if seconds <= 1.5 * baseline and memory <= 128 else 1


if __name__ == "__main__":
    sys.exit(main())
