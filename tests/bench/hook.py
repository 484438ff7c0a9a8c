#!/usr/bin/python3
"""Measures the CPU time of `herdc check --staged` in a large repository, with a cold and with a warm cache.

Usage: HERDC=PATH tests/bench/hook.py.
"""
import os
import pathlib
import random
import resource
import shutil
import tempfile
import time

from measure import HERDC, HERE, median, run

FILES, BYTES = 7_667, 183_000_000  # the size of a public Rails application
RUNS = 9
CLUSTER = """\
cluster bench { domain = "example.com" }
machines servers { hosts = "web[1..2]", address = "10.0.0.\\(host.number)" }
image app { dockerfile = "Dockerfile" }
service web { image = app, on = servers, memory = 1GiB, cpus = 1 }
"""
IGNORED = "".join(f"/cache{number}/\n*.tmp{number}\n" for number in range(15))


def create_repository():
    source = random.Random(1)
    for number in range(FILES):
        path = pathlib.Path(f"app/module{number // 200}/part{number // 8}/file{number}.rb")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(source.randbytes(BYTES // FILES // 2).hex())
    shutil.copy(HERE / "herd.lock", ".")
    pathlib.Path("cluster.herd").write_text(CLUSTER)
    pathlib.Path("Dockerfile").write_text("FROM std.debian.base\nCOPY . /app\n")
    pathlib.Path(".dockerignore").write_text(IGNORED + "*.herd\n")
    pathlib.Path(".gitignore").write_text(IGNORED)
    run([HERDC, "build"])
    time.sleep(2)  # the cache does not trust the timestamp of a new file
    git = ["git", "-c", "user.name=t", "-c", "user.email=t@example.com", "-c", "gc.auto=0", "-c", "core.compression=0"]
    for words in ["init"], ["add", "--all"], ["commit", "--message=x"], ["repack", "-ad", "--window=0"]:
        run([*git, *words])
    path.write_text("an edit\n")
    run([*git, "add", "--all"])


def cpu_seconds(words):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    run(words)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main():
    hook = [HERDC, "check", "--staged"]
    with tempfile.TemporaryDirectory(prefix="herdc-bench-") as work:
        os.environ["XDG_CACHE_HOME"] = f"{work}/cache"
        os.mkdir(f"{work}/repository")
        os.chdir(f"{work}/repository")
        create_repository()
        cold = cpu_seconds(hook)
        warm = median([cpu_seconds(hook) for _ in range(RUNS)])
    print(f"hook: {cold:.3f} s cold, {warm:.3f} s warm")


main()
