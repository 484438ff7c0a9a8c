#!/usr/bin/env python3
"""Checks that the table in tests/README.md names existing tests for each numbered promise of SECURITY.md."""
import re
import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]


def exists(test):
    """Looks for the file of a test, or for its declaration."""
    folder, name = test.split("/")
    return any((TESTS / folder).rglob(f"{name}[._]*")) or test in (TESTS / folder / "CMakeLists.txt").read_text()


promises = re.findall(r"(?m)^- \*\*([A-Z]\d+)\.\*\*", (TESTS.parent / "SECURITY.md").read_text())
rows = dict(re.findall(r"(?m)^\| ([A-Z]\d+) \|.*\| (`.*`) \|$", (TESTS / "README.md").read_text()))
tests = re.findall("`(.*?)`", " ".join(rows.values()))
problems = [f"{test} does not exist" for test in tests if not exists(test)]
if not promises or promises != list(rows):
    problems.append(f"SECURITY.md has the promises {promises}, but the table has {list(rows)}")
sys.exit("\n".join(problems) or None)
