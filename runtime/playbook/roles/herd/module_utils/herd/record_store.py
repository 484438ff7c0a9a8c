"""The records of the hosts in a run, and the next one. record_store.cpp and intent.cpp in herdc are its twins."""
import base64
from collections.abc import Iterable

from .cluster import Resource
from .ledger import Comparison, Entry, Ledger
from .record import (MAX_SERIAL, Record, latest_of, merge_records, parse_record, remember_record,
                     without_confirmed_duplicates, write_record)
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
        if not self.copies and run.own_record:
            merged = remember_record(merge_records({"": run.own_record}, self.after))
        self.serial = merged.serial
        self.possible = merged.possible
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
        """Returns the record with what the steps can create, in Base64, for each host that needs it."""
        record = Record(self.serial, Ledger(self.with_possible_data()), self.secrets, self.with_possible_containers())
        return self.distribute(self.with_serial(record, step=1), Progress(self, []))

    def finish(self, done: Iterable[tuple[str, str]], is_stopped: bool) -> tuple[Record, dict[str, str]]:
        """Returns the record after the `done` steps, and what `prepare` would for it. A stopped run removes nothing."""
        run = self.run
        progress, entries = Progress(self, done), self.with_possible_data()
        renames = Comparison(run.cluster.tree, entries, self.after)
        deployed = Ledger(progress.use_previous_lines(progress.apply_updates(entries, renames), renames))
        # An evicted host stays in the record until all others have locked it out.
        secrets = {host: names for host, names in self.secrets.items()
                   if host in run.cluster.machines or is_stopped or not run.is_complete}
        possible = self.possible_after(deployed, progress.completed, self.list_leftovers(is_stopped))
        record = self.with_serial(Record(self.serial, deployed, secrets, possible), step=2)  # `prepare` may have used 1
        return record, self.distribute(record, progress)

    def with_possible_containers(self) -> Ledger:
        starting = self.pending & self.after.placements
        hosts = [Entry(name, "host", host=host) for name, host in starting - Ledger(self.before).placements]
        workloads = {self.after.workloads[name] for name, _ in starting} - self.before
        return Ledger([*self.possible.entries, *hosts, *workloads])

    def list_leftovers(self, is_stopped: bool) -> Places:
        """Returns the undeclared containers that may outlast the run."""
        run = self.run
        silent = set(run.cluster.retired) - {*run.examined, *run.blank}
        recorded = Ledger(self.before).placements | self.possible.placements
        return {(name, host) for name, host in recorded if host in silent} | {
            (copy.name, copy.host) for copy in run.copies
            if not copy.launcher and (is_stopped or copy.has_data or copy not in run.removals)}

    def possible_after(self, deployed: Ledger, completed: set[str], leftovers: Places) -> Ledger:
        possible = self.with_possible_containers()
        known = Ledger(self.before | possible.entries)
        # The data of a container that no record knows counts until the change of its service has been accepted.
        containers = {one for one in leftovers if one in known.placements or one[0] in completed}
        containers = (containers | (possible.placements & self.after.placements)) - deployed.placements
        services = {name for name, _ in containers}
        workloads = {entry for entry in known.of_kind("workload") if entry.workload not in completed
                     and (entry.workload in services or entry in self.after.entries)}
        return Ledger([*(Entry(name, "host", host=host) for name, host in containers), *workloads - deployed.entries])

    def with_possible_data(self) -> set[Entry]:
        launched = {name for name, _ in self.pending}
        return self.before | {
            entry.with_kind("unconfirmed") for entry in self.after.of_kind("data") if entry not in self.before
            and (entry.workload in launched if entry.site else (entry.workload, entry.host) in self.pending)}

    def with_serial(self, record: Record, step: int) -> Record:
        if self.copies and write_record(record) == write_record(latest_of(self.copies)):
            return record
        return record._replace(serial=min(record.serial + step, MAX_SERIAL))

    def distribute(self, record: Record, progress: "Progress") -> dict[str, str]:
        text = base64.b64encode(write_record(record).encode()).decode()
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
