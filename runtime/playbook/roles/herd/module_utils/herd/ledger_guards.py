"""Refuses each conflict of the ledger, and protects the data that no record knows, like ledger_guards.cpp in herdc."""
from collections.abc import Iterator

from .cluster import Refusal
from .ledger import Comparison, Conflict, Entry, Ledger
from .local_backups import guard_local_backups
from .record import JsonRecord, LaterVersion
from .record_store import RecordStore
from .reports import printable
from .run import Run


def check_ledger(run: Run) -> list[str]:
    """Sets `run.recorded`, adds the notes, and returns the refusals. Raises them for an unreadable record."""
    store = RecordStore(run)
    if refusals := check_unreadable(run, store):
        raise Refusal(*refusals)
    run.recorded = sorted(store.before)
    run.possible = sorted(store.possible.entries)
    notes = [f"{host}: it has left the source; unless you trust it, rotate the secrets that it had: "
             + ", ".join(sorted(names))
             for host, names in store.secrets.items() if names and host not in run.cluster.machines]
    run.notes += sorted(notes)
    guards = Guards(run, store)
    refusals = sorted({*guards.refuse_conflicts(), *guards.guard_blank_hosts(), *guards.guard_unexamined_hosts(),
                       *guards.guard_reported_data()})
    # The first advice for a conflict is a move, which would take the backups along.
    return refusals or sorted(guard_local_backups(run, guards.starting, guards.new_previous))


def check_unreadable(run: Run, store: RecordStore) -> list[str]:
    """Returns the refusals. An excluded host causes only a warning if another one has a readable record."""
    refusals = []
    for host, error in sorted(store.unreadable.items()):
        if isinstance(error, LaterVersion):
            problem, advice = "is from a later herdc", "Generate the playbook with that version, or with a newer one."
        elif isinstance(error, JsonRecord):
            problem, advice = "is from an earlier herdc", "Run `herdc deploy` once, which migrates it."
        else:
            problem = "is damaged"
            advice = (f"Set it aside with `sudo mv /var/lib/herd/owners/{run.cluster.name}/record ~/damaged-record` on "
                      "that host, and run the playbook again. If no other host has a copy, first make sure that the "
                      "source has moved no data since the last deployment.")
        if store.copies and host not in run.selected:
            run.notes.append(f"warning: {host}: the record of the last deployment {problem}, so it is ignored")
        else:
            refusals.append(f"{host}: the record of the last deployment {problem}. {advice}")
    return refusals


def describe_loss(workload: str, volume: str, place: str, advice: str) -> str:
    return f"{workload} would run without the data of the volume {volume}, which {place}. {advice}"


def advise_option(volume: str) -> str:
    return f"To go on without it, pass `--allow-data-change={volume}`."  # overrides.py turns that into the variable


