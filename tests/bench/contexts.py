#!/usr/bin/python3
"""Measures whether the size of a build context's ignored directories affects `herdc check` and an unchanged build.

Usage: HERDC=PATH tests/bench/contexts.py. Prints the ratios of the median times, and fails if one exceeds 1.5.
"""
import os
import pathlib
import shutil
import sys
import tempfile
from statistics import median

from measure import HERDC, HERE, measure, run

IGNORED_FILES, SOURCE_FILES, RUNS, LIMIT = 100_000, 200, 15, 1.5
# None of the exceptions can apply inside node_modules, so there is no reason to list it.
PATTERNS = "*.md\n!README.md\n!**/.keep\n**/node_modules\n!src/*/keep.txt\n"
CLUSTER = 'cluster bench { domain = "example.com" }\nimage app { dockerfile = "Dockerfile" }\n'


def fill(directory, count):
    for number in range(count):
        (directory / str(number // 100)).mkdir(parents=True, exist_ok=True)
        (directory / f"{number // 100}/{number}.js").write_text(f"exports.number = {number};\n")


def project(directory, ignored_files):
    fill(directory / "src", SOURCE_FILES)
    fill(directory / "node_modules", ignored_files)
    shutil.copy(HERE / "herd.lock", directory)
    (directory / "cluster.herd").write_text(CLUSTER)
    (directory / "Dockerfile").write_text("FROM std.debian.base\nCOPY . /app\n")
    (directory / ".dockerignore").write_text(PATTERNS)
    for _ in range(2):  # The first build adds a directory to the context's listing, which invalidates its cache entry.
        run([HERDC, "build", str(directory)])
    return directory


def main():
    with tempfile.TemporaryDirectory(prefix="herdc-bench-") as work:
        os.environ["XDG_CACHE_HOME"] = f"{work}/cache"
        projects = [project(pathlib.Path(work, str(count)), count) for count in (1, IGNORED_FILES)]
        ratios = []
        for command in "check", "build":
            rounds = [[measure([HERDC, command, str(directory)]).wall for directory in projects] for _ in range(RUNS)]
            small, large = (median(times) for times in zip(*rounds))
            ratios.append(large / small)
            print(f"{command}: {small:.3f} s with 1 ignored file, {large:.3f} s with {IGNORED_FILES}: "
                  f"{ratios[-1]:.2f} x")
    if max(ratios) > LIMIT:
        sys.exit(f"FAIL: a ratio exceeds {LIMIT}")


main()
