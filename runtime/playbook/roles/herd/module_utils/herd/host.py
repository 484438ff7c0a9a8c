"""The operations of the module herd_host. Each one combines operations of machines/deploy.sh on one host.

An operation returns the members of the module's result, or raises Failure. plans.py and steps.py write its arguments.
"""
import base64
import dataclasses
import functools
import hashlib
import json
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

from .judgement import Finding, judge_reports
from .reports import Report, of_kind, parse_reports

WAITING = 3  # the exit status of a script if another host or a person has to act first
LOCKED = 4
RETRY_SECONDS = 5
FIRST_GATE_SECONDS = 2  # another host may need its update before a gate can open
RETRY_GATE_SECONDS = 20  # in which the member that was updated before has usually caught up
SHOWN_LOG_LINES = 8
MAX_LOG_LINES = 70  # with the output of a container, which the scripts have already shortened


class Failure(Exception):
    """`lines` are for the user, and `details` are further members of the module's result."""

    def __init__(self, *lines, **details):
        super().__init__(*lines)
        self.details = details


@dataclasses.dataclass
class Answer:
    status: int
    output: bytes
    log: str

    @property
    def text(self):
        return self.output.decode(errors="replace")

    @property
    def reports(self):
        return parse_reports(self.text)

    @property
    def summary(self):
        """Returns the members of all reports as one."""
        return Report(item for report in self.reports for item in report.items())


def select_cause(log):
    """Returns the end of a script's log. It includes the quoted output of a container, and two lines before that."""
    quoted = next((position for position, line in enumerate(log) if line.startswith("  | ")), len(log))
    return log[max(0, min(quoted - 2, len(log) - SHOWN_LOG_LINES)):][-MAX_LOG_LINES:]


class Host:
    def __init__(self, plan):
        self.plan = plan
        self.name = plan["host"]
        self.release = plan["release"]
        self.wait = plan["wait"]
        self.directory = Path(plan["directory"])

    def attempt(self, *words, stdin=subprocess.DEVNULL, has_secrets=True, shows_log=False):
        """Runs an operation. Without the secrets of this run, the scripts use the installed copies."""
        work = self.directory if has_secrets else self.directory / "without-secrets"
        command = ["bash", self.directory / "tree" / self.plan["script"], *self.plan["caller"], *map(str, words)]
        result = subprocess.run(command, stdin=stdin, capture_output=True, check=False,
                                env={**os.environ, "HERD_WORK": str(work), "HERD_SHOW_LOG": "yes" if shows_log else ""})
        return Answer(result.returncode, result.stdout, result.stderr.decode(errors="replace"))

    def call(self, *words, accepted=(0,), **options):
        """Works like `attempt`, and raises Failure for any other exit status than the accepted ones."""
        answer = self.attempt(*words, **options)
        if answer.status not in accepted:
            raise Failure(*self.explain(answer))
        return answer

    def explain(self, answer):
        checks = [f"{check['resource']} on {self.name} fails the check {check['name']}: {check['summary']}"
                  for check in of_kind(answer.reports, "check") if check["failed"]]
        log = [line for line in answer.log.split("\n") if line.strip()] or [f"exit status {answer.status}"]
        return checks or [line if line.startswith(self.name) else f"{self.name}: {line}" for line in select_cause(log)]

    def require_unlocked(self, answer):
        if answer.status == LOCKED:
            lock = answer.summary
            raise Failure(f"{self.name} is locked by {lock['user']}@{lock['machine']} since {lock['since']}. If that "
                          f"deployment has ended, pass `-e herd_break_lock={lock['token']}`.")

    def write(self, name, contents_in_base64):
        (self.directory / name).write_bytes(base64.b64decode(contents_in_base64))

    def note(self, **event):
        """Keeps a fact for the later operations of this run."""
        with open(self.directory / "events", "a", encoding="utf-8") as file:
            print(json.dumps(event), file=file)

    def events(self, member):
        """Returns the values of one member in the earlier calls of `note`."""
        file = self.directory / "events"
        events = map(json.loads, file.read_text(encoding="utf-8").splitlines()) if file.exists() else []
        return [event[member] for event in events if member in event]


# --- Examining ---