class Guards:
    def __init__(self, run: Run, store: RecordStore) -> None:
        self.run, self.store, self.after = run, store, store.after
        self.changeable = run.settings.allow_data_change
        recorded = Ledger(store.before)
        self.known = recorded.workloads
        self.new_previous = {key: line for key, line in self.after.previous.items() if key not in recorded.previous}
        self.mounts = {(host, report["resource"]): (printable(report["target"]), printable(report["storage"]))
                       for host, report in run.all_reports("mount")}
        self.containers = [(printable(report["service"] or report["resource"]), host, report["volumes"])
                           for host, report in run.all_reports("container", "service")
                           if report["service" if report["kind"] == "container" else "image"]]
        self.running = {(service, host) for service, host, _ in self.containers}
        self.starting = store.pending - self.running
        # The services that this run starts on a host where they are not running.
        self.stopped = {step.name for step in run.steps
                        if step.resource.kind == "service" and not step.resource.job and not step.report["running"]}
        self.blank = {(service, host) for service, host in self.starting if self.is_blank(service, host)}
        self.unrecorded = set(self.list_unrecorded_data(recorded))
        # A blank host has no copy that could make up for one that leaves. Its data is lost, unless it turns up on
        # another host.
        turned_up = {(entry.workload, entry.name) for entry in self.unrecorded if entry.is_data}
        self.before = self.unrecorded | {
            entry for entry in store.before if (entry.workload, entry.host) not in self.blank
            or not (entry.kind == "host" or (entry.is_data and (entry.workload, entry.name) in turned_up))}
        self.comparison = Comparison(run.cluster.tree, self.before, self.after, self.changeable)

    def is_blank(self, service: str, host: str) -> bool:
        """Tests whether a host without a container of a service was reinstalled, or is another machine now."""
        declared = self.run.cluster.services.get(service)
        is_taken_over = self.run.find_report(host, "host").action == "take over"
        return host not in self.store.copies or bool(is_taken_over and declared and not declared.job)

    def list_unrecorded_data(self, recorded: Ledger) -> Iterator[Entry]:
        """Yields that of the containers whose services the record does not have on that host.

        That happens after a run of their scripts by hand, or a swap of two addresses.
        """
        known = recorded.placements | self.store.possible.placements
        strangers = [one for one in self.containers if one[2] and one[:2] not in known]
        if strangers:  # a host may have been renamed
            renames = Comparison(self.run.cluster.tree, recorded.entries, self.after)
            known |= {(entry.workload, renames.follow(entry).host) for entry in recorded.of_kind("host")}
        for service, host, volumes in strangers:
            for volume in [] if (service, host) in known else map(printable, volumes):
                yield Entry(service, "host", host=host)
                if (service, host) not in self.after.placements:  # otherwise, its script compares the mounts
                    target, storage = self.mounts.get((host, volume), (volume, volume))
                    data = self.with_declared_owner(Entry(service, "data", target, host, storage, volume))
                    # The records of an earlier herdc have no other trace of the containers that were not pruned.
                    if ("leave", data.location) not in recorded.previous or data.workload in self.stopped:
                        yield data

    def with_declared_owner(self, data: Entry) -> Entry:
        """Gives data to the deployed service that starts with its volume, if only the scripts have known its name."""
        if data.workload not in self.known and data.workload not in self.after.workloads:
            for mount in self.after.of_kind("data"):
                if mount.name == data.name and mount.workload in self.known and mount.workload in self.stopped:
                    return data._replace(workload=mount.workload, subject=mount.subject)
        return data

    # --- Conflicts ---

    def refuse_conflicts(self) -> Iterator[str]:
        for conflict in self.comparison.conflicts:
            lost, name, actual = conflict.lost, conflict.expected.workload, conflict.actual
            if actual and lost.kind == "members":
                yield f"The members of {name} change from {lost.value} to {actual.value}. That needs `herdc deploy`."
            elif actual and lost.kind == "fixed":
                yield (f"{lost.subject} of {name}{lost.host and ' on '}{lost.host} changes from {lost.value} to "
                       f"{actual.value}, but its data depends on the old value. Undo the change, or see "
                       f"`herdc explain {lost.name}`.")
            elif self.loses_data(conflict):
                place = f"the {lost.site}" if lost.site else lost.host
                yield describe_loss(name, lost.name, f"is in {lost.value} on {place}", self.advise(conflict))

    def loses_data(self, conflict: Conflict) -> bool:
        """Each run of a job starts from scratch, so only its scheduler matters."""
        lost, expected, actual, _ = conflict
        stays_on_scheduler = actual is not None and lost.is_on_scheduler and lost.site == actual.site
        return lost.is_data and not (stays_on_scheduler and self.after.workloads[expected.workload].subject == "job")

    def lacks_container(self, data: Entry) -> bool:
        is_mounted = any(host == data.host and storage == data.value for (host, _), (_, storage) in self.mounts.items())
        return data.host in self.store.copies and not is_mounted and (data.workload, data.host) not in self.running

    def advise(self, conflict: Conflict) -> str:
        lost, expected, actual, option = conflict
        for action in "move", "restore":
            if (action, lost.location) in self.new_previous:
                return f"The source declares a {action}, which needs `herdc deploy`."
        advice = ""
        if any(location == lost.location for _, location in self.after.previous):
            advice = ("The `previous` line for it is from an earlier change; delete it, and deploy that before this "
                      "change. ")
        locations = {one.lost.location for one in self.comparison.conflicts
                     if one.lost.is_data and one.lost.name == lost.name}
        at = ", ".join(f'"{location}"' for location in sorted(locations))

        def add_block(action: str) -> str:
            volume = f"the volume {actual.name}" if actual else "any volume"
            return f'add `previous {{ at = [{at}], data = "{action}" }}` to {volume}'

        is_between_hosts = actual and not actual.site and not lost.site and lost.host in self.run.cluster.machines
        if actual and lost in self.unrecorded and actual in self.before:
            if expected.workload in self.stopped:  # otherwise, nothing suggests that this copy is the newer one
                advice += (f"It was started there without a deployment, so that data may be the newest. To keep it, "
                           f"let {expected.workload} run on {lost.host} with its data in {lost.value}, and add "
                           f'`previous {{ at = ["{actual.location}"], data = "leave" }}` to the volume {actual.name}. ')
        elif is_between_hosts and lost.kind == "data" and expected.workload not in self.after.survivors:
            first = (f"first deploy {expected.workload} to {lost.host} with that data again, because a move needs its "
                     "container. Then repeat this change, " if self.lacks_container(lost) else "")
            advice += f"To take it along, {first}{add_block('move')}, and run `herdc deploy`. "
        return (f"{advice}If you copy it yourself, or it is not needed, {add_block('leave')}. "
                f"Without an edit of the source, pass `--allow-data-change={option}`.")

    # --- Data that the records do not cover ---

    def guard_blank_hosts(self) -> Iterator[str]:
        copied = {service for service, _ in self.running & self.after.placements if service in self.after.survivors}
        for old in self.before:
            service, _, _, host, *_ = self.comparison.follow(old)
            if not old.is_data or old.site or (service, host) not in self.blank:
                continue
            is_excused = old.name in self.changeable or ("leave", old.location) in self.new_previous
            if service in self.after.keeping_data and service not in copied and not is_excused:
                yield describe_loss(service, old.name, f"was on an earlier installation of {host}",
                                    f"Restore it with `herdc deploy --restore {old.name}`. {advise_option(old.name)}")

    def is_left_on(self, host: str, volume: str) -> bool:
        """Tests whether a new `previous` line leaves a volume on a host behind, for data whose storage is not known."""
        return any(line.host == host and line.workload == volume and ("leave", line.location) in self.new_previous
                   for line in self.after.previous.values())

    def guard_unexamined_hosts(self) -> Iterator[str]:
        """The data of a service that no record knows may be on each host that could not be asked."""
        run, retired = self.run, self.run.cluster.retired
        unexamined = [host for host in run.unreachable if host not in retired]
        if not self.store.copies:
            unexamined += [host for host in retired if host not in run.examined and host not in run.blank]
        for service, _, _, own_host, _, volume, _ in self.after.of_kind("data"):
            if service in self.known or volume in self.changeable or (service, own_host) not in self.starting:
                continue
            for host in unexamined if service in self.after.keeping_data else []:
                if (service, host) not in self.after.placements and not self.is_left_on(host, volume):
                    yield describe_loss(service, volume, f"may be on the unexamined host {host}",
                                        "Run `herdc deploy`, which can look for it or restore it. "
                                        + advise_option(volume))

    def guard_reported_data(self) -> Iterator[str]:
        """The scripts of services and the launchers compare what really runs with the source."""
        refused = {(one.lost.host, one.lost.name) for one in self.comparison.conflicts if self.loses_data(one)}
        added = {report["resource"] for _, report in self.run.all_reports("app") if report.action == "add"}
        for host, report in self.run.all_reports():
            name = report["resource"]
            for volume in report["abandons"]:
                mount = self.mounts.get((host, volume))
                is_left = (("leave", f"{host}:{mount[1]}") in self.new_previous if mount
                           else self.is_left_on(host, volume))
                if (host, volume) not in refused and volume not in self.changeable and not is_left:
                    yield describe_loss(name, volume, f"is at another path on {host}",
                                        f"Take it along with `herdc deploy --move {volume}`. {advise_option(volume)}")
            for volume in report["needed_volumes"]:
                if name in added and name not in self.known:
                    yield describe_loss(name, volume, f"is on {report['scheduler']}",
                                        f"Copy it yourself, and then pass `--allow-data-change={volume}`.")
