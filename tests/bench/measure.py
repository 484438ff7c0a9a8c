#!/usr/bin/python3
"""Runs the benchmarks for run.sh and reports the median of five runs. One session keeps the figures comparable.

Every build writes to a new directory, and nothing is deleted until the end: on ext4, creating files after a mass
deletion takes up to ten times as long.
"""
import argparse
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
HERDC = os.environ["HERDC"]
APPS_IN_A_FILE = 50_000
# Pkl takes 50% longer with `env { … }` and similar syntax than with List and Map.
PKL_BLOCK = """
["web-{n}"] {{
  image = module.debian
  instances = {instances}
  cpus = 0.25
  memory = 128
  args = List("serve", "--port", "8080")
  env = Map("NAME", "web-{n}", "LEVEL", "info")
  labels = Map("team", "t{team}")
  ports = Map("http", 8080)
}}
"""


class Failed(Exception):
    pass


def run(words, **options):
    """Runs a command and returns its time in seconds, its peak memory in MiB, and its output."""
    os.sync()  # herdc syncs to disk, so flush other processes' pending writes first
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        begin = time.monotonic()
        child = subprocess.Popen(words, stdout=out, stderr=err, stdin=subprocess.DEVNULL, **options)
        _, status, used = os.wait4(child.pid, 0)
        seconds = time.monotonic() - begin
        child.returncode = os.waitstatus_to_exitcode(status)
        out.seek(0), err.seek(0)
        output, errors = out.read(), err.read().decode(errors="replace")
    if child.returncode not in (0, 1) or (child.returncode and "plan" not in words):
        raise Failed(f"{words[0]} ended with {child.returncode}: {errors[:2000]}")
    return seconds, used.ru_maxrss / 1024, output, errors