def check(host, archive, secrets=""):
    """Receives the files and the secrets of this run, takes the lock, and returns the members of an Examination."""
    plan, wanted = host.plan, host.plan["check"]
    host.directory.mkdir(mode=0o700)
    os.umask(0o022)
    for name in "tree", "secrets", "without-secrets":
        (host.directory / name).mkdir()
    subprocess.run(["tar", "-xzm", "--no-same-owner", "-C", host.directory / "tree"], input=base64.b64decode(archive),
                   check=True)
    (host.directory / "haproxy").symlink_to("tree/haproxy")
    (host.directory / "without-secrets/tree").symlink_to("../tree")
    values = dict(zip(plan["stored_secrets"] + plan["given_secrets"], map(base64.b64decode, secrets.split())))
    placeholders = dict.fromkeys(plan["withheld_secrets"], b"withheld")
    for name, value in {**values, **placeholders}.items():
        (host.directory / "secrets" / name).touch(mode=0o600)
        (host.directory / "secrets" / name).write_bytes(value)

    owner = "" if plan["is_dry_run"] else wanted["owner"]
    probe = host.call("probe", *plan["take_over"], owner, wanted["break_lock"], host.release, *wanted["entries"],
                      accepted=(0, LOCKED))
    host.require_unlocked(probe)
    result = {"reports": probe.reports}
    if wanted["keeps_record"]:
        result.update(read_record(host))
    if wanted["compared_secrets"] is not None and plan["is_machine"]:
        salt = plan["caller"][-1]
        lines = host.call("digest_secrets", salt, *wanted["compared_secrets"]).text.splitlines()
        result["installed_digests"] = [re.split("[: ]", line)[1:] for line in lines]
        result["delivered_digests"] = {name: hashlib.sha256(salt.encode() + value).hexdigest()
                                       for name, value in values.items()}
    return {"examination": result}


def read_record(host):
    """Only this host can say whether a failed deployment has created the data that it was about to create here."""
    record = host.call("record", *host.plan["claims"])
    rows = [line.split("\t") for line in record.text.split("\n")]
    mounts = [f"{row[0]}:{row[4]}" for row in rows if len(row) > 4 and row[1] == "unconfirmed" and row[3] == host.name]
    unstarted = host.attempt("find_unstarted", *mounts).text.splitlines() if mounts else []
    return {"record": base64.b64encode(record.output).decode(), "unstarted": unstarted}


# --- Preparing ---

def prepare(host):
    plan, result = host.plan, {"changed": bool(host.plan["operations"] or host.plan["setup"])}
    if plan.get("revision"):
        host.write("revision", plan["revision"])
        host.call("store_revision")  # it fails if another deployment has run since the check of the commit
    for operation in plan["operations"]:
        # `resume` fails if a drained server is still down. The update of its service handles that.
        (host.attempt if operation[0] == "resume" else host.call)(*operation)
    if plan["record"]:  # after a take-over, and before the first step that can create data
        host.write("record", plan["record"])
        host.call("store_record")
        (host.directory / "record").unlink()

    services = dict.fromkeys(plan["changed_services"] + plan["proxies"])
    if services:
        for failure in host.call("note_failures", *services).reports:
            name, summary = failure["resource"], failure["summary"]
            host.note(message=f"{host.name}: {name} failed a check before this run: {summary}")
    if plan["setup"]:
        note_manual_steps(host, host.call("run", host.release, *plan["setup"], accepted=(0, WAITING)))
    if plan["tunnel"] and host.name in plan["tunnel"]["hosts"]:
        result["key"] = host.call("tunnel").summary["key"] or ""
    return result


def note_manual_steps(host, answer):
    if answer.status == WAITING:
        for text in answer.summary["notes"]:
            host.note(message=f"{host.name}: {text}")


def change_tunnel(stage, host, public_keys=None):
    tunnel, words = host.plan["tunnel"], []
    if stage == "set_peers":  # a host without a key stays as it is
        words = [f"{name} {address} {public_keys.get(name, '')}".strip()
                 for name, address in tunnel["addresses"].items()]
    elif stage == "await_handshakes":
        words = tunnel["hosts"]
    return {"changed": host.call(stage, *words).summary.action == "update"}


