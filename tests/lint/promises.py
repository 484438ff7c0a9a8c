#!/usr/bin/env python3
"""Checks that promises.toml names existing tests for each numbered promise of SECURITY.md."""
import re
import sys
import tomllib
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]


def exists(test):
    """Looks for the file of a test, or for its declaration."""
    folder, name = test.split("/", 1)
    return any((TESTS / folder).rglob(f"{name}[._]*")) or test in (TESTS / folder / "CMakeLists.txt").read_text()


promises = re.findall(r"(?m)^- \*\*([A-Z]\d+)\.\*\*", (TESTS.parent / "SECURITY.md").read_text())
rows = tomllib.loads((TESTS / "lint/promises.toml").read_text())
tests = [test for row in rows.values() for test in row]
problems = [f"{test} does not exist" for test in tests if not exists(test)]
problems += [f"{promise} has no test" for promise, row in rows.items() if not row]
if not promises or promises != list(rows):
    problems.append(f"SECURITY.md has the promises {promises}, but promises.toml has {list(rows)}")
sys.exit("\n".join(problems) or None)
