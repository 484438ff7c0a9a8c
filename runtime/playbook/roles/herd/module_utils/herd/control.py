"""The operations of the module herd_control, which make all decisions that concern more than one host.

A run calls them in this order. Each one but the first receives the answers of the hosts to the task before it.

  begin      Verifies the inputs, and packs the files of each host.
  admit      Verifies the owners of the hosts and the ancestry, before any secret is sent.
  accept     Compares the ledgers, refuses unsafe changes, and assigns the hosts to the plays.
  conclude   Writes the next deployment record.
  end        Returns the lines of the report.

The state of a run and the plan of each host are files in a private directory, which has no secrets.
"""
import json
import pickle
import re
import shutil
import tempfile
from pathlib import Path

from . import overrides, plans, refusals
from .ancestry import check_ancestry
from .cluster import Cluster, Refusal
from .earlier_commit import advise_earlier_commit
from .ledger_guards import check_ledger
from .own_record import keep_own_record, read_own_record
from .record_store import RecordStore
from .removals import plan_removals
from .reports import Members, Report, parse_reports, printable
from .run import Examination, Run, Settings
from .steps import find_steps, group_of
from .summary import summarize_release
from .way_back import describe_way_back

__all__ = ["OPERATIONS", "Settings", "advance", "begin"]


class TaskResult(Members):
    """The answer of a host to a task. It has the members of Ansible, and those of an operation in host.py."""

    NAMES = frozenset("""
        item module_stderr msg rc stderr stdout unreachable
        done examination failures is_explained lesser_failures messages operation stopped undeclared updated
    """.split())


def begin(settings):
    """Returns the `directory` of the run, or the `refusals`."""
    directory = Path(tempfile.mkdtemp(prefix="herd-ansible."))
    try:
        run = Run(Cluster(settings.tree), settings)
        run.warnings += overrides.list_ignored(settings)
        problems = [*overrides.list_refused(settings), *refusals.find_invalid_inputs(run)]
        if problems:
            raise Refusal(*problems)
        plans.plan_arrival(run, directory)
    except Refusal as refusal:
        shutil.rmtree(directory)
        return {"refusals": list(refusal.args)}
    save(run, directory)
    return {"directory": str(directory), "refusals": []}


def advance(directory, operation, answers):
    """Runs one of OPERATIONS. An error only stops the run, because the hosts may hold its lock."""
    directory = Path(directory)
    run = pickle.loads((directory / "run").read_bytes())
    result = {"changes": [], "starts_rollout": False}
    try:
        answers = [TaskResult(answer) for answer in answers]
        result.update(OPERATIONS[operation](run, answers + list_missing_answers(run, operation, answers)))
    except Refusal as refusal:
        run.errors += refusal.args
    except Exception as error:  # a host may have answered anything
        run.errors.append(f"The operation `{operation}` has failed on the control node: {error!r}")

    if operation == "end":
        shutil.rmtree(directory)
        return summarize(run)
    save(run, directory)
    return result


def list_missing_answers(run, operation, answers):
    """A task that fails before its loop, as with an undefined variable, has no results at all."""
    call = {"admit": "arrive", "accept": "check", "conclude": "judge", "end": "finish"}[operation]
    called = [host for caller in run.selected for host in run.plans[caller]["calls"][call]]
    answered = {answer["item"] for answer in answers}
    return [TaskResult(item=host, msg=f"Ansible has not run `{call}` there; check the variables of that host")
            for host in called if host not in answered]


def save(run, directory):
    for examination in run.examined.values():  # a digest of a secret allows guesses
        examination.delivered_digests, examination.installed_digests = {}, ()
    (directory / "run").write_bytes(pickle.dumps(run))
    for host, plan in run.plans.items():
        (directory / f"{host}.json").write_text(json.dumps(plan))


def explain(answer):
    """Returns the lines that say why a task has not succeeded on a host."""
    host = answer["item"]
    if answer["is_explained"]:
        return answer["msg"].split("\n")
    text = str(answer["module_stderr"] or answer["msg"] or "no answer").strip().split("\n")[-1]
    return [f"{host} cannot be reached: {text}" if answer["unreachable"] else f"{host}: {text}"]


# --- admit ---

