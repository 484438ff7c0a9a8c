#!/usr/bin/env python3
"""Runs the runtime's unit tests, and prints how many of its functions they enter.

    tests/runtime/coverage.py          Run all tests, and fail if they enter less than 85 % of the functions
    tests/runtime/coverage.py FILE…    Run only these tests, and accept any figure
"""
import os
import re
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

TESTS = Path(__file__).resolve().parent
RUNTIME = TESTS.parents[1] / "compiler/runtime"
REQUIRED_PERCENT = 85
DEFINITION = re.compile(r"^([\w-]+)\(\) ", re.MULTILINE)


def entered_functions(test_files):
    """Returns (FOLDER/FILE, FUNCTION) for each function that the tests enter. tracing.bash writes the log."""
    with tempfile.NamedTemporaryFile("r") as log:
        result = subprocess.run(["bats", *test_files], env={**os.environ, "RUNTIME_COVERAGE": log.name})
        if result.returncode != 0:
            sys.exit("the tests have failed")
        entries = (line.rstrip("\n").rpartition(" ") for line in log)
        return {("/".join(Path(path).parts[-2:]), name) for path, _, name in entries}


def defined_functions(folder):
    scripts = sorted(folder.glob("*.sh"))
    return [(f"{folder.name}/{path.name}", name) for path in scripts for name in DEFINITION.findall(path.read_text())]


def print_share(subject, functions, entered):
    count = sum(function in entered for function in functions)
    percent = 100 * count // len(functions)
    print(f"{subject}: {count} of {len(functions)} functions ({percent} %)")
    return percent


def main(test_files):
    entered = entered_functions(test_files or [TESTS])
    all_functions = []
    for folder in sorted(RUNTIME.iterdir()):
        if functions := defined_functions(folder):
            all_functions += functions
            print_share(folder.name, functions, entered)
            if missed := [name for path, name in functions if (path, name) not in entered]:
                print(textwrap.fill(" ".join(missed), 120, initial_indent="  missed: ", subsequent_indent="    "))

    if print_share("total", all_functions, entered) < REQUIRED_PERCENT and not test_files:
        sys.exit(f"the tests must enter at least {REQUIRED_PERCENT} % of the functions")


if __name__ == "__main__":
    main(sys.argv[1:])
