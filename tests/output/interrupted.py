#!/usr/bin/env python3
"""Tests recovery from a killed build when files were edited in the meantime.

    interrupted.py WRITE_TREE
"""

import glob
import os
import shutil
import sys

from states import Checks, Scratch, run, skip, state, strays


class Killed:
    """Starts from `one` plus an unmanaged file and directory, and kills a build of `two` at the k-th call."""

    def __init__(self, program, scratch, name, call, k):
        self.program = program
        self.output = os.path.join(scratch, name)
        run(program, self.output, "one", check=True)
        self.put("core/notes.txt", "the user's\n")
        os.mkdir(self.path("empty"))
        died = run(program, self.output, "two",
                   before=["strace", "-o", "/dev/null", "-e", f"inject={call}:signal=KILL:when={k}"])
        if died.returncode in (0, 1, 2):
            skip("strace cannot kill here: " + died.stderr.strip()[:200])

    def path(self, path):
        return os.path.join(self.output, "factual", path)

    def put(self, path, text):
        os.makedirs(os.path.dirname(self.path(path)), exist_ok=True)
        with open(self.path(path), "w") as file:
            file.write(text)

    def read(self, path):
        with open(self.path(path)) as file:
            return file.read()

    def build(self, version="two"):
        return run(self.program, self.output, version)


def restored_meanwhile(checks, program, scratch):
    """git creates a directory that the interrupted build has staged."""
    killed = Killed(program, scratch, "restored", "renameat", 2)
    killed.put("haproxy/notes.txt", "the user's\n")
    result = killed.build()
    checks.that(result.returncode == 0 and not strays(killed.output), "the build is completed", result.stderr)
    checks.that(killed.read("haproxy/web.cfg") == "defaults\n", "with the staged file")
    checks.that(killed.read("haproxy/notes.txt") == "the user's\n", "and the user's")


def another_tree_built_next(checks, program, scratch):
    """Any later build first completes the interrupted one."""
    killed = Killed(program, scratch, "other", "renameat", 4)
    result = killed.build("one")
    checks.that(result.returncode == 0, "after a killed build another one is built", result.stderr)
    fresh = os.path.join(scratch, "fresh")
    run(program, fresh, "one", check=True)
    ours = {path: entry for path, entry in state(killed.path("")).items() if path in state(fresh + "/factual")}
    checks.that(ours == state(fresh + "/factual") and not strays(killed.output), "and is whole")
    checks.that(killed.read("core/notes.txt") == "the user's\n", "with the user's file")
    checks.that(os.path.isdir(killed.path("empty")), "and directory")


def edited_before_the_journal_is_finished(checks, program, scratch):
    killed = Killed(program, scratch, "journal", "renameat", 3)
    plan = run(program, killed.output, "two", "--dry-run")
    checks.that("interrupted" in plan.stdout and strays(killed.output), "a plan says so and does nothing", plan.stdout)
    for path in ("core/zookeeper.sh", "herd.manifest.json"):
        whole = killed.read(path)
        killed.put(path, "an edit\n")
        result = killed.build()
        checks.that(result.returncode == 1 and "HERD7022" in result.stderr and "interrupted" in result.stderr,
                    f"{path}, edited before the journal is finished, stops it", result.stderr)
        checks.that(killed.read(path) == "an edit\n", f"{path} keeps the edit")
        killed.put(path, whole)
    os.unlink(killed.path("core/zookeeper.sh"))
    result = killed.build()
    checks.that(result.returncode == 0 and not strays(killed.output), "then it is finished", result.stderr)
    checks.that("two" in killed.read("core/zookeeper.sh"), "with a file that had been deleted")


def planted_journals(checks, program, scratch):
    """A forged journal cannot affect files outside the generated directory."""
    canary = os.path.join(scratch, "canary")
    plants = ['{"format": 1, "writes": {"../../canary": {"staged": "0", "sha256": "x", "was": ""}}}',
              '{"format": 1, "writes": {"a": {"staged": "../../../canary", "sha256": "x", "was": ""}}}',
              '{"format": 1, "removals": {"../../canary": "x"}}', '{"format": 1, "directories": {"../x": "0"}}',
              '{"format": 2}', '{"format": 1, "writes"', "[" * 100000, ""]
    for number, text in enumerate(plants):
        output = os.path.join(scratch, f"planted-{number}")
        run(program, output, "one", check=True)
        with open(canary, "w") as file:
            file.write("canary")
        stage = os.path.join(output, "factual", ".herdc-abcdef")
        os.mkdir(stage, 0o700)
        for name, what in (("journal", text), ("0", "planted")):
            with open(os.path.join(stage, name), "w") as file:
                file.write(what)
        before = state(output)
        result = run(program, output, "two")
        checks.that(result.returncode == 2 and "journal" in result.stderr, f"planted journal {number}", result.stderr)
        checks.that(state(output) == before, f"planted journal {number}: nothing is changed")
        checks.that(open(canary).read() == "canary", f"planted journal {number}: nothing outside is changed")
    checks.that(not glob.glob(os.path.join(scratch, "x")), "nothing was made outside")


def main():
    program = sys.argv[1]
    if shutil.which("strace") is None:
        skip("strace is not installed")
    checks = Checks()
    with Scratch() as scratch:
        for test in (restored_meanwhile, another_tree_built_next, edited_before_the_journal_is_finished,
                     planted_journals):
            test(checks, program, scratch)
    checks.end()


main()
