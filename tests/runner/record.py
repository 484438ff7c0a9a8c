"""Reads and writes tests/passed.tsv, which has the last result of each recorded test."""
import dataclasses
import datetime
import fcntl
import os

from ctest import FAILED, PASSED, SKIPPED

UNFINISHED = "unfinished"  # stopped because the time was up; its duration is a lower limit


class Malformed(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Entry:
    name: str
    key: str
    result: str
    date: str  # UTC, in ISO 8601
    seconds: int


HEADER = "\t".join(field.name for field in dataclasses.fields(Entry))


def read(path):
    """Returns the entries by name. After a merge that kept two lines for one test, the later result counts."""
    entries = []
    lines = path.read_text().splitlines() if path.exists() else []
    for number, line in enumerate(lines, start=1):
        if line == HEADER:
            continue
        try:
            name, key, result, date, seconds = line.split("\t")
            entries.append(Entry(name, key, result, date, int(seconds)))
        except ValueError:
            raise Malformed(f"{path}:{number}: expected five columns: {HEADER}") from None
    return {entry.name: entry for entry in sorted(entries, key=lambda entry: entry.date)}


def is_stale(entry, key):
    return entry is None or entry.result != PASSED or entry.key != key


def urgency(entry):
    """Returns a sort key: failures come first, then tests that have never run to the end, then the oldest results."""
    if entry is None or entry.result == UNFINISHED:
        return (1, "")
    return (0 if entry.result == FAILED else 2, entry.date)


def updated(entry, outcome, key):
    """Returns the entry that replaces `entry`, which may be None. A run without a verdict never erases one."""
    seconds = round(outcome.seconds)
    has_verdict = entry is not None and entry.result in (PASSED, FAILED)
    if has_verdict and outcome.result in (SKIPPED, UNFINISHED):
        return dataclasses.replace(entry, seconds=max(entry.seconds, seconds))
    date = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    return Entry(outcome.name, key, outcome.result, date, seconds)


def add(path, outcome, key, names):
    """Records an outcome, and drops the entries of tests that are not in `names`. Concurrent runs lose nothing."""
    lock = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        entries = read(path)
        entries[outcome.name] = updated(entries.get(outcome.name), outcome, key)
        lines = ["\t".join(map(str, dataclasses.astuple(entries[name]))) for name in sorted(entries) if name in names]
        replacement = path.with_suffix(".new")
        replacement.write_text("\n".join([HEADER, *lines]) + "\n")
        replacement.replace(path)
    finally:
        os.close(lock)
