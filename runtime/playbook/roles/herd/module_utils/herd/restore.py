"""The steps of a restore on a host. They run the deployed scripts, with the secrets that the host already has.

Each step holds the deployment lock. In between, and after a failure, the services are kept stopped, so neither a
deployment nor a reboot starts them on a part of their data.
"""
import datetime
import json
import os
import re
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .host import LOCKED, Answer, Failure, Host
from .restore_plan import Step

COULD_NOT_RUN = 2
ROOT = Path(os.environ.get("HERD_ROOT") or "/")  # as in the scripts
STATE = ROOT / "var/lib/herd"


def take_step(operation: str, step: Step) -> dict[str, Any]:
    """Returns the members of the module's result, or raises Failure."""
    tree = STATE / "tree" / step["deployment"]
    if not tree.exists():
        raise Failure(f"{step['deployment']} is not deployed on {step['host']}. If that host was replaced, run "
                      "`herdc deploy --restore`.")
    with tempfile.TemporaryDirectory(prefix="herd-ansible.", dir=ROOT / "run") as directory:
        Path(directory, "tree").symlink_to(tree.resolve())
        host = Host({"host": step["host"], "release": tree.resolve().name, "wait": step["wait"], "directory": directory,
                     "script": "machines/deploy.sh",
                     "caller": [step["deployment"], step["identity"], step["host"], step["token"]]})
        take_lock(host, step)
        try:
            return OPERATIONS[operation](host, step)
        finally:
            host.attempt("unlock")


def format_time(time: datetime.datetime) -> str:
    return time.astimezone(datetime.timezone.utc).strftime("%Y-%m-%d %H:%M:%S UTC")


def take_lock(host: Host, step: Step) -> None:
    owner = {"user": step["user"], "machine": step["machine"], "since": format_time(datetime.datetime.now())}
    host.require_unlocked(host.call("lock", json.dumps(owner), step["break_lock"], accepted=(0, LOCKED)))


def is_deployed(step: Step, name: str) -> bool:
    """The checkout may be newer than the hosts."""
    return Path(STATE, "releases", step["deployment"], "services", name).exists()


def run_script(host: Host, step: Step, name: str, *words: str, accepted: tuple[int, ...] = (0,)) -> Answer:
    """Runs the deployed script of a service or a job. Unless this is a dry run, it accepts a new disk."""
    options = [] if step["is_dry_run"] else [f"--restoring={storage}" for storage in step["storage"]]
    answer: Answer = host.call("run_deployed", host.release, name, *options, *words, accepted=accepted)
    return answer


def require_deployed_storage(host: Host, step: Step) -> None:
    """Otherwise, this would move other files aside than those that the job replaces."""
    rows = [line.split("\t") for line in host.call("record").text.split("\n")]
    recorded = {row[4] for row in rows if len(row) > 4 and row[0] == step["name"] and row[3] == host.name}
    for storage in set(step["storage"]) - recorded:
        raise Failure(f"The job {step['name']} is not deployed with {storage} on {host.name}. Check out the commit "
                      "that is deployed.")


def find_backup_time(host: Host, step: Step, backup: list[str]) -> int:
    """Returns seconds since 1970."""
    answer = run_script(host, step, step["name"], "--run", "--", "--print-time", *backup)
    time = re.search(r"^backup-time ([0-9]{1,11})$", answer.log, re.MULTILINE)
    if not time:
        raise Failure(f"The job {step['name']} has not printed the time of a backup.")
    return int(time[1])


def fill(host: Host, step: Step) -> dict[str, Any]:
    """Stops the services only after it has found the backup."""
    require_deployed_storage(host, step)
    backup = [step["backup"]] if step["backup"] else []
    time = find_backup_time(host, step, backup)
    moment = format_time(datetime.datetime.fromtimestamp(time, datetime.timezone.utc))
    messages = [f"The backup of {step['volume']} is from {moment}."]
    services = [name for name in step["services"] if is_deployed(step, name)]
    if step["is_dry_run"]:
        messages.append(f"A restore would stop {', '.join(services) or 'no service'} on {host.name}.")
        return {"changed": True, "backup_time": time, "messages": messages}

    try:
        for name in reversed(services):
            # It may have no container. `set_aside` refuses one that still runs.
            run_script(host, step, name, "--stop", accepted=(0, COULD_NOT_RUN))
        for storage in step["storage"]:
            messages += [f"{host.name} {note}." for note in host.call("set_aside", storage).summary["notes"]]
        run_script(host, step, step["name"], "--run", "--", *backup)
    except Failure as failure:
        stopped = [f"{name} stays stopped." for name in services]
        raise Failure(*failure.args, *messages[1:], *stopped, "Fix the cause, and repeat the restore.") from failure
    return {"changed": True, "backup_time": time, "messages": messages}


def forget(host: Host, step: Step) -> dict[str, Any]:
    """Makes a job pending if it has run since the backup."""
    host.call("forget_runs", step["name"], 0 if step["is_forced"] else step["backup_time"])
    return {}


def start(host: Host, step: Step) -> dict[str, Any]:
    if not is_deployed(step, step["name"]):
        return {}
    run_script(host, step, step["name"], "--start", f"--wait={host.wait}")
    return {"changed": True}


def migrate(host: Host, step: Step) -> dict[str, Any]:
    """The script of a first backup succeeds even if its job fails, so that a deployment continues."""
    if not is_deployed(step, step["name"]):
        return {}
    answer = run_script(host, step, step["name"])
    if host.attempt("member", host.release, step["name"]).summary["health"] == "failed":
        raise Failure(*host.explain(answer))
    return {"changed": answer.summary.action != "keep"}


OPERATIONS: dict[str, Callable[[Host, Step], dict[str, Any]]] = {
    "fill": fill, "forget": forget, "start": start, "migrate": migrate}