def pull(host):
    """Returns the `bundles` of the images that are not in a registry."""
    answer = host.attempt("pull", host.release, *host.plan["pull"])
    missing = [re.split("[:@]", report["resource"].split("/")[-1])[0] for report in of_kind(answer.reports, "image")]
    bundles = [file for image, file in host.plan["bundles"].items() if image in missing]
    if answer.status != 0 and not bundles:
        raise Failure(*host.explain(answer))
    return {"changed": answer.status == 0, "bundles": bundles}


def load(host):
    for bundle in sorted(Path(host.plan["incoming"]).glob("*")):
        with open(bundle, "rb") as file:
            host.call("load", host.release, stdin=file)
        bundle.unlink()
    answer = host.attempt("pull", host.release, *host.plan["pull"])  # which verifies that they are the right images
    missing = [f"{host.name} lacks the image {report['resource']}: {report['summary']}"
               for report in of_kind(answer.reports, "image")]
    if missing:
        raise Failure(*missing, "Run `herdc build --images` in this checkout, and commit the result.")
    if answer.status != 0:
        raise Failure(*host.explain(answer))
    return {"changed": True}


# --- One step: `permit` on other hosts, `update` on its own, and then `resume` on other hosts ---

def postpone(step, reason, **details):
    """Returns the result for a step that has to wait, or fails it if this was its last try."""
    if not step["may_postpone"]:
        raise Failure(f"{step['name']} is still waiting on {step['host']}: {reason}", **details)
    return {"waiting": reason, **details}


def patience(host, step):
    """Returns the seconds for which a step waits for the other hosts, before it is postponed or fails."""
    if not step["may_postpone"]:
        return host.wait
    return min(host.wait, RETRY_GATE_SECONDS) if step["is_retry"] else 0


def examine_member(host, step):
    """A member may have broken since the plan, as through an earlier step. It then skips the built-in gate."""
    return {"is_broken": bool(host.attempt("member", host.release, step["name"]).summary["broken"])}


def permit(host, step):
    """Checks a member of the built-in gate, drains the step's host in the proxies, and stops its predecessors."""
    deadline = time.monotonic() + patience(host, step)
    while reason := find_objection(host, step):
        if time.monotonic() >= deadline:
            return postpone(step, reason)
        time.sleep(RETRY_SECONDS)
    return {"is_done": True, "changed": host.name != step["host"] and stop_predecessors(host, step)}


def find_objection(host, step):
    if host.name in step["members"] and not step["is_broken"]:
        if host.attempt("member", host.release, step["name"]).summary["health"] not in ("healthy", "running"):
            return f"the member on {host.name} is not healthy"
    if host.name in step["drained"]:
        servers = [prefix + step["host"] for prefix in step["drained"][host.name]]
        answer = host.call("drain", f"--wait={host.wait}", ",".join(step["peers"]), *servers, accepted=(0, WAITING))
        if answer.status == WAITING:
            return answer.summary["waiting"] or "another server is down"
    return None


def stop_predecessors(host, step):
    """Returns whether this host has any."""
    names = [copy["name"] for copy in step["predecessors"] if copy["host"] == host.name]
    for name in names:
        host.call("stop", host.release, host.plan["group"], name)
        host.note(is_stopped={name: True})
    return bool(names)


def restart_predecessors(host, step):
    """Starts those again that were running, unless another successor has taken over."""
    for copy in step["predecessors"]:
        if copy["host"] == host.name and copy["was_running"] and copy["name"] not in host.events("replaced"):
            host.call("run_deployed", host.release, copy["name"], f"--wait={host.wait}", has_secrets=False)
            host.note(is_stopped={copy["name"]: False}, message=f"{host.name}: {copy['name']} runs again.")


def note_replaced_predecessors(host, step):
    for copy in step["predecessors"]:
        if copy["host"] == host.name:
            host.note(replaced=copy["name"])


def update(host, step):
    """The `outcome` is `updated`, `postponed`, `rolled back` if the new version does not run, or else `failed`."""
    if step["kind"] == "service":
        return update_service(host, step)
    if step["kind"] == "login":
        answer = host.call("give_login", step["name"], *step["arguments"])
        for line in answer.log.splitlines():
            host.note(message=f"{host.name}: {line}")
    elif step["kind"] == "agent":
        answer = host.call("run", host.release, *step["arguments"], accepted=(0, WAITING))
        note_manual_steps(host, answer)
        if answer.status == WAITING:
            return postpone(step, answer.summary["waiting"], outcome="postponed")
    else:
        launch(host, step)
    return {"changed": True, "outcome": "updated"}


