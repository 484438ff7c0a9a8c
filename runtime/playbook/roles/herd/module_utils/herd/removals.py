"""The services, jobs and apps of this deployment that the commit no longer has where they run."""
import dataclasses

from .cluster import Resource
from .earlier_commit import Overlap, handover


@dataclasses.dataclass
class Copy:
    """An undeclared service or job on a host, or an undeclared app or job on the scheduler of `launcher`."""

    name: str
    host: str
    is_running: bool = True
    has_data: bool = False  # a removal would delete data, or leave it in an anonymous volume
    launcher: Resource = None
    id: str = ""  # of an app
    is_omitted: bool = False  # `run.omissions` says why it stays

    @property
    def tags(self):
        return self.launcher.tags if self.launcher else [f"herd-{self.name}"]

    def __str__(self):
        return f"{self.name} on {self.launcher.name if self.launcher else self.host}"


def plan_removals(run):
    """Sets `run.copies`, `run.removals` and the steps' `predecessors`. Adds the omissions, and returns the refusals."""
    refusals = []
    run.copies = list(find_copies(run))
    for copy in run.copies:
        for step in find_successors(run, copy):
            obstacle = obstacle_to_stop(run, copy)
            if obstacle is None:
                step.predecessors.append(copy)
            else:  # a stopped container would start again with its host
                taken = find_taken_resource(copy, step)
                refusals.append(Overlap(f"{copy} must stop before {step.name} starts on {step.host}, but {obstacle}.",
                                        handover((copy.name, copy.host), (step.name, step.host), taken)))
                is_single = copy.name in workloads_in(run.recorded)[1]
                if taken.startswith("port ") and proxies_with_route(run, copy.name) and not is_single:
                    refusals.append(f"If {step.name} gets another `host_port`, both can run until the routes have "
                                    "moved, and no request fails.")

        if copy.host not in run.selected or not run.has_tag(copy.tags):
            run.notes.append(f"{copy} is no longer declared; a run without --limit and --tags removes it.")
            continue
        obstacle = obstacle_to_removal(run, copy)
        copy.is_omitted = obstacle is not None or copy.has_data
        if obstacle is not None:
            run.omissions.append(f"{copy} is no longer declared, but was not removed: {obstacle}.")
            continue
        if copy.has_data:
            run.omissions.append(describe_kept_data(run, copy))
        if not (copy.has_data and copy.launcher):
            run.removals.append(copy)
    return refusals


# --- Finding them ---

def find_copies(run):
    for host in run.cluster.machines:
        declared = [service.name for service in run.declared_on(host, "service")]
        for name, containers in run.containers_on(host).items():
            if name not in declared:
                # An anonymous volume has no name, so the report has its path in the container.
                has_data = any(volume.startswith("/") for report in containers for volume in report["volumes"])
                yield Copy(name, host, any(report["running"] for report in containers), has_data)
        if knows_containers(run, host) or host in run.blank or host in run.cluster.retired:
            continue
        recorded = {entry.workload for entry in (*run.recorded, *run.possible)
                    if entry.kind == "host" and entry.host == host}
        yield from (Copy(name, host) for name in sorted(recorded.difference(declared)))

    for launcher in run.cluster.of_kind("launcher"):
        for host in launcher.selected_hosts:
            for report in run.reports_of(host, "app", "job"):
                if report["scheduler"] == launcher.name and report.action == "remove":
                    yield Copy(report["resource"], host, has_data=bool(report["has_data"]), launcher=launcher,
                               id=report["id"])


def knows_containers(run, host):
    return host in run.examined and not any(report["error"] for report in run.reports_of(host, "container"))


def workloads_in(ledger):
    """Returns the image of each workload, and the names of those with `replication = "single"`."""
    rows = [columns for columns in ledger if columns[1] == "workload"]
    return {columns[0]: columns[4] for columns in rows}, {columns[0] for columns in rows if columns[5] == "single"}


def find_heirs(run, copy):
    """Returns the workloads that take over the work of a copy: one with its name, or else new ones with its image."""
    images, _ = workloads_in(run.cluster.ledger.of_kind("workload"))
    deployed, _ = workloads_in(run.recorded)
    former_images, _ = workloads_in([*run.recorded, *run.possible])
    if copy.name in images:
        return [copy.name]
    return [name for name in images if name not in deployed and images[name] == former_images.get(copy.name)]


def find_taken_resource(copy, step):
    """Returns what the step needs of the copy, such as "port 80/tcp", or "". A volume comes before a port."""
    blockers = step.report["blockers"] if step.host == copy.host else []
    return max((one.split(" ", 1)[1] for one in blockers if one.startswith(f"{copy.name} ")), default="")


