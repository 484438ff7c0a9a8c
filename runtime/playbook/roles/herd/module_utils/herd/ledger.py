"""The entries of a ledger, and the comparison of two ledgers, for which files/conflicts.awk has the rule."""
import os
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple, Optional


class Entry(NamedTuple):
    """One line. "The ledger" in herdc's reference describes the columns of each kind."""

    workload: str
    kind: str
    subject: str = ""
    host: str = ""
    value: str = ""
    name: str = ""
    site: str = ""

    @classmethod
    def parse(cls, line: str) -> "Entry":
        return cls(*("" if column == "-" else column for column in line.split("\t")))

    def __str__(self) -> str:
        return "\t".join(column or "-" for column in "\t".join(self).rstrip("\t").split("\t"))

    @property
    def is_data(self) -> bool:
        return self.kind in ("data", "unconfirmed")

    @property
    def is_on_scheduler(self) -> bool:
        return self.is_data and bool(self.site)

    @property
    def location(self) -> str:
        return f"{self.host}:{self.value}"

    def with_kind(self, kind: str) -> "Entry":
        return self._replace(kind=kind)


class Ledger:
    """A set of entries, with what is often looked up in it."""

    def __init__(self, entries: Iterable[Entry] = ()) -> None:
        self.entries = frozenset(entries)
        self.workloads = {entry.workload: entry for entry in self.of_kind("workload")}
        self.placements = {(entry.workload, entry.host) for entry in self.of_kind("host")}
        self.previous = {(entry.subject, entry.location): entry for entry in self.of_kind("previous")}
        self.survivors = {entry.workload: entry.subject for entry in self.of_kind("survivors")}
        # The services that write data which their other hosts cannot replace.
        self.keeping_data = {entry.workload for entry in self.of_kind("data")
                             if not entry.site and self.survivors.get(entry.workload) not in ("none", "one")}

    def of_kind(self, *kinds: str) -> list[Entry]:
        return sorted(entry for entry in self.entries if entry.kind in kinds)


class Conflict(NamedTuple):
    """A value of the old ledger that the new one lacks."""

    lost: Entry  # as the old ledger has it
    expected: Entry  # the same after renames
    actual: Optional[Entry]  # what the new ledger has instead, which may be nothing for data
    option: str  # the name for herd_allow_data_change


class Comparison:
    """The renames and the conflicts between two ledgers. `tree` is the generated directory."""

    def __init__(self, tree: Path, before: Iterable[Entry], after: Ledger, changeable: Iterable[str] = ()) -> None:
        with tempfile.TemporaryDirectory() as directory:
            files = Path(directory, "before"), Path(directory, "after")
            for file, entries in zip(files, (before, after.entries)):
                file.write_bytes("".join(f"{entry}\n" for entry in sorted(entries)).encode())
            rule = tree / "ansible/roles/herd/files/conflicts.awk"
            output = subprocess.run(["awk", "-v", "explain=1", "-f", rule, *files, *changeable], capture_output=True,
                                    check=True, env={**os.environ, "LC_ALL": "C"}).stdout.decode()
        rows = [line.split("\t\t") for line in output.split("\n")]
        self.renamed = {Entry.parse(row[1]): Entry.parse(row[2]) for row in rows if row[0] == "renamed"}
        self.conflicts = [Conflict(Entry.parse(lost), Entry.parse(expected), Entry.parse(actual) if actual else None,
                                   option)
                          for _, lost, expected, actual, option in (row for row in rows if row[0] == "conflict")]

    def follow(self, entry: Entry) -> Entry:
        """Returns an entry of the old ledger as the new one should have it."""
        return self.renamed.get(entry, entry)
