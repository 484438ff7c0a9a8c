"""Times marathon/launch.sh on apps that have not changed, against the fake Marathon."""
import contextlib
import sys

from measure import HERE, Failed, TimedOut, measure, milliseconds, new_directory, print_columns, repeat
from shapes import APPS

sys.path.append(str(HERE.parent / "cli/helpers"))
from launchers import Marathon  # noqa: E402

SIZES, SMALL_SIZES = (100, 1_000), (10,)
TIMEOUT = 60  # seconds
COMMANDS = {"`launch.sh`": [], "`launch.sh --status`": ["--status"]}


def measure_size(work, size, runs):
    """Returns the table cell of each command."""
    with contextlib.closing(Marathon(new_directory(work), APPS.format(size=size))) as marathon:
        marathon.fill()
        try:
            results, runs = repeat(lambda: {command: measure([marathon.script, *words], timeout=TIMEOUT)
                                            for command, words in COMMANDS.items()}, runs)
            cells = {command: milliseconds(result) for command, result in results.items()} | {"Runs": str(runs)}
        except TimedOut:
            cells = dict.fromkeys(COMMANDS, "") | {"Runs": f"stopped after {TIMEOUT} s"}
        if changes := [request for request in marathon.requests() if request["method"] != "GET"]:
            raise Failed(f"the launcher did not find the apps unchanged: {changes[0]}")
    return cells


def benchmark(work, options):
    print_columns("launcher: Unchanged apps on a fake Marathon, whose CPU time is not counted.",
                  [{"Command": f"{size:,} apps", **measure_size(work, size, options.runs)}
                   for size in (SMALL_SIZES if options.small else SIZES)])
