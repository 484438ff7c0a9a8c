"""The changes that the playbook refuses. Each function yields lines for the user; ledger_guards.py protects data."""
from .earlier_commit import Overlap, handover, lost_route
from .outdated_code import find_outdated_code
from .overrides import explain_script_options
from .steps import checked_members

# The kinds of reports that the playbook understands, each with its actions other than `keep`. All others are refused.
SUPPORTED = {
    "host": ["take over"],
    "files": ["update"],
    "setup": ["update"],
    "service": ["add", "update", "update in place", "reload", "restart", "replace", "run"],
    "agent": ["provision"],
    "app": ["add", "update", "remove"],
    "job": ["add", "update", "remove"],
    **dict.fromkeys(["adopted", "check", "container", "launcher", "members", "mount", "os", "route_table", "routes",
                     "tunnel", "volume"], []),
}


def find_invalid_inputs(run):
    """Yields what is wrong before any host is contacted."""
    cluster, settings = run.cluster, run.settings
    pairs = zip(settings.inventory_hosts, settings.inventory_deployments)
    foreign = [host for host, deployment in pairs if deployment != cluster.name]
    if foreign:
        examples = ", ".join(foreign[:5])
        yield f"The group herd_hosts has hosts that are not in the inventory of {cluster.name}: {examples}."
        yield "Pass only that generated inventory, and add no host to a group whose name starts with herd_."
        return
    # Each task that is delegated to another host would run on this one.
    if settings.forces_local_connection and len(cluster.group_of) > 1:
        yield ("ansible-pull and --connection=local cannot deploy a cluster of several hosts, because an update locks, "
               "checks and drains the others. Run ansible-playbook on one machine that reaches all hosts with SSH.")

    missing = {}  # the first host that lacks each secret
    for host, given in zip(run.selected, settings.given_secrets):
        for name in sorted(set(run.secrets_of(host)) - {*run.stored_secrets, *given}):
            missing.setdefault(name, host)
    for name, host in missing.items():
        yield f"herd_secrets has no string for the secret {name} on {host}."
    if settings.keeps_remote_files and any(map(run.secrets_of, run.selected)):
        yield "ANSIBLE_KEEP_REMOTE_FILES would leave the secrets on the host's disk."

    deployed = [service.name for service in cluster.services.values() if service.selected_hosts]
    for job in cluster.services.values():
        if any(name in deployed for name in job.before) and job.hosts[0] not in run.selected:
            yield f"The job {job.name} must succeed first, but --limit excludes its host {job.hosts[0]}."
    unbuilt = [resource for resource in cluster.resources if resource.missing_builds and resource.selected_hosts]
    for resource in unbuilt:
        images = ", ".join(resource.missing_builds)
        yield f"{resource.name} would run a mutable tag, because herd.lock lacks the build or the digest of {images}."
    if unbuilt:
        yield "Run `herdc build --images`, or `herdc deploy` if the project signs its builds."
    yield from find_outdated_code(run)


def find_unsafe_changes(run):
    yield from find_unknown_tags(run)
    yield from find_errors(run)
    yield from find_outdated_secrets(run)
    yield from find_missing_members(run)
    if run.excluded and any(changes_tunnel(run, host) for host in run.tunnel_hosts):
        yield ("This run changes the encryption, which would cut off the hosts that --limit excludes. "
               "Only `herdc deploy` can add a host while another is down.")
    planned = list(find_planned_changes(run))
    yield from planned
    if planned:
        yield "`herdc deploy` can apply this commit as it is."


def find_unknown_tags(run):
    known = {tag for resource in run.cluster.resources for tag in resource.tags}
    known |= {f"herd-{name}" for host in run.examined for name in run.containers_on(host)}
    for tag in run.settings.tags:
        if tag.startswith("herd-") and tag not in known:
            yield f"The tag {tag} names no service, job, agent pool or scheduler; `--list-tags` shows them."


def find_errors(run):
    """A scheduler or an ensemble that cannot be examined is no blocker, because this run may start or repair it."""
    for host, report in run.all_reports():
        is_blocker = report["kind"] in ("setup", "service", "agent", "app", "job") or host not in run.cluster.machines
        if report["error"] and is_blocker and report["resource"] not in run.cluster.unpinned:
            yield f"{host}: {report['resource'] or report['kind']}: {report['error']}"
            if report["kind"] == "service":
                yield from explain_script_options(report["resource"], report["error"])


