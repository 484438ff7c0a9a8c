"""The records of the hosts in a run, and the next one. record_store.cpp and intent.cpp in herdc are its twins."""
import base64
from collections.abc import Iterable

from .cluster import Resource
from .ledger import Comparison, Entry, Ledger
from .record import (MAX_SERIAL, Record, latest_of, merge_records, parse_record, without_confirmed_duplicates,
                     write_record)
from .run import Run

Places = set[tuple[str, str]]  # workloads and hosts


def workloads_of(resource: Resource) -> list[str]:
    return [resource.name] if resource.kind == "service" else resource.workloads


class RecordStore:
    """Reads and merges the copies of the examined hosts."""

    def __init__(self, run: Run) -> None:
        self.run = run
        self.after: Ledger = run.cluster.ledger
        self.pending: Places = {(name, step.host) for step in run.steps for name in workloads_of(step.resource)}
        self.copies: dict[str, Record] = {}
        self.unreadable: dict[str, ValueError] = {}
        for host, examination in run.examined.items():
            try:
                if examination.record:
                    self.copies[host] = parse_record(examination.record)
            except ValueError as error:
                self.unreadable[host] = error
        merged = merge_records(self.copies, self.after)
        self.before = {entry for entry in merged.ledger.entries if not self.is_unstarted(entry)}
        self.secrets = merged.secrets
        for host in filter(run.cluster.group_of.__contains__, run.selected):
            self.secrets.setdefault(host, set()).update(run.secrets_of(host))

    def is_unstarted(self, entry: Entry) -> bool:
        """Only a host that has kept an `unconfirmed` entry can know what has happened since it was added."""
        if entry.kind != "unconfirmed" or entry.is_on_scheduler or entry.host not in self.copies:
            return False
        if entry.subject == entry.name:  # it was migrated without its storage, so the host cannot know it
            return False
        return (entry in self.copies[entry.host].ledger.entries
                and f"{entry.workload}:{entry.value}" in self.run.examined[entry.host].unstarted)

    def prepare(self) -> dict[str, str]:
        """Returns the record with the data that the steps can create, in Base64, for each host that needs it."""
        return self.distribute(self.with_possible_data(), self.secrets, Progress(self, []), serial_step=1)

    def finish(self, done: Iterable[tuple[str, str]], is_complete: bool) -> dict[str, str]:
        """Works like `prepare` for the record after the `done` steps. `is_complete`: nothing was left out or failed."""
        progress, entries = Progress(self, done), self.with_possible_data()
        renames = Comparison(self.run.cluster.tree, entries, self.after)
        entries = progress.use_previous_lines(progress.apply_updates(entries, renames), renames)
        # An evicted host stays in the record until all others have locked it out.
        secrets = {host: names for host, names in self.secrets.items()
                   if host in self.run.cluster.machines or not is_complete}
        return self.distribute(entries, secrets, progress, serial_step=2)  # `prepare` may have used the next serial

    def with_possible_data(self) -> set[Entry]:
        launched = {name for name, _ in self.pending}
        return self.before | {
            entry.with_kind("unconfirmed") for entry in self.after.of_kind("data") if entry not in self.before
            and (entry.workload in launched if entry.site else (entry.workload, entry.host) in self.pending)}

    def distribute(self, entries: set[Entry], secrets: dict[str, set[str]], progress: "Progress",
                   serial_step: int) -> dict[str, str]:
        latest = latest_of(self.copies)
        is_changed = not self.copies or entries != latest.ledger.entries or secrets != latest.secrets
        serial = min(latest.serial + serial_step, MAX_SERIAL) if is_changed else latest.serial
        text = base64.b64encode(write_record(Record(serial, Ledger(entries), secrets)).encode()).decode()
        # A missing record shows that a host has lost its data, so it gets none until its services are deployed again.
        undeployed = self.after.placements - progress.places
        awaiting = {entry.host for entry in self.before if entry.is_data and entry.host not in self.copies
                    and (entry.workload, entry.host) in undeployed and entry.workload in self.after.keeping_data}
        return {host: text for host in self.run.connected(self.run.cluster.record_keepers)
                if host not in awaiting and host not in self.unreadable and self.run.examined[host].record != text}


class Progress:
    """What a run has deployed, and what that changes in the record."""

    def __init__(self, store: RecordStore, done: Iterable[tuple[str, str]]) -> None:
        run, self.after = store.run, store.after
        selected = {(name, host) for resource in run.cluster.of_kind("service", "launcher")
                    for name in workloads_of(resource) for host in resource.selected_hosts}
        self.places: Places = selected - store.pending.difference(done)  # those that are up to date
        self.updated = {name for name, _ in self.places}
        self.unfinished = {name for name, _ in self.after.placements - self.places}
        self.unfinished |= self.after.workloads.keys() - self.updated
        self.completed = self.after.workloads.keys() - self.unfinished
        self.skipped = set(run.cluster.unpinned)
        self.is_complete = self.unfinished <= self.skipped
        self.remaining = {copy.name for copy in run.copies if copy not in run.removals}

    def apply_updates(self, before: set[Entry], renames: Comparison) -> set[Entry]:
        """Adds the entries that have been deployed, and drops those that they replace."""
        kept = set(filter(self.is_deployed, self.after.entries))
        owners = {entry.workload for entry in before if entry.kind == "data"}
        for old in before:
            entry = renames.follow(old) if renames.follow(old).workload in self.updated else old
            name = entry.workload
            if entry.kind != "previous" and name in self.completed:
                continue
            is_removed = self.is_complete and name not in self.after.workloads and name not in self.remaining
            if not is_removed or entry.is_data or entry.kind == "previous":
                kept.add(entry)  # the data of a removed workload stays until another one has taken it over
            elif entry.kind == "workload" and name in owners:
                kept.add(entry._replace(value=""))  # without its image, a later workload is no renamed one
        return without_confirmed_duplicates(kept)

    def is_deployed(self, entry: Entry) -> bool:
        if entry.kind == "previous" or entry.workload not in self.updated:
            return False
        if entry.kind == "allow":  # a suppression is used up once its change is complete
            return entry.workload in self.completed
        return not entry.host or entry.is_on_scheduler or (entry.workload, entry.host) in self.places

    def use_previous_lines(self, entries: set[Entry], renames: Comparison) -> set[Entry]:
        """Records the `previous` lines that have been carried out, and forgets those that the source no longer has."""
        used = Ledger(entries).previous
        for line in self.after.of_kind("previous"):
            if (line.subject, line.location) in used:
                continue
            data = {entry for entry in entries if entry.is_data and entry.location == line.location}
            if not self.is_needed(line) and self.unfinished.isdisjoint(renames.follow(one).workload for one in data):
                entries = entries - {entry for entry in data if entry.workload not in self.after.workloads} | {line}
        return {entry for entry in entries if entry.kind != "previous" or not self.is_complete
                or (entry.subject, entry.location) in self.after.previous}

    def is_needed(self, line: Entry) -> bool:
        """Tests whether an unfinished workload uses the volume of a `previous` line, or runs where it leaves data."""
        users = {entry.workload for entry in self.after.of_kind("data") if entry.name == line.workload}
        if line.subject == "leave":
            users |= {name for name, host in self.after.placements if host == line.host} - self.skipped
        return not users.isdisjoint(self.unfinished)
