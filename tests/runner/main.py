"""Installs missing packages, builds what the selected tests need, and runs them.

Without options, it runs the default tier. The results of slow tests are recorded in tests/passed.tsv.
"""
import argparse
import dataclasses
import fcntl
import math
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

import checkout
import ctest
import frozen
import progress
import record
import schedule
from summary import print_summary

EPILOG = """\
A test whose real consumer is not installed is skipped and listed with the reason; with CI=true it fails.
The output of the build and of the fast tests is in build/logs/PRESET.log.
The last line is "N passed, N failed, N skipped".
Exit status: 0 if all tests passed, 1 if a test failed, 2 if the tests could not run."""

ROOT = Path(__file__).resolve().parents[2]
RECORD = ROOT / "tests/passed.tsv"
FROZEN = ROOT / "build/frozen"
LOGS = ROOT / "build/logs"
STARTED = record.now()


@dataclasses.dataclass(frozen=True)
class Set:
    description: str
    packages: tuple[str, ...] = ("test", "integration")  # sets of tests/packages.sh
    is_recorded: bool = True


SETS = {
    "default": Set("The compiler, and each command", packages=("test",), is_recorded=False),
    "extended": Set("All command-line tests, and quick checks by real consumers", is_recorded=False),
    "sweep": Set("Exhaustive loops over edits and faults, and shellcheck"),
    "integration": Set("Tests with real daemons"),
    "e2e": Set("Scenarios on several hosts with real Docker engines"),
    "release": Set("Packages, other platforms and editors"),
    "heavy": Set("QEMU, and the real Mesos, Marathon and Chronos", packages=("test", "integration", "boot")),
    "soak": Set("Random searches, which print their seed and gate nothing"),
}
ROTATED_SETS = ["sweep", "integration", "e2e"]  # what --oldest selects by default
FURTHER_PACKAGES = {"integration/arm64": ("cross",)}

# With any of these, a test does not run in its usual form, so its result is not recorded.
VARIANTS = ["HERDC_DEBIAN", "HERDC_GUARANTEES", "HERDC_MINUTES", "HERDC_POSIX", "HERDC_UPDATE"]


class Fatal(Exception):
    """The tests cannot run."""


