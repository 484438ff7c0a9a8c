#!/usr/bin/env python3
"""Checks the writer's system calls in a trace: their order must be safe against power failure, and none may follow
a symbolic link.

    trace.py WRITE_TREE
"""

import os
import re
import shutil
import sys

from states import Checks, Scratch, run, skip


def trace(program, scratch, name, *versions, version="two", files="0"):
    output = os.path.join(scratch, name)
    for earlier in versions:
        run(program, output, earlier, check=True)
    log = output + ".strace"
    result = run(program, output, version, files, before=["strace", "-y", "-s", "300", "-o", log])
    if result.returncode != 0:
        skip("strace cannot trace here: " + result.stderr.strip()[:200])
    with open(log) as file:
        lines = [line for line in file if not re.search(r"= -1 ", line)]
    return [line for line in lines if re.match(r"\w+\(", line)]


def places(lines, pattern):
    return [number for number, line in enumerate(lines) if re.match(pattern, line)]


def journal_order(checks, lines):
    staged = places(lines, r"write\(\d+<[^>]*\.herdc-")
    synced = places(lines, r"syncfs\(")
    renamed = places(lines, r"renameat\(")
    flushed = places(lines, r"fsync\(")
    removed = places(lines, r"unlinkat\(")
    commit = [n for n in renamed if '"journal.draft"' in lines[n]]
    manifest = [n for n in renamed if '"herd.manifest.json"' in lines[n]]
    end = [n for n in removed if '"journal"' in lines[n]]
    checks.that(len(commit) == len(manifest) == len(end) == 1, "journal: begins and ends once")
    checks.that(max(staged) < synced[0] < commit[0] < flushed[0], "journal: all is on the disk before it is committed")
    steps = [n for n in renamed + removed if n not in commit + end]
    checks.that(all(n > flushed[0] for n in steps), "journal: no step before that")
    in_place = [n for n in renamed if n not in commit]
    checks.that(max(in_place) == manifest[0], "journal: the manifest comes last")
    checks.that(max(in_place) < synced[1] < end[0], "journal: it goes once all steps are on the disk")


def synced(lines):
    return {match[1] for match in map(re.compile(r"fsync\(\d+<([^>]*)>").match, lines) if match}


def changed(lines):
    """Returns the files that the calls write, and the directories whose entries they change."""
    paths = set()
    for line in lines:
        if re.match(r"(write|mkdirat|renameat|unlinkat)\(|openat2\(.*O_CREAT", line):
            paths.update(re.findall(r'(?:^\w+\(|", )\d+<(/[^>]*)>', line))
    return paths


def small_update(checks, lines):
    """Without syncfs, each file and directory needs an fsync after its last change and before the next phase."""
    checks.that(not places(lines, r"syncfs\("), "small update: it waits for no other program")
    commit, = places(lines, r'renameat\(.*"journal.draft"')
    end, = places(lines, r'unlinkat\(.*"journal"')
    first_step = min(n for n in places(lines, r"(renameat|unlinkat)\(") if n > commit)
    stage, = changed([lines[commit]])
    checks.that(stage in synced(lines[commit:first_step]), "small update: no step before the journal is on the disk")
    checks.that('"herd.manifest.json"' in lines[max(places(lines, r"renameat\("))],
                "small update: the manifest comes last")
    for what, phase in ("before the commit", lines[:commit]), ("before the journal goes", lines[first_step:end]):
        checks.that(len(changed(phase)) > 5, f"small update: changes are found {what}")
        for number, line in enumerate(phase):
            for path in changed([line]) - synced(phase[number:]):
                is_removed = what != "before the commit" and not os.path.isdir(path) and path != stage
                checks.that(is_removed, f"small update: {path} is on the disk {what}", line)


def confined(checks, lines, what):
    """Each modifying call uses openat2 or a single component relative to an open directory."""
    for line in lines:
        if re.search(r"O_CREAT|O_WRONLY|O_RDWR", line):
            safe = line.startswith("openat2(") and "RESOLVE_NO_SYMLINKS|RESOLVE_BENEATH" in line
            checks.that(safe, f"{what}: opened for writing", line)
        elif re.match(r"(mkdirat|linkat|unlinkat|renameat2?|fchmodat|symlinkat)\(", line):
            names = re.findall(r'"([^"]*)"', line)
            checks.that(names and all("/" not in name for name in names), f"{what}: one component", line)
        elif re.match(r"openat2\(", line):
            checks.that("RESOLVE_NO_SYMLINKS|RESOLVE_BENEATH" in line, f"{what}: opened", line)
        else:
            checks.that(not re.match(r"(creat|rename|link|unlink|symlink|chmod|truncate|socket)\(", line), what, line)


def untouched(checks, lines):
    changing = r"(write\((?![12]<|\d+<pipe:)|mkdir|link|unlink|rename|f?chmod|sync|fsync|utime|ftruncate)"
    made = [line for line in lines if re.match(changing, line) or "O_CREAT" in line]
    checks.that(not made, "nothing to do: no call that changes anything", "".join(made))


def main():
    program = sys.argv[1]
    if shutil.which("strace") is None:
        skip("strace is not installed")
    checks = Checks()
    with Scratch() as scratch:
        for what, lines in (("first build", trace(program, scratch, "first")),
                            ("large update", trace(program, scratch, "large", "one", files="40"))):
            journal_order(checks, lines)
            confined(checks, lines, what)
        lines = trace(program, scratch, "small", "one")
        small_update(checks, lines)
        confined(checks, lines, "small update")
        untouched(checks, trace(program, scratch, "current", "two"))
    checks.end()


main()