def launch(host, step):
    require_agents(step)
    answer = host.attempt("launch", host.release, step["name"], *step["arguments"])
    if answer.status != 0:
        # The end of the log may have only the changes of the rollback, without its cause.
        errors = [f"{host.name}: {line}" for line in answer.log.split("\n") if line.startswith("launch")]
        raise Failure(*(errors or host.explain(answer)))
    host.note(done=step["workloads"])


def require_agents(step):
    """The new apps may need the change of a pool, and would then find no agent."""
    for pool in step["pools"]:
        if set(pool["hosts"]) <= set(step["waiting_agents"]):
            raise Failure(f"No agent of {pool['name']} has received its change, so nothing was launched.",
                          f"Do their manual steps, or pass `--limit '!{pool['inventory_group']}'` to launch without "
                          "that change.")


def update_service(host, step):
    name = step["name"]
    stop_predecessors(host, step)
    gate_seconds = max(FIRST_GATE_SECONDS, patience(host, step))
    answer = host.attempt("update", host.release, name, f"--wait={host.wait}", f"--gate-wait={gate_seconds}",
                          *step["arguments"])
    if answer.status != 0:
        is_rolled_back = bool(step["predecessors"]) and withdraw(host, step)
        if answer.status == WAITING:
            return postpone(step, answer.summary["waiting"] or "the other members are not ready", outcome="postponed")
        raise Failure(*host.explain(answer), *describe_version(host, step, is_rolled_back),
                      outcome="rolled back" if is_rolled_back else "failed")

    state = answer.summary
    host.note(done=step["workloads"], updated=name)
    note_replaced_predecessors(host, step)
    if state["running"]:
        until = time.time() + step["watch_seconds"] - int(state["uptime_seconds"] or 0)
        host.note(watched={"name": name, "restart_count": int(state["restart_count"] or 0), "until": until})

    # `verify` checks a service that was not healthy before, because it may need the others first.
    if step["was_healthy"]:
        answer = host.attempt("verify_services", host.wait, name)
        if answer.status == 0 and step["is_proxy"]:
            answer = host.attempt("verify_routes", host.wait, ",".join(host.plan["excused"]), name)
        if answer.status != 0:
            raise Failure(*host.explain(answer), *describe_version(host, step), outcome="updated")
    return {"changed": True, "outcome": "updated"}


def withdraw(host, step):
    """Makes room for the predecessors again, and returns whether that has worked."""
    # The script has already restored the previous container of a service that was running.
    if not step["was_running"] and (answer := host.attempt("withdraw", step["name"])).status != 0:
        for line in host.explain(answer):
            host.note(message=line)
        return False
    restart_predecessors(host, step)
    return True


def describe_version(host, step, is_rolled_back=False):
    if is_rolled_back and not step["was_running"]:
        return [f"{step['name']} is stopped on {host.name}."]
    state = host.attempt("run", host.release, f"core/{step['name']}.sh", *step["arguments"], "--dry-run").summary
    if not state["action"]:
        return []
    version = {"keep": "the new", "restart": "the new", "add": "no"}.get(state.action, "the previous")
    return [f"{host.name} has {version} version of {step['name']} ({state['health']})."]


def resume(host, step, outcome):
    if host.name != step["host"] and outcome in ("postponed", "rolled back"):
        restart_predecessors(host, step)
    elif outcome == "updated":
        note_replaced_predecessors(host, step)

    if host.name in step["drained"] and outcome == "postponed":
        host.attempt("resume", 0)  # the server may fail its health check only because it still lacks the update
    elif host.name in step["drained"]:
        answer = host.attempt("resume", host.wait, "updated" if outcome == "updated" else "failed")
        if answer.status != 0:
            raise Failure(*host.explain(answer))
    if host.name in step["routes"] and outcome == "updated":
        host.call("verify_routes", host.wait, ",".join(host.plan["excused"]), *step["routes"][host.name])
    return {}


# --- After the steps ---

