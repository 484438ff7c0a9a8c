"""Runs slow tests, each in a ctest of its own, so that a result is known as soon as its test ends."""
import os
import signal
import subprocess
import tempfile
import time
from pathlib import Path

import ctest
import record

CLEANUP_SECONDS = 60


def usual_seconds(test):
    """Guesses the duration of a test. Time limits are several times the usual duration."""
    return test.timeout / 5


def expected_seconds(test, entry):
    """Returns the last duration of a test. One that hung may have been fixed, and would otherwise never fit again."""
    return entry.seconds if entry and entry.seconds < test.timeout else usual_seconds(test)


def choose(waiting, entries, seconds_left):
    """Returns the most urgent test that fits into the remaining time, or None.

    Among equally urgent tests the shortest goes first, so that as many as possible fit. If none fits, a test that has
    never run gets its chance.
    """
    def seconds(test):
        return expected_seconds(test, entries.get(test.name))

    fitting = [test for test in waiting if seconds(test) <= seconds_left]
    if fitting:
        return min(fitting, key=lambda test: (record.urgency(entries.get(test.name)), seconds(test)))
    return min((test for test in waiting if test.name not in entries), key=seconds, default=None)


class Run:
    """One test in progress, in a process group of its own. Its output appears in the file `log` while it runs."""

    def __init__(self, build, test, directory, log):
        self.test = test
        self.report = Path(directory, f"{test.number}.xml")
        self.started = time.monotonic()
        log.parent.mkdir(parents=True, exist_ok=True)
        with log.open("w") as output:
            self.process = subprocess.Popen([*ctest.command(build, [test], self.report), "--verbose"],
                                            start_new_session=True, stdin=subprocess.DEVNULL, stdout=output)

    def outcome(self):
        """Returns None while the test runs."""
        if self.process.poll() is None:
            return None
        return ctest.read_report(self.report, [self.test])[0]

    def stop(self):
        """Ends the test, and waits until it has removed its hosts and files."""
        seconds = time.monotonic() - self.started
        self._signal(signal.SIGTERM)
        self.process.wait()
        limit = time.monotonic() + CLEANUP_SECONDS
        while self._signal(0) and time.monotonic() < limit:
            time.sleep(0.1)
        self._signal(signal.SIGKILL)
        return ctest.Outcome(self.test.name, record.UNFINISHED, seconds)

    def _signal(self, number):
        """Returns whether any process of the test was there to receive the signal."""
        try:
            os.killpg(self.process.pid, number)
        except (ProcessLookupError, PermissionError):
            return False
        return True


def run(build, tests, entries, jobs, deadline, on_outcome, logs):
    """Runs `tests`, `jobs` at a time, until `deadline`, which is a time.monotonic() or math.inf.

    Calls `on_outcome` after each test, including those that the deadline has stopped. The output of each test goes
    to NAME.log in the directory `logs`.
    """
    waiting, running = list(tests), []

    def next_test():
        if len(running) >= jobs or any(run.test.is_serial for run in running):
            return None
        test = choose(waiting, entries, deadline - time.monotonic())
        return None if test and test.is_serial and running else test

    with tempfile.TemporaryDirectory() as directory:
        try:
            while time.monotonic() < deadline:
                while test := next_test():
                    log = logs / f"{test.name}.log"
                    print(f"{'starting':<10} {test.name}  progress in {os.path.relpath(log)}", flush=True)
                    waiting.remove(test)
                    running.append(Run(build, test, directory, log))
                if not running:
                    break
                time.sleep(0.1)
                for finished, outcome in [(run, run.outcome()) for run in running]:
                    if outcome:
                        running.remove(finished)
                        on_outcome(outcome)
            while running:
                late = running.pop()
                on_outcome(late.outcome() or late.stop())
        finally:
            for interrupted in running:
                interrupted.stop()