def find_outdated_secrets(run):
    """A secret must change for all of its users in one run."""
    new_digests = {name: digest for host in run.connected(run.selected)
                   for name, digest in run.examined[host].delivered_digests.items()}
    changed = {name for _, report in run.all_reports("app", "job") for name in report["changed_secrets"]}
    for host, examination in run.examined.items():
        for name, secret, digest in examination.installed_digests:
            service = run.cluster.services.get(name)
            if service and new_digests.get(secret, digest) != digest:
                changed.add(secret)
                if host not in service.selected_hosts:
                    yield (f"The secret {secret} has changed, but {name} would keep its old value; "
                           f"{advise_selection(run, service, host)}.")

    # Mesos stores no secrets; its agents have them.
    for launcher in run.cluster.of_kind("launcher"):
        if launcher.hosts and not (launcher.unpinned or launcher.runs_on_mesos or launcher.selected_hosts):
            for secret in sorted(changed.intersection(launcher.secrets)):
                yield (f"The secret {secret} has changed, but the apps and jobs on {launcher.name} would keep its old "
                       f"value; {advise_selection(run, launcher, launcher.hosts[0])}.")


def advise_selection(run, resource, host):
    return f"add {host} to --limit" if run.is_selected(resource) else f"add {resource.tags[0]} to --tags"


def find_missing_members(run):
    for step in run.steps:
        for host in checked_members(run, step):
            if host not in run.examined:
                yield (f"{step.name} cannot be replaced while its member on {host} is not healthy; to deploy the rest, "
                       f"pass `--skip-tags {step.resource.tags[0]}`.")


def changes_tunnel(run, host):
    wanted, report = run.cluster.facts.get("encryption"), run.find_report(host, "tunnel")
    if not wanted:
        return bool(report)
    return (report["stage"] != "enforced" or not report["key"] or report["port"] != wanted["port"]
            or int(report["generation"] or 0) < int(wanted["generation"]))


def find_planned_changes(run):
    """Yields the changes that need several steps in a certain order, which only herdc's planner can find."""
    updated = [report["resource"] for _, report in run.all_reports("service", "app")
               if report.action in ("update", "reload", "restart", "replace")]
    for host, report in run.all_reports():
        kind, subject = report["kind"], f"{report['resource'] or report['kind']} on {host}"
        if report["needs_planner"]:
            yield f"{subject}: {report['needs_planner']}."
        elif kind not in SUPPORTED or report.action not in ["keep", *SUPPORTED[kind]]:
            yield f"{subject}: the playbook does not support `{kind}: {report.action}`."

        # removals.py stops an undeclared service whose port or volume passes on.
        for giver, resource in (blocker.split(" ", 1) for blocker in report["blockers"]):
            if giver in [one.name for one in run.declared_on(host, "service")]:
                yield Overlap(f"{subject}: it takes {resource} from {giver}; to split this change, first make {giver} "
                              "give that up.", handover((giver, host), (report["resource"], host), resource))
        for name in report["losers"]:
            if name in updated:
                yield Overlap(f"{subject}: {name} is updated while it loses a route; to split this change, first "
                              f"change the routes, and then {name}.", lost_route(report["resource"], name))
        if report["gainers"] and any(step.host == host and step.name == report["resource"] for step in run.steps):
            for gainer in filter(None, map(run.cluster.services.get, report["gainers"])):
                if not gainer.unpinned and set(gainer.hosts) - {*gainer.selected_hosts, *run.unreachable}:
                    yield f"{subject}: {gainer.name} gains a route, but --limit or --tags excludes some of its hosts."
        if report["state"] == "restored":
            for peer in run.connected(report["peers"]):
                yield f"{subject}: it was restored while {peer} was lost, whose containers still use the outdated copy."

    drained = [host for host, files in run.all_reports("files") if files["is_drained"]]
    for step in run.steps:
        if drained and step.resource.proxy and not run.has_container(step.host, step.name):
            yield f"{step.name} on {step.host}: the new proxy would send requests to the drained host {drained[0]}."