def find_successors(run, copy):
    """Returns the steps that must not run beside a copy. leftovers.cpp in herdc is the twin of this rule."""
    if copy.launcher:
        return []
    images, singles = workloads_in(run.cluster.ledger.of_kind("workload"))
    _, former_singles = workloads_in([*run.recorded, *run.possible])
    if copy.name in images:
        rivals = singles & {copy.name}
    elif copy.name in former_singles:  # if its image has changed with its name, it may have become any of them
        heir_images = {images[name] for name in singles.intersection(find_heirs(run, copy))}
        rivals = {name for name in singles if images[name] in heir_images} or singles
    else:
        rivals = set()

    def is_successor(step):
        return find_taken_resource(copy, step) or (step.name in rivals and not step.report["running"])

    services = [step for step in run.steps if step.resource.kind == "service" and not step.resource.job]
    return list(filter(is_successor, services))


# --- Obstacles. Each function returns the end of a sentence with advice, or None. ---

def obstacle_on_host(run, copy):
    if copy.launcher:
        return None  # its scheduler has answered
    if copy.host in run.unreachable:
        return f"{copy.host} does not answer; if it is dead, list it in `retired`"
    if copy.host in run.examined and not knows_containers(run, copy.host):
        return f"Docker does not answer on {copy.host}; repair it, or list the host in `retired`"
    return None


def obstacle_to_stop(run, copy):
    if obstacle := obstacle_on_host(run, copy):
        return obstacle
    if copy.host not in run.selected:
        return f"--limit excludes {copy.host}; add that host"
    if not run.has_tag(copy.tags):
        return f"--tags excludes it; add {copy.tags[0]}"
    if copy.is_running and proxies_with_route(run, copy.name):
        return (f"it has a route. Run `herdc deploy --prune`, or accept failed requests and first run "
                f"`docker stop {copy.name}` on {copy.host}")
    return obstacle_in_history(run)


def obstacle_to_removal(run, copy):
    return (obstacle_on_host(run, copy) or obstacle_in_history(run) or obstacle_in_heirs(run, copy) or
            obstacle_in_proxies(run, copy))


def obstacle_in_history(run):
    if run.may_remove:
        return None
    return ("this checkout may be outdated, because it could not be compared with the deployed commit. Run the "
            "playbook in a git checkout, or set `check_ancestry = false` in the source")


def obstacle_in_heirs(run, copy):
    for heir in find_heirs(run, copy):
        if heir in run.cluster.unpinned:
            return f"{heir} is skipped for a missing pin; run `herdc lock`"
        if not is_in_place(run, heir):
            return f"this run does not deploy {heir} on all of its hosts; run the playbook without --limit and --tags"
    return None


def is_in_place(run, name):
    """Tests whether a workload is on all of its hosts, or on its scheduler, once this run has succeeded."""
    service = run.cluster.services.get(name)
    if service is None:
        launchers = [launcher for launcher in run.cluster.of_kind("launcher") if name in launcher.workloads]
        return all(launcher.selected_hosts for launcher in launchers)
    recorded_hosts = [columns[3] for columns in run.recorded if columns[:2] == [name, "host"]]
    return all(host in service.selected_hosts or run.has_container(host, name) or host in recorded_hosts
               for host in service.hosts)


def proxies_with_route(run, name):
    """Returns the host and the report of each proxy that has a route to a service or an app."""
    return [(host, table) for host, table in run.all_reports("route_table")
            if any(name in route.split(" ")[2:] for route in table["routes"])]


def obstacle_in_proxies(run, copy):
    for host, table in proxies_with_route(run, copy.name):
        proxy = run.cluster.services.get(table["resource"])
        is_outdated = table["changes"] or copy.name in table["losers"]
        if is_outdated and proxy and host in proxy.hosts and host not in proxy.selected_hosts:
            return f"{proxy.name} on {host} still sends requests to it; run the playbook without --limit and --tags"
    return None


def describe_kept_data(run, copy):
    if copy.launcher:
        command = f"{copy.launcher.command[0]} --remove={copy.id} --destroy={copy.id}"
        return (f"{copy} is no longer declared, but was not removed, because that would delete its persistent volumes. "
                f"Once you no longer need them, run `{command}`.")
    group = run.cluster.group_of.get(copy.host)
    script = f"/var/lib/herd/tree/{run.cluster.name}/core/{f'{group}-up.sh' if group else 'herd.retire.sh'}"
    return (f"{copy} is no longer declared, but is only stopped, because it has data in an anonymous volume. Save that "
            f"with `docker cp`, and then run `{script} --remove {copy.name}` on {copy.host}.")
