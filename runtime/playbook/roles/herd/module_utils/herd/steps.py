"""The steps of a run, and the plays of site.yml in which they are taken."""
import dataclasses

from .cluster import Resource
from .reports import HEALTHY, Report


@dataclasses.dataclass
class Step:
    """The update of the setup, a service or the agent of a host, or a call of a launcher there."""

    resource: Resource
    host: str
    report: Report
    is_healthy: bool
    is_verified: bool = True  # an earlier run has not made it fail a check
    reasons: list = ()
    restarts: list = ()  # the apps whose secrets change on an agent
    predecessors: list = dataclasses.field(default_factory=list)  # see removals.py

    @property
    def name(self):
        return self.resource.name

    @property
    def stops_container(self):
        is_replaced = self.report["unfinished"] or self.report.action in ("replace", "restart")
        return self.resource.kind == "service" and bool(self.report["running"] and is_replaced)


def find_steps(run):
    """Returns the steps in the order of the resources. Among the hosts of one, the sick are first, and leaders last."""
    steps = []
    for resource in run.cluster.of_kind("setup", "service", "agent", "launcher"):
        candidates = [describe_step(run, resource, host) for host in resource.selected_hosts]
        needed = [step for step in candidates if step.reasons]
        steps += sorted(needed, key=lambda step: (step.is_healthy, step.is_verified, bool(step.report["leader"])))
    return steps + [login for step in steps if (login := find_login(step))]


def find_login(step):
    """Returns the step that gives a running proxy its new password for Marathon before its update, or None."""
    proxy = step.resource
    if not (proxy.marathon_login in step.report["changed_secrets"] and step.is_healthy):
        return None
    login = Resource("login", proxy.name, proxy.hosts, files=[], secrets=[], command=[proxy.marathon_login])
    return Step(login, step.host, Report(), is_healthy=True, reasons=["take the new password of Marathon"])


def describe_step(run, resource, host):
    """Returns a step, which has no reasons if there is nothing to do."""
    # A resource has no report before Docker is installed, or before its first launch.
    report = run.find_report(host, resource.kind, resource.name) or Report(action="add", needs_image=True)
    has_health = resource.kind != "service" or bool(resource.job) or report["health"] in HEALTHY
    step = Step(resource, host, report, is_healthy=has_health and not report["unfinished"] and not report["error"])
    step.is_verified = resource.kind != "service" or resource.name not in run.find_report(host, "files")["unverified"]

    if report.action != "keep":
        step.reasons = [report.action, *report["changes"]]
    elif report["error"]:
        step.reasons = [report["error"]]
    elif report["unfinished"]:
        step.reasons = ["finish the last update"]
    elif not step.is_healthy:
        step.reasons = ["wait until healthy"]
    elif not step.is_verified:
        step.reasons = ["repeat the checks that have failed"]
    elif report["restarts"]:
        step.reasons = ["install new secrets"]

    if resource.kind == "launcher":
        # Marathon cannot detect that an agent has new secrets for an app.
        changed = {app for _, agent in run.all_reports("agent") for app in agent["restarts"]}
        step.restarts = [app for app in resource.workloads if app in changed]
        step.reasons = [*step.reasons, *describe_workloads(run, resource, host)]
        step.reasons += [f"restart {app} with its new secrets" for app in step.restarts]
    return step


def describe_workloads(run, launcher, host):
    for report in run.reports_of(host, "app", "job"):
        if report["scheduler"] != launcher.name or report["resource"] not in launcher.workloads:
            continue
        if report.action in ("add", "update"):
            yield f"{report.action} {report['resource']}"
        elif report["kind"] == "app" and report["health"] != "healthy":
            yield f"wait for {report['resource']}"


