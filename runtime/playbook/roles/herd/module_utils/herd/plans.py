"""The plan of each host: the data that the tasks of the role and the operations in host.py need."""
import collections
import datetime
import getpass
import json
import platform
import re
import shlex

from .record import was_deployed_to
from .record_store import RecordStore
from .refusals import changes_tunnel
from .steps import plan_step

ENCRYPT = ["set_peers", "await_handshakes", "route_peers", "drop_cleartext"]
DECRYPT = ["accept_cleartext", "unroute_peers", "delete_tunnel"]
LAUNCHER_SCRIPT = "ansible/roles/herd/files/launcher.sh"


def assign(run, operation, hosts):
    """Makes each host call an operation on itself. The first selected one calls it on the excluded hosts."""
    for host in run.selected:
        run.plans[host]["calls"][operation] = [host] if host in hosts else []
    run.plans[run.selected[0]]["calls"][operation] += [host for host in hosts if host not in run.selected]


# --- Before the hosts are contacted ---

def plan_arrival(run, directory):
    cluster = run.cluster
    # Every deployment locks the first machine. The others have the record, or may run an undeclared service.
    needed = [*cluster.machines[:1], *cluster.record_keepers, *cluster.retired]
    hosts = list(dict.fromkeys([*run.selected, *needed]))
    script = directory / "arrive.sh"
    if cluster.machines:
        _, runtime = cluster.pack(["machines/deploy.sh", "runtime"])
        call = f"arrive \"$@\" <<'END_OF_ARCHIVE'\n{runtime}END_OF_ARCHIVE\n"
        script.write_bytes(cluster.read("ansible/roles/herd/files/arrive.sh") + call.encode())

    releases = {}  # the hosts of an agent pool share one
    for host in hosts:
        plan = run.plans[host] = describe_host(run, host)
        roots = (plan["script"], *(path for resource in run.declared_on(host) for path in resource.files))
        if roots not in releases:
            releases[roots], archive = cluster.pack(roots)
            (directory / releases[roots]).write_text(archive)
        plan["release"] = releases[roots]
        plan["archive"] = str(directory / releases[roots])

        is_optional = host not in run.selected or host in cluster.retired
        flags = ["no" if run.settings.is_dry_run else "yes", "yes" if is_optional else "no"]
        plan["arrive"] = shlex.join([str(script), *flags, *plan["caller"], *plan["take_over"], *plan["claims"]])

    for operation in "check", "judge", "finish":
        assign(run, operation, [])
    assign(run, "arrive", [host for host in hosts if host in cluster.machines])


def describe_host(run, host):
    cluster = run.cluster
    is_machine = host in cluster.machines
    secrets = run.secrets_of(host)
    idle_routes = [route.name for route in cluster.of_kind("idle_route")]
    return {
        "host": host,
        "group": cluster.group_of.get(host, ""),
        "is_machine": is_machine,
        "is_dry_run": run.settings.is_dry_run,
        "directory": f"{'/run' if is_machine else '/dev/shm'}/herd-ansible.{run.token}.{host}",
        "incoming": f"/var/lib/herd/incoming.{run.token}",
        "script": "machines/deploy.sh" if is_machine else LAUNCHER_SCRIPT,
        "caller": [cluster.name, cluster.facts["identity"], host, run.token],
        "take_over": ["--take-over"] if host in run.settings.take_over else [],
        "claims": [resource.claim for resource in run.declared_on(host) if resource.claim],
        "stored_secrets": [name for name in secrets if name in run.stored_secrets],
        "given_secrets": [name for name in secrets if name not in run.stored_secrets],
        "withheld_secrets": [],
        "wait": run.settings.wait,
        "excused": [*run.excluded, *idle_routes],  # the hosts and the PROXY/BACKENDs that may be down
        "calls": {},
    }


# --- The examination ---

def probe_entry(resource, words):
    return f"{resource.kind}:{resource.name}={shlex.join(words)}"


def address_options(run):
    """Returns the options of prepare.sh with the addresses that the hosts have reported, for the isolation."""
    if "isolation" not in run.cluster.facts:
        return []
    options = []
    for host, report in run.all_reports("host"):
        valid = [address for address in report["addresses"] if re.fullmatch("[0-9a-f.:]{1,39}", str(address))]
        if host not in run.cluster.retired:
            # runtime/prepare/isolation.sh needs one more than it accepts to report an excess.
            options.append(f"--addresses={host}={','.join(valid[:257])}")
    return options


