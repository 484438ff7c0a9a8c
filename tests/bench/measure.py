"""Times commands, repeats them and prints the tables of the benchmarks."""
import contextlib
import os
import pathlib
import select
import signal
import statistics
import subprocess
import tempfile
import time
from typing import NamedTuple

HERE = pathlib.Path(__file__).resolve().parent
HERDC = os.environ["HERDC"]

# Short rounds vary the most, so they are repeated until they have filled this time.
FEWEST_ROUNDS, MOST_ROUNDS, SECONDS_OF_ROUNDS = 3, 15, 4


class Failed(Exception):
    pass


class TimedOut(Failed):
    pass


class Result(NamedTuple):
    wall: float  # seconds
    cpu: float  # seconds of user and system time, with all threads and child processes
    memory: float = 0  # the peak in MiB; Linux reports no less than that of this Python process
    output: str = ""


def run(words, expect="", timeout=600, **options):
    """Runs a command and returns its Result. Fails unless it succeeds, and its output contains `expect`."""
    with tempfile.TemporaryFile() as out:
        begin = time.monotonic()
        child = subprocess.Popen(words, stdout=out, stderr=out, stdin=subprocess.DEVNULL, process_group=0, **options)
        exited, has_exited = os.pidfd_open(child.pid), False
        try:
            has_exited = bool(select.select([exited], [], [], timeout)[0])
            wall = time.monotonic() - begin
        finally:
            if not has_exited:
                os.killpg(child.pid, signal.SIGTERM)
            os.close(exited)
            _, status, used = os.wait4(child.pid, 0)
            child.returncode = os.waitstatus_to_exitcode(status)
        out.seek(0)
        output = out.read().decode(errors="replace")

    command = " ".join(map(str, words))
    if not has_exited:
        raise TimedOut(f"`{command}` takes more than {timeout} s")
    if child.returncode != 0:
        raise Failed(f"`{command}` exited with status {child.returncode}:\n{output[:2000]}")
    if expect not in output:
        raise Failed(f"`{command}` did not print `{expect}`:\n{output[-2000:]}")
    return Result(wall, used.ru_utime + used.ru_stime, used.ru_maxrss / 1024, output)


def measure(words, **options):
    """Like `run`, but first writes all pending data to the disk, so that the command waits only for its own."""
    os.sync()
    return run(words, **options)


@contextlib.contextmanager
def work_directory():
    """Provides a directory, and keeps the user's cache and git configuration out of the measurements.

    Delete nothing in it: on ext4, creating files after a mass deletion takes up to ten times as long.
    """
    with tempfile.TemporaryDirectory(prefix="herdc-bench-") as work:
        os.environ.update(XDG_CACHE_HOME=f"{work}/cache", GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_NOSYSTEM="1")
        yield pathlib.Path(work)


def new_directory(work):
    return pathlib.Path(tempfile.mkdtemp(dir=work))


def repeat(one_round, runs=None):
    """Calls `one_round` `runs` times, or by default as often as its duration requires.

    A round returns a Result for each key. Everything that is compared belongs in one round, because the speed of a
    machine varies. Returns the median Result of each key, and the number of rounds.
    """
    begin, rounds = time.monotonic(), []
    while len(rounds) < (runs or FEWEST_ROUNDS) or (
            not runs and len(rounds) < MOST_ROUNDS and time.monotonic() - begin < SECONDS_OF_ROUNDS):
        rounds.append(one_round())
    return {key: median_of([results[key] for results in rounds]) for key in rounds[0]}, len(rounds)


def median_of(results):
    return Result(wall=statistics.median(result.wall for result in results),
                  cpu=statistics.median(result.cpu for result in results),
                  memory=statistics.median(result.memory for result in results))


def milliseconds(result):
    """Returns the table cell `WALL (CPU)`."""
    return f"{result.wall * 1000:,.0f} ({result.cpu * 1000:,.0f})"


def ratio(result, reference):
    """Returns the table cell `WALL (CPU)`, as multiples of the reference."""
    return f"{result.wall / reference.wall:.2f} ({result.cpu / reference.cpu:.2f})"


def print_table(title, rows):
    """Prints a Markdown table whose columns are aligned. The first row is the header."""
    widths = [max(map(len, column)) for column in zip(*rows)]
    lines = [[row[0].ljust(widths[0]), *map(str.rjust, row[1:], widths[1:])] for row in rows]
    lines.insert(1, ["-" * widths[0], *("-" * (width - 1) + ":" for width in widths[1:])])
    print(f"\n{title}\n", *(f"| {' | '.join(line)} |" for line in lines), sep="\n", flush=True)


def print_columns(title, columns):
    """Prints a table from columns that have their cells by row label."""
    print_table(title, [[label, *(column[label] for column in columns)] for label in columns[0]])