def group_of(step):
    """Returns the inventory group of the play that takes a step, or None. playbook.cpp in herdc names them."""
    resource = step.resource
    if resource.kind == "setup":
        return None
    if resource.kind != "service":
        play = {"agent": "provision", "launcher": "launch", "login": "login"}[resource.kind]
    elif resource.ensemble and not step.report["running"] and not step.report["broken"]:
        play = "start"  # none is healthy without a quorum, so they start together
    elif resource.proxy and step.is_healthy:
        play = "reload"  # last, so that its new routes find healthy servers
    else:
        play = "update"
    return f"herd_{resource.name.replace('-', '_')}__{play}"


def checked_members(run, step):
    """Returns the other hosts on which a service must be healthy before this step stops it: the built-in gate."""
    is_skipped = f"--skip-gate={step.name}" in run.options_of(step.resource, step.host)
    is_repair = step.report["health"] not in (*HEALTHY, "starting")
    if step.resource.gate and step.stops_container and not is_repair and not is_skipped:
        return [host for host in step.resource.hosts if host != step.host]
    return []


def lacks_quorum(run, step):
    """Returns whether an ensemble still has no quorum once its members up to this one have been repaired."""
    reports = {host: run.find_report(host, "service", step.name) for host in step.resource.hosts}
    down = [host for host, report in reports.items() if report["image"] and report["health"] not in HEALTHY]
    if not step.resource.ensemble or step.host not in down:
        return False
    still_down = down[down.index(step.host) + 1:]
    return 2 * len(still_down) >= len(reports)


def routes_by_proxy_host(run, service):
    """Returns the prefixes "PROXY/BACKEND/" of a service's servers, for each connected host of a proxy."""
    prefixes = {}
    for route in run.cluster.of_kind("route"):
        if route.name == service:
            for host in run.connected(run.cluster.services[route.prefix.split("/")[0]].hosts):
                prefixes.setdefault(host, []).append(route.prefix)
    return prefixes


def describe_pools(run):
    return [{"name": pool.name, "hosts": pool.selected_hosts, "inventory_group": pool.inventory_group}
            for pool in run.cluster.of_kind("agent") if pool.selected_hosts]


def plan_step(run, step):
    """Returns the argument `step` of the operations `permit`, `update` and `resume` in host.py."""
    resource = step.resource
    is_service = resource.kind == "service"
    routes = routes_by_proxy_host(run, step.name) if is_service else {}
    drained = routes if step.stops_container else {}
    members = checked_members(run, step)
    remote_predecessors = [copy.host for copy in step.predecessors if copy.host != step.host]
    checks_routes = bool(routes) and step.is_healthy

    if is_service:
        arguments = ["--require-peers"] if resource.ensemble else []
        arguments += ["--lacks-quorum"] if lacks_quorum(run, step) else []
        arguments += [f"--allow-data-change={volume}" for volume in step.report["abandons"]]  # the ledger has agreed
        arguments += run.options_of(resource, step.host)
    elif resource.kind == "login":
        arguments = resource.command
    else:
        arguments = run.command_of(resource, step.host) + [f"--restart={app}" for app in step.restarts]
    return {
        "kind": resource.kind,
        "name": step.name,
        "host": step.host,
        "arguments": arguments,
        "workloads": resource.workloads if resource.kind == "launcher" else [step.name],
        "was_running": bool(step.report["running"]),
        "was_healthy": step.is_healthy,
        "is_proxy": resource.proxy,
        "watch_seconds": int(resource.watch_seconds),
        "pools": describe_pools(run) if resource.kind == "launcher" else [],
        "members": members,
        "peers": resource.selected_hosts,
        "drained": drained,
        "routes": routes if checks_routes else {},
        "predecessors": [{"name": copy.name, "host": copy.host, "was_running": copy.is_running}
                         for copy in step.predecessors],
        "asked_hosts": unique([*members, *drained, *remote_predecessors]),
        "resuming_hosts": unique([*drained, *(routes if checks_routes else []), *remote_predecessors]),
    }


def unique(words):
    return list(dict.fromkeys(words))