def parse_options():
    parser = argparse.ArgumentParser(prog="tests/run.sh", description=__doc__, epilog=EPILOG, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    sets = parser.add_argument_group("sets, which can be combined")
    for name, properties in SETS.items():
        sets.add_argument(f"--{name}", dest="sets", action="append_const", const=f"set:{name}",
                          help=properties.description)
    sets.add_argument("--smoke", dest="sets", action="append_const", const="smoke", help="The slow tests that CI runs")

    filters = parser.add_argument_group("filters, as in ctest; -R and -L search all sets unless one is given")
    for option, name, text in [("-R", "names", "Select tests by name"), ("-L", "labels", "Select tests by label"),
                               ("-E", "excluded_names", "Exclude tests by name"),
                               ("-LE", "excluded_labels", "Exclude tests by label")]:
        filters.add_argument(option, dest=name, metavar="REGEX", action="append", default=[], help=text)

    parser.add_argument("--oldest", action="store_true",
                        help="List the tests of --sweep, --integration and --e2e, or the selected slow ones: "
                             "first the failures, then those that have never run, then the oldest passes")
    parser.add_argument("--minutes", type=float, metavar="N",
                        help="With --oldest: run them in that order for N minutes, on a frozen copy of the files")
    parser.add_argument("-j", dest="jobs", type=int, metavar="N", default=len(os.sched_getaffinity(0)),
                        help="Run N tests at a time (default: the number of CPUs)")
    parser.add_argument("--preset", default="quick", metavar="NAME",
                        help="Use another build: dev, quick (default), release or asan")
    parser.add_argument("--build-only", action="store_true", help="Build what the tests need, and do not run them")
    parser.add_argument("--no-packages", action="store_true", help="Do not install packages")

    options = parser.parse_args()
    if options.minutes is not None and not options.oldest:
        parser.error("--minutes requires --oldest")
    if options.build_only and options.oldest:
        parser.error("--build-only cannot be used with --oldest")
    if options.jobs < 1:
        parser.error("-j must be at least 1")
    return options


def select(tests, options):
    if options.sets:
        sets = options.sets
    elif options.names or options.labels:
        sets = [f"set:{name}" for name in SETS]
    else:
        sets = [f"set:{name}" for name in (ROTATED_SETS if options.oldest else ["default"])]

    def has_label(test, pattern):
        return any(re.search(pattern, label) for label in test.labels)

    def is_selected(test):
        return (any(label in sets for label in test.labels)
                and (not options.names or any(re.search(pattern, test.name) for pattern in options.names))
                and all(has_label(test, pattern) for pattern in options.labels)
                and not any(re.search(pattern, test.name) for pattern in options.excluded_names)
                and not any(has_label(test, pattern) for pattern in options.excluded_labels))

    selected = [test for test in tests if is_selected(test)]
    if not selected:
        raise Fatal("no test matches the selection")
    return selected


def install(sets, options):
    if not options.no_packages:
        subprocess.run([ROOT / "tests/packages.sh", *sorted(sets)], stdout=sys.stderr, check=True)


def configure(root, options):
    """Returns the build directory of a checkout, and all of its tests."""
    subprocess.run([root / "tests/build.sh", "--configure", options.preset], stdout=sys.stderr, check=True)
    build = root / "build" / options.preset
    return build, ctest.list_tests(build)


def start_log(name):
    """Empties the log of this run, prints its path and returns it."""
    log = LOGS / f"{name}.log"
    log.parent.mkdir(parents=True, exist_ok=True)
    log.write_text("")
    print(f"the full output is in {log.relative_to(ROOT)}", flush=True)
    return log


def prepare(root, tests, options, log):
    """Installs the packages and builds the targets that `tests` need. Prints the compiler's errors and warnings."""
    install({name for test in tests for name in SETS[test.set].packages + FURTHER_PACKAGES.get(test.name, ())}, options)
    targets = sorted({target for test in tests for target in test.targets})
    if not targets:
        return
    status = progress.run([root / "tests/build.sh", options.preset, *targets], log, unit="build steps",
                          is_shown=lambda line: not progress.STEP.match(line))
    if status != 0:
        raise Fatal("the build failed")


def recorded(tests):
    return [test for test in tests if SETS[test.set].is_recorded]


def run_recorded(build, tests, tested_commit, options, deadline=math.inf):
    """Runs slow tests, and records each result at once with `tested_commit()`. Returns the outcomes."""
    variant = next((name for name in VARIANTS if os.environ.get(name)), None)
    outcomes = []

    def on_outcome(outcome):
        outcomes.append(outcome)
        line = f"{outcome.result:<10} {outcome.name}  {outcome.seconds:.0f} s  [{len(outcomes)}/{len(tests)}]"
        log = LOGS / f"{outcome.name}.log"
        if outcome.result != record.UNFINISHED:  # which has only the output that it has printed so far
            log.write_text(outcome.output)
        if outcome.result == ctest.FAILED:
            line += f"  see {log.relative_to(ROOT)}"
        if variant:
            line += f"  not recorded, because {variant} is set"
        elif not is_ci():
            record.add(RECORD, outcome, tested_commit(), since=STARTED)
        print(line, flush=True)

    schedule.run(build, tests, record.read(RECORD), options.jobs, deadline, on_outcome, LOGS)
    return outcomes


def is_ci():
    return os.environ.get("CI") == "true"


def run_selected(options):
    build, all_tests = configure(ROOT, options)
    tests = select(all_tests, options)
    # The commit is read before the build and checked after each test, because the files can be edited meanwhile.
    commit = checkout.current_commit(ROOT, RECORD) if recorded(tests) else None
    log = start_log(options.preset)
    prepare(ROOT, tests, options, log)
    if options.build_only:
        return True
    fast = [test for test in tests if not SETS[test.set].is_recorded]
    outcomes = ctest.run(build, fast, options.jobs, log) if fast else []
    if is_ci():  # which may keep no log file
        for outcome in outcomes:
            if outcome.result == ctest.FAILED:
                print(f"\noutput of {outcome.name}:\n{outcome.output}")
    if recorded(tests):
        outcomes += run_recorded(build, recorded(tests), lambda: checkout.recheck(ROOT, commit, RECORD), options)
    return print_summary(outcomes, skips_fail=is_ci())


def select_recorded(tests, options):
    selected = recorded(select(tests, options))
    if not selected:
        raise Fatal("--oldest is for slow tests, and none matches the selection")
    return selected


def list_oldest(options):
    _, all_tests = configure(ROOT, options)
    entries = record.read(RECORD)
    for test in sorted(select_recorded(all_tests, options), key=lambda test: record.urgency(entries.get(test.name))):
        if entry := entries.get(test.name):
            print(f"{test.name:<44} {entry.result:<10} {entry.commit:<18} {entry.date[:10]} {entry.seconds:>5} s")
        else:
            print(f"{test.name:<44} never ran")
    return True


def run_oldest(options):
    deadline = time.monotonic() + options.minutes * 60
    FROZEN.parent.mkdir(exist_ok=True)
    with open(FROZEN.with_suffix(".lock"), "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Fatal(f"another run is using {FROZEN}") from None
        commit = checkout.current_commit(ROOT, RECORD)
        frozen.freeze(ROOT, FROZEN)
        commit = checkout.recheck(ROOT, commit, RECORD)
        print(f"testing the copy in {FROZEN.relative_to(ROOT)}; you can go on editing", flush=True)
        install({"test", "integration"}, options)  # includes ccache, which CMake must find
        build, all_tests = configure(FROZEN, options)
        tests = select_recorded(all_tests, options)
        prepare(FROZEN, tests, options, start_log(FROZEN.name))
        outcomes = run_recorded(build, tests, lambda: commit, options, deadline)
        print(f"\n{len(tests) - len(outcomes)} of {len(tests)} tests did not fit")
        entries, started = record.read(RECORD), {outcome.name for outcome in outcomes}
        for test in tests:
            if test.name not in started and test.name in entries and entries[test.name].result == ctest.FAILED:
                print(f"{test.name} failed earlier and did not fit; run it with -R")
        if outcomes:
            print(f"next: commit {RECORD.relative_to(ROOT)}")
        return print_summary(outcomes, skips_fail=is_ci())


def forget_git_variables():
    """Removes the variables that git exports to hooks. They would point `git init` at the user's repository."""
    for name in list(os.environ):
        if name.startswith("GIT_") and not name.startswith("GIT_CONFIG"):
            del os.environ[name]


def main():
    options = parse_options()
    forget_git_variables()
    # Slow tests have their own process groups, so they must be stopped on the way out.
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, lambda received, _: sys.exit(128 + received))
    try:
        install({"build"}, options)
        if not options.oldest:
            action = run_selected
        else:
            action = list_oldest if options.minutes is None else run_oldest
        return 0 if action(options) else 1
    except (Fatal, record.Malformed, re.error, subprocess.CalledProcessError) as error:
        print(f"tests/run.sh: {error}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