def withhold_secrets(run, records):
    """A dry run is not confirmed, and a host that the last deployment lacked may have been evicted."""
    for host in run.connected(run.cluster.machines):
        names = run.secrets_of(host)
        if names and not was_deployed_to(host, records):
            run.plans[host].update(stored_secrets=[], given_secrets=[], withheld_secrets=names)
            if not run.find_report(host, "host")["is_new"]:
                run.notes.append(f"{host} is not in the record of the last deployment, so this dry run sends it no "
                                 "secrets, and shows them as changed.")


def plan_examination(run, hosts):
    owner = {"user": getpass.getuser(), "machine": platform.node(), "pid": str(run.settings.pid),
             "since": datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%d %H:%M:%S UTC")}
    addresses = address_options(run)
    delivered = {name for host in run.selected for name in run.secrets_of(host)}
    for host in hosts:
        entries = []
        for resource in run.deployed_on(host, "setup", "service", "members", "agent", "launcher"):
            # Without the names of its apps, a launcher also lists the undeclared ones.
            options = addresses if resource.kind == "setup" else run.options_of(resource, host)
            if resource.kind == "service" and run.plans[host]["withheld_secrets"]:
                options = [*options, "--allow-init-change"]  # a placeholder differs from the installed secret
            entries.append(probe_entry(resource, [*resource.command, *options, "--dry-run"]))
        services = [service for service in run.declared_on(host, "service") if not service.unpinned]
        copies = [f"service:{one.name}:{name}" for one in services for name in one.secrets if name in delivered]
        run.plans[host]["check"] = {
            "owner": json.dumps(owner),
            "break_lock": run.settings.break_lock,
            "entries": entries,
            "keeps_record": host in run.cluster.record_keepers,
            "compared_secrets": copies if not run.is_complete else None,
        }
    assign(run, "check", hosts)
    assign(run, "finish", hosts)


# --- The rollout ---

def list_operations(run, host):
    """Returns the operations of machines/deploy.sh that a host needs besides its steps, by their description."""
    plan, files = run.plans[host], run.find_report(host, "files")
    changed = [step.name for step in run.steps if step.host == host and step.resource.kind == "service"]
    in_sync = [service.name for service in run.deployed_on(host, "service") if service.name not in changed]
    has_work = host not in run.cluster.retired or run.containers_on(host)
    operations = {}
    if run.find_report(host, "host").action == "take over":
        operations["take over the host"] = ["take_over", *plan["claims"]]
    if has_work and (files.action == "update" or set(in_sync) - set(files["linked"])):
        operations["update the generated files"] = ["deliver", plan["release"], *in_sync]
    if files["drained"]:
        operations["resume the requests to drained servers"] = ["resume", "0"]
    return operations


def list_tunnel_changes(run):
    """Returns the hosts whose tunnel differs from the source, or may lack a peer."""
    peers = set(run.cluster.facts.get("encryption", {}).get("addresses", []))

    def may_lack_peer(host):
        report = run.find_report(host, "tunnel")
        wanted = (set(report["peers"]) & peers | set(run.tunnel_hosts)) - {host}
        return set(report["peers"]) != wanted or set(report["silent"]) & set(run.tunnel_hosts)

    return [host for host in run.tunnel_hosts if changes_tunnel(run, host) or (peers and may_lack_peer(host))]


def list_agents_to_prune(run):
    """An agent keeps the secrets of an app until that app is gone, which only a complete run can know."""
    if run.omissions or not run.is_complete or not run.may_remove:
        return []
    launchers = [(launcher, host) for launcher in run.cluster.of_kind("launcher") for host in launcher.selected_hosts]
    reports = [run.find_report(host, "launcher", launcher.name) for launcher, host in launchers]
    if any(not report or report["error"] for report in reports):
        return []
    return [host for host, report in run.all_reports("agent") if report["removals"]]


def plan_rollout(run):
    records = RecordStore(run).prepare()
    encryption = run.cluster.facts.get("encryption")
    tunnel_stages = ENCRYPT if encryption else DECRYPT if list_tunnel_changes(run) else []
    removal_stages = {"remove": list(dict.fromkeys(copy.host for copy in run.removals)),
                      "prune_agent": list_agents_to_prune(run)}
    addresses = address_options(run)
    preparing, pulling, verifying = [], [], []

    for host in run.examined:
        plan = run.plans[host]
        steps = [step for step in run.steps if step.host == host]
        services = [step for step in steps if step.resource.kind == "service"]
        plan.update(
            operations=list(list_operations(run, host).values()) if host in run.selected else [],
            record=records.get(host, ""),
            changed_services=[step.name for step in services],
            proxies=[service.name for service in run.declared_on(host, "service") if service.proxy],
            setup=next(([*step.resource.command, *addresses] for step in steps if step.resource.kind == "setup"), None),
            tunnel={"addresses": encryption["addresses"], "hosts": run.tunnel_hosts} if encryption else None,
            steps=collections.defaultdict(dict),
            has_removals=bool(run.removals),
            removals=[describe_removal(run, copy) for copy in run.removals if copy.host == host],
            agent=next((run.command_of(agent, host) for agent in run.deployed_on(host, "agent")), None),
            **describe_images(run, host, services),
        )
        for step in steps:
            plan["steps"][step.resource.kind][step.name] = plan_step(run, step)
        if plan["is_machine"]:
            preparing.append(host)
        if plan["pull"]:
            pulling.append(host)
        if plan["changed_services"] or plan["proxies"]:
            verifying.append(host)

    calls = {"prepare": preparing, "pull": pulling, "load": pulling, "verify": verifying, **removal_stages,
             **dict.fromkeys(tunnel_stages, run.tunnel_hosts)}
    for operation, hosts in calls.items():
        assign(run, operation, hosts)
    for host in run.selected:
        run.plans[host].setdefault("bundles", {})
        run.plans[host]["tunnel_stages"] = tunnel_stages
        run.plans[host]["removal_stages"] = [stage for stage, hosts in removal_stages.items() if hosts]


def describe_images(run, host, steps):
    """Returns the arguments of `pull`, and the file of each image that the host may receive."""
    suffix = next((setup.bundle_suffix for setup in run.declared_on(host, "setup")), "")
    words, bundles = [], {}
    for step in steps:
        if step.report["needs_image"]:
            words += [step.name, *(f"--image={reference}" for reference in step.report["missing_images"])]
            bundles.update({image: run.cluster.find_bundle(image, suffix) for image in step.resource.images})
    return {"pull": words, "bundles": {image: file for image, file in bundles.items() if file}}


def describe_removal(run, copy):
    if copy.launcher:
        command = [*copy.launcher.command, *run.options_of(copy.launcher, copy.host), f"--remove={copy.id}"]
        return ["launch", run.plans[copy.host]["release"], copy.launcher.name, *command]
    plan = run.plans[copy.host]
    return ["stop" if copy.has_data else "remove", plan["release"], plan["group"], copy.name]


# --- The judgement ---

def find_dependents(run, names):
    """Returns the other services that depend on these, directly or not. A proxy depends on its routes' targets."""
    users = collections.defaultdict(set)
    for name, needed in run.cluster.dependencies.items():
        for other in needed:
            users[other].add(name)
    for route in run.cluster.of_kind("route"):
        users[route.name].add(route.prefix.split("/")[0])

    reached, pending = set(names), list(names)
    while pending:
        new = users[pending.pop()] - reached
        reached |= new
        pending += new
    return reached - set(names)


def plan_judgement(run, may_recover):
    """`may_recover` means that the run changes something, so that a failure may only be temporary."""
    cluster = run.cluster
    services = [service for service in cluster.services.values() if not service.unpinned]
    deployed = {service.name for service in services if service.selected_hosts}
    dependents = find_dependents(run, deployed)
    counts_backend = {}  # whether one of its services is deployed
    for route in cluster.of_kind("route"):
        backend = route.prefix.rpartition("/")[0]
        counts_backend[backend] = counts_backend.get(backend, False) or route.name in deployed

    hosts = [host for host in run.examined if host not in cluster.retired]
    for host in hosts:
        entries = []
        for resource in run.deployed_on(host, "setup", "service", "agent", "launcher"):
            words = resource.command if resource.kind == "service" else run.command_of(resource, host)
            entries.append(probe_entry(resource, [*words, "--dry-run" if resource.kind == "setup" else "--status"]))
        run.plans[host]["judge"] = {
            "seconds": run.settings.wait if may_recover else 0,
            "entries": entries,
            "dependents": {service.name: probe_entry(service, [*service.command, "--status"])
                           for service in run.declared_on(host, "service") if service.name in dependents
                           and not service.unpinned},
            "jobs": {service.name: service.job for service in services if service.job},
            "excused_checks": {service.name: service.peer_checks for service in services
                               if service.peer_checks and set(service.hosts) - set(run.selected)},
            "excused_peers": [*run.excluded, *cluster.retired],
            "counts_backend": counts_backend,
            "is_complete": run.is_complete,
        }
    assign(run, "judge", hosts)
