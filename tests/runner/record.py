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
    return Entry(outcome.name, key, outcome.result, now(), seconds)


def add(path, outcome, key, since, exists):
    """Records an outcome, and drops the entries for whose names `exists` returns false.

    `since` is the date at which the run began. Entries that other runs have written since then for other inputs are
    about newer files, so they stay.
    """
    lock = os.open(path.parent, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        entries = read(path)
        entry = entries.get(outcome.name)
        if entry is None or entry.date <= since or entry.key == key:
            entries[outcome.name] = updated(entry, outcome, key)
        kept = [entry for name, entry in sorted(entries.items()) if exists(name) or entry.date > since]
        lines = ["\t".join(map(str, dataclasses.astuple(entry))) for entry in kept]
        replacement = path.with_suffix(".new")
        replacement.write_text("\n".join([HEADER, *lines]) + "\n")
        replacement.replace(path)
    finally:
        os.close(lock)
