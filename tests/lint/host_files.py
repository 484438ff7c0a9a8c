#!/usr/bin/env python3
"""Checks runtime/common/layout.txt, the table of the files on a host, and what depends on it.

  host_files.py            prints each problem; exits with status 1 if there are any
  host_files.py --pattern  prints an extended regular expression for the paths of the table, for the bats harness

With HERDC_UPDATE=1, it first rewrites docs/reference/host-files.md.
"""
import os
import re
import sys
from collections import Counter
from pathlib import Path

from modules import library_scripts
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "runtime/common/layout.txt"
PAGE = ROOT / "docs/reference/host-files.md"

INTRODUCTION = """<!-- Generated from runtime/common/layout.txt. Do not edit. -->
# Files on a host

herdc keeps these files on a host. A take-over renames those that have the name of the deployment, except the locks and
the files with the lifetime `boot`. A script refuses a host whose `/var/lib/herd/layout` has a later version than its
own, and exits with status 2.
"""

# The placeholder that a row needs, because the removal would otherwise delete the files of others.
REQUIRED_PLACEHOLDER = {"service": "<service>", "deployment": "<deployment>"}

# What a placeholder matches, unless that is any name. A narrow pattern keeps a new file from passing as another.
PLACEHOLDERS = {"<service>": "[^/.]+", "<deployment>": "[^/.]+", "<agent>": "(mesos-agent|mesos-slave|nomad)"}


class Row(NamedTuple):
    name: str
    lifetime: str
    path: str
    description: str


def read_table():
    """Returns the rows, and the meaning of each lifetime, which the table's header has."""
    text = TABLE.read_text(encoding="utf-8")
    rows = [Row(*line.split(maxsplit=3)) for line in text.splitlines() if line and not line.startswith("#")]
    return rows, dict(re.findall(r"(?m)^#   ([a-z]+)   +([A-Z].*)$", text))


def pattern_of(path):
    pattern = ""
    for part in re.findall(r"<[a-z]+>|.", path.removesuffix("/")):
        if part == "<directory>" and not pattern:
            pattern = ".*"
        elif len(part) > 1:
            pattern += PLACEHOLDERS.get(part, "[^/]+")
        else:
            pattern += {"{": "(", ",": "|", "}": ")", ".": r"\."}.get(part, part)
    return pattern + ("(/.*)?" if path.endswith("/") else "")


def render_page(rows, lifetimes):
    lines = [INTRODUCTION.rstrip()]
    for lifetime, meaning in lifetimes.items():
        lines += ["", f"## Lifetime: {lifetime}", "", meaning, "", "| Path | Content |", "|---|---|"]
        lines += [f"| `{row.path}` | {row.description} |" for row in rows if row.lifetime == lifetime]
    return "\n".join(lines) + "\n"


def row_problems(rows, lifetimes):
    for name, count in Counter(row.name for row in rows).items():
        if count > 1:
            yield f"{TABLE.name}: there are {count} rows named {name}"
    for row in rows:
        if row.lifetime not in lifetimes:
            yield f"{TABLE.name}: {row.name} has the unknown lifetime {row.lifetime}"
        elif REQUIRED_PLACEHOLDER.get(row.lifetime, "") not in row.path:
            yield f"{TABLE.name}: the path of {row.name} lacks {REQUIRED_PLACEHOLDER[row.lifetime]}"


def module_problems(rows):
    """A module must take its paths from the table, and name only existing rows and their placeholders."""
    path_of = {row.name: row.path for row in rows}
    lookup = r"\$\{(?:path_of|layout)\['?([\w-]+)'?\](?:/(<\w+>))?|(?:list_files \w+|make_state_directory) ([\w-]+)"
    own_path = r'\$(?:state_root|run_root|owners)"?/[\w{$]|(?:write|update)_record "?\$deployment'
    for file in library_scripts(ROOT):
        for number, line in enumerate(file.read_text(encoding="utf-8").splitlines(), 1):
            place = f"{file.relative_to(ROOT)}:{number}"
            if line.lstrip().startswith("#"):
                continue
            if re.search(own_path, line) and file != TABLE.with_name("paths.sh"):
                yield f"{place}: builds a path; add a row to {TABLE.name}, and use ${{path_of[NAME]}}"
            for key, placeholder, argument in re.findall(lookup, line):
                name = key or argument
                if name not in path_of:
                    yield f"{place}: {TABLE.name} has no row named {name}"
                elif placeholder not in path_of[name]:
                    yield f"{place}: the path of {name} has no {placeholder}"


def literal_problems(rows):
    """C++ and the programs without the runtime spell their paths out. Each must begin like one in the table."""
    starts = [re.split("[<{]", row.path)[0] for row in rows if "/herd" in row.path]
    open_ended = tuple(start for start in starts if re.search("/herd/.+/$", start))
    files = (file for top in ("compiler", "runtime", "tools") for file in (ROOT / top).rglob("*"))
    for file in (file for file in files if file.is_file() and file != TABLE):
        text = file.read_text(encoding="utf-8", errors="replace")
        for path in re.findall(r"(?:/var/lib|/var/cache|/var/tmp|/run)/herd[a-z0-9/-]*(?:\.[a-z]+)*", text):
            if not any(start.startswith(path) for start in starts) and not path.startswith(open_ended):
                yield f"{file.relative_to(ROOT)}: {path} is not in {TABLE.name}"


def main(words):
    rows, lifetimes = read_table()
    if words == ["--pattern"]:
        print("(" + "|".join(pattern_of(row.path) for row in rows) + ")")
        return 0

    found = [*row_problems(rows, lifetimes), *module_problems(rows), *literal_problems(rows)]
    page = render_page(rows, lifetimes)
    if os.environ.get("HERDC_UPDATE") == "1":
        PAGE.write_text(page, encoding="utf-8")
    if PAGE.read_text(encoding="utf-8") != page:
        found.append(f"{PAGE.relative_to(ROOT)} is out of date; HERDC_UPDATE=1 updates it")
    for line in found:
        print(line)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
