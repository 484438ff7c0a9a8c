#!/usr/bin/env python3
"""Runs the runtime's unit tests, and prints how many of its functions they enter.

    tests/runtime/coverage.py                    Run all tests, and fail if they enter less than 85 % of the functions
    tests/runtime/coverage.py FILE…              Run only these tests, and accept any figure
    tests/runtime/coverage.py --record LOG FILE  Run these tests, and only write their log
    tests/runtime/coverage.py --judge LOG…       Evaluate the logs of all tests, instead of running them again

The figures for the folders of the backends are only printed. Tests with real schedulers cover most of that code.
"""
import os
import re
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

TESTS = Path(__file__).resolve().parent
RUNTIME = TESTS.parents[1] / "runtime"
BACKENDS = {"chronos", "kubernetes", "marathon", "mesos", "nomad", "nomad_client", "prometheus"}
REQUIRED_PERCENT = 85
DEFINITION = re.compile(r"^([\w-]+)\(\) ", re.MULTILINE)


def record(log, test_files):
    """Runs tests, and exits if they fail. The log joins the files that tracing.bash writes."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as calls:  # a background process may still be running
        status = subprocess.run(["bats", *test_files], env={**os.environ, "RUNTIME_COVERAGE": calls}).returncode
        log.write_text("".join(path.read_text() for path in Path(calls).iterdir()))
    if status:
        sys.exit("the tests have failed")


def entered_functions(logs):
    """Returns (PATH, FUNCTION) for each function in the logs."""
    entered = set()
    for line in {line for log in logs for line in log.read_text().splitlines()}:
        names, _, paths = line.partition(" : ")
        entered.update((Path(path), name) for name, path in zip(names.split(), paths.split()))
    return {(path.resolve(), name) for path, name in entered}


def defined_functions(directory):
    return [(path, function)
            for path in sorted(directory.rglob("*.sh")) for function in DEFINITION.findall(path.read_text())]


def print_share(subject, functions, entered):
    count = sum(function in entered for function in functions)
    percent = 100 * count // len(functions)
    print(f"{subject}: {count} of {len(functions)} functions ({percent} %)")
    return percent


def print_folders(subject, directories, entered):
    """Prints the figures of the directories, which are given by their names in `import`. Returns the total in %."""
    all_functions = []
    for name, directory in sorted(directories.items()):
        if functions := defined_functions(directory):
            all_functions += functions
            print_share(name, functions, entered)
            if missed := [function for path, function in functions if (path, function) not in entered]:
                print(textwrap.fill(" ".join(missed), 120, initial_indent="  missed: ", subsequent_indent="    "))
    return print_share(subject, all_functions, entered)


def report(logs, required_percent):
    entered = entered_functions(logs)
    print_folders("total of the backends", {name: RUNTIME / name for name in BACKENDS}, entered)
    others = {path.name: path for path in RUNTIME.iterdir() if path.name not in {*BACKENDS, "playbook", "installer"}}
    if print_folders("total", others, entered) < required_percent:
        sys.exit(f"the tests must enter at least {required_percent} % of the functions")


def main(words):
    match words:
        case ["--record", log, *test_files]:
            record(Path(log), test_files)
        case ["--judge", *logs]:
            report(map(Path, logs), REQUIRED_PERCENT)
        case test_files:
            with tempfile.NamedTemporaryFile() as log:
                record(Path(log.name), test_files or [TESTS])
                report([Path(log.name)], 0 if test_files else REQUIRED_PERCENT)


if __name__ == "__main__":
    main(sys.argv[1:])
