"""Reads, merges and writes deployment records. This is the twin of record.cpp in herdc, which describes the rules."""
import base64
import functools
import hashlib
import re
from typing import NamedTuple

from .ledger import Entry, Ledger

VERSION = 1
POSSIBLE = "possible"  # the last column of the entries of `Record.possible`
MAX_SERIAL = 2**32 - 1
KINDS = ("workload", "host", "data", "unconfirmed", "port", "members", "fixed", "survivors", "exempt", "previous",
         "allow")
NAME = re.compile(r"|-|\w[\w.-]{0,254}", re.ASCII)
# Control characters other than the separators, line separators, changes of direction, and the byte order mark.
UNSAFE = re.compile("[\0-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]")


class Record(NamedTuple):
    serial: int
    ledger: Ledger
    secrets: dict[str, set[str]]  # the names of those that each host has ever had
    possible: Ledger = Ledger()  # the workloads and the hosts of the containers that may exist besides those


def write_record(record: Record) -> str:
    lines = [f"{entry}\n" for entry in record.ledger.entries]
    lines += [f"{entry._replace(site=POSSIBLE)}\n" for entry in record.possible.entries]
    lines += ["\t".join([host, "secrets", *sorted(names)]) + "\n" for host, names in record.secrets.items()]
    body = "".join(sorted(lines))
    return f"{record.serial} v{VERSION} {hashlib.sha256(body.encode()).hexdigest()}\n{body}"


class LaterVersion(ValueError):
    """The record is from a later herdc."""


class JsonRecord(ValueError):
    """The record has the format of herdc 1.0.0 at 5edef2a67, which only herdc can migrate."""


@functools.cache  # most hosts have the same one
def parse_record(text_in_base64: str) -> Record:
    """Raises one of the errors above, or another ValueError if the record is damaged or has an invalid line."""
    text = base64.b64decode(text_in_base64)
    if (version := re.match(rb"\S* v([0-9]{1,9})(\s|$)", text)) and int(version[1]) > VERSION:
        raise LaterVersion
    first_line, _, body = text.decode().partition("\n")
    # herdc 1.0.0 wrote no version. At 72a00f17b, its body was that of version 1.
    header = re.fullmatch(f"([0-9]{{1,10}})(?: v{VERSION})? {hashlib.sha256(body.encode()).hexdigest()}", first_line)
    if header and body.startswith("{"):
        raise JsonRecord
    if not header or int(header[1]) > MAX_SERIAL or UNSAFE.search(body):
        raise ValueError("the record is damaged")

    entries = []
    secrets: dict[str, set[str]] = {}
    for line in filter(None, body.split("\n")):
        names = columns = line.split("\t")
        if columns[1:2] == ["secrets"]:
            secrets.setdefault(columns[0], set()).update(columns[2:])
        elif 2 <= len(columns) <= len(Entry._fields) and columns[1] in KINDS:
            entries.append(Entry.parse(line))
            names = names_in(entries[-1])
        else:
            raise ValueError("the record has an invalid line")
        if not all(map(NAME.fullmatch, names)):
            raise ValueError("the record has an invalid name")
    possible = {entry for entry in entries if entry.site == POSSIBLE and entry.kind in ("workload", "host")}
    return Record(int(header[1]), Ledger(set(entries) - possible), secrets,
                  Ledger(entry._replace(site="") for entry in possible))


def names_in(entry: Entry) -> list[str]:
    """Returns the columns that messages use as names in commands."""
    members = entry.value.split(",") if entry.kind == "members" else []
    return [entry.workload, entry.name, "" if entry.kind == "previous" else entry.host, *members]


def latest_of(records: dict[str, Record]) -> Record:
    """Among those with the highest serial, it is that of the first host."""
    return max((records[host] for host in sorted(records)), key=lambda record: record.serial,
               default=Record(0, Ledger(), {}))


def merge_records(records: dict[str, Record], after: Ledger) -> Record:
    """Returns the latest record, with the secrets and the services' hosts and data of all, which are keyed by host."""
    latest = latest_of(records)
    entries = {entry for entry in latest.ledger.entries if not is_placement(entry)}
    secrets: dict[str, set[str]] = {}
    for keeper, record in records.items():
        for host, names in record.secrets.items():
            secrets.setdefault(host, set()).update(names)
        for entry in filter(is_placement, record.ledger.entries - entries):
            if is_outdated(entry, record.serial, records, after):
                continue
            if entry.host != keeper or len(records) == 1:
                entries.add(entry)
            elif entry.is_data:
                entries.add(entry.with_kind("unconfirmed"))
    recorded = Ledger(entries)
    located = {locate_migrated(entry, recorded, after) for entry in entries}
    return Record(latest.serial, Ledger(without_confirmed_duplicates(located)), secrets, latest.possible)


def remember_record(copy: Record) -> Record:
    """Returns what still counts of the control node's copy once no host has a record: where the data was."""
    return copy._replace(ledger=Ledger(entry for entry in copy.ledger.entries
                                       if entry.kind not in ("unconfirmed", "fixed", "members")))


def is_placement(entry: Entry) -> bool:
    """Tests whether an entry says that a service is on a host. The records of all hosts count for those."""
    return entry.kind == "host" or (entry.is_data and not entry.is_on_scheduler)


def is_outdated(entry: Entry, serial: int, records: dict[str, Record], after: Ledger) -> bool:
    """Tests whether later records lack an entry: that of its own host, or of the service's new host and one more."""
    forms = [entry.with_kind("data"), entry.with_kind("unconfirmed")] if entry.is_data else [entry]
    witnesses = [keeper for keeper, record in records.items()
                 if record.serial > serial and record.ledger.entries.isdisjoint(forms)]
    has_moved = (entry.workload, entry.host) not in after.placements and any(
        (entry.workload, keeper) in records[keeper].ledger.placements & after.placements for keeper in witnesses)
    return entry.host in witnesses or (has_moved and len(witnesses) > 1)


def locate_migrated(data: Entry, recorded: Ledger, after: Ledger) -> Entry:
    """Completes data of which the record of 5edef2a67 had only the volume, as far as `after` has that volume."""
    if not data.is_data or data.subject != data.name:
        return data
    if not data.site and data.value == data.name:
        mounts = [entry for entry in after.of_kind("data") if entry.name == data.name and not entry.site]
        pending = [line for line in after.of_kind("previous")
                   if line.workload == data.name and (line.subject, line.location) not in recorded.previous]
        here = [entry for entry in (*pending, *mounts) if entry.host == data.host]
        data = data._replace(value=[*here, *mounts, data][0].value)
    own = [entry for entry in after.of_kind("data", "exempt")
           if entry.workload == data.workload and (entry.name == data.name or entry.value == data.value)]
    return data._replace(subject=[*own, data][0].subject)


def without_confirmed_duplicates(entries: set[Entry]) -> set[Entry]:
    return {entry for entry in entries if entry.kind != "unconfirmed" or entry.with_kind("data") not in entries}


def was_deployed_to(host: str, records: dict[str, tuple[int, list[str]]]) -> bool:
    """Tests whether the last deployment had a host.

    `records` has the serial and the hosts in the record of each keeper. An evicted host still has a record with its
    name, so its own counts only if there is no other.
    """
    others = [record for keeper, record in records.items() if keeper != host]
    return host in max(others or records.values(), default=(0, [""]))[1]