def admit(run, answers):
    cluster, revisions, records, lacking_python = run.cluster, {}, {}, []
    for answer in answers:
        host = answer["item"]
        lines = str(answer["stdout"] or "").replace("\r", "").split("\n")
        if answer.get("rc") != 0:
            note_absent_host(run, answer, lines)
        elif "herd:blank" in lines:
            run.blank.append(host)
        else:
            run.examined[host] = Examination(parse_reports("\n".join(lines)))
            if host in cluster.record_keepers:
                revisions[host] = "".join(line[len("herd:revision "):] for line in lines
                                          if line.startswith("herd:revision "))
                if found := re.search(r"^herd:deployed ([0-9]{1,10})\b(.*)", "\n".join(lines), re.MULTILINE):
                    records[host] = (int(found[1]), found[2].split())
            if "herd:python missing" in lines:
                lacking_python.append(host)
    run.errors += overrides.advise_take_over(run.claimable, run.settings)
    if run.errors:
        return {}

    if cluster.machines:
        run.revision = check_ancestry(run, list(revisions.values()))
    run.examined.update({host: Examination() for host in run.selected if host not in cluster.machines})
    for host in lacking_python:
        run.notes.append(f"{host} has no Python yet, so this dry run assumes that it needs everything.")
    if run.settings.is_dry_run:
        plans.withhold_secrets(run, records)
    plans.plan_examination(run, [host for host in run.examined if host not in lacking_python])
    return {}


def note_absent_host(run, answer, lines):
    """A run goes on without a retired host, and without an excluded one that does not answer."""
    host = answer["item"]
    log = [line for line in [*lines, *str(answer["stderr"] or "").splitlines()]
           if line.strip() and not line.startswith(("{", "Shared connection to", "Connection to"))]
    reason = explain(answer)[0] if answer["unreachable"] or not log else f"{host}: {log[-1]}"
    if host in run.cluster.retired or (answer["unreachable"] and host not in run.selected):
        run.unreachable.append(host)
        run.notes.append(f"warning: {reason}")
    elif answer["unreachable"]:
        run.errors += [reason, f"To deploy without it, pass `--limit '!{host}'`."]
    else:
        run.errors.append(reason)
        if any(report["claimable"] for report in parse_reports("\n".join(lines))):
            run.claimable.append(host)


# --- accept ---

def accept(run, answers):
    """Returns the `changes`, each with the groups that its host joins, and whether the run `starts_rollout`."""
    for answer in answers:
        if answer["examination"]:
            examination = Examination(**answer["examination"])
            examination.reports = run.reports_of(answer["item"]) + [Report(one) for one in examination.reports]
            run.examined[answer["item"]] = examination
        else:
            run.errors += explain(answer)
    if run.errors:
        return {}

    run.own_record = read_own_record(run)
    run.steps = find_steps(run)
    problems = check_ledger(run)
    problems += refusals.find_unsafe_changes(run)
    problems += plan_removals(run)
    if problems:
        raise Refusal(*map(str, problems), *advise_earlier_commit(run, problems))

    run.notes += list_notes(run)
    run.omissions += list_missing_pins(run)
    changes = list(list_changes(run))
    if run.settings.is_dry_run:
        return {"changes": changes}

    run.is_accepted = True
    for host in run.connected(run.cluster.record_keepers):
        run.plans[host]["revision"] = run.revision
    plans.plan_judgement(run, may_recover=bool(run.steps))
    if changes:
        plans.plan_rollout(run)
    return {"changes": changes, "starts_rollout": bool(changes)}


def list_changes(run):
    def change(host, description, group=None):
        with_short_digests = re.sub("(sha256:[0-9a-f]{12})[0-9a-f]+", r"\1", f"{host}: {description}")
        groups = [group] if group and not run.settings.is_dry_run else []
        return {"host": host, "groups": groups, "description": printable(with_short_digests)}

    for host in run.connected(run.selected):
        yield from (change(host, description) for description in plans.list_operations(run, host))
    yield from (change(host, "update the encryption") for host in plans.list_tunnel_changes(run))
    for step in run.steps:
        reasons = [*step.reasons, *(f"after {copy} has stopped" for copy in step.predecessors)]
        yield change(step.host, f"{step.resource.kind} {step.name}: {', '.join(reasons)}", group_of(step))
    for copy in run.removals:
        yield change(copy.host, f"{'stop' if copy.has_data else 'remove'} {copy.name}, which is no longer declared")
    yield from (change(host, "remove the files of former apps") for host in plans.list_agents_to_prune(run))


def list_notes(run):
    cluster = run.cluster
    for host, report in run.all_reports():
        is_repeated = any(step.host == host and step.report is report for step in run.steps)  # by its script
        if host in run.selected and (run.settings.is_dry_run or not is_repeated) and report["kind"] != "routes":
            yield from (f"{host}: {report['resource'] or report['kind']}: {note}" for note in report["notes"])
    for host in run.connected(cluster.retired):
        if not run.find_report(host, "host")["is_new"]:
            yield f"{host} is retired; only `herdc deploy` deletes its units and rules, and drains its agent."
    for name, pins in cluster.unpinned.items():
        yield f"{name} is skipped, because herd.lock does not pin {pins}."
    for launcher in cluster.of_kind("launcher"):
        if not launcher.hosts:
            yield (f"Nothing is launched on {launcher.name}, because it has no host; set herd_launch_host and "
                   "herd_launch_options.")
    yield from list_unmonitored_hosts(run)


