"""Checks the ledger and the ancestry, and writes the next deployment record. The scripts in files/ have the rules."""
import base64
import os
import subprocess
import tempfile
from pathlib import Path

from .cluster import Refusal, split_entry
from .reports import printable


def script(run, name):
    return run.cluster.tree / "ansible/roles/herd/files" / name


# --- The ledger ---

def list_facts(run):
    """Yields the facts that files/record.awk and files/refusals.awk describe."""
    cluster, settings = run.cluster, run.settings
    names_by_kind = {
        "host": cluster.machines,
        "retired": [host for host in cluster.retired if host not in run.examined and host not in run.blank],
        "unreachable": [host for host in run.unreachable if host not in cluster.retired],
        "keeper": run.connected(cluster.record_keepers),
        "skipped": cluster.unpinned,
        "remains": [copy.name for copy in run.copies if copy not in run.removals],
        "allow": settings.allow_data_change,
        "take_over": settings.take_over,
    }
    yield from ([kind, name] for kind, names in names_by_kind.items() for name in names)
    yield from (["secrets", host, *run.secrets_of(host)] for host in run.selected if host in cluster.group_of)

    for resource in cluster.of_kind("service", "launcher"):
        yield from (["selected", name, host] for name in workloads_of(resource) for host in resource.selected_hosts)
    for step in run.steps:
        yield from (["pending", name, step.host] for name in workloads_of(step.resource))

    for host, examination in run.examined.items():
        if examination.record:
            yield ["record", host, examination.record]
        yield from (["unstarted", host, mount] for mount in examination.unstarted)
        for report in examination.reports:
            yield from list_reported_facts(host, report)


def workloads_of(resource):
    return [resource.name] if resource.kind == "service" else resource.workloads


def list_reported_facts(host, report):
    kind, name = report["kind"], report["resource"]
    if (kind == "container" and report["service"]) or (kind == "service" and report["image"]):
        yield ["container", host, report["service"] or name, *report["volumes"]]
    elif kind == "mount":
        yield ["mount", host, name, report["target"], report["storage"]]
    elif kind == "app" and report.action == "add":
        yield ["added", name]
    yield from (["abandons", host, name, volume] for volume in report["abandons"])
    yield from (["needs", name, report["scheduler"], volume] for volume in report["needed_volumes"])


def apply_ledger(run, operation, further_facts=()):
    """Returns the output of files/record.sh."""
    lines = ["\t".join(map(printable, words)) for words in [*list_facts(run), *further_facts]]
    lines += [f"entry\t{line}" for line in run.cluster.ledger]
    facts = "".join(f"{line}\n" for line in lines).encode()
    return subprocess.run(["bash", script(run, "record.sh"), operation], input=facts, capture_output=True,
                          check=True).stdout


def check_ledger(run):
    """Sets `run.recorded`, adds the notes, and returns the refusals."""
    results = {"refusal": [], "note": [], "recorded": []}
    for line in filter(None, apply_ledger(run, "check").decode(errors="replace").split("\n")):
        kind, text = line.split(" ", 1)
        results[kind].append(text)
    run.recorded = [split_entry(line) for line in results["recorded"]]
    run.notes += results["note"]
    return results["refusal"]


def next_records(run, operation, further_facts=()):
    """Returns the record in Base64 for each host that needs a new one. `operation` is `prepare` or `finish`."""
    hosts, _, record = apply_ledger(run, operation, further_facts).partition(b"\n")
    return dict.fromkeys(hosts.decode().split(), base64.b64encode(record).decode())


def was_deployed_to(host, records):
    """Tests whether the last deployment had a host.

    `records` has the serial and the hosts in the record of each keeper. An evicted host still has a record with its
    name, so its own counts only if there is no other.
    """
    others = [record for keeper, record in records.items() if keeper != host]
    _, hosts = max(others or records.values(), default=(0, []))
    return host in hosts


# --- The ancestry ---

def check_ancestry(run, revisions):
    """Raises Refusal unless the checkout descends from the revisions of the hosts. Returns the next one, or "".

    All revisions are in Base64. Sets `run.has_checked_ancestry`, and adds the commits to the notes.
    """
    def git(*words):
        return subprocess.run(["git", "-C", run.cluster.tree, *words], capture_output=True, text=True, check=False,
                              env={**os.environ, "LC_ALL": "C"})

    try:
        top = git("rev-parse", "--show-toplevel")
    except FileNotFoundError:
        run.notes.append("The deployed commit is not checked, because git is not installed.")
        return ""
    if top.returncode != 0:
        if "not a git repository" not in top.stderr:
            raise Refusal("The deployed commit cannot be checked:", *top.stderr.splitlines())
        run.notes.append("The deployed commit is not checked, because this is not a git repository.")
        return ""

    # The playbook deploys the manifest, which has the digests of all other generated files, and the secrets.
    inputs = []
    if git("check-ignore", "--quiet", "herd.manifest.json").returncode != 0:
        inputs.append(git("rev-parse", "--show-prefix").stdout.rstrip("\n") + "herd.manifest.json")
        inputs += git("grep", "--untracked", "--full-name", "--no-color", "-lz", "^herd_secrets:", "--", ":/"
                      ).stdout.split("\0")[:-1]

    options = ["--override=-e herd_replace=", f"--replace={run.settings.replace}"]
    options += [] if run.cluster.facts.get("check_ancestry", True) else ["--no-check"]
    options += ["--dry-run"] if run.settings.is_dry_run else []
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "inputs").write_text("".join(f"{path}\n" for path in inputs))
        Path(directory, "deployed").mkdir()
        for number, revision in enumerate(set(revisions)):
            Path(directory, "deployed", str(number)).write_bytes(base64.b64decode(revision))
        command = ["bash", script(run, "ancestry.sh"), directory, *options, "--", "git", "-C", top.stdout.rstrip("\n")]
        result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        lines = [line for line in result.stdout.decode(errors="replace").split("\n") if line]
        if result.returncode != 0:
            raise Refusal(*lines)
        run.notes += lines
        run.has_checked_ancestry = bool(revisions) and git("rev-parse", "--verify", "--quiet", "HEAD").returncode == 0
        revision = Path(directory, "revision")
        return base64.b64encode(revision.read_bytes()).decode() if revision.exists() else ""