def median(values):
    return sorted(values)[len(values) // 2]


class Bench:
    def __init__(self, work, asked):
        self.work, self.asked, self.number, self.absent = work, asked, 0, []
        self.limits = [f"--max={name}=1000000000" for name in ("instances", "steps", "bytes", "edges", "output")
                       ] if asked.apps > 20_000 else []

    def fresh(self, name):
        self.number += 1
        return self.work / f"{self.number}-{name}"

    def project(self):
        """Creates the sources as in a fresh clone."""
        directory = self.fresh("project")
        directory.mkdir()
        shutil.copy(HERE / "herd.lock", directory)
        self.write(directory, self.source)
        return directory

    @staticmethod
    def write(directory, text):
        """Writes the sources, split across imported files if they exceed the 16 MiB file size limit."""
        first, *rest = text.split("\napp ")
        if len(text) < 16 << 20:
            first, rest = text, []
        else:
            first += '\nuse "apps"\n'
            (directory / "apps").mkdir(exist_ok=True)
        for begin in range(0, len(rest), APPS_IN_A_FILE):
            apps = "".join(f"\napp {app}" for app in rest[begin:begin + APPS_IN_A_FILE])
            (directory / f"apps/{begin}.herd").write_text(apps + "\n")
        (directory / "cluster.herd").write_text(first)

    def herdc(self, command, directory, *words):
        return run([HERDC, command, *words, *self.limits, str(directory / "cluster.herd")])

    def edit(self, directory):
        self.write(directory, self.source.replace('LEVEL = "info"', 'LEVEL = "debug"', 1))

    def measure(self):
        words = [sys.executable, str(HERE / "generate.py"), "--apps", str(self.asked.apps), "--hosts",
                 str(self.asked.hosts)]
        if self.asked.comprehension:
            words.append("--comprehension")
        self.source = subprocess.run(words, check=True, capture_output=True, text=True).stdout
        rows = {}

        def note(name, result):
            rows.setdefault(name, []).append(result)

        for _ in range(self.asked.runs):
            project, copy = self.project(), self.fresh("copy")
            note("full build", self.herdc("build", project))
            note("nothing changed", self.herdc("build", project))
            note("cp -r of the output", run(["cp", "-r", str(project / "generated"), str(copy)]))
            note("cp -r, until on the disk", self.copy_to_disk(project / "generated"))
            note("check", self.herdc("check", project))
            earlier = self.project()
            shutil.copy(project / "herd.lock", earlier)
            self.edit(project)
            note("plan of a one-line edit", self.herdc("plan", project, "--from", str(earlier)))
            note("one-line edit", self.herdc("build", project))
            note("herdc --version", run([HERDC, "--version"]))
            note("the post's cluster", self.post())
            self.tree = copy / "bench/marathon"
            for name, words in self.peers():  # in every round, because machine speed varies
                if sum(result[0] for result in rows.get(name, [])) < 60:  # jsonnet takes minutes
                    note(name, self.peer(name, words))
        self.phases = phases(self.herdc("build", self.project(), "--timings")[3])
        return rows

    def copy_to_disk(self, tree):
        """Measures a copy followed by a sync. herdc syncs its output; `cp` and the other tools do not."""
        return run(["sh", "-c", 'cp -r "$0" "$1" && sync --file-system "$1"', str(tree), str(self.fresh("synced"))])

    def post(self):
        """Builds examples/factual."""
        directory = self.fresh("post")
        shutil.copytree(ROOT / "examples/factual", directory, ignore=shutil.ignore_patterns("generated"))
        return run([HERDC, "build", str(directory / "cluster.herd")])

    # The same apps for the other tools. The `image` value is content-addressed, so it is passed in.

    def peers(self):
        if self.asked.no_peers or self.asked.hosts:
            return []
        image = json.loads((self.tree / "web-1.json").read_text())["container"]["docker"]["image"]
        count = str(self.asked.apps)
        files = HERE / "peers"
        pkl = ["pkl", "eval", "--property", f"image={image}", "--multiple-file-output-path"]
        commands = {
            "jsonnet": lambda to: ["jsonnet", "--max-stack", "100000", "--multi", str(to), "--ext-str", f"apps={count}",
                                   "--ext-str", f"image={image}", str(files / "apps.jsonnet")],
            "pkl": lambda to: [*pkl, str(to), "--property", f"apps={count}", str(files / "apps.pkl")],
            "pkl of blocks": lambda to: [*pkl, str(to), str(self.pkl_blocks())],
            "nix-instantiate": lambda to: ["nix-instantiate", "--eval", "--strict", "--json", "--arg", "apps", count,
                                           "--argstr", "image", image, str(files / "apps.nix")],
        }
        if self.asked.comprehension:
            del commands["pkl of blocks"]
        self.absent = [name for name in commands if not shutil.which(name.split()[0])]
        return [(name, words) for name, words in commands.items() if name not in self.absent]

    def pkl_blocks(self):
        """Uses one eight-field block per app, like herdc's input. The other tools use a loop."""
        source = self.work / "blocks.pkl"
        blocks = (PKL_BLOCK.format(n=n, instances=1 + n % 5, team=n % 50) for n in range(1, self.asked.apps + 1))
        source.write_text(f'amends "{(HERE / "peers/blocks.pkl").as_uri()}"\napps {{{"".join(blocks)}}}\n')
        return source

    def peer(self, name, words):
        to = self.fresh(name)
        to.mkdir()
        seconds, memory, output, _ = run(words(to))
        self.compare(name, to, output)
        return seconds, memory

    def compare(self, name, directory, output):
        """Checks that all tools produce the same output."""
        single = json.loads(output) if name == "nix-instantiate" else None
        for number in range(1, self.asked.apps + 1):
            file = f"web-{number}.json"
            ours = json.loads((self.tree / file).read_text())
            theirs = single[file] if single else json.loads((directory / file).read_text())
            if ours != theirs:
                raise Failed(f"{name} makes another {file}: {theirs}")


def phases(errors):
    """Reports the `--timings` output as shares of the total."""
    found = [(float(ms), name) for ms, name in re.findall(r"([\d.]+) ms  (.*)", errors)]
    total = sum(ms for ms, _ in found) or 1
    return ", ".join(f"{name} {100 * ms / total:.0f} %" for ms, name in found)


def show(rows):
    copy, build = (median([r[0] for r in rows[name]]) for name in ("cp -r of the output", "full build"))
    for name, results in rows.items():
        seconds, memory = median([r[0] for r in results]), max(r[1] for r in results)
        print(f"{name:<26}{seconds:>9.3f} s {seconds / copy:>8.2f} x cp {seconds / build:>8.2f} x build "
              f"{memory:>8.0f} MiB")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--apps", type=int, default=10_000)
    parser.add_argument("--hosts", type=int, default=0)
    parser.add_argument("--comprehension", action="store_true")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--no-peers", action="store_true")
    asked = parser.parse_args()
    work = pathlib.Path(tempfile.mkdtemp(prefix="herdc-bench-"))
    os.environ["XDG_CACHE_HOME"] = str(work / "cache")
    try:
        bench = Bench(work, asked)
        rows = bench.measure()
        shape = "one comprehension" if asked.comprehension else "blocks"
        busy = os.getloadavg()[0] / os.cpu_count()
        print(f"{asked.apps} apps as {shape}, {asked.hosts} slaves; median of {asked.runs}; "
              f"{busy:.1f} processes a core")
        show(rows)
        print(f"full build: {bench.phases}")
        for name in bench.absent:
            print(f"{name}: not installed here")
    except Failed as failure:
        sys.exit(f"FAIL: {failure}")
    finally:
        shutil.rmtree(work)


if __name__ == "__main__":
    main()