def list_unmonitored_hosts(run):
    """Prometheus scrapes only the hosts that the source had when it was last deployed."""
    alerts = run.cluster.facts.get("alerts")
    if not alerts:
        return
    exporter, evaluator = (run.cluster.services[alerts[role]] for role in ("exporter", "evaluator"))
    for host in run.tunnel_hosts:
        is_deployed = host in exporter.selected_hosts and evaluator.selected_hosts
        if not is_deployed and not run.has_container(host, exporter.name):
            yield f"warning: {host} is not monitored until you also deploy {exporter.name} and {evaluator.name}"


def list_missing_pins(run):
    skipped = [resource for resource in run.cluster.resources if resource.unpinned or resource.partial]
    is_affected = any(run.has_tag(one.tags) and set(one.hosts) & set(run.selected) for one in skipped)
    if is_affected and run.cluster.facts.get("requires_missing_pin"):
        yield ("The deployment is incomplete, because pins are missing. Run `herdc lock`, or suppress HERD7001 to "
               "deploy without them.")


# --- conclude and end ---

def conclude(run, answers):
    """The answers are those of `judge` or `report`, and the calls that have stopped the rollout."""
    done, updated, stopped, failures = [], [], [], []
    failed_hosts = {answer["item"] for answer in answers if answer["operation"] not in ("judge", "report")}
    for answer in answers:
        host = answer["item"]
        if answer["operation"] not in ("judge", "report"):
            run.errors += explain(answer)
            run.failed_host = run.failed_host or host
            continue
        done += [(name, host) for name in answer["done"]]
        updated += [(host, name) for name in answer["updated"]]
        stopped += [f"{name} is stopped on {host}." for name in answer["stopped"]]
        run.notes += [*answer["messages"], *(f"warning: {line}" for line in answer["lesser_failures"])]
        failures += answer["failures"]
        for name in answer["undeclared"]:
            if not any(copy.name == name and copy.is_omitted for copy in run.copies):
                run.omissions.append(f"{name} is no longer declared, but its scheduler could not be asked at first; "
                                     "run the playbook again to remove it.")
    if not run.is_accepted:
        return {}

    is_stopped = bool(run.errors)
    record, records = RecordStore(run).finish(done, is_stopped)
    keep_own_record(run, record)
    if is_stopped:
        run.errors += stopped
        places = [f"{name} on {host}" for host, name in sorted(updated)]  # Ansible's order of the hosts varies
        way_back = describe_way_back(run, record.ledger, failed_hosts)
        run.errors.append(f"This run has updated {', '.join(places) or 'no service'}. {way_back}")
    elif failures:
        run.failed_host = next(answer["item"] for answer in answers if answer["failures"])
        run.errors += [*failures, "All selected hosts have the new version, but the cluster is not healthy."]

    for host, plan in run.plans.items():
        has_old_images = any(step.host == host and step.report["image"] for step in run.steps)
        has_old_images |= any(copy.host == host and not copy.launcher for copy in run.removals)
        plan["record"] = records.get(host, "")
        plan["collects_images"] = has_old_images and not is_stopped and bool(run.declared_on(host, "service"))
    return {}


def end(run, answers):
    for answer in answers:
        if answer["operation"] != "finish":
            run.errors += [*explain(answer), f"{answer['item']} may still have the lock with the ID {run.token}."]
    return {}


def summarize(run):
    """Returns the `lines` of the report, whether the run `has_failed`, and the host that is its `reporter`."""
    has_failed = bool(run.errors or run.omissions)
    if run.errors and not run.is_accepted:
        lines = [*run.errors, "Nothing was changed."]
    elif run.is_accepted and not has_failed:
        lines = [*run.notes, *summarize_release(run)]
    else:
        heading = [f"The release has failed on {run.failed_host}."] if run.failed_host else []
        lines = [*run.notes, *run.omissions, *heading, *run.errors]
    lines = [*run.warnings, *(overrides.name_variables(line, run.settings) for line in lines)]
    # Ansible puts this host into the heading of the report, and counts a failure for it.
    reporter = run.failed_host if run.failed_host in run.selected else run.selected[0]
    return {"lines": list(dict.fromkeys(map(printable, lines))), "has_failed": has_failed, "reporter": reporter}


OPERATIONS = {"admit": admit, "accept": accept, "conclude": conclude, "end": end}
