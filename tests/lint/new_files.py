#!/usr/bin/env python3
"""Runs clang-tidy, shellcheck, flake8 and mypy on the source files that older_files.txt does not list.

    tests/lint/new_files.py          Check all new files, whether or not git tracks them yet
    tests/lint/new_files.py PATH…    Check only the new ones among these files and in these directories

`tests/packages.sh lint` installs the linters. Exits with status 1 if one is missing or reports anything.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import style

ROOT = style.ROOT
OLDER_FILES = "tests/lint/older_files.txt"
OLDER_COUNT = 2376  # Lower it with each entry that you delete. Never raise it.
SETTINGS = "tests/lint/python.cfg"
LINTERS = ["clang-tidy-22", "shellcheck", "flake8", "mypy"]

PRESET = "quick"
GENERATED_HEADERS = ["generated/herdc/generated_views.h", "grammar/generated/Herd.h"]

SUFFIXES = {
    **dict.fromkeys([".cpp", ".cc", ".cxx"], "source"),
    **dict.fromkeys([".h", ".hpp"], "header"),
    **dict.fromkeys(style.SHELL_SUFFIXES, "shell"),
    ".py": "python",
}
FIRST_LINES = {
    "shell": re.compile(rb"#!.*\b(sh|bash|dash|bats)\b|# shellcheck shell="),
    "python": re.compile(rb"#!.*\bpython"),
}


def kind_of(root, name):
    """Returns "source" or "header" for C++, "shell" or "python". Returns None for data and for all other files."""
    path = root / name
    if style.GENERATED.search("/" + name) or path.is_symlink() or not path.is_file():
        return None
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        line = file.readline(200)
    return next((kind for kind, pattern in FIRST_LINES.items() if pattern.match(line)), None)


def read_older_files(root, count):
    """Returns the names in the list of older files. Exits if the list has grown, or names anything but source files."""
    names = [line for line in (root / OLDER_FILES).read_text().splitlines() if not line.startswith("#")]
    errors = [
        f"{name} is not a source file; correct the entry if the file has moved, or else delete it"
        for name in names
        if not kind_of(root, name)
    ]
    if len(names) > count:
        errors.append(f"the list has grown from {count} to {len(names)} entries; a new file must pass the linters")
    elif len(names) < count:
        errors.append(f"the list has shrunk; lower OLDER_COUNT in tests/lint/new_files.py to {len(names)}")
    if errors:
        sys.exit("\n".join(f"{OLDER_FILES}: {error}" for error in errors))
    return set(names)


def find_new_files(root, older, paths):
    """Returns the kind of each new source file at or below `paths`, by its name relative to `root`."""
    command = ["git", "--literal-pathspecs", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--"]
    listing = subprocess.run(command + paths, cwd=root, stdout=subprocess.PIPE, text=True)
    if listing.returncode != 0:
        sys.exit("git cannot list the files")
    names = sorted(set(listing.stdout.split("\0")) - older)
    return {name: kind for name in names if (kind := kind_of(root, name))}


def compiler_flags(build):
    """Returns the definitions and include paths of all targets together.

    CMake has no command for a header or for a part of a unity build, and these flags fit any file.
    """
    options = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        for word, following in zip(words, words[1:]):
            if word.startswith(("-D", "-I")):
                options[word] = [word]
            elif word == "-isystem":
                options[following] = [word, following]
            elif word == "-include":  # -Xclang makes Clang read the text, and not GCC's precompiled form beside it
                options[following] = ["-Xclang", word, "-Xclang", following]
    return ["-std=c++20", "-w", *(word for option in options.values() for word in option)]  # warnings are left to GCC


def tidy_units(root, sources, headers):
    """Returns the files to parse. That takes seconds, so a header is left out if one of the sources covers it."""
    included = set()
    for name in sources:
        unconditional = re.split(r"#\s*if|/\*", (root / name).read_text(errors="replace"))[0]
        included.update(re.findall(r'^#include "(.+?)"', unconditional, re.MULTILINE))
    return sources + [name for name in headers if name not in included]


def tidy_commands(sources, headers):
    if not sources and not headers:
        return
    build = subprocess.run([ROOT / "tests/build.sh", PRESET, *GENERATED_HEADERS], stdout=subprocess.PIPE, text=True)
    if build.returncode != 0:
        sys.exit(f"{build.stdout}cannot generate the headers that clang-tidy needs")
    flags = compiler_flags(ROOT / "build" / PRESET)
    new_headers = "(^|/)(" + "|".join(map(re.escape, headers)) + ")$" if headers else "^$"
    for name in tidy_units(ROOT, sources, headers):
        options = ["--quiet", f"--header-filter={new_headers}"]
        if name.startswith("tools/deploy/"):  # as in `.ci/run tidy`
            options.append("--checks=bugprone-unchecked-optional-access")
        yield ["clang-tidy-22", *options, name, "--", "-xc++", *flags]


def mypy_commands(names):
    # Files in different folders may have the same module name, which one run of mypy does not accept.
    for folder in sorted({Path(name).parent for name in names}):
        options = ["--python-version=3.9"] if folder.is_relative_to("runtime") else []  # the oldest on the hosts
        yield ["mypy", "--config-file", SETTINGS, *options, *(name for name in names if Path(name).parent == folder)]


def lint_commands(files):
    """Yields the commands that check `files`, the slowest first."""

    def of_kind(kind):
        return [name for name in files if files[name] == kind]

    yield from tidy_commands(of_kind("source"), of_kind("header"))
    yield from mypy_commands([name for name in of_kind("python") if not name.startswith("tests/")])
    if of_kind("python"):
        yield ["flake8", "--config", SETTINGS, *of_kind("python")]
    for name in of_kind("shell"):
        yield ["shellcheck", "--external-sources", name]


def run(command):
    return subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")


def main(arguments):
    if missing := [linter for linter in LINTERS if not shutil.which(linter)]:
        sys.exit(f"not installed: {', '.join(missing)}; run `tests/packages.sh lint`")
    for argument in arguments:
        if not os.path.exists(argument):
            sys.exit(f"{argument}: no such file or directory")
    paths = [os.path.realpath(argument) for argument in arguments]
    files = find_new_files(ROOT, read_older_files(ROOT, OLDER_COUNT), paths)
    failed = set()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for result in pool.map(run, lint_commands(files)):
            if result.returncode != 0:
                print(result.stdout.rstrip(), flush=True)
                failed.add(result.args[0])
    print(f"new source files: {len(files)}; failed linters: {', '.join(sorted(failed)) or 'none'}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
