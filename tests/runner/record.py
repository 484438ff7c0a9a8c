"""Reads and writes tests/passed.tsv, which has the last result of each recorded test."""
import dataclasses
import datetime
import fcntl
import os

from checkout import is_exact
from ctest import FAILED, PASSED, SKIPPED

UNFINISHED = "unfinished"  # stopped because the time was up; its duration is a lower limit
VERDICTS = (PASSED, FAILED)


class Malformed(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Entry:
    name: str
    result: str
    commit: str  # from checkout.current_commit
    date: str  # UTC, in ISO 8601. It orders the tests, because git may not know the commit after a rebase.
    seconds: int


HEADER = "\t".join(field.name for field in dataclasses.fields(Entry))


def now():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def read(path):
    """Returns the entries by name. After a merge that kept two lines for one test, the later result counts."""
    entries = []
    lines = path.read_text().splitlines() if path.exists() else []
    for number, line in enumerate(lines, start=1):
        if line == HEADER:
            continue
        try:
            name, result, commit, date, seconds = line.split("\t")
            entries.append(Entry(name, result, commit, date, int(seconds)))
        except ValueError:
            raise Malformed(f"{path}:{number}: expected five columns: {HEADER}") from None
        if result not in (*VERDICTS, SKIPPED, UNFINISHED):
            raise Malformed(f"{path}:{number}: unknown result `{result}`; the columns are: {HEADER}")
    return {entry.name: entry for entry in sorted(entries, key=lambda entry: entry.date)}


def urgency(entry):
    """Returns a sort key: failures come first, then tests that have never run to the end, then the oldest results."""
    if entry is None or entry.result not in VERDICTS:
        return (1, "")
    return (0 if entry.result == FAILED else 2, entry.date)


def updated(entry, outcome, commit):
    """Returns the entry that replaces `entry`, which may be None. A run without a verdict never erases one."""
    seconds = round(outcome.seconds)
    if entry is not None and entry.result in VERDICTS and outcome.result not in VERDICTS:
        return dataclasses.replace(entry, seconds=max(entry.seconds, seconds))
    return Entry(outcome.name, outcome.result, commit, now(), seconds)


def add(path, outcome, commit, since):
    """Records the outcome of a test that ran at `commit`.

    `since` is the date at which the run began. An entry that another run has written since then may be about newer
    files, so it stays, unless both runs tested exactly the same commit.
    """
    lock = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        entries = read(path)
        entry = entries.get(outcome.name)
        if entry is None or entry.date <= since or (entry.commit == commit and is_exact(commit)):
            entries[outcome.name] = updated(entry, outcome, commit)
        lines = ["\t".join(map(str, dataclasses.astuple(entries[name]))) for name in sorted(entries)]
        replacement = path.with_suffix(".new")
        replacement.write_text("\n".join([HEADER, *lines]) + "\n")
        replacement.replace(path)
    finally:
        os.close(lock)