def verify(host):
    """A program may pass its first health check and then crash. A new service may pass its checks only now."""
    plan, watched = host.plan, host.events("watched")
    time.sleep(max([0] + [container["until"] - time.time() for container in watched]))
    for container in watched:
        state = host.call("run_deployed", host.release, container["name"], "--status").summary
        has_ended = not state["running"] or int(state["restart_count"] or 0) > container["restart_count"]
        if has_ended and state["health"] != "completed" and not state["last_run"]:
            answer = host.attempt("run_deployed", host.release, container["name"], "--status", shows_log=True)
            raise Failure(f"{host.name}: {container['name']}: it has crashed after its update", *host.explain(answer))

    host.call("verify_services", host.wait, *plan["changed_services"])
    host.call("verify_routes", host.wait, ",".join(plan["excused"]), *plan["proxies"])
    for proxy in plan["proxies"]:
        if plan["has_removals"] and proxy in plan["changed_services"]:
            host.call("await_reload", proxy)  # until then, its previous process sends requests to the old servers
    return {}


def remove(host):
    """One removal that fails does not keep the others from running."""
    answers = [host.attempt(*operation) for operation in host.plan["removals"]]
    errors = [line for answer in answers if answer.status != 0 for line in host.explain(answer)]
    if errors:
        raise Failure(*errors, "Not all that the commit no longer has was removed; run the playbook again.")
    return {"changed": True}


def prune_agent(host):
    note_manual_steps(host, host.call("run", host.release, *host.plan["agent"], "--prune", accepted=(0, WAITING)))
    return {"changed": True}


def report(host):
    """Returns what this run has done on the host."""
    is_stopped = {name: state for event in host.events("is_stopped") for name, state in event.items()}
    return {
        "done": [name for names in host.events("done") for name in names],
        "updated": host.events("updated"),
        "stopped": [name for name in is_stopped if is_stopped[name]],
        "messages": host.events("message"),
    }


def judge(host):
    """Works like `report`, and adds the findings. Waits for those failures that may be temporary."""
    deadline = time.monotonic() + host.plan["judge"]["seconds"]
    while True:
        reports, findings = examine_result(host)
        if time.monotonic() >= deadline or not any(one.may_recover and not one.is_warning for one in findings):
            break
        time.sleep(RETRY_SECONDS)
    lines = {is_warning: [f"{host.name}: {one.subject}: {one.text}" for one in findings if one.is_warning == is_warning]
             for is_warning in (False, True)}
    undeclared = [one["resource"] for one in of_kind(reports, "app", "job") if one.action == "remove"]
    return {**report(host), "failures": lines[False], "lesser_failures": lines[True], "undeclared": undeclared}


def examine_result(host):
    """Returns the reports and the findings. This run has sent no secrets for the dependents."""
    plan, reports, findings = host.plan, [], []
    checks = ["--checks"] if plan["is_machine"] else []
    for is_deployed, entries in (True, plan["judge"]["entries"]), (False, list(plan["judge"]["dependents"].values())):
        if not entries:
            continue
        answer = host.attempt("probe", *plan["take_over"], "", "", host.release, *checks, *entries,
                              has_secrets=is_deployed)
        if answer.status != 0:
            reason = host.explain(answer)[-1]
            findings.append(Finding("the host", f"it cannot be examined: {reason}", is_warning=not is_deployed))
        reports += answer.reports
        findings += judge_reports(plan, answer.reports, is_deployed)
    return reports, findings


def finish(host):
    """Runs after a failure too."""
    plan = host.plan
    if not host.directory.exists():
        return {}
    try:
        if plan["is_machine"] and not plan["is_dry_run"]:
            if plan.get("collects_images"):
                host.attempt("collect_images", host.release)
            for name in "revision", "record":
                host.write(name, plan.get(name, ""))
            host.call("unlock")
    finally:
        shutil.rmtree(host.directory)
        if plan["is_machine"]:
            shutil.rmtree(plan["incoming"], ignore_errors=True)
    return {}


TUNNEL_STAGES = ["set_peers", "await_handshakes", "route_peers", "drop_cleartext", "accept_cleartext", "unroute_peers",
                 "delete_tunnel"]
OPERATIONS = {
    **{function.__name__: function for function in (check, prepare, pull, load, examine_member, permit, update, resume,
                                                    verify, remove, prune_agent, report, judge, finish)},
    **{stage: functools.partial(change_tunnel, stage) for stage in TUNNEL_STAGES},
}
